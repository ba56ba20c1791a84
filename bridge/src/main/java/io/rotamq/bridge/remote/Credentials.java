package io.rotamq.bridge.remote;

import io.netty.handler.ssl.SslContext;
import io.rotamq.config.bridge.BridgeDefinition;
import io.rotamq.config.bridge.RemoteAddress;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.formats.tls.PemReader;
import io.rotamq.tools.client.BrokerAddress;
import io.rotamq.tools.client.ClientTls;
import io.rotamq.tools.client.ConnectionOptions;
import io.rotamq.tools.client.Endpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a bridge's password and TLS files. It blocks; failures name the setting and the file. */
public final class Credentials {

    private static final int MAX_PASSWORD_BYTES = 65_535;

    private Credentials() {}

    /** Reads the files as a connection would. */
    public static void check(List<BridgeDefinition> bridges) throws IOException {
        for (BridgeDefinition bridge : bridges) {
            try {
                for (RemoteAddress address : bridge.addresses()) {
                    endpoint(bridge, address);
                }
            } catch (IOException e) {
                throw new IOException("bridge " + bridge.name() + ": " + FileErrors.describe(e));
            }
        }
    }

    static Endpoint endpoint(BridgeDefinition bridge, RemoteAddress address) throws IOException {
        String password = secret("password-file", bridge.client().passwordFile());
        byte[] bytes = password == null ? null : password.getBytes(StandardCharsets.UTF_8);
        if (bytes != null && bytes.length > MAX_PASSWORD_BYTES) {
            throw new IOException("password-file: the password is longer than 65,535 bytes");
        }
        return new Endpoint(
                new BrokerAddress(address.socket().host(), address.socket().port()),
                address.tls() ? tls(bridge.tls()) : null,
                bridge.client().username(),
                bytes);
    }

    private static SslContext tls(BridgeDefinition.Tls tls) throws IOException {
        PemReader.Credentials own =
                tls.certificate() == null || tls.privateKey() == null
                        ? null
                        : PemReader.credentials(
                                tls.certificate(),
                                tls.privateKey(),
                                secret(
                                        "tls.private-key-password-file",
                                        tls.privateKeyPasswordFile()));
        return ClientTls.context(
                tls.ca() == null ? List.of() : certificates(tls.ca()),
                own,
                tls.verifyHostname(),
                tls.alpn());
    }

    /** Those of a file, or of the files in a directory; at least one. */
    public static List<X509Certificate> certificates(Path ca) throws IOException {
        if (!Files.isDirectory(ca)) {
            return List.of(PemReader.certificates(ca));
        }
        List<X509Certificate> all = new ArrayList<>();
        try (Stream<Path> files = Files.list(ca)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (file.getFileName().toString().matches(".*\\.(pem|crt|cer|[0-9])")) {
                    all.addAll(certificatesOrNone(file));
                }
            }
        }
        if (all.isEmpty()) {
            throw new IOException("tls.ca: " + ca + " has no certificate in a .pem or .crt file");
        }
        return all.stream().distinct().toList();
    }

    /** Such a directory often holds keys as well. */
    private static List<X509Certificate> certificatesOrNone(Path file) {
        try {
            return List.of(PemReader.certificates(file));
        } catch (IOException e) {
            return List.of();
        }
    }

    private static @Nullable String secret(String setting, @Nullable Path file) throws IOException {
        try {
            return file == null ? null : ConnectionOptions.firstLine(setting, file);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage());
        }
    }
}
