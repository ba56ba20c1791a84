package io.rotamq.core.cluster.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.port.GroupSettings;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A link breaks and comes back before the publisher's shard hears of either. */
class ReconnectedLinkTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewMessageDoesNotOvertakeOneThatWasLostWithTheLink(boolean durable) {
        ClusterWorld world = new ClusterWorld(1, 1, GroupSettings.DEFAULTS, durable, "n1", "n2");
        ClusterClient publisher = world.box("n1").client(0, "publisher");
        ClusterClient device = world.box("n2").client(0, "device");
        world.settle();
        device.subscribe("t", 1);
        world.settle();

        publisher.publish("t", 1, "1");
        world.pause("n1");
        world.links.cut("n1", "n2");
        world.links.heal("n1", "n2");
        world.settle();
        world.resume("n1");
        publisher.publish("t", 1, "2");
        world.pass(200);

        assertThat(device.received).containsExactly("1", "2");
    }
}
