package io.rotamq.core.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.port.GroupSettings;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A session moves from n1 to n3. Two publishers share a shard of n2, but n1 receives their messages
 * on different shards, and so forwards them in another order than they were published in.
 */
class ForwardingShardsTest {
    private final ClusterWorld world = new ClusterWorld(1, 2, GroupSettings.DEFAULTS, true);

    private ClusterClient connect(String node, String id) {
        ClusterClient client = world.box(node).client(0, id);
        world.pass(200);
        return client;
    }

    @ParameterizedTest
    @CsvSource({"true, 1, a, b", "true, 2, b, a", "false, 1, b, a", "false, 2, a, b"})
    void onePublishersForwardedMessageReleasesNoneOfAnother(
            boolean replicated, int qos, String firstId, String secondId) {
        world.cluster =
                new ClusterSettings(2_000, 1_000, 30_000, 2_000, 1_500, 100_000, replicated);
        List.of("n1", "n2", "n3").forEach(world::start);
        world.pass(1_100);
        ClusterClient first = connect("n2", firstId);
        ClusterClient second = connect("n2", secondId);
        connect("n1", "device").subscribe("t", 2);
        world.pass(200);
        world.links.hold("n2", "n1");
        first.publish("t", qos, "first 1");
        second.publish("t", qos, "second 1");
        world.settle();
        ClusterClient device = connect("n3", "device");
        for (String number : List.of("2", "3")) {
            first.publish("t", qos, "first " + number);
            second.publish("t", qos, "second " + number);
            world.settle();
        }
        assertThat(device.received).isEmpty();

        world.links.release("n2", "n1");
        boolean arriving = true;
        while (arriving) {
            arriving = world.links.step();
        }
        world.pass(1_000);

        for (String publisher : List.of("first", "second")) {
            assertThat(device.received)
                    .filteredOn(text -> text.startsWith(publisher))
                    .containsExactly(publisher + " 1", publisher + " 2", publisher + " 3");
        }
        assertThat(world.dropped()).isZero();
    }
}
