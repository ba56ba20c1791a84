package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client certificate lets nobody in, and keeps nobody in, once it or its CA is not valid. */
class CertificateExpiryIT {
    private static final String YAML =
            """
            storage.enabled: false
            tls: {enabled: true, certificate: server.pem, private-key: server.key, client-ca: clients.pem, client-certificate: required, reload-interval: 50ms}
            """;
    private static final Duration LONG = Duration.ofDays(1);
    private static final Duration SHORT = Duration.ofSeconds(12);

    @TempDir private Path directory;
    @AutoClose private ConfiguredBroker broker;
    private Issued root;

    private record Issued(String name, KeyPair keys, X509Certificate certificate) {}

    @BeforeEach
    void start() throws Exception {
        var _ = new TestCa(directory);
        root = issue("root", null, LONG);
        trust(root);
        broker = new ConfiguredBroker(directory, YAML);
    }

    @Test
    void expiryEndsAConnectionAndItsTlsSession() throws Exception {
        Issued expired = issue("expired", root, Duration.ofHours(-1));
        RawClient lasting = new Device("TLSv1.3", issue("lasting", root, LONG), expired).login();
        Issued shortRoot = issue("short-root", null, SHORT);
        Issued intermediate = issue("intermediate", root, SHORT);
        Issued own = issue("own", root, SHORT);
        trust(root, shortRoot);
        broker.reload(YAML);
        List<Device> devices =
                List.of(
                        new Device("TLSv1.2", own),
                        new Device("TLSv1.3", own),
                        new Device("TLSv1.3", issue("a", intermediate, LONG), intermediate),
                        new Device("TLSv1.2", issue("b", shortRoot, LONG)));
        List<RawClient> open = new ArrayList<>();
        for (Device device : devices) {
            open.add(device.login());
        }

        for (RawClient client : open) {
            Received last = client.read(SHORT.multipliedBy(3));
            assertThat(last.code()).isEqualTo(0xA0);
        }

        for (Device device : devices) {
            // A full handshake would fail before any CONNACK, unless it is the root that expired.
            assertThat(device.open().tryConnect(ConnectPacket.v5(Fresh.id())).code())
                    .isEqualTo(0x87);
        }
        assertThat(lasting.ping().isOpen()).isTrue();
    }

    @Test
    void removingACaDisconnectsItsClientsOnly() throws Exception {
        Issued other = issue("other", null, LONG);
        trust(root, other);
        broker.reload(YAML);
        RawClient removed = new Device("TLSv1.3", issue("a", other, LONG)).login();
        RawClient kept = new Device("TLSv1.3", issue("b", root, LONG)).login();

        trust(certify("root", root.keys(), null, LONG.multipliedBy(2))); // renewed meanwhile

        removed.expectDisconnect(0x87);
        assertThat(kept.ping().isOpen()).isTrue();
    }

    /** Resumes its TLS session on every connection but the first. */
    private final class Device {
        private final String version;
        private final SSLContext context;

        Device(String version, Issued... chain) throws Exception {
            this.version = version;
            X509Certificate[] certificates =
                    Stream.of(chain).map(Issued::certificate).toArray(X509Certificate[]::new);
            SslContextBuilder tls =
                    SslContextBuilder.forClient()
                            .sslProvider(SslProvider.JDK)
                            .keyStoreType("JKS") // it takes a chain with strays
                            .trustManager(directory.resolve("ca.pem").toFile())
                            .keyManager(chain[0].keys().getPrivate(), certificates);
            context = ((JdkSslContext) tls.build()).context();
        }

        RawClient open() throws Exception {
            SSLSocket socket =
                    (SSLSocket)
                            context.getSocketFactory()
                                    .createSocket("127.0.0.1", broker.port("tls"));
            socket.setEnabledProtocols(new String[] {version});
            return broker.track(RawClient.on(socket));
        }

        RawClient login() throws Exception {
            RawClient client = open();
            client.connect(ConnectPacket.v5(Fresh.id()));
            return client.ping();
        }
    }

    private void trust(Issued... authorities) throws Exception {
        StringBuilder pem = new StringBuilder();
        for (Issued each : authorities) {
            pem.append("-----BEGIN CERTIFICATE-----\n")
                    .append(Base64.getMimeEncoder().encodeToString(each.certificate().getEncoded()))
                    .append("\n-----END CERTIFICATE-----\n");
        }
        Path next = Files.writeString(directory.resolve("next"), pem);
        Files.move(next, directory.resolve("clients.pem"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static Issued issue(String name, @Nullable Issued issuer, Duration validity)
            throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        return certify(name, generator.generateKeyPair(), issuer, validity);
    }

    private static Issued certify(
            String name, KeyPair keys, @Nullable Issued issuer, Duration validity)
            throws Exception {
        Instant now = Instant.now();
        var signed =
                new JcaX509v3CertificateBuilder(
                                new X500Name("CN=" + (issuer == null ? name : issuer.name())),
                                BigInteger.valueOf(now.toEpochMilli()),
                                Date.from(now.minus(LONG)),
                                Date.from(now.plus(validity)),
                                new X500Name("CN=" + name),
                                keys.getPublic())
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                        .build(
                                new JcaContentSignerBuilder("SHA256withECDSA")
                                        .build(
                                                (issuer == null ? keys : issuer.keys())
                                                        .getPrivate()));
        return new Issued(name, keys, new JcaX509CertificateConverter().getCertificate(signed));
    }
}
