package io.rotamq.commands.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.formats.text.TextFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * How a command finds the token that a broker on this machine has made for its owner.
 *
 * <p>A request without a token carries a random challenge. The broker's refusal names the token's
 * file, with an HMAC of the challenge and its own address under that token. The command sends the
 * token only if the HMAC fits the address that it has called. So neither a program that has taken
 * the port nor one that relays to the broker can obtain it.
 */
public final class OwnerProof {
    public static final String FILE_NAME = "admin.token";
    public static final String CHALLENGE_HEADER = "RotaMQ-Challenge";
    public static final String PROOF_HEADER = "RotaMQ-Proof";

    private static final String HMAC = "HmacSHA256";

    private OwnerProof() {}

    public static String newChallenge() {
        byte[] random = new byte[16];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    /** The value of {@link #PROOF_HEADER} from the broker that listens at that address. */
    public static String of(Path file, String token, String challenge, InetSocketAddress broker) {
        return sign(token, challenge, broker) + " " + URLEncoder.encode(file.toString(), UTF_8);
    }

    /**
     * The token that may be sent to that address; empty if the proof does not hold.
     *
     * @throws IOException if this user may not read the file that it names
     */
    public static Optional<String> verify(String proof, String challenge, URI address)
            throws IOException {
        InetSocketAddress broker = new InetSocketAddress(address.getHost(), portOf(address));
        String[] parts = proof.split(" ", 2);
        Optional<Path> file = parts.length < 2 ? Optional.empty() : tokenFile(parts[1]);
        if (broker.isUnresolved() || !broker.getAddress().isLoopbackAddress() || file.isEmpty()) {
            return Optional.empty();
        }
        String token = read(file.get());
        return !token.isEmpty()
                        && MessageDigest.isEqual(
                                sign(token, challenge, broker).getBytes(UTF_8),
                                parts[0].getBytes(UTF_8))
                ? Optional.of(token)
                : Optional.empty();
    }

    private static int portOf(URI address) {
        int usual = AdminAddress.isSecure(address) ? 443 : 80;
        return address.getPort() < 0 ? usual : address.getPort();
    }

    /** Whoever answers chooses the path, so it must not lead to any other kind of file. */
    private static Optional<Path> tokenFile(String encoded) {
        try {
            return Optional.of(Path.of(URLDecoder.decode(encoded, UTF_8)))
                    .filter(file -> file.isAbsolute() && file.endsWith(FILE_NAME));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** Empty if there is no such file here, as behind a tunnel. */
    private static String read(Path file) throws IOException {
        if (Files.isRegularFile(file) && Files.isReadable(file)) {
            return TextFile.read(file, 1).strip();
        }
        if (Files.notExists(file) || Files.isReadable(file)) {
            return "";
        }
        throw new IOException(
                "the broker requires a token, and you may not read its own, "
                        + file
                        + ": run this as the broker's user or with sudo, or set ROTAMQ_TOKEN");
    }

    private static String sign(String token, String challenge, InetSocketAddress broker) {
        String text =
                broker.getAddress().getHostAddress() + " " + broker.getPort() + " " + challenge;
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(token.getBytes(UTF_8), HMAC));
            return HexFormat.of().formatHex(mac.doFinal(text.getBytes(UTF_8)));
        } catch (GeneralSecurityException impossible) { // every Java platform has it
            throw new IllegalStateException(impossible);
        }
    }
}
