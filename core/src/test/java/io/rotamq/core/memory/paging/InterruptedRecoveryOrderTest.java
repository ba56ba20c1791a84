package io.rotamq.core.memory.paging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.cluster.registry.RendezvousHash;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.GroupSettings.StrategyName;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A restarted node pages new messages of a group whose workers are elsewhere, and crashes again
 * before the group has got its recovered backlog.
 */
class InterruptedRecoveryOrderTest {
    private static final String GROUP = "$share/g/t";
    private static final List<String> NODES = List.of("n1", "n2");
    private static final int PER_PROCESS = 10;
    private static final GroupSettings KEY_SHARED =
            new GroupSettings(
                    "test",
                    Choice.of(StrategyName.KEY_SHARED),
                    OfflineWorkers.SKIP,
                    GroupSettings.DEFAULTS.backlog(),
                    100,
                    GroupSettings.DEFAULTS.options());

    @ParameterizedTest(name = "replicated: {0}, crashes: {1}")
    @CsvSource({"false, 2", "true, 2", "true, 3"})
    void theMessagesOfEachProcessFollowThoseOfTheOneBefore(boolean replicated, int crashes) {
        ClusterWorld world = new ClusterWorld(1, 1, KEY_SHARED, replicated);
        world.paging = TinyPages.of(2);
        NODES.forEach(world::start);
        world.pass(1_100);
        String owner = RendezvousHash.owner(GROUP, NODES);
        ClusterWorld.Box other = world.box(owner.equals("n1") ? "n2" : "n1");
        ClusterClient worker = other.client(0, "worker");
        world.settle();
        worker.subscribe(GROUP, 1);
        world.pass(1_000);
        worker.drop();
        world.pass(200);

        for (int crash = 0; crash < crashes; crash++) {
            ClusterWorld.Box box = world.box(owner);
            // No time passes, since a tick would give the group its recovered backlog.
            ClusterClient publisher = new ClusterClient(box.node, 0, "publisher").connect(100, 0);
            world.settle();
            for (int i = 0; i < PER_PROCESS; i++) {
                publisher.publish("t", 1, String.valueOf(crash * PER_PROCESS + i));
                world.settle();
            }
            world.kill(owner);
            world.restart(owner, box);
            world.settle();
        }
        world.pass(5_000);
        ClusterClient returned = other.client(0, "worker");
        world.pass(5_000);

        assertThat(returned.news())
                .containsExactlyElementsOf(
                        IntStream.range(0, crashes * PER_PROCESS)
                                .mapToObj(String::valueOf)
                                .toList());
    }
}
