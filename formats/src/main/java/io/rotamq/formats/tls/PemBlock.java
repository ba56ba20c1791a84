package io.rotamq.formats.tls;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One block of a PEM file (RFC 7468).
 *
 * <p>Bouncy Castle's reader would slow every command that uses TLS. Its jar is signed, so the JVM
 * verifies it at each start and leaves it out of the start-up caches. With it (1.87), the first
 * certificate takes 120 to 165 ms of CPU instead of 22.
 *
 * @param label such as {@code EC PRIVATE KEY}
 * @param body any headers, then Base64
 */
record PemBlock(String label, String body) {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END ", Pattern.DOTALL);

    /** The header of OpenSSL's traditional encryption (RFC 1421). */
    private static final Pattern DEK_INFO = Pattern.compile("DEK-Info: *([\\w-]+, *\\p{XDigit}+)");

    /** The blocks whose label ends so. All else is skipped, such as a byte order mark or text. */
    static List<PemBlock> endingIn(String suffix, byte[] file) {
        return BLOCK.matcher(new String(file, StandardCharsets.ISO_8859_1))
                .results()
                .map(found -> new PemBlock(found.group(1), found.group(2)))
                .filter(block -> block.label.endsWith(suffix))
                .toList();
    }

    /** The cipher and its IV, as {@code AES-128-CBC,1F2E...}; null if there is no such header. */
    @Nullable String encryption() {
        Matcher header = DEK_INFO.matcher(body);
        return header.find() ? header.group(1) : null;
    }

    /** Throws {@link IllegalArgumentException} if the Base64 is damaged. */
    byte[] content() {
        Matcher header = DEK_INFO.matcher(body);
        return Base64.getMimeDecoder().decode(header.find() ? body.substring(header.end()) : body);
    }

    /** Omits the body, which may be a key. */
    @Override
    public String toString() {
        return label;
    }
}
