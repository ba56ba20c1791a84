package io.rotamq.tools.client;

import io.rotamq.formats.tls.PemReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options for TLS and the login at a broker; a picocli mixin. */
public final class ConnectionOptions {
    private static final Pattern SCHEME = Pattern.compile("(?i)^(?:mqtt|tcp|(mqtts|ssl|tls))://");
    private static final int MAX_PASSWORD_BYTES = 65_535;

    @Option(names = "--tls", description = "Connect with TLS. Implied by --ca-file and --cert.")
    private boolean tls;

    @Option(
            names = "--ca-file",
            paramLabel = "PEM",
            description = "CA certificates to trust instead of the system's.")
    private @Nullable Path caFile;

    @Option(names = "--cert", paramLabel = "PEM", description = "Client certificate chain.")
    private @Nullable Path certificate;

    @Option(
            names = "--key",
            paramLabel = "PEM",
            description = "The client certificate's private key (PKCS#8, PKCS#1 or SEC1).")
    private @Nullable Path key;

    @Option(
            names = "--key-password-file",
            paramLabel = "FILE",
            description = "A UTF-8 file whose first line is the password of an encrypted key.")
    private @Nullable Path keyPasswordFile;

    @Option(
            names = {"-u", "--username"},
            paramLabel = "NAME",
            description = "User name.")
    private @Nullable String username;

    @Option(
            names = {"-P", "--password"},
            paramLabel = "TEXT",
            description =
                    "Password. Other users of the machine can see it; prefer --password-file.")
    private @Nullable String password;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "A UTF-8 file whose first line is the password.")
    private @Nullable Path passwordFile;

    /**
     * Validates the options and reads the files that they name.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    public Endpoint endpoint(String node, boolean forceTls) {
        OptionValues.require(
                keyPasswordFile == null || key != null, "--key-password-file needs --key");
        Matcher scheme = SCHEME.matcher(node.strip());
        boolean tlsScheme = forceTls || hasTlsScheme(node);
        boolean secure = tls || tlsScheme || caFile != null || certificate != null || key != null;
        return new Endpoint(
                BrokerAddress.parse(scheme.replaceFirst(""), secure ? 8883 : 1883),
                secure ? tlsContext(ClientTls::context) : null,
                username,
                passwordBytes());
    }

    /** Whether {@code --key} is given without its certificate. */
    public boolean hasKeyAlone() {
        return key != null && certificate == null;
    }

    /** Whether the address asks for TLS, as {@code mqtts://host} does. */
    public static boolean hasTlsScheme(String address) {
        Matcher scheme = SCHEME.matcher(address.strip());
        return scheme.find() && scheme.group(1) != null;
    }

    /** Reads the CA file and the client certificate, and lets the caller make the context. */
    public <T> T tlsContext(ClientTls.Factory<T> factory) {
        OptionValues.require(
                (certificate == null) == (key == null), "--cert and --key must be given together");
        try {
            return factory.create(
                    caFile == null ? null : readable("--ca-file", caFile), credentials());
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot set up TLS: " + e.getMessage(), e);
        }
    }

    private PemReader.@Nullable Credentials credentials() throws IOException {
        if (certificate == null || key == null) {
            return null;
        }
        return PemReader.credentials(
                readable("--cert", certificate),
                readable("--key", key),
                keyPasswordFile == null ? null : firstLine("--key-password-file", keyPasswordFile));
    }

    /** Reads the password file again; throws IllegalArgumentException if it cannot. */
    public byte @Nullable [] passwordBytes() {
        if (password != null && passwordFile != null) {
            throw new IllegalArgumentException("give either --password or --password-file");
        }
        String text = passwordFile == null ? password : firstLine("--password-file", passwordFile);
        if (passwordFile != null && "".equals(text)) {
            throw new IllegalArgumentException(
                    "--password-file: " + passwordFile + " is empty, or its first line is");
        }
        byte[] bytes = text == null ? null : text.getBytes(StandardCharsets.UTF_8);
        if (bytes != null && bytes.length > MAX_PASSWORD_BYTES) {
            throw new IllegalArgumentException("the password is longer than 65,535 bytes");
        }
        return bytes;
    }

    /** The secret in a file; throws IllegalArgumentException, naming the option, if it cannot. */
    public static String firstLine(String option, Path file) {
        return OptionValues.text(option, readable(option, file)).lines().findFirst().orElse("");
    }

    private static Path readable(String option, Path file) {
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new IllegalArgumentException(option + ": " + file + " is not a readable file");
        }
        return file;
    }
}
