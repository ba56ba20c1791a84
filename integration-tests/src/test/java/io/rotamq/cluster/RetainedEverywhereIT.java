package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Retained messages are the same on all nodes. */
@ExtendWith(SharedCluster.class)
class RetainedEverywhereIT {
    private static final Duration LOOK = Duration.ofMillis(300);

    private static ThreeNodes nodes;

    private final String topic = Fresh.topic();

    @BeforeAll
    static void use(ThreeNodes shared) {
        nodes = shared;
    }

    private void retain(BrokerNode node, String payload) {
        RawClient publisher = node.v5();
        publisher.publish(PublishPacket.of(topic, payload).qos(1, 1).retain());
        publisher.leave();
    }

    /** What a new subscriber at the node gets; empty if nothing. */
    private String retained(BrokerNode node, String filter) {
        RawClient client = node.v5();
        client.subscribe(filter, 0);
        Received packet = client.poll(LOOK);
        client.leave();
        return packet == null ? "" : packet.text();
    }

    private void awaitEverywhere(String payload) {
        for (BrokerNode node : nodes.all()) {
            await().untilAsserted(() -> assertThat(retained(node, topic)).isEqualTo(payload));
        }
    }

    @Test
    @Tag("C126")
    @DisplayName("a retained message is found on all nodes, the newest, until it is removed")
    void knowsTheNewestEverywhere() {
        for (String payload : List.of("a".repeat(100), "b".repeat(5_000), "c".repeat(100))) {
            retain(nodes.n1, payload);
            awaitEverywhere(payload);
        }
        assertThat(retained(nodes.n2, "$share/g/" + topic)).isEmpty();
        retain(nodes.n3, "from elsewhere");
        awaitEverywhere("from elsewhere");
        retain(nodes.n1, "");
        awaitEverywhere("");
    }

    @Test
    @Tag("C126")
    @DisplayName("a node that was away learns what was retained and removed meanwhile")
    @Tag("full") // simulated in ClusterRetainedTest
    void catchesUpAfterItWasAway() {
        String kept = Fresh.topic();
        retain(nodes.n1, "removed while N3 is away");
        awaitEverywhere("removed while N3 is away");
        nodes.n3.kill();
        retain(nodes.n1, "");
        RawClient publisher = nodes.n2.v5();
        publisher.publish(PublishPacket.of(kept, "new").qos(1, 1).retain());
        nodes.n3.start();
        nodes.awaitWhole();
        await().untilAsserted(() -> assertThat(retained(nodes.n3, kept)).isEqualTo("new"));
        awaitEverywhere("");
    }
}
