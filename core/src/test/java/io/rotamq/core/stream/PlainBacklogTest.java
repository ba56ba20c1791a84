package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.Node;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a plain group still holds when it becomes durable, standalone and in a cluster. */
class PlainBacklogTest {
    private static StreamWorld world(boolean cluster) {
        StreamWorld world = cluster ? new StreamCluster() : new StreamWorld();
        GroupSettings base = GroupSettings.DEFAULTS;
        GroupSettings settings =
                new GroupSettings(
                        "test",
                        GroupSettings.Choice.of(GroupSettings.StrategyName.KEY_SHARED),
                        base.offlineWorkers(),
                        base.backlog(),
                        100,
                        GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
        nodes(world).forEach(each -> each.regroup((_, _) -> settings));
        return world;
    }

    private static List<Node> nodes(StreamWorld world) {
        return world instanceof StreamCluster cluster
                ? cluster.instances.values().stream().map(each -> each.core).toList()
                : List.of(world.node);
    }

    private static List<String> groups(StreamWorld world) {
        List<String> names = new ArrayList<>();
        nodes(world).forEach(each -> each.forEachGroup(group -> names.add(group.toString())));
        return names;
    }

    private static StreamClient convertWithBacklog(StreamWorld world) {
        StreamClient worker = world.worker("first", 3);
        world.pass(1_000);
        world.publish(10, "k");
        world.declare(GroupType.KEY_SHARED, 2, GroupOptions.DEFAULTS);
        world.publish(5, "k");
        return worker;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void outlastsItsLastWorkerAndComesFirst(boolean cluster) {
        StreamWorld world = world(cluster);
        convertWithBacklog(world).kill();
        world.pass(40_000);

        StreamClient next = world.worker("next");
        world.pass(2_000);

        assertThat(next.seen)
                .extracting(StreamClient.Seen::sequence)
                .isEqualTo(IntStream.range(0, 15).boxed().toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void endsIfTheSubscriptionIsDeletedWithoutWorkers(boolean cluster) {
        StreamWorld world = world(cluster);
        convertWithBacklog(world).kill();

        world.change(catalog -> catalog.without(StreamWorld.STREAM));
        world.pass(1_000);

        assertThat(groups(world)).isEmpty();
    }

    @Test
    void aGroupThatReplaysAStreamWaitsForPrefetchedJobsWhileTheyAreBeingCompleted() {
        StreamWorld world = new StreamWorld();
        StreamClient worker = world.worker("slow", 10);
        world.publish(4, "k");
        world.declare(StreamWorld.stream(1, Retention.FOREVER));
        world.declare(GroupType.SHARED, 1, GroupOptions.DEFAULTS);
        world.publish(1, "k");

        for (int i = 0; i < 4; i++) {
            world.pass(20_000);
            assertThat(worker.seen).hasSize(4);
            worker.answer(worker.unanswered.getFirst(), true);
        }

        world.pass(500);
        assertThat(worker.seen).hasSize(5);
    }
}
