package io.rotamq.cluster.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.rotamq.cluster.supervisor.SupervisorStatus.State;
import io.rotamq.formats.address.Peer;
import io.rotamq.formats.tls.CertificateAuthority;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.SlowDisk;
import java.io.IOException;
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
import org.junit.jupiter.api.io.TempDir;

/** Supervisors with real etcd children. {@code -Drotamq.etcd=PROGRAM} tries another version. */
abstract class SupervisedPeers {
    private final CertificateAuthority ca =
            CertificateAuthority.create("test", Instant.now(), Duration.ofDays(1));

    @TempDir Path directory;
    final Map<String, Peer> peers = new TreeMap<>();
    final Map<String, EtcdSupervisor> running = new TreeMap<>();
    private final Map<String, Path> programs = new TreeMap<>();
    SupervisorSettings.Tls tls;
    Path program =
            System.getProperty("rotamq.etcd") == null
                    ? null
                    : Path.of(System.getProperty("rotamq.etcd"));
    long quota = SupervisorSettings.QUOTA;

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

    Instant issue(Duration validity) throws IOException {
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

    static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofMillis(100));
    }

    /** Lists peers, each at a new address. */
    void list(String... names) {
        for (String name : names) {
            peers.put(name, new Peer(name, "127.0.0.1", FreePort.takeRange(Peer.PORTS)));
        }
    }

    SupervisorSettings settings(String node) {
        return new SupervisorSettings(
                node,
                List.copyOf(peers.values()),
                "127.0.0.1",
                tls,
                directory.resolve(node),
                programs.getOrDefault(node, program),
                quota);
    }

    /** Call it before the node's start. */
    SlowDisk disk(String node) throws IOException {
        SlowDisk disk = new SlowDisk(directory.resolve(node + "-disk"));
        Path script = directory.resolve(node + "-disk/etcd");
        Files.writeString(
                script,
                "#!/bin/sh\nexec '%s' '%s' \"$@\"\n"
                        .formatted(
                                String.join("' '", disk.wrapper()),
                                program == null ? "etcd" : program));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        programs.put(node, script);
        return disk;
    }

    /** The node whose member leads, once that node knows it too. */
    String awaitLeader() {
        return eventually()
                .until(
                        () ->
                                running.values().stream()
                                        .map(each -> each.status().leader())
                                        .distinct()
                                        .toList(),
                        named -> named.size() == 1 && !named.contains(""))
                .getFirst();
    }

    StatusResponse status(String node) throws IOException {
        try (Connections connections = new Connections(settings("client"))) {
            return new EtcdAdmin(connections, peers.get(node)).status();
        }
    }

    boolean leads(String node) throws IOException {
        StatusResponse status = status(node);
        return status.getLeader() == status.getHeader().getMemberId();
    }

    void start(String... nodes) throws IOException {
        for (String node : nodes) {
            running.put(node, EtcdSupervisor.start(settings(node)));
        }
    }

    void stop(String... nodes) {
        Stream.of(nodes).map(running::remove).toList().parallelStream()
                .forEach(EtcdSupervisor::close);
    }

    void startThreeWithAKey() throws IOException {
        list("a", "b", "c");
        start("a", "b", "c");
        awaitServing(3);
        put("a", 1);
    }

    void awaitServing(int members) {
        eventually()
                .untilAsserted(() ->
                        assertThat(running.values())
                                .map(EtcdSupervisor::status)
                                .allMatch(status ->
                                        status.problem().isEmpty()
                                                && status.count(State.SERVING) == members));
    }

    void put(String node, int bytes) throws IOException {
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

    boolean hasKey(String node) {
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

    List<ProcessHandle> etcdOf(String node) {
        String option = "--data-dir=" + directory.resolve(node).resolve("data");
        return ProcessHandle.current()
                .children()
                .filter(child ->
                        List.of(child.info().arguments().orElse(new String[0])).contains(option))
                .toList();
    }
}
