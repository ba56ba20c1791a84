package io.rotamq.core.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.port.GroupSettings;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A session returns to a node and leaves it again, so that this node forwards for two copies. */
class ReturningSessionTest {
    private final ClusterWorld world = new ClusterWorld(1, 2, GroupSettings.DEFAULTS, true);

    private ClusterClient connect(String node, String id) {
        ClusterClient client = world.box(node).client(0, id);
        world.pass(200);
        return client;
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    void theLaterCopyDoesNotOvertakeTheEarlier(boolean replicated, boolean restart) {
        world.cluster =
                new ClusterSettings(2_000, 1_000, 30_000, 2_000, 1_500, 100_000, replicated);
        List.of("n1", "n2", "n3", "n4").forEach(world::start);
        world.pass(1_100);
        ClusterClient publisher = connect("n2", "publisher");
        connect("n1", "device").subscribe("t", 1);
        world.pass(200);

        // Only the first copy gets this message, and its batch is held up on the way to n3.
        world.links.hold("n2", "n1");
        publisher.publish("t", 1, "1");
        connect("n3", "device");
        world.links.hold("n1", "n3");
        world.links.release("n2", "n1");
        world.pass(200);
        connect("n4", "device");
        connect("n1", "device");
        ClusterClient device = connect("n4", "device");
        if (restart) {
            ClusterWorld.Box dead = world.box("n4");
            world.kill("n4");
            world.restart("n4", dead);
            world.pass(1_000);
            device = connect("n4", "device");
        }
        assertThat(device.connack.sessionPresent()).isTrue();
        publisher.publish("t", 1, "2");
        world.pass(500);
        world.links.release("n1", "n3");
        world.pass(2_000);

        assertThat(device.received.stream().distinct()).containsExactly("1", "2");
        assertThat(world.dropped()).isZero();
    }
}
