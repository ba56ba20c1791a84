package io.rotamq.server.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.settings.Configuration;
import io.rotamq.formats.address.Peer;
import io.rotamq.server.cli.Cli;
import io.rotamq.server.cluster.folder.ClusterFolder;
import io.rotamq.server.node.tuning.FileDescriptors;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each fault of a folder or a machine is found, with its fix. */
class FindingsIT {
    /** Addresses of loopback, and ports, that no other test listens on. */
    private static final String PEERS = "n1=127.77.0.1:31883,n2=127.77.0.2:31883";

    private final List<Finding> findings = new ArrayList<>();
    @TempDir private Path folder;

    @BeforeEach
    void createFolder() throws IOException {
        ClusterFolder.create(folder, Peer.parseAll(PEERS), List.of());
    }

    private Cli doctor(String... settings) {
        Stream<String> defaults =
                Stream.of(
                        "cluster.node=n1",
                        "mqtt.port=0",
                        "websocket.port=0",
                        "tls.port=0",
                        "admin.port=0",
                        "storage.reserve=0");
        Stream<String> options =
                Stream.concat(defaults, Stream.of(settings)).map(each -> "--set=" + each);
        return Cli.run(
                Stream.concat(
                                Stream.of(
                                        "doctor",
                                        folder.toString(),
                                        "--data=" + folder.resolve("data")),
                                options)
                        .toArray(String[]::new));
    }

    private Configuration configuration() throws ConfigurationException {
        return ConfigurationReader.read(
                        folder.resolve("rotamq.yaml"),
                        Map.of(),
                        List.of(Assignment.set("cluster.node=n1")))
                .configuration();
    }

    @Test
    void aNewFolderHasNoErrorsAndIsLeftAsItWas() {
        String[] before = folder.toFile().list();

        Cli result = doctor();

        assertThat(result.out())
                .contains(
                        "Errors: 0",
                        "can listen on 31883, 31884, 31885, 31886, 31887",
                        "cluster-ca.pem is valid")
                .contains("n2 at 127.77.0.2 can be reached", "a sync takes", "files are open");
        assertThat(result.status()).isZero();
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder(before);
    }

    @Test
    void findsAKeyOfAnotherCa() throws IOException {
        Files.copy(
                folder.resolve("client-ca.key"),
                folder.resolve("cluster-ca.key"),
                StandardCopyOption.REPLACE_EXISTING);

        assertThat(doctor().out()).containsPattern("ERROR .*does not belong.*\n +Fix: ");
    }

    @Test
    void findsSeveralFaultsAtOnce() throws IOException {
        Files.writeString(folder.resolve("tokens"), "admin\n");
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Cli result =
                    doctor("mqtt.port=" + taken.getLocalPort(), "cluster.etcd.program=/bin/true");

            assertThat(result.out())
                    .containsPattern("ERROR +ports .*mqtt.port.*\n +Fix: stop what listens")
                    .containsPattern("ERROR +versions .*no version 3 of etcd\n +Fix: .*apt install")
                    .containsPattern("ERROR +settings .*tokens.*\n +Fix: ");
            assertThat(result.status()).isOne();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "3.4.23, WARNING +versions .*3.4.23.*\\n +Fix: install etcd 3.5",
        "3.5.16, ok +versions"
    })
    void namesAnEtcdThatGetsNoMoreFixes(String version, String finding) throws IOException {
        Path etcd =
                Files.writeString(
                        folder.resolve("etcd"), "#!/bin/sh\necho etcd Version: " + version);
        assertThat(etcd.toFile().setExecutable(true)).isTrue();

        assertThat(doctor("cluster.etcd.program=" + etcd).out()).containsPattern(finding);
    }

    @Test
    void warnsOfANodeNameThatIsNotListed() {
        assertThat(doctor("cluster.node=n9", "cluster.link.port=0").out())
                .containsPattern("WARNING +names .*n9.*\n +Fix: .*cluster.node=NAME");
    }

    @Test
    void refusesAMissingFolderAndSettingsWithoutOne() {
        assertThat(Cli.run("doctor", folder.resolve("none").toString()).status()).isEqualTo(2);
        assertThat(Cli.run("doctor", "--set", "node.shards=1").err()).contains("need a FOLDER");
    }

    @Test
    void aClosedPortOfARunningPeerIsAnError() throws ConfigurationException {
        NetworkChecks.peers(configuration(), Set.of("n2"), findings::add);

        assertThat(findings.getLast().toString())
                .contains("error", "n2 at 127.77.0.2 refuses", "open TCP [31883");
    }

    @Test
    void judgesCertificatesByTheClock() throws ConfigurationException {
        assertThat(certificateAfter(-365)).contains("error", "clocks", "valid only from");
        assertThat(certificateAfter(30 * 365 - 31)).contains("ok", "valid until");
        assertThat(certificateAfter(30 * 365 - 29)).contains("warning", "expires at", "replace it");
        assertThat(certificateAfter(30 * 365 + 1)).contains("error", "expired at");
    }

    private String certificateAfter(int days) throws ConfigurationException {
        findings.clear();
        new CertificateChecks(configuration(), Instant.now().plus(Duration.ofDays(days)), false)
                .run(findings::add);
        return findings.getFirst().toString();
    }

    @Test
    void judgesDisksAndFileLimits() throws ConfigurationException {
        assertThat(
                        Stream.of(9, 19, 20)
                                .map(free -> DiskChecks.space(folder, free, 100, 10).level()))
                .containsExactly("error", "warning", "ok");
        DiskChecks.kind(folder, "ext4", findings::add);
        DiskChecks.kind(folder, "overlay", findings::add);
        MachineChecks.limits(configuration(), new FileDescriptors(1024, 50), findings::add);

        assertThat(findings.get(0).text()).contains("lost with its container");
        assertThat(findings.get(1).fix()).contains("LimitNOFILE");
    }

    @Test
    void reportsOnlyASkewThatTheRequestCannotExplain() {
        Map<String, Long> clocks = Map.of("n1", 10_000L, "n2", 13_500L, "n3", 4_000L);

        assertThat(ClusterChecks.clocks(clocks, 10_000, 13_000, "n1"))
                .singleElement()
                .asString()
                .contains("n3", "6 s behind that of n1", "set-ntp");
    }

    @Test
    void warnsOfMixedVersions() {
        assertThat(ClusterChecks.versions(Map.of("n1", "1.0", "n2", "1.1")).fix())
                .contains("finish the upgrade");
    }
}
