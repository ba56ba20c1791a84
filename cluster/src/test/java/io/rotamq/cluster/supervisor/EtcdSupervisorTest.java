package io.rotamq.cluster.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.rotamq.cluster.supervisor.SupervisorStatus.State;
import io.rotamq.formats.tls.CertificateAuthority;
import io.rotamq.launcher.FreePort;
import io.rotamq.launcher.Workspace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Supervisors with real etcd children. {@code -Drotamq.etcd=PROGRAM} tries another version. */
class EtcdSupervisorTest {
    private final CertificateAuthority ca =
            CertificateAuthority.create("test", Instant.now(), Duration.ofDays(1));

    @TempDir private Path directory;
    private final Map<String, Peer> peers = new TreeMap<>();
    private final Map<String, EtcdSupervisor> running = new TreeMap<>();
    private SupervisorSettings.Tls tls;
    private Path program =
            System.getProperty("rotamq.etcd") == null
                    ? null
                    : Path.of(System.getProperty("rotamq.etcd"));
    private long quota = SupervisorSettings.QUOTA;

    @BeforeEach
    void writeCertificates() throws IOException {
        Path node = directory.resolve("node.pem");
        tls =
                new SupervisorSettings.Tls(
                        Files.writeString(directory.resolve("ca.pem"), ca.own().certificatePem()),
                        node,
                        node);
        issue(Duration.ofDays(1));
    }

    private Instant issue(Duration validity) throws IOException {
        CertificateAuthority.Issued issued =
                ca.issue(
                        "node",
                        CertificateAuthority.Usage.CLIENT_AND_SERVER,
                        List.of("127.0.0.1"),
                        Instant.now(),
                        validity);
        Files.move(
                Files.writeString(
                        directory.resolve("next.pem"), issued.certificatePem() + issued.keyPem()),
                tls.certificate(),
                StandardCopyOption.ATOMIC_MOVE);
        return issued.certificate().getNotAfter().toInstant();
    }

