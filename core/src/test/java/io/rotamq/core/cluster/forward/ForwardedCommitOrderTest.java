package io.rotamq.core.cluster.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.port.GroupSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages for another node's subscribers keep their order while one of them awaits a commit. */
class ForwardedCommitOrderTest {
    private final ClusterWorld world =
            new ClusterWorld(1, 2, GroupSettings.DEFAULTS, true, "n1", "n2");

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aCrashKeepsNoMessageWithoutThoseBeforeIt(int qos) {
        ClusterWorld.Box n2 = world.box("n2");
        int receiving = Math.floorMod("publisher".hashCode(), 2);
        ClusterClient publisher = world.box("n1").client(0, "publisher");
        ClusterClient device = n2.client(receiving, "device");
        ClusterClient other = n2.client(1 - receiving, "other");
        world.pass(1_100);
        device.subscribe("t/#", qos);
        other.subscribe("t/1", qos);
        world.pass(200);
        device.drop();
        world.pass(200);

        // Only the first message has to wait for the other shard, which does not run any more.
        world.pause("n2");
        publisher.publish("t/1", qos, "1");
        publisher.publish("t/2", qos, "2");
        world.settle();
        for (int turn = 0; turn < 5; turn++) {
            n2.shard(receiving).run();
            world.settle();
        }
        world.kill("n2");
        world.restart("n2", n2);
        world.pass(5_000);
        ClusterClient again = world.box("n2").client(receiving, "device");
        world.pass(500);

        assertThat(again.received).containsExactly("1", "2");
    }

    @Test
    void aCopyThatIsNotStoredStaysBehindOneThatIs() {
        ClusterWorld.Box n2 = world.box("n2");
        ClusterClient publisher = world.box("n1").client(0, "publisher");
        ClusterClient persistent = n2.client(0, "persistent");
        ClusterClient clean = new ClusterClient(n2.node, 0, "clean").connect(100, 0);
        world.pass(1_100);
        persistent.subscribe("t", 1);
        clean.subscribe("t", 1);
        world.pass(200);

        // The first message waits for its commit, and the second behind it.
        world.box("n1").storing = false;
        publisher.publish("t", 2, "1");
        publisher.publish("t", 1, "2");
        persistent.unsubscribe("t");
        world.pass(200);
        publisher.publish("t", 1, "3");
        world.settle();
        world.box("n1").storing = true;
        world.pass(200);

        assertThat(clean.received).containsSubsequence("2", "3");
    }
}
