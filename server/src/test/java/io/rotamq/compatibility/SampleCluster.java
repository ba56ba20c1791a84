package io.rotamq.compatibility;

import static io.rotamq.compatibility.SampleState.persistent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.cluster.supervisor.Peer;
import io.rotamq.launcher.EtcdProcess;
import io.rotamq.launcher.FreePort;
import io.rotamq.server.cli.Cli;
import io.rotamq.server.cli.CliProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Three nodes with three replicas of everything: {@link SampleStreams}, {@link SampleState} on the
 * first node, and an offline session with a queued message on each.
 */
final class SampleCluster implements AutoCloseable {
    static final List<String> NODES = List.of("n1", "n2", "n3");

    /** No test listens here, so the addresses in a fixture lead nowhere when it is opened. */
    private static final String RECORDING_HOST = "127.0.95.1";

    private static final String SNAPSHOT = "etcd.snapshot";
    private static final String REQUESTS =
            """
            GET /cluster
            GET /api/v1/cluster
            GET /api/v1/overview
            GET /api/v1/streams/orders
            DELETE /api/v1/cluster/nodes/n3
            DELETE /api/v1/cluster/nodes/none
            """;

    private final Path directory;
    private final List<CliProcess> nodes = new ArrayList<>();

    SampleCluster(Path directory) {
        this.directory = directory;
    }

    /**
     * Writes the backups and data directories of the nodes, which are killed together, and a
     * snapshot of etcd once their leases have expired.
     *
     * @param surface where to list what {@link #probe} sees
     */
    static List<String> write(Path directory, Path surface) throws Exception {
        SampleState.writeUsers(directory);
        Files.createDirectory(directory.resolve("cold"));
        try (EtcdProcess etcd = EtcdProcess.start(directory)) {
            try (SampleCluster cluster = new SampleCluster(directory)) {
                cluster.start(etcd, RECORDING_HOST);
                cluster.fill(surface);
            }
            String endpoint = "--endpoints=" + etcd.endpoint();
            await().atMost(Duration.ofSeconds(60))
                    .until(
                            () ->
                                    Programs.output(directory, "etcdctl", endpoint, "lease", "list")
                                            .startsWith("found 0 leases"));
            Programs.output(directory, "etcdctl", endpoint, "snapshot", "save", SNAPSHOT);
        }
        List<String> files = new ArrayList<>(List.of("users", "cold", SNAPSHOT));
        NODES.forEach(node -> files.addAll(List.of(node, node + ".backup")));
        return files;
    }

    /** An etcd with the recorded keys and revisions. */
    static EtcdProcess restoreEtcd(Path directory) throws Exception {
        String data = "--data-dir=" + directory.resolve("restored.etcd");
        Programs.output(directory, "etcdctl", "snapshot", "restore", SNAPSHOT, data);
        return EtcdProcess.start(directory, data);
    }

    /** Starts all nodes at once, and waits until each group has all its replicas. */
    void start(EtcdProcess etcd, String host) throws IOException {
        for (String name : NODES) {
            String[] options =
                    SampleStreams.options(
                            "--data=" + name,
                            "--set=cluster.enabled=true",
                            "--set=cluster.node=" + name,
                            "--set=cluster.replicas=3",
                            "--set=cluster.replication.slots=3",
                            "--set=cluster.link.host=" + host,
                            "--set=cluster.link.port=" + FreePort.take(),
                            "--set=cluster.etcd.lease-ttl=10s",
                            // Three cold nodes check slow password hashes beside other tests.
                            "--set=limits.connect-timeout=60s",
                            "--set=cluster.etcd.endpoints=" + etcd.endpoint());
            nodes.add(CliProcess.broker(directory, List.of(), options));
        }
        awaitSettled();
    }

    /** As the manual moves a cluster: the same names and data, and no etcd but the nodes' own. */
    void startFromFolder() throws IOException {
        String peers =
                NODES.stream()
                        .map(name -> name + "=127.0.0.1:" + FreePort.takeRange(Peer.PORTS))
                        .collect(Collectors.joining(","));
        Cli.output("cluster", "init", "--peers", peers, "--output", directory + "/conf");
        for (String name : NODES) {
            String[] options =
                    SampleStreams.options(
                            "--config=conf/rotamq.yaml",
                            "--data=" + name,
                            "--set=cluster.node=" + name,
                            "--set=cluster.etcd.lease-ttl=10s",
                            "--set=limits.connect-timeout=60s",
                            "--set=tls.enabled=false",
                            "--set=admin.host=127.0.0.1",
                            "--set=admin.tls.enabled=false",
                            "--set=admin.tokens-file=");
            nodes.add(CliProcess.broker(directory, List.of(), options));
        }
        awaitSettled();
    }

    private void awaitSettled() throws IOException {
        for (CliProcess node : nodes) {
            try (SurfaceProbe probe = new SurfaceProbe(node.adminUrl(), directory)) {
                probe.awaitMatch("/cluster", "(\"reachable\":true.*){2}\"settled\":true");
                probe.awaitMatch("/health/ready", "^ready");
            }
        }
    }

    private void fill(Path surface) throws Exception {
        new SampleStreams(nodes.get(1), directory).fill();
        awaitSettled();
        for (int i = 0; i < NODES.size(); i++) {
            RawClient device = nodes.get(i).client(persistent("device-" + NODES.get(i)));
            device.subscribe("commands", 2);
            device.leave();
        }
        publisher().publish("commands", "before", 2);
        SampleState state = SampleState.fill(nodes.getFirst());
        Files.write(surface, probe());
        for (int i = 0; i < NODES.size(); i++) {
            SampleState.backUp(nodes.get(i), directory.resolve(NODES.get(i) + ".backup"));
        }
        state.changeAfterBackup();
    }

    /** The JSON fields and metrics of a replicated cluster. */
    Set<String> probe() throws Exception {
        try (SurfaceProbe probe = new SurfaceProbe(nodes.getFirst().adminUrl(), directory)) {
            probe.awaitProcessorUse();
            probe.requests(REQUESTS);
            probe.commands("cluster status --admin=URL\ncluster remove n3 --admin=URL");
            probe.metrics("");
            // Which partitions a node leads, and so reports, varies.
            probe.lines()
                    .removeIf(line -> line.matches("metric (?!rotamq_(replication|adoption)_).*"));
            return probe.lines();
        }
    }

    /** Moves the stream's partitions into one slot; returns what the command prints. */
    String gatherStream() throws IOException {
        return Cli.output(
                "streams", "update", "orders", "--slots=1", "--admin", nodes.getFirst().adminUrl());
    }

    /** Consumes the state; each device resumes its session on another node than before. */
    void assertWhole(String... retained) throws IOException {
        publisher().publish("commands", "after", 2);
        for (int i = 0; i < NODES.size(); i++) {
            RawClient device = nodes.get((i + 1) % NODES.size()).open();
            assertThat(device.connect(persistent("device-" + NODES.get(i))).sessionPresent())
                    .isTrue();
            assertThat(device.receive(2)).map(Received::text).containsExactly("before", "after");
        }
        new SampleStateReader(nodes.getFirst()).assertWhole(retained);
        new SampleStreams(nodes.getLast(), directory).assertWhole();
    }

    private RawClient publisher() throws IOException {
        return nodes.getLast().client(SampleState.login(ConnectPacket.v5("commander")));
    }

    @Override
    public void close() {
        nodes.forEach(CliProcess::close);
    }
}
