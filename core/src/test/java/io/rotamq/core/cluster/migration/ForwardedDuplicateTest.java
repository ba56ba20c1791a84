package io.rotamq.core.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.port.GroupSettings;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A session moves from n1 to n3, which restarts, so that only its receipts detect duplicates. */
class ForwardedDuplicateTest {
    private final ClusterWorld world = new ClusterWorld(1, 2, GroupSettings.DEFAULTS, true);

    private ClusterClient connect(String node, String id) {
        ClusterClient client = world.box(node).client(0, id);
        world.pass(200);
        return client;
    }

    /** The publisher's identifier decides which shard of n3 numbers the direct copy. */
    @ParameterizedTest
    @CsvSource({"true, a", "true, b", "false, a", "false, b"})
    void bothCopiesOfAQos2MessageArriveInOneMillisecond(boolean replicated, String publisherId) {
        world.cluster =
                new ClusterSettings(2_000, 1_000, 30_000, 2_000, 1_500, 100_000, replicated);
        List.of("n1", "n2", "n3", "n4").forEach(world::start);
        world.pass(1_100);
        ClusterClient publisher = connect("n2", publisherId);
        connect("n1", "device").subscribe("t", 2);
        world.pass(200);
        world.links.hold("n4", "n1"); // keeps n1 subscribed
        connect("n3", "device");
        ClusterWorld.Box killed = world.box("n3");
        world.kill("n3");
        world.restart("n3", killed);
        world.pass(500);
        world.links.hold("n1", "n3");
        world.links.hold("n2", "n3");
        publisher.publish("t", 2, "once");
        world.pass(300);

        world.links.release("n1", "n3");
        world.settle();
        world.links.release("n2", "n3");
        world.settle();

        world.links.release("n4", "n1");
        world.pass(2_000);
        assertThat(connect("n3", "device").received).containsExactly("once");
        assertThat(world.dropped()).isZero();
    }

    /** n2 sends a message again that the session has brought from n1, and the session moves on. */
    @Test
    void aHeldRepeatDoesNotHoldBackItsOriginalAtTheNextNode() {
        world.cluster = new ClusterSettings(2_000, 1_000, 30_000, 2_000, 1_500, 100_000, true);
        List.of("n1", "n2", "n3", "n4").forEach(world::start);
        world.pass(1_100);
        ClusterClient publisher = connect("n2", "publisher");
        connect("n3", "neighbour").subscribe("t", 1);
        connectStalled("n1").subscribe("t", 1);
        world.pass(200);
        publisher.publish("t", 1, "0");
        world.settle();
        world.links.lose(Frame.Answer.class::isInstance);
        publisher.publish("t", 1, "1");
        world.settle();
        world.links.lose(null);
        publisher.publish("t", 1, "2");
        world.settle();

        world.links.hold("n4", "n1"); // keeps n1 subscribed
        connectStalled("n3");
        ClusterWorld.Box killed = world.box("n3");
        world.kill("n3");
        world.restart("n3", killed);
        world.pass(500);
        ClusterClient device = connectStalled("n2");
        publisher.publish("t", 1, "3");
        world.links.release("n4", "n1");
        world.pass(2_000);
        device.unstuck();
        world.pass(2_000);

        assertThat(device.received.stream().distinct()).containsExactly("0!", "1", "2", "3");
    }

    private ClusterClient connectStalled(String node) {
        ClusterClient client =
                new ClusterClient(world.box(node).node, 0, "device").connect(1, 3_600).stuck();
        world.pass(200);
        return client;
    }
}
