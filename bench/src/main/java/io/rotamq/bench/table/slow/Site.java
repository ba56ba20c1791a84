package io.rotamq.bench.table.slow;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.EtcdMember;
import io.rotamq.bench.process.Folder;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.SlowDisk;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** A new cluster from a folder, with one stream for the readings of its devices and other jobs. */
final class Site implements AutoCloseable {
    /** The name of the stream, and of the fleet. */
    static final String NAME = "fleet";

    static final String TOPICS = NAME + "/data";

    private static final String STREAM = "/api/v1/streams/" + NAME;

    private final Build build;
    private final Folder folder;
    private final Map<String, SlowDisk> disks = new HashMap<>();
    private Cluster cluster;

    /** With {@code slowable}, each node has a {@link #disk}. */
    Site(Harness harness, Build build, boolean slowable) throws IOException {
        this.build = build;
        folder = build.folder();
        Path settings = Files.createTempDirectory(harness.directory(), "syncs-");
        List<Node> nodes = new ArrayList<>();
        for (String name : Build.NODES) {
            if (slowable) {
                disks.put(name, new SlowDisk(settings.resolve(name)));
            }
            nodes.add(prepare(name));
        }
        cluster = new Cluster(build.name(), null, nodes).start();
        nodes.getFirst()
                .request(
                        "POST",
                        "/api/v1/streams",
                        """
                        {"name": "%s", "topics": ["%s/#"], "partitions": 6, "key": "topic-level:3"}
                        """
                                .formatted(NAME, TOPICS));
    }

    /** Adds a node to the folder's peers, and starts it. */
    void add(String name) throws IOException {
        folder.add(Folder.onLoopback(name));
        Node node = prepare(name);
        cluster =
                new Cluster(
                        build.name(),
                        null,
                        Stream.concat(nodes().stream(), Stream.of(node)).toList());
        node.start();
    }

    private Node prepare(String name) throws IOException {
        SlowDisk disk = disks.get(name);
        // Linux shares the CPU among sessions first, so a busy node cannot starve the other nodes
        // or the clients in this process.
        return build.through(Commands.of("setsid", disk == null ? List.of() : disk.wrapper()))
                .prepare(name, folder.settingsFor(name))
                .withFixedPorts();
    }

    Cluster cluster() {
        return cluster;
    }

    List<Node> nodes() {
        return cluster.nodes();
    }

    List<Node> others(Node node) {
        return nodes().stream().filter(each -> !each.equals(node)).toList();
    }

    /** The stream has one slot, so one node leads all of it. */
    Node leader() {
        return Cluster.byLeadership(nodes(), NAME).getLast();
    }

    SlowDisk disk(Node node) {
        return Objects.requireNonNull(disks.get(node.name()));
    }

    EtcdMember etcd(Node node) {
        return new EtcdMember(build.workspace(), node);
    }

    EtcdMember etcdLeader() {
        return EtcdMember.leaderAmong(build.workspace(), nodes());
    }

    /** Adds a {@code key_shared} group that reads the whole stream. */
    void addGroup(String share) throws IOException {
        nodes().getFirst()
                .request(
                        "POST",
                        STREAM + "/subscriptions",
                        """
                        {"share": "%s", "filter": "%s/#", "type": "key_shared"}
                        """
                                .formatted(share, TOPICS));
        for (Node node : nodes()) {
            Wait.until(
                    node.name() + " to know " + share,
                    () -> node.request("GET", STREAM + "/subscriptions/" + share, null).isObject());
        }
    }

    long lagOf(String share) throws IOException {
        return nodes().getFirst()
                .request("GET", STREAM + "/subscriptions/" + share, null)
                .path("lag")
                .asLong(-1);
    }

    /**
     * Waits as the manual says before the next node's restart, and until the leaders are in place.
     */
    void awaitCaughtUp(Node node) {
        Wait.until(
                node.name() + " to catch up",
                Wait.LIMIT,
                Duration.ofMillis(200),
                () -> !node.text("GET", "/health/caught-up", null).isEmpty());
        cluster.awaitSettled();
    }

    /** The sum of the terms of the Raft groups, which each election raises. */
    long terms() throws IOException {
        return cluster.terms();
    }

    @Override
    public void close() {
        cluster.kill();
    }
}