    @AfterEach
    void stopAll() {
        running.values().parallelStream().forEach(EtcdSupervisor::close);
        running.clear();
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofMillis(100));
    }

    /** Lists peers, each at a new address. */
    private void list(String... names) {
        for (String name : names) {
            peers.put(name, new Peer(name, "127.0.0.1", FreePort.takeRange(Peer.PORTS)));
        }
    }

    private SupervisorSettings settings(String node) {
        return new SupervisorSettings(
                node,
                List.copyOf(peers.values()),
                "127.0.0.1",
                tls,
                directory.resolve(node),
                program,
                quota);
    }

    private void start(String... nodes) throws IOException {
        for (String node : nodes) {
            running.put(node, EtcdSupervisor.start(settings(node)));
        }
    }

    private void stop(String... nodes) {
        Stream.of(nodes).map(running::remove).toList().parallelStream()
                .forEach(EtcdSupervisor::close);
    }

    private void startThreeWithAKey() throws IOException {
        list("a", "b", "c");
        start("a", "b", "c");
        awaitServing(3);
        put("a", 1);
    }

    private void awaitServing(int members) {
        eventually()
                .untilAsserted(
                        () ->
                                assertThat(running.values())
                                        .map(EtcdSupervisor::status)
                                        .allMatch(
                                                status ->
                                                        status.problem().isEmpty()
                                                                && status.count(State.SERVING)
                                                                        == members));
    }

    private void put(String node, int bytes) throws IOException {
        try (Connections connections = new Connections(settings("client"))) {
            PutRequest request =
                    PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("key"))
                            .setValue(ByteString.copyFrom(new byte[bytes]))
                            .build();
            connections.etcd(
                    peers.get(node), KVGrpc.getPutMethod(), request, Duration.ofSeconds(20));
        }
    }

    private boolean hasKey(String node) {
        return eventually()
                .ignoreExceptions()
                .until(
                        () -> {
                            try (Connections connections = new Connections(settings("client"))) {
                                RangeRequest request =
                                        RangeRequest.newBuilder()
                                                .setKey(ByteString.copyFromUtf8("key"))
                                                .build();
                                return connections
                                                .etcd(
                                                        peers.get(node),
                                                        KVGrpc.getRangeMethod(),
                                                        request,
                                                        Duration.ofSeconds(20))
                                                .getCount()
                                        == 1;
                            }
                        },
                        _ -> true);
    }

    private List<ProcessHandle> etcdOf(String node) {
        String option = "--data-dir=" + directory.resolve(node).resolve("data");
        return ProcessHandle.current()
                .children()
                .filter(
                        child ->
                                List.of(child.info().arguments().orElse(new String[0]))
                                        .contains(option))
                .toList();
    }

    @Test
    void aMissingOldOrWrongProgramIsRefusedWithAdvice() throws IOException {
        list("a");
        program = directory.resolve("etcd");
        assertThatThrownBy(() -> start("a"))
                .hasMessageContainingAll("is not a program", "apt install etcd-server");

        Files.writeString(program, "#!/bin/sh\necho etcd Version: 3.3.25\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        assertThatThrownBy(() -> start("a"))
                .hasMessageContainingAll("is version 3.3.25", "3.4 or later");

        Files.writeString(program, "#!/bin/sh\necho something else\n");
        assertThatThrownBy(() -> start("a")).hasMessageContaining("names no version 3 of etcd");
    }

    @Test
    void aTakenPortIsRefusedAtTheStart() throws IOException {
        list("a");
        int port = peers.get("a").port(Peer.Port.ETCD_PEER);
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> start("a"))
                    .hasMessageContaining("cannot listen on port " + port);
        }
    }

    @Test
    @Tag("full")
    void aKilledAndAFrozenEtcdAreStartedAgainWithTheirData() throws Exception {
        list("a");
        start("a");
        awaitServing(1);
        put("a", 1);

        etcdOf("a").forEach(ProcessHandle::destroyForcibly);
        eventually().until(() -> running.get("a").status().restarts() == 1);
        awaitServing(1);
        new ProcessBuilder("sh", "-c", "kill -STOP " + etcdOf("a").getFirst().pid())
                .start()
                .waitFor();
        eventually().until(() -> running.get("a").status().restarts() == 2);
        awaitServing(1);

        assertThat(hasKey("a")).isTrue();
        stop("a");
        assertThat(etcdOf("a")).isEmpty();
    }

    @Test
    @Tag("full")
    void aWipedADamagedAndAMovedMemberAreReplacedWithoutLoss() throws IOException {
        startThreeWithAKey();

        stop("a");
        eventually()
                .until(
                        () ->
                                running.get("b")
                                        .status()
                                        .problem()
                                        .equals("etcd does not serve on a"));
        Workspace.delete(directory.resolve("a"));
        start("a");
        awaitServing(3);

        stop("b");
        Files.writeString(directory.resolve("b/data/member/snap/db"), "damaged".repeat(10_000));
        start("b");
        awaitServing(3);

        stop("c");
        list("c");
        start("c");
        awaitServing(3);

        assertThat(peers.keySet()).allMatch(this::hasKey);
    }

    @Test
    @Tag("full")
    void aLostMajorityAndNewAddressesForAllGiveAnEmptyEtcdOnceAllPeersRun() throws IOException {
        startThreeWithAKey();
        stop("a", "b");
        Workspace.delete(directory.resolve("a"));
        Workspace.delete(directory.resolve("b"));

        start("a");
        eventually()
                .until(
                        () ->
                                running.get("a")
                                        .status()
                                        .problem()
                                        .startsWith("etcd: waiting for b="));
        start("b");
        awaitServing(3);
        assertThat(hasKey("c")).isFalse();

        stopAll();
        list("a", "b", "c");
        start("a", "b", "c");
        awaitServing(3);
    }

    @Test
    @Tag("full")
    void peersAreAddedAndRemovedWhileTheOthersKeepTheirOldList() throws IOException {
        startThreeWithAKey();

        list("d", "e");
        start("d", "e", "unlisted");
        awaitServing(5);
        running.get("unlisted").remove("a");
        awaitServing(4);
        eventually().until(() -> etcdOf("a").isEmpty());
        stop("a", "b");
        start("a");
        peers.remove("b");
        start("b");
        awaitServing(3);

        assertThat(running.get("c").status().members())
                .filteredOn(member -> member.state() == State.SERVING)
                .map(member -> member.peer().name())
                .containsExactly("c", "d", "e");
        assertThat(hasKey("e")).isTrue();
        stop("d");
        eventually().until(() -> running.get("c").status().count(State.SERVING) == 2);
        assertThatThrownBy(() -> running.get("c").remove("e"))
                .hasMessageContaining("no quorum without e");
    }

    @Test
    @Tag("full")
    void aSecondNodeOfTheSameNameDoesNotDisplaceTheFirst() throws IOException {
        startThreeWithAKey();
        list("c");
        SupervisorSettings second =
                new SupervisorSettings(
                        "c",
                        List.copyOf(peers.values()),
                        "127.0.0.1",
                        tls,
                        directory.resolve("second"),
                        program,
                        quota);

        try (EtcdSupervisor duplicate = EtcdSupervisor.start(second)) {
            eventually()
                    .until(
                            () ->
                                    duplicate
                                            .status()
                                            .problem()
                                            .contains("another running node is named c"));
        }
        awaitServing(3);
    }

    @Test
    @Tag("full")
    void aFullDatabaseIsCompactedDefragmentedAndAcceptsWritesAgain() throws IOException {
        quota = 8 << 20;
        startThreeWithAKey();

        assertThatThrownBy(
                        () -> {
                            for (int i = 0; i < 100; i++) {
                                put("a", 1 << 20);
                            }
                        })
                .hasMessageContaining("database space exceeded");

        eventually().ignoreExceptions().untilAsserted(() -> put("a", 1));
        eventually().until(() -> running.get("a").status().databaseBytes() < quota);
    }

    @Test
    @Tag("full")
    void etcdServesWithARenewedCertificateWithoutARestart() throws IOException {
        Instant expiry = issue(Duration.ofSeconds(20));
        list("a", "b");
        start("a", "b");
        awaitServing(2);
        issue(Duration.ofDays(1));
        eventually().until(() -> Instant.now().isAfter(expiry.plusSeconds(1)));

        stop("b");
        start("b");
        awaitServing(2);

        put("a", 1);
        assertThat(running.get("a").status().restarts()).isZero();
    }
}
