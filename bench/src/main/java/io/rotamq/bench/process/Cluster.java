package io.rotamq.bench.process;

import io.rotamq.testkit.process.EtcdProcess;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.client.BrokerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Nodes and their etcd. Clients connect to the first node unless told otherwise.
 *
 * @param external null if the nodes run etcd themselves, which then counts as their cost
 */
public record Cluster(String name, @Nullable EtcdProcess external, List<Node> nodes)
        implements Target {
    /** Starts all nodes at once and waits until the cluster has settled. */
    public Cluster start() throws IOException {
        for (Node node : nodes) {
            node.launch();
        }
        nodes.forEach(Node::awaitReady);
        awaitSettled();
        return this;
    }

    /** Kills the nodes and their etcd. */
    public void kill() {
        nodes.forEach(Node::kill);
        if (external != null) {
            external.kill();
        }
    }

    public EtcdProcess etcd() {
        return Objects.requireNonNull(external, "the nodes run their own etcd");
    }

    /** The sum of the terms of its Raft groups, which each election raises. */
    public long terms() throws IOException {
        return nodes().getFirst()
                .clusterStatus()
                .at("/replication/groups")
                .valueStream()
                .mapToLong(group -> group.path("term").asLong())
                .sum();
    }

    public void awaitSettled() {
        awaitSettled(Wait.LIMIT);
    }

    public void awaitSettled(Duration limit) {
        Wait.until("the cluster to settle", limit, Duration.ofMillis(200), this::isSettled);
    }

    public boolean isSettled() throws IOException {
        return areSettled(nodes);
    }

    /** Whether all nodes reach each other, and any replicas are complete and balanced. */
    public static boolean areSettled(List<Node> nodes) throws IOException {
        for (Node node : nodes) {
            if (!node.isReady()) {
                return false;
            }
            JsonNode status = node.clusterStatus();
            long peers =
                    status.path("peers")
                            .valueStream()
                            .filter(peer ->
                                    peer.path("reachable").asBoolean(false)
                                            && peer.path("registered").asBoolean(false))
                            .count();
            if (peers < nodes.size() - 1 || !status.at("/replication/settled").asBoolean(true)) {
                return false;
            }
        }
        return true;
    }

    /** The nodes in rising order of the partitions that they lead, once all have a leader. */
    public static List<Node> byLeadership(List<Node> nodes, String stream) {
        List<String> leaders = new ArrayList<>();
        Wait.until(
                "the leaders of " + stream,
                () -> {
                    leaders.clear();
                    nodes.getFirst()
                            .request("GET", "/api/v1/streams/" + stream, null)
                            .path("offsets")
                            .forEach(each -> leaders.add(each.path("leader").asString("")));
                    return !leaders.isEmpty() && !leaders.contains("");
                });
        return nodes.stream()
                .sorted(
                        Comparator.comparingInt(
                                node -> Collections.frequency(leaders, node.name())))
                .toList();
    }

    @Override
    public BrokerAddress address() {
        return nodes.getFirst().address();
    }

    @Override
    public List<Long> pids() {
        return nodes.stream()
                .map(node -> node.process().handle())
                .flatMap(node -> Stream.concat(Stream.of(node), node.descendants()))
                .map(ProcessHandle::pid)
                .toList();
    }
}
