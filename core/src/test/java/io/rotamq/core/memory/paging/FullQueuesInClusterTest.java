package io.rotamq.core.memory.paging;

import static io.rotamq.core.memory.paging.PagingRig.range;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Queues at their quotas on three replicated nodes, with the publisher on another node. */
class FullQueuesInClusterTest {
    private static final int MOST = 2_000;

    private ClusterWorld world = new ClusterWorld(1, 2, GroupSettings.DEFAULTS, true);

    private void start(CoreSettings.Paging paging) {
        world.cluster = new ClusterSettings(2_000, 1_000, 30_000, 2_000, 1_500, 10_000, true);
        world.limits = new CoreSettings.Limits(200_000, 65_536, 10_000, 100, 100, 100, 1 << 20, 0);
        world.paging = paging;
        List.of("n1", "n2", "n3").forEach(world::start);
        world.pass(1_100);
    }

    private ClusterClient connect(String node, String id, long expiry) {
        ClusterClient client = new ClusterClient(world.box(node).node, 0, id).connect(1, expiry);
        world.pass(200);
        return client;
    }

    private ClusterClient stalled(String filter, long expiry) {
        ClusterClient client = connect("n1", "stalled", expiry).subscribe(filter, 1).stuck();
        world.pass(200);
        return client;
    }

    /** Publishes until a message is refused, and returns how many were acknowledged. */
    private int publishUntilRefused() {
        ClusterClient publisher = connect("n2", "publisher", 0);
        for (int number = 1; number <= MOST; number++) {
            publisher.publish("t", 1, String.valueOf(number));
            world.settle();
            while (publisher.answers.isEmpty()) {
                world.pass(500);
            }
            if (publisher.answers().getFirst().startsWith("NO ")) {
                return number - 1;
            }
        }
        return MOST;
    }

    private List<Integer> drain(ClusterClient client) {
        client.unstuck();
        world.pass(10_000);
        List<Integer> numbers = new ArrayList<>();
        client.news().forEach(text -> numbers.add(Integer.valueOf(text.replace("!", ""))));
        return numbers;
    }

    @Test
    void anAbandonedSessionEndsForEveryNode() {
        start(PagingRig.SMALL_DISK);
        stalled("t", 3_600).drop();

        assertThat(publishUntilRefused()).isEqualTo(MOST);

        assertThat(world.box("n1").dropped(DropReason.QUEUE_FULL)).isGreaterThan(900);
        assertThat(Objects.requireNonNull(connect("n3", "stalled", 3_600).connack).sessionPresent())
                .isFalse();
    }

    @Test
    void aSessionThatMayNotEndRefusesThePublishersOfOtherNodes() {
        world.sessions =
                new CoreSettings.Sessions(0xFFFF_FFFFL, 2, 1_000_000, 1L << 30, 0, false, 1 << 28);
        start(new CoreSettings.Paging(0, 1_000, 8, true, true, true, true));
        ClusterClient stalled = stalled("t", 3_600);

        int acknowledged = publishUntilRefused();

        assertThat(acknowledged).isLessThan(MOST);
        assertThat(drain(stalled)).isEqualTo(range(1, acknowledged));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWaitingWillComesUnlessItsClientHasReturnedToAnotherNode(boolean returns) {
        start(PagingRig.SMALL_DISK);
        Will will = new Will(TopicName.of("t"), "0".getBytes(UTF_8), 1, false, 0, -1, new byte[0]);
        ClusterClient device =
                new ClusterClient(world.box("n2").node, 0, "device").connect(1, 0, true, will);
        ClusterClient stalled = stalled("$share/g/t", 0);
        int acknowledged = publishUntilRefused();

        device.drop();
        world.pass(1_000);
        if (returns) {
            new ClusterClient(world.box("n3").node, 0, "device").connect(1, 0, true, will);
            world.pass(1_000);
        }

        List<Integer> expected = new ArrayList<>(range(1, acknowledged));
        if (!returns) {
            expected.add(0);
        }
        assertThat(drain(stalled)).isEqualTo(expected);
    }

    @ParameterizedTest
    @EnumSource(names = {"ROUND_ROBIN_PER_GROUP", "KEY_SHARED"})
    void aStalledWorkerGetsEveryAcknowledgedJob(StrategyName strategy) {
        GroupSettings usual = GroupSettings.DEFAULTS;
        GroupSettings group =
                new GroupSettings(
                        "test",
                        Choice.of(strategy),
                        usual.offlineWorkers(),
                        usual.backlog(),
                        100,
                        GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
        world = new ClusterWorld(1, 2, group, true);
        start(PagingRig.SMALL_DISK);
        ClusterClient stalled = stalled("$share/g/t", 0);

        int acknowledged = publishUntilRefused();

        assertThat(acknowledged).isLessThan(MOST);
        assertThat(drain(stalled)).isEqualTo(range(1, acknowledged));
    }
}
