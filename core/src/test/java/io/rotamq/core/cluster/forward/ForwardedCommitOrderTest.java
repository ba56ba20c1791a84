package io.rotamq.core.cluster.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.port.GroupSettings;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A subscriber's node crashes while it stores another node's messages, and gets them again. */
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
}
