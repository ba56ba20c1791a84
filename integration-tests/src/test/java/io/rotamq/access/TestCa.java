package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rotamq.testkit.RawClient;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;

/** A certificate authority made with OpenSSL: ca.pem, crl.pem, and NAME.pem with NAME.key. */
public final class TestCa {
    private static final String KEY = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";

    private final Path directory;
    private final Map<String, SSLContext> contexts = new HashMap<>();

    public TestCa(Path directory) throws Exception {
        this(directory, "/CN=ca");
    }

    private TestCa(Path directory, String subjectAndIssuer) throws Exception {
        this.directory = directory;
        Files.createFile(directory.resolve("index"));
        Files.writeString(
                directory.resolve("ca.cnf"),
                "[ca]\ndefault_ca=c\n[c]\ndatabase=index\ndefault_md=sha256\ndefault_crl_days=2\n"
                        + "certificate=ca.pem\nprivate_key=ca.key\n");
        openssl("req -x509 " + KEY + " -keyout ca.key -out ca.pem -subj " + subjectAndIssuer);
        issue("server", "/CN=localhost");
        writeList();
    }

    /** An intermediate CA in the subdirectory NAME. */
    TestCa intermediate(String name) throws Exception {
        return new TestCa(
                Files.createDirectory(directory.resolve(name)),
                "/CN=" + name + " -CA ../ca.pem -CAkey ../ca.key");
    }

    public SSLContext serverContext() throws IOException {
        SslContextBuilder tls =
                SslContextBuilder.forServer(
                        directory.resolve("server.pem").toFile(),
                        directory.resolve("server.key").toFile());
        return ((JdkSslContext) tls.sslProvider(SslProvider.JDK).build()).context();
    }

    /** Its alternative names are NAME.example, urn:device:NAME and 127.0.0.1. */
    public void issue(String name, String subject) throws Exception {
        openssl(
                ("req -x509 -CA ca.pem -CAkey ca.key %s -keyout %2$s.key -out %2$s.pem -subj %3$s"
                                + " -addext basicConstraints=CA:FALSE"
                                + " -addext subjectAltName=DNS:%2$s.example,URI:urn:device:%2$s"
                                + ",IP:127.0.0.1")
                        .formatted(KEY, name, subject));
    }

    void revoke(String name) throws Exception {
        openssl("ca -config ca.cnf -revoke " + name + ".pem");
        writeList();
    }

    private void writeList() throws Exception {
        openssl("ca -config ca.cnf -gencrl -out next.pem");
        Files.move(
                directory.resolve("next.pem"),
                directory.resolve("crl.pem"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /** Connects with the named certificate, or with none for "". A second call resumes TLS. */
    RawClient open(int port, String name) throws IOException {
        return RawClient.on(socket(port, name));
    }

    Socket socket(int port, String name) throws IOException {
        if (!contexts.containsKey(name)) {
            SslContextBuilder tls =
                    SslContextBuilder.forClient()
                            .sslProvider(SslProvider.JDK)
                            .trustManager(directory.resolve("ca.pem").toFile());
            if (!name.isEmpty()) {
                tls.keyManager(
                        directory.resolve(name + ".pem").toFile(),
                        directory.resolve(name + ".key").toFile());
            }
            contexts.put(name, ((JdkSslContext) tls.build()).context());
        }
        return contexts.get(name).getSocketFactory().createSocket("127.0.0.1", port);
    }

    private void openssl(String arguments) throws Exception {
        Process process =
                new ProcessBuilder(("openssl " + arguments).split(" "))
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
