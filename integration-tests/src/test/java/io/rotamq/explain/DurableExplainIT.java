package io.rotamq.explain;

import static io.rotamq.explain.Operator.eventually;
import static io.rotamq.explain.Operator.ofType;
import static io.rotamq.explain.Operator.row;
import static io.rotamq.explain.Operator.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.admin.latency.Latency;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Props;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.TestBroker;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Explain and trace for durable groups. */
class DurableExplainIT {
    private static TestBroker broker;

    private final Operator operator = new Operator(broker);
    private final RawClient publisher = broker.v5();

    @BeforeAll
    static void start(@TempDir Path data) {
        broker = TestBroker.durable(data, "admin.enabled=true", "admin.port=0");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static RawClient consumer(String id, String name) {
        RawClient client = broker.client(ConnectPacket.v5(id));
        client.subscribe("$share/" + name + "/" + name + "/#", 2);
        return client;
    }

    @ParameterizedTest
    @ValueSource(strings = {"shared", "failover", "key_shared"})
    void predictsConsumerPartitionAndQos(String type) {
        operator.durable(type, "--type " + type);
        assertThat(row(operator.group(type, ""), "strategy", "reason"))
                .isEqualTo(type + " no_member");
        Map<String, RawClient> consumers =
                Map.of("a", consumer("a", type), "b", consumer("b", type));
        eventually(() ->
                assertThat(row(operator.group(type, ""), "members", "outcome"))
                        .isEqualTo("2 chosen"));
        for (int i = 0; i < 5; i++) {
            JsonNode group = operator.group(type + "/" + i, "client=a&qos=0");
            publisher.publish(type + "/" + i, "", 0);
            Received received = consumers.get(row(group, "chosen")).delivery();
            assertThat(received.qos()).isEqualTo(group.at("/delivery/qos").asInt());
            assertThat(received.properties().users())
                    .contains(
                            new Props.Pair("partition", row(group, "partition")),
                            new Props.Pair("key", row(group, "key")));
        }
        assertThat(row(operator.group(type + "/0", ""), "reason"))
                .isEqualTo(type.equals("key_shared") ? "key_in_flight" : "");
    }

    @Test
    void withoutAffinityAJobGoesToAnyFreeWorkerOrWaitsForOne() {
        operator.durable("any", "--type key_shared --affinity none --max-inflight 1");
        Map<String, RawClient> free =
                new HashMap<>(Map.of("x", consumer("x", "any"), "y", consumer("y", "any")));
        eventually(() -> assertThat(row(operator.group("any/0", ""), "members")).isEqualTo("2"));
        String trace = operator.trace("'group':'any'");

        JsonNode first = operator.group("any/0", "");
        assertThat(row(first, "affinity", "outcome", "text"))
                .startsWith("none chosen any free worker would get it");
        publisher.publish("any/0", "", 1);
        free.remove(row(first, "chosen")).delivery();
        assertThat(row(operator.group("any/0", ""), "outcome", "chosen", "reason", "text"))
                .startsWith("waits key_in_flight it would go to any free worker, but");

        String second = row(operator.group("any/1", ""), "chosen");
        publisher.publish("any/1", "", 1);
        free.remove(second).delivery();
        assertThat(row(operator.group("any/2", ""), "outcome", "chosen", "reason"))
                .isEqualTo("waits workers_busy");
        assertThat(operator.cli("explain --topic any/2 --client x").out())
                .contains("0 copies, and up to 1 more", "any free worker", "all are busy")
                .doesNotContain("dropped");
        assertThat(rows(ofType(operator.finish(trace, "choose", 2), "choose"), "client"))
                .containsExactly(row(first, "chosen"), second);
    }

    @Test
    void withoutAffinityAKeyThatNoWorkerAcceptsWaits() {
        operator.durable("some", "--type key_shared --affinity none");
        RawClient worker = broker.client(ConnectPacket.v5("filtered"));
        worker.subscribe(
                SubscribePacket.id(1).filter("$share/some/some/#", 1).user("key-filter", "some/a"));

        eventually(() ->
                assertThat(row(operator.group("some/a", ""), "chosen")).isEqualTo("filtered"));
        assertThat(row(operator.group("some/b", ""), "outcome", "reason"))
                .isEqualTo("waits no_member");
        operator.cli("groups set some --unmatched-keys skip");
        assertThat(row(operator.group("some/b", ""), "outcome", "reason"))
                .isEqualTo("dropped key_filtered");
    }

    @Test
    void tracesARecordThroughItsAttempts() {
        operator.durable("retried", "--on-reject redeliver --max-attempts 2");
        RawClient client = consumer("c", "retried");
        String trace = operator.trace("'filter':'retried/#','group':'retried'");
        publisher.publish("retried/1", "", 1);
        for (int i = 0; i < 2; i++) {
            client.send(AckPacket.puback(client.delivery().packetId()).code(0x80));
        }
        List<JsonNode> events = operator.finish(trace, "dead_letter", 1);
        assertThat(rows(events, "type", "attempt", "copy"))
                .containsExactly(
                        "publish",
                        "choose",
                        "send 1",
                        "ack",
                        "return",
                        "choose",
                        "send 2 redispatch",
                        "ack",
                        "return",
                        "dead_letter 2");
        assertThat(row(events.getLast(), "reason", "client", "topic", "message"))
                .matches("rejected c retried/1 retried/[01]/0");
        assertThat(events)
                .filteredOn(
                        event -> event.path("type").asString().matches("choose|return|dead_letter"))
                .map(event -> event.path("job").asString(""))
                .containsOnly(row(events.getLast(), "job"));
        assertThat(row(events.getLast(), "job")).matches("[0-9]+-[01]-0");
    }

    @Test
    void labelsAnOverlapWithAPlainSubscriptionAndMeasuresLatencies() {
        operator.durable("both", "--type shared");
        RawClient client = broker.client(ConnectPacket.v5("d").lasting(60));
        client.subscribe("$share/both/both/#", 1);
        client.subscribe("both/#", 1);
        String trace = operator.trace("'client':'d'");
        client.publish("both/1", "", 1);
        client.receive(2);
        assertThat(rows(ofType(operator.finish(trace, "ack", 2), "send"), "stream", "copy"))
                .containsExactly("", "both overlap");
        for (Latency latency : Latency.values()) {
            assertThat(broker.admin().metric("rotamq_" + latency.metric() + "_seconds_count"))
                    .isPositive();
        }
    }
}
