package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.Fresh;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Rules of share groups that are set on one node. */
@ExtendWith(SharedCluster.class)
class RulesEverywhereIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final JsonMapper JSON = new JsonMapper();

    private static ThreeNodes nodes;

    @AutoClose private final Crew crew = new Crew();
    private final String share = Fresh.id();

    @BeforeAll
    static void use(ThreeNodes shared) {
        nodes = shared;
    }

    @AfterEach
    void makeWhole() {
        nodes.n2.etcd.hold(false);
        nodes.awaitWhole();
    }

    private String strategy(BrokerNode node) {
        return JSON.readTree(node.admin().group(share, crew.topic)).path("strategy").asString();
    }

    private static void set(BrokerNode node, String share, String strategy) {
        node.admin().rule(share, "*", "\"strategy\":\"" + strategy + "\"");
    }

    private static List<String> shares(BrokerNode node) {
        return JSON.readTree(node.admin().rules())
                .path("rules")
                .valueStream()
                .map(rule -> rule.path("share"))
                .map(JsonNode::asString)
                .toList();
    }

    @Test
    @DisplayName("a rule that is set on one node holds on all, for groups that run too")
    void holdsOnAllNodes() {
        Stream.of(nodes.n1, nodes.n2, nodes.n3).forEach(node -> crew.member(node, share));
        set(nodes.n1, share, "failover");
        assertThat(nodes.all()).map(this::strategy).containsOnly("failover");
        Feed feed = crew.feed(nodes.n3, "p");
        feed.publish(30);
        Balance.eachOnce(feed.sent(), crew.consumers());
        assertThat(crew.consumers().stream().map(Consumer::count))
                .containsExactlyInAnyOrder(30, 0, 0);
        nodes.n2.admin().reset(share, "*");
        assertThat(nodes.all()).map(this::strategy).containsOnly("round_robin_per_group");
    }

    @Test
    @DisplayName("rules stand in the same order on all nodes, whoever set them")
    void standInTheSameOrderOnAllNodes() {
        List<String> patterns = List.of(share + "1", share + "*", share + "2", share + "1");
        for (int i = 0; i < patterns.size(); i++) {
            set(nodes.all().get(i % 3), patterns.get(i), "random");
        }
        List<String> newestFirst = patterns.subList(1, 4).reversed();
        for (BrokerNode node : nodes.all()) {
            assertThat(shares(node)).as(node.name).containsSequence(newestFirst);
        }
        patterns.stream().distinct().forEach(each -> nodes.n3.admin().reset(each, "*"));
    }

    @Test
    @DisplayName(
            "a node that cannot reach etcd refuses a rule, starts with those it knew, and takes"
                    + " over what changed when etcd is back")
    @Tag("full") // simulated in ClusterRulesTest
    void holdAfterARestartWithoutEtcd() {
        set(nodes.n1, share, "sticky");
        nodes.n2.stop();
        nodes.n2.etcd.hold(true);
        nodes.n2.start();
        assertThat(shares(nodes.n2)).contains(share);
        Admin.Answer answer = nodes.n2.admin().tryRule(share, "*", "\"strategy\":\"random\"");
        assertThat(answer.status()).isEqualTo(503);
        assertThat(answer.text())
                .contains("on all nodes of the cluster or on none", "N2", "repeat");
        assertThat(shares(nodes.n2)).contains(share);
        set(nodes.n3, share, "least_inflight");
        nodes.n2.etcd.hold(false);
        nodes.awaitWhole();
        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(nodes.n2.admin().rules())
                                .contains("least_inflight")
                                .doesNotContain("sticky"));
        nodes.n1.admin().reset(share, "*");
    }
}
