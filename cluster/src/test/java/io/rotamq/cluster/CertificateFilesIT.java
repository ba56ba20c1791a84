package io.rotamq.cluster;

import static io.rotamq.cluster.Node.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.cluster.RecordingListener;
import io.rotamq.formats.tls.PemReader;
import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Key formats, and certificate files that change or vanish while a node runs. */
class CertificateFilesIT {
    private static final String P256 = "prime256v1";

    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {P256, "secp384r1", "secp521r1"})
    void readsASec1KeyAndItsCertificateFromOneFileSavedOnWindows(String curve) throws IOException {
        Pem pem = OpenSsl.sec1(directory, "node", curve);
        String text = Files.readString(pem.key()) + Files.readString(pem.certificate());
        assertThat(text).contains("BEGIN EC PRIVATE KEY");
        Path both =
                Files.writeString(directory.resolve("both"), "\uFEFF" + text.replace("\n", "\r\n"));
        assertThat(PemReader.credentials(both, both, null)).isEqualTo(read(pem));
    }

    @Test
    void namesTheFileOfAKeyThatIsTruncatedAnywhere() throws IOException {
        Pem pem = OpenSsl.sec1(directory, "node", P256);
        OpenSsl.run(directory, "ec -in node.key -outform DER -out node.der");
        byte[] der = Files.readAllBytes(directory.resolve("node.der"));
        for (int length = 0; length < der.length; length++) {
            String body = Base64.getEncoder().encodeToString(Arrays.copyOf(der, length));
            Files.writeString(
                    pem.key(),
                    "-----BEGIN EC PRIVATE KEY-----\n" + body + "\n-----END EC PRIVATE KEY-----\n");
            assertThatThrownBy(() -> read(pem)).hasMessageContainingAll("node.key", "damaged");
        }
    }

    @Test
    void connectsToEtcdWithAPkcs1KeyAndAgainWhileTheCaFileIsMissing() throws IOException {
        Pem server = OpenSsl.sec1(directory, "etcd", P256);
        Pem client = OpenSsl.pkcs1(directory, "node");
        assertThat(client.key()).content().contains("BEGIN RSA PRIVATE KEY");
        Path ca = Files.copy(server.certificate(), directory.resolve("ca.pem"));
        String[] options = {
            "--cert-file=" + server.certificate(),
            "--key-file=" + server.key(),
            "--client-cert-auth",
            "--trusted-ca-file=" + client.certificate()
        };
        try (Warnings log = new Warnings();
                EtcdProcess etcd = EtcdProcess.startEncrypted(directory, options);
                Proxy network = new Proxy(etcd::port);
                Node node = Node.of(settings(network.port(), ca, client))) {
            Files.delete(ca);
            int snapshots = node.replica.snapshots();
            network.cut();
            until(() -> node.replica.snapshots() > snapshots);
            node.put("a", "1", true);
            assertThat(log.text()).contains(ca + ": cannot be read: no such file");
            assertThatThrownBy(node.registry::prepareReload).hasMessageContaining("ca.pem");
            assertThatThrownBy(() -> new EtcdRegistry(settings(etcd.port(), ca, client)))
                    .hasMessageContaining("ca.pem");
        }
    }

    @Test
    void theLinkUsesRenewedCertificatesInBothDirections() throws IOException {
        Pem pem = OpenSsl.sec1(directory, "link", P256);
        LinkTls tls = new LinkTls(pem.certificate(), pem.certificate(), pem.key());
        try (Nodes nodes = new Nodes(1 << 20, 1)) {
            GrpcLink a = nodes.open("a", nodes.settings("test", "a", 1, tls));
            OpenSsl.sec1(directory, "link", P256);
            GrpcLink b = nodes.open("b", nodes.settings("test", "b", 1, tls));
            RecordingListener atA = new RecordingListener();
            RecordingListener atB = new RecordingListener();
            a.listen(atA);
            b.listen(atB);
            a.connect("b", 1, nodes.address("a", "b"));
            b.connect("a", 1, nodes.address("b", "a"));
            until(() -> atA.news().contains("b up 1") && atB.news().contains("a up 1"));
            a.prepareReload().run();
            Files.writeString(pem.key(), "");
            assertThatThrownBy(a::prepareReload).hasMessageContaining("no private key in it");
        }
    }

    @Test
    void theLinkAndEtcdOpenAnEncryptedKey() throws IOException {
        Path certificate = OpenSsl.sec1(directory, "link", P256).certificate();
        OpenSsl.run(directory, "ec -in link.key -aes128 -passout pass:secret -out locked.key");
        Path key = directory.resolve("locked.key");
        LinkTls tls = new LinkTls(certificate, certificate, key, "secret");
        try (Nodes nodes = new Nodes(1 << 20, 1)) {
            GrpcLink a = nodes.open("a", nodes.settings("test", "a", 1, tls));
            GrpcLink b = nodes.open("b", nodes.settings("test", "b", 1, tls));
            RecordingListener atA = new RecordingListener();
            a.listen(atA);
            b.listen(new RecordingListener());
            a.connect("b", 1, nodes.address("a", "b"));
            b.connect("a", 1, nodes.address("b", "a"));
            until(() -> atA.news().contains("b up 1"));
        }
        EtcdSettings.Tls wrong = new EtcdSettings.Tls(certificate, certificate, key, "hunter2");
        assertThatThrownBy(() ->
                        new EtcdRegistry(
                                new EtcdSettings(
                                        List.of("127.0.0.1:1"),
                                        wrong,
                                        null,
                                        Node.PREFIX,
                                        30,
                                        Duration.ofSeconds(10))))
                .hasMessageContaining("cannot be decrypted with this password");
        assertThat(tls + " " + wrong).doesNotContain("secret", "hunter2");
    }

    private static PemReader.Credentials read(Pem pem) throws IOException {
        return PemReader.credentials(pem.certificate(), pem.key(), null);
    }

    private static EtcdSettings settings(int port, Path ca, Pem own) {
        EtcdSettings.Tls tls = new EtcdSettings.Tls(ca, own.certificate(), own.key());
        return new EtcdSettings(
                List.of("127.0.0.1:" + port), tls, null, Node.PREFIX, 30, Duration.ofSeconds(10));
    }
}
