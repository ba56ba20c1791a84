package io.rotamq.compatibility;

import static io.rotamq.compatibility.SampleState.persistent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.formats.address.Peer;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestCluster;
import io.rotamq.testkit.process.EtcdProcess;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes with three replicas of everything: {@link SampleStreams}, {@link SampleState} on the
 * first node, and an offline session with a queued message on each.
 */
final class SampleCluster extends TestCluster {
    static final List<String> NODES = List.of("n1", "n2", "n3");

    /** No test listens here, so the addresses in a fixture lead nowhere when it is opened. */
    private static final String RECORDING_HOST = "127.0.95.1";

    private static final String SNAPSHOT = "etcd.snapshot";
    private static final String REQUESTS =
            """
            GET /api/v1/cluster
            GET /api/v1/overview
            GET /api/v1/streams/orders
            DELETE /api/v1/cluster/nodes/n3
            DELETE /api/v1/cluster/nodes/none
            """;

    /** Three cold nodes check slow password hashes beside other tests. */
    static final List<String> PATIENT =
            List.of("cluster.etcd.lease-ttl=10s", "limits.connect-timeout=60s");

    private final List<CliProcess> nodes = new ArrayList<>();

    /** With this etcd, which ends with the cluster; without one, for {@link #startFromFolder}. */
    SampleCluster(Path directory, @Nullable EtcdProcess etcd) {
        super(directory, etcd, PATIENT);
        settings.remove(BrokerProcess.ADMINISTERED);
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
        try (SampleCluster cluster = new SampleCluster(directory, startEtcd(directory))) {
            cluster.startAt(RECORDING_HOST);
            cluster.fill(surface);
            cluster.running().forEach(ClusterNode::close);
            String endpoint = "--endpoints=" + cluster.etcd.endpoint();
            await().atMost(Duration.ofSeconds(60))
                    .until(() ->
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
    void startAt(String host) throws IOException {
        settings.addAll(
                List.of(
                        "cluster.replicas=3",
                        "cluster.replication.slots=3",
                        "cluster.link.host=" + host));
        for (String name : NODES) {
            add(new CommandNode(this, name, directory, SampleStreams.options()))
                    .settings
                    .add("cluster.link.port=" + FreePort.take());
        }
        startAll();
    }

    /** As the manual moves a cluster: the same names and data, and no etcd but the nodes' own. */
    void startFromFolder() throws IOException {
        String peers =
                NODES.stream()
                        .map(name -> name + "=127.0.0.1:" + FreePort.takeRange(Peer.PORTS))
                        .collect(Collectors.joining(","));
        Cli.output("cluster", "init", "--peers", peers, "--output", directory + "/conf");
        settings.addAll(
                List.of(
                        "tls.enabled=false",
                        "admin.host=127.0.0.1",
                        "admin.tls.enabled=false",
                        "admin.tokens-file="));
        for (String name : NODES) {
            add(new CommandNode(
                            this,
                            name,
                            directory,
                            SampleStreams.options("--config=conf/rotamq.yaml")))
                    .settings
                    .add("cluster.node=" + name);
        }
        startAll();
    }

    private void startAll() throws IOException {
        start(NODES.toArray(String[]::new));
        running().forEach(node -> nodes.add(((CommandNode) node).command()));
        awaitLinkedAndReady();
    }

    private void awaitLinkedAndReady() throws IOException {
        for (CliProcess node : nodes) {
            try (SurfaceProbe probe = new SurfaceProbe(node.adminUrl(), directory)) {
                probe.awaitMatch("/api/v1/cluster", "(\"reachable\":true.*){2}\"settled\":true");
                probe.awaitMatch("/health/ready", "^ready");
            }
        }
    }

    private void fill(Path surface) throws Exception {
        new SampleStreams(nodes.get(1), directory).fill();
        awaitLinkedAndReady();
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
}
