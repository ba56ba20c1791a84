package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.ClusterSettings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** n2 releases a delayed message for a persistent subscriber on n3, which it cannot reach. */
class ClusterDelayedTest {
    private final StreamCluster world = new StreamCluster();
    private StreamClient publisher;
    private StreamClient subscriber;

    @BeforeEach
    void releaseBehindABrokenLink() {
        world.instances.values().forEach(each -> each.core.streams().delayed().releasing(true));
        publisher = world.at("n1").connect("publisher", 10, 0);
        subscriber = world.at("n3").connect("subscriber", 10, 3_600);
        subscriber.subscribe("t", 1);
        subscriber.work();
        publish("0");
        lead("n2");
        world.network.cut("n2", "n3");
        world.network.cut("n3", "n2");
        publish("1");
        assertThat(subscriber.payloads()).containsExactly("0");
    }

    private void publish(String payload) {
        publisher.publish("$delayed/1/t", payload, 1, -1);
        world.pass(5_000);
    }

    private void lead(String node) {
        for (int slot = 0; slot < StreamCluster.NAMES.size(); slot++) {
            world.slots.transfer(slot, node);
        }
        world.pass(3_000);
    }

    private void heal() {
        world.heal();
        world.pass(5_000);
    }

    @Test
    void theNextLeadersMessagesDoNotOvertakeIt() {
        lead("n1");
        publish("2");
        heal();
        assertThat(subscriber.payloads().stream().distinct()).containsExactly("0", "1", "2");
    }

    @Test
    void itIsNotRepeatedOnceItHasArrived() {
        heal();
        lead("n1");
        publish("2");
        assertThat(subscriber.payloads()).containsExactly("0", "1", "2");
    }

    @Test
    void itIsLeftToItsNodeAfterThePeerWait() {
        world.pass(ClusterSettings.DEFAULTS.peerWait() + 5_000);
        lead("n1");
        heal();
        assertThat(subscriber.payloads()).containsExactly("0", "1");
    }
}
