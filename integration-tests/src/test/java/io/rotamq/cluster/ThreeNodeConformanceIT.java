package io.rotamq.cluster;

import static io.rotamq.cluster.Balance.eachOnce;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Property;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** Statements of MQTT 5 that need a cluster. The test that stops a node runs last. */
@Tag("mqtt5")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(SharedCluster.class)
class ThreeNodeConformanceIT {
    private static final int SERVER_SHUTTING_DOWN = 0x8B;

    private static ThreeNodes nodes;

    @AutoClose private final Crew crew = new Crew();

    @BeforeAll
    static void use(ThreeNodes shared) {
        nodes = shared;
    }

    @Test
    @Order(1)
    @Tag("MQTT-4.6.0-6")
    void concurrentPublishersKeepTheirOrderAcrossNodes() {
        RawClient client = nodes.n2.v5();
        client.subscribe(SubscribePacket.id(1).filter(crew.topic, 2));
        Consumer subscriber = crew.take(client);
        List<Feed> feeds =
                List.of(
                        crew.feed(nodes.n1, "p", 1),
                        crew.feed(nodes.n2, "q", 1),
                        crew.feed(nodes.n3, "r", 2));

        ThreeNodes.atOnce(feeds.stream().map(feed -> () -> feed.publish(200)));

        eachOnce(feeds.stream().flatMap(feed -> feed.sent().stream()).toList(), subscriber);
        for (Feed feed : feeds) {
            assertThat(subscriber.texts()).containsSubsequence(feed.sent());
        }
    }

    /** A Server Reference is allowed only with 0x9C and 0x9D. */
    @Test
    @Order(2)
    @Tag("X5-3.2.2.3.16-a")
    void aStoppingNodeDisconnectsClientsWithoutAServerReference() {
        RawClient client = nodes.n3.v5();
        nodes.n3.stop();
        Received disconnect = client.expectDisconnect(SERVER_SHUTTING_DOWN);
        assertThat(disconnect.properties().has(Property.SERVER_REFERENCE)).isFalse();
    }
}
