package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One of {@link ThreeNodes}: a process behind relays, whose ports for other nodes never change. */
public final class BrokerNode extends ClusterNode {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final JsonMapper JSON = new JsonMapper();

    final LinkRelay link;
    final TcpRelay etcd;

    BrokerNode(TestCluster cluster, String name, int linkPort, LinkRelay link) {
        super(cluster, name);
        this.link = link;
        this.etcd = TcpRelay.to(cluster.etcd.port());
        inOwnProcess();
        settings.addAll(
                List.of(
                        "cluster.link.port=" + linkPort,
                        "cluster.link.advertise=" + link.address(),
                        "cluster.etcd.endpoints=127.0.0.1:" + etcd.port()));
    }

    /** Whether it has a link to that node. */
    boolean reaches(BrokerNode other) {
        return peer(other).path("reachable").asBoolean(false);
    }

    /** What it says of that node; without anything if it knows none. */
    JsonNode peer(BrokerNode other) {
        for (JsonNode peer : cluster().path("peers")) {
            if (peer.path("node").asString().equals(other.name)) {
                return peer;
            }
        }
        return JSON.createObjectNode();
    }

    /** Frames that it sent to the others so far. */
    long framesSent() {
        long frames = 0;
        for (JsonNode peer : cluster().path("peers")) {
            frames += peer.path("frames-sent").asLong();
        }
        return frames;
    }

    /** Requests to etcd so far. */
    long etcdRequests() {
        return cluster().path("etcd").path("requests").asLong();
    }

    /** Until this node sees so many connected members of the group. */
    void awaitMembers(String share, String filter, int count) {
        await(share, filter, count, member -> member.path("connected").asBoolean());
    }

    /** Until this node sees a new group of the client, which shows that both use etcd again. */
    void awaitNewGroupOf(RawClient client) {
        String filter = Fresh.topic();
        client.subscribe("$share/seen/" + filter, 0);
        awaitMembers("seen", filter, 1);
    }

    /** The same with those that are away and keep their turn. */
    void awaitTurns(String share, String filter, int count) {
        await(
                share,
                filter,
                count,
                member ->
                        member.path("connected").asBoolean()
                                || member.path("keeps-turn").asBoolean());
    }

    private void await(String share, String filter, int count, Predicate<JsonNode> counts) {
        Awaitility.await()
                .atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() ->
                        assertThat(members(share, filter).filter(counts).count())
                                .as("members that %s sees", name)
                                .isEqualTo(count));
    }

    /** On which node each member of the group is, as this one shows it. */
    Map<String, String> places(String share, String filter) {
        return members(share, filter)
                .collect(
                        Collectors.toMap(
                                member -> member.path("client-id").asString(),
                                member -> member.path("node").asString()));
    }

    private Stream<JsonNode> members(String share, String filter) {
        return JSON.readTree(admin().group(share, filter)).path("members").valueStream();
    }

    @Override
    public void close() {
        super.close();
        link.close();
        etcd.close();
    }
}
