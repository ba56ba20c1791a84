package io.rotamq.server.security;

import io.rotamq.mqtt.Connect;
import io.rotamq.server.config.settings.JwtSettings;
import io.rotamq.server.text.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the token in a CONNECT, and keeps a verifier in step with the JWKS file. Thread-safe. */
final class JwtLogin {
    private static final Logger LOG = LoggerFactory.getLogger(JwtLogin.class);
    private static final int MAX_MEBIBYTES = 1;

    /** Three Base64url parts, the first of which encodes a JSON object. */
    private static final Pattern TOKEN =
            Pattern.compile("\\s*+(?i:Bearer )?(e[wy][\\w=-]{16,}+\\.[\\w=-]++\\.[\\w=-]*+)\\s*+");

    private final JwtSettings settings;
    private volatile JwtVerifier verifier;

    // Guarded by this.
    private String keySet;
    private @Nullable String lastError;

    private JwtLogin(JwtSettings settings) throws IOException {
        this.settings = settings;
        this.keySet = readKeySet(settings);
        this.verifier = load(settings, keySet);
    }

    /**
     * Loads the keys; null if none are configured.
     *
     * @throws IOException when they cannot be used; the message is for operators
     */
    static @Nullable JwtLogin open(JwtSettings settings) throws IOException {
        return settings.enabled() ? new JwtLogin(settings) : null;
    }

    /** The password, if it has the form of a token. */
    static @Nullable String token(Connect connect) {
        byte[] password = connect.password();
        if (password == null) {
            return null;
        }
        Matcher token = TOKEN.matcher(new String(password, StandardCharsets.ISO_8859_1));
        return token.matches() ? token.group(1) : null;
    }

    JwtVerifier verifier() {
        return verifier;
    }

    /** True if the keys have changed. An invalid or missing file changes nothing. */
    synchronized boolean poll() {
        try {
            String text = readKeySet(settings);
            boolean changed = !text.equals(keySet);
            if (changed) {
                verifier = load(settings, text);
                keySet = text;
                LOG.info("Read the JWT keys from {}", settings.jwksFile());
            }
            lastError = null;
            return changed;
        } catch (IOException e) {
            if (!Objects.equals(e.getMessage(), lastError)) {
                lastError = e.getMessage();
                LOG.warn("The JWT keys stay as they were: {}", lastError);
            }
            return false;
        }
    }

    private static String readKeySet(JwtSettings settings) throws IOException {
        Path file = settings.jwksFile();
        return file == null ? "" : TextFile.read(file, MAX_MEBIBYTES);
    }

    private static JwtVerifier load(JwtSettings settings, String keySet) throws IOException {
        List<JwtKey> keys = new ArrayList<>();
        if (!settings.secret().isEmpty()) {
            keys.add(JwtKey.ofSecret(settings));
        }
        if (settings.jwksFile() != null) {
            keys.addAll(JwtKey.ofKeySet(keySet, settings));
        }
        return new JwtVerifier(settings, keys);
    }
}
