package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.config.settings.Configuration;
import io.rotamq.formats.tls.CertificateAuthority;
import io.rotamq.formats.tls.CertificateAuthority.Issued;
import io.rotamq.server.listener.tls.NodeCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every certificate that a node reads has a metric, and needs attention before it ends. */
class CertificateExpiryIT {
    private static final String LISTENER =
            """
            tls:
              enabled: true
              certificate: server.pem
              private-key: server.key
              client-certificate: required
              client-ca: devices.pem
            """;
    private static final String BRIDGE =
            """
            bridges:
              - name: cloud
                addresses: mqtts://127.0.0.1:PORT
                tls: {ca: remote, certificate: bridge.pem, private-key: bridge.key}
                topics: [{pattern: "up/#", direction: out}]
            """;

    private final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);

    @TempDir private Path directory;

    @Test
    void namesEachCertificateThatEndsSoonAlsoAfterAReload() throws Exception {
        write("server", ends("server", 100));
        write("devices", ends("meters", 900), ends("pumps", 5), ends("meters", 2), ends("old", -1));
        write("bridge", ends("edge", 6));
        write("hooks", ends("hooks", 7));
        Files.createDirectory(directory.resolve("remote"));
        write("remote/one", ends("replaced", 3));
        write("remote/other", ends("cloud", 8));

        try (ConfiguredBroker broker = new ConfiguredBroker(directory, LISTENER)) {
            assertThat(broker.run("status").out())
                    .contains("Needs attention", "CN=pumps in", "devices.pem expires at " + in(5))
                    .doesNotContain("CN=meters", "CN=old", "CN=server");

            broker.reload(
                    LISTENER
                            + BRIDGE.replace("PORT", Integer.toString(broker.port("tls")))
                            + "security.http.ca: hooks.pem\n");

            assertThat(broker.run("status").out())
                    .contains("CN=edge in", "CN=hooks in", "CN=cloud in")
                    .doesNotContain("CN=replaced");
            Map<String, Integer> days =
                    Map.of(
                            "listener",
                            100,
                            "client-ca",
                            5,
                            "bridge:cloud",
                            6,
                            "hooks-ca",
                            7,
                            "bridge-ca:cloud",
                            8);
            for (Map.Entry<String, Integer> each : days.entrySet()) {
                String label = "{certificate=\"" + each.getKey() + "\"}";
                assertThat(
                                (long)
                                        broker.metric(
                                                "rotamq_certificate_expiry_timestamp_seconds"
                                                        + label))
                        .as(each.getKey())
                        .isEqualTo(in(each.getValue()).getEpochSecond());
            }
        }
    }

    @Test
    void watchesTheFilesOfTheLinksOfEtcdAndOfTheAdminPort() throws Exception {
        for (String name : List.of("node", "nodes", "client", "etcd", "admin")) {
            write(name, ends(name, 20));
        }
        NodeCertificates certificates =
                new NodeCertificates(
                        ConfiguredBroker.configuration(
                                directory,
                                """
                                admin.tls: {enabled: true, certificate: admin.pem, private-key: admin.key}
                                cluster:
                                  enabled: true
                                  node: n1
                                  link: {ca: nodes.pem, certificate: node.pem, private-key: node.key}
                                  etcd:
                                    endpoints: https://127.0.0.1:2379
                                    ca: etcd.pem
                                    certificate: client.pem
                                    private-key: client.key
                                """));

        assertThat(certificates.status(now))
                .allMatch(each -> each.problem() == null)
                .extracting(NodeCertificates.Status::name)
                .containsExactly("admin", "node", "etcd-client", "cluster-ca", "etcd-ca");
        assertThat(certificates.status(in(7))).allMatch(each -> says(each, "expires at"));
        assertThat(certificates.status(in(21))).allMatch(each -> says(each, "expired at"));
        assertThat(certificates.status(in(-200))).allMatch(each -> says(each, "valid only from"));
    }

    @Test
    void aShortCertificateThatTheNodeRenewsNeedsAttentionOnlyWhenItIsOverdue() throws Exception {
        write("ca", ends("ca", 100));
        String yaml =
                "tls: {enabled: true, ca: {certificate: ca.pem, private-key: ca.key, validity:"
                        + " 10d}}";
        new ConfiguredBroker(directory, yaml).close();
        Configuration configuration = ConfiguredBroker.configuration(directory, yaml);
        NodeCertificates certificates = new NodeCertificates(configuration);

        assertThat(certificates.status(in(4))).allMatch(each -> each.problem() == null);
        assertThat(certificates.status(in(9))).anyMatch(each -> says(each, "cannot renew"));
    }

    private static boolean says(NodeCertificates.Status status, String text) {
        return String.valueOf(status.problem()).contains(text);
    }

    private Instant in(int days) {
        return now.plus(Duration.ofDays(days));
    }

    private Issued ends(String name, int days) {
        return CertificateAuthority.create(name, now, Duration.ofDays(days)).own();
    }

    /** The key is that of the first. */
    private void write(String name, Issued... all) throws IOException {
        StringBuilder pem = new StringBuilder();
        for (Issued each : all) {
            pem.append(each.certificatePem());
        }
        Files.writeString(directory.resolve(name + ".pem"), pem);
        Files.writeString(directory.resolve(name + ".key"), all[0].keyPem());
    }
}
