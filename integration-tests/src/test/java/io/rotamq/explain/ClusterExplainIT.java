package io.rotamq.explain;

import static io.rotamq.explain.Operator.eventually;
import static io.rotamq.explain.Operator.ofType;
import static io.rotamq.explain.Operator.row;
import static io.rotamq.explain.Operator.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.EtcdProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Explain and trace across two nodes. */
class ClusterExplainIT {
    private static EtcdProcess etcd;
    private static TestBroker one;
    private static TestBroker two;

    private final Operator atOne = new Operator(one);
    private final Operator atTwo = new Operator(two);
    private final String id = Fresh.id();
    private final String topic = Fresh.topic();

    @BeforeAll
    static void start(@TempDir Path directory) {
        etcd = EtcdProcess.start(directory);
        one = node(directory, "N1");
        two = node(directory, "N2");
    }

    @AfterAll
    static void stop() {
        two.close();
        one.close();
        etcd.close();
    }

    private static TestBroker node(Path directory, String name) {
        return TestBroker.durable(
                directory.resolve(name),
                "admin.enabled=true",
                "admin.port=0",
                "cluster.enabled=true",
                "cluster.replicas=1",
                "cluster.etcd.lease-ttl=30s", // outlasts a busy machine
                "cluster.node=" + name,
                "cluster.link.port=0",
                "cluster.etcd.endpoints=" + etcd.endpoint());
    }

    private RawClient worker(TestBroker node, String name) {
        RawClient client = node.client(ConnectPacket.v5(name));
        client.subscribe("$share/" + id + "/" + topic + "/#", 1);
        for (Operator each : List.of(atOne, atTwo)) {
            assertThat(rows(each.group(topic, "").path("candidates"), "client", "reason"))
                    .contains(name);
        }
        return client;
    }

    @Test
    void tracesHopsAndLabelsARedispatchFromAnotherNode() {
        RawClient first = worker(two, "first");
        String ofGroup = atOne.trace("'group':'" + id + "'");
        String ofClient = atOne.trace("'client':'second'");
        one.v5().publish(topic, "", 1);
        first.delivery();
        RawClient second = worker(one, "second");
        first.reset();
        second.receive();
        assertThat(rows(atTwo.finish(ofGroup, "ack", 1), "node", "type", "copy"))
                .containsExactly(
                        "N1 publish",
                        "N1 choose",
                        "N1 forward",
                        "N2 receive",
                        "N2 send",
                        "N2 disconnect",
                        "N2 return",
                        "N2 choose",
                        "N2 forward",
                        "N1 receive",
                        "N1 send redispatch",
                        "N1 ack");
        assertThat(rows(ofType(atOne.finish(ofClient, "ack", 1), "send"), "copy"))
                .containsExactly("redispatch");
    }

    @Test
    void explainsAndTracesAPlainSubscriberOfAnotherNode() {
        RawClient client = worker(two, id);
        client.subscribe(SubscribePacket.id(1).filter("plain/" + topic, 1).identifier(7));
        JsonNode explanation = atOne.explain("plain/" + topic, "client=" + id);
        assertThat(row(explanation, "node") + explanation.at("/deliveries/0/identifiers"))
                .isEqualTo("N2[7]");
        String trace = atOne.trace("'filter':'plain/#'");
        one.v5().publish("plain/" + topic, "", 1);
        assertThat(client.receive().identifiers()).containsExactly(7L);
        List<JsonNode> events = atOne.finish(trace, "ack", 1);
        assertThat(rows(events, "type", "peer"))
                .containsExactly("publish", "forward N2", "receive N1", "match N1", "send", "ack");
        assertThat(Set.copyOf(rows(events, "message"))).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"round_robin_per_group", "key_shared"})
    void predictsTheChoiceOfTheNodeThatDecides(String strategy) {
        one.admin().rule(id, "*", "\"strategy\":\"" + strategy + "\",\"key\":\"topic\"");
        Map<String, RawClient> workers =
                Map.of(id + "a", worker(one, id + "a"), id + "b", worker(two, id + "b"));
        RawClient publisher = two.client(ConnectPacket.v5(id));
        eventually(() ->
                assertThat(row(atTwo.group(topic, ""), "strategy", "outcome"))
                        .isEqualTo(strategy + " chosen"));
        for (int i = 0; i < 4; i++) {
            String chosen = row(atOne.group(topic + "/" + i, "publisher=" + id), "chosen");
            publisher.publish(topic + "/" + i, "", 1);
            assertThat(workers.get(chosen).receive().topic()).isEqualTo(topic + "/" + i);
        }
    }

    @Test
    void explainsAndTracesADurableSubscription() {
        atOne.durable("orders", "--type shared");
        Map<String, RawClient> consumers =
                Map.of(
                        "a",
                        one.client(ConnectPacket.v5("a")),
                        "b",
                        two.client(ConnectPacket.v5("b")));
        consumers.values().forEach(each -> each.subscribe("$share/orders/orders/#", 1));
        String trace = atOne.trace("'group':'orders'");
        for (Operator operator : List.of(atOne, atTwo)) {
            eventually(() ->
                    assertThat(rows(operator.group("orders/1", "").path("candidates"), "status"))
                            .containsExactlyInAnyOrder("chosen", "eligible"));
            JsonNode group = operator.group("orders/1", "client=b");
            assertThat(rows(group.path("candidates"), "client", "node"))
                    .containsExactlyInAnyOrder("a N1", "b N2");
            one.v5().publish("orders/1", "", 1);
            assertThat(consumers.get(row(group, "chosen")).receive().topic()).isEqualTo("orders/1");
        }
        List<JsonNode> events = atTwo.finish(trace, "ack", 2);
        assertThat(ofType(events, "forward")).hasSize(1);
        assertThat(rows(ofType(events, "send"), "node", "attempt"))
                .containsExactlyInAnyOrder("N1 1", "N2 1");
    }
}
