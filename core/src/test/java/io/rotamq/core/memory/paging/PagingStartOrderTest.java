package io.rotamq.core.memory.paging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.GroupSettings.StrategyName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node crashes just after a backlog has begun to page, with later messages already stored. */
class PagingStartOrderTest {
    private static final GroupSettings KEY_SHARED =
            new GroupSettings(
                    "test",
                    Choice.of(StrategyName.KEY_SHARED),
                    OfflineWorkers.SKIP,
                    GroupSettings.DEFAULTS.backlog(),
                    100,
                    GroupSettings.DEFAULTS.options());

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aQos0MessageStaysAheadOfTheLaterOnesOfItsKey(int shard) {
        int most = 0;
        for (int steps = 1; steps < 5; steps++) {
            ClusterWorld world = new ClusterWorld(1, 2, KEY_SHARED, false);
            world.paging = TinyPages.of(2);
            ClusterWorld.Box node = world.start("n1");
            world.pass(1_100);
            ClusterClient publisher = node.client(shard, "publisher");
            ClusterClient worker = node.client(0, "worker");
            world.settle();
            worker.subscribe("$share/g/t", 1);
            world.settle();
            worker.drop();
            world.pass(200);

            for (int number = 1; number <= 6; number++) {
                publisher.publish("t", number == 5 ? 0 : 1, String.valueOf(number));
            }
            world.work(steps);
            world.kill("n1");
            world.restart("n1", node);
            world.pass(5_000);
            ClusterClient again = world.box("n1").client(0, "worker");
            world.pass(500);

            assertThat(again.received).isSorted();
            most = Math.max(most, again.received.size());
        }
        assertThat(most).as("recovered messages").isGreaterThanOrEqualTo(5);
    }
}
