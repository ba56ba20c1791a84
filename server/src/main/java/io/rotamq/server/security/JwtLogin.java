package io.rotamq.server.security;

import io.rotamq.config.settings.JwtSettings;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.core.port.Authenticator.Result;
import io.rotamq.formats.text.TextFile;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.server.cluster.digest.Digest;
import io.rotamq.server.cluster.digest.FileInUse;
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

/** Finds the token in a CONNECT, and keeps a verifier in step with the key sets. Thread-safe. */
final class JwtLogin {
    private static final Logger LOG = LoggerFactory.getLogger(JwtLogin.class);
    private static final int MAX_MEBIBYTES = 1;
    private static final String NO_USABLE_KEY =
            "the file has no usable signature key (supported: RSA from 2048 bits, EC on P-256,"
                    + " P-384 or P-521, oct from 256 bits)";

    /** Three Base64url parts, the first of which encodes a JSON object. */
    private static final Pattern TOKEN =
            Pattern.compile("\\s*+(?i:Bearer )?(e[wy][\\w=-]{16,}+\\.[\\w=-]++\\.[\\w=-]*+)\\s*+");

    private final JwtSettings settings;
    private final List<JwtKey> secret;
    private final @Nullable RemoteKeySet remote;
    private volatile JwtVerifier verifier;

    // Guarded by this.
    private String fileText;
    private JwtKeySet keySet;
    private List<JwtKey> remoteKeys;
    private boolean remoteChanged;
    private @Nullable String lastError;

    private JwtLogin(JwtSettings settings, @Nullable RemoteKeySet remote) throws IOException {
        this.remote = remote;
        this.remoteKeys = keysOf(remote);
        this.settings = settings;
        this.fileText = readKeySet(settings);
        this.keySet =
                settings.jwksFile() == null
                        ? JwtKeySet.EMPTY
                        : JwtKeySet.parse(fileText, String.valueOf(settings.jwksFile()), settings);
        if (keySet.hasOnlyUnusableKeys()) {
            throw new IOException(String.join("; ", keySet.skipped()) + "; " + NO_USABLE_KEY);
        }
        this.secret = settings.secret().isEmpty() ? List.of() : List.of(JwtKey.ofSecret(settings));
        this.verifier = newVerifier();
    }

    /**
     * Loads the keys, but fetches none; null if none are configured.
     *
     * @throws IOException when they cannot be used; the message is for operators
     */
    static @Nullable JwtLogin open(SecuritySettings security, @Nullable JwtLogin previous)
            throws IOException {
        JwtSettings settings = security.jwt();
        RemoteKeySet remote =
                settings.jwksUrl().isEmpty()
                        ? null
                        : new RemoteKeySet(security, previous == null ? null : previous.remote);
        return settings.enabled() ? new JwtLogin(settings, remote) : null;
    }

    private static List<JwtKey> keysOf(@Nullable RemoteKeySet remote) {
        return Objects.requireNonNullElse(remote == null ? null : remote.keys(), List.of());
    }

    /** The verdict on a token, which is quick once {@link #prepare} has finished. */
    Result verify(String token) {
        Result result = verifier.verify(token);
        return result.equals(JwtVerifier.UNKNOWN_KEY) && remote != null && remote.isUnavailable()
                ? new Result.Refused(
                        ReasonCode.SERVER_UNAVAILABLE,
                        "the JWT keys cannot be fetched, and none known verifies the token")
                : result;
    }

    /**
     * Checks a token's signature. If no key verifies it, the provider may have a new one: the keys
     * are fetched, and then {@code again} runs instead of {@code then}.
     */
    void prepare(String token, Runnable again, Runnable then) {
        if (lacksKey(token) && remote != null) {
            var _ =
                    remote.request()
                            .whenComplete((_, _) -> {
                                adoptRemoteKeys();
                                again.run();
                            });
        } else {
            then.run();
        }
    }

    /** Keys fetched since the last poll count, or the token would use up a fetch for nothing. */
    private boolean lacksKey(String token) {
        if (!verifier.verify(token).equals(JwtVerifier.UNKNOWN_KEY)) {
            return false;
        }
        adoptRemoteKeys();
        return verifier.verify(token).equals(JwtVerifier.UNKNOWN_KEY);
    }

    private synchronized void adoptRemoteKeys() {
        List<JwtKey> latest = keysOf(remote);
        if (!latest.equals(remoteKeys)) {
            remoteKeys = latest;
            verifier = newVerifier();
            remoteChanged = true;
        }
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

    synchronized FileInUse inUse() {
        Path file = settings.jwksFile();
        return file == null
                ? FileInUse.NONE
                : new FileInUse(
                        file,
                        digest(keySet),
                        () ->
                                digest(
                                        JwtKeySet.parse(
                                                readKeySet(settings), file.toString(), settings)));
    }

    private static Digest digest(JwtKeySet keys) {
        return Digest.ofSet(keys.keys().stream().map(JwtKey::identity));
    }

    /** A message for each key of the file that is not in use. */
    synchronized List<String> skippedKeys() {
        return keySet.skipped();
    }

    void logSkippedKeys() {
        skippedKeys().forEach(message -> LOG.warn("{}", message));
    }

    /**
     * True if the keys have changed. Any key set replaces them, even one without a usable key. A
     * missing file, or text that is no key set, changes nothing: it may be half written.
     */
    synchronized boolean poll() {
        if (remote != null) {
            remote.refreshIfDue();
            adoptRemoteKeys();
        }
        boolean changed = pollFile() || remoteChanged;
        remoteChanged = false;
        return changed;
    }

    private boolean pollFile() {
        try {
            String text = readKeySet(settings);
            boolean changed = !text.equals(fileText);
            if (changed) {
                replaceKeys(JwtKeySet.parse(text, String.valueOf(settings.jwksFile()), settings));
                fileText = text;
            }
            lastError = null;
            return changed;
        } catch (IOException e) {
            if (!Objects.equals(e.getMessage(), lastError)) {
                lastError = e.getMessage();
                LOG.warn("The JWT keys stay as they were, removed ones included: {}", lastError);
            }
            return false;
        }
    }

    private void replaceKeys(JwtKeySet next) {
        keySet = next;
        verifier = newVerifier();
        logSkippedKeys();
        if (next.hasOnlyUnusableKeys()) {
            LOG.error("Removed all JWT keys of {}: {}", settings.jwksFile(), NO_USABLE_KEY);
        } else {
            LOG.info("Read {} JWT keys from {}", next.keys().size(), settings.jwksFile());
        }
    }

    private static String readKeySet(JwtSettings settings) throws IOException {
        Path file = settings.jwksFile();
        return file == null ? "" : TextFile.read(file, MAX_MEBIBYTES);
    }

    private JwtVerifier newVerifier() {
        List<JwtKey> keys = new ArrayList<>(secret);
        keys.addAll(keySet.keys());
        keys.addAll(remoteKeys);
        return new JwtVerifier(settings, keys);
    }
}
