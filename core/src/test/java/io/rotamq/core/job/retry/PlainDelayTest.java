package io.rotamq.core.job.retry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** The delay of a plain group's job follows it through whatever happens to its node. */
@ParameterizedClass(name = "{0}, failing on {1}")
@CsvSource({
    "ROUND_ROBIN_PER_GROUP,a",
    "FAILOVER,a",
    "KEY_SHARED,a",
    "KEY_SHARED,b",
    "KEY_SHARED,c"
})
class PlainDelayTest {
    private static final String GROUP = "$share/g/jobs";
    private static final long DELAY = 60_000;

    private final ClusterWorld world;
    private final String home;
    private final List<String> others;
    private final boolean ordered;
    private long elapsed;

    PlainDelayTest(StrategyName strategy, String home) {
        this.home = home;
        ordered = strategy != StrategyName.ROUND_ROBIN_PER_GROUP;
        others = List.of("a", "b", "c").stream().filter(node -> !node.equals(home)).toList();
        world =
                new ClusterWorld(
                        1,
                        2,
                        GroupSettings.of(
                                "test",
                                GroupOptions.DEFAULTS.with(GroupOption.STRATEGY, strategy),
                                Set.of()),
                        true);
        world.cluster = ClusterWorld.SETTINGS.withReplication();
        List.of("a", "b", "c").forEach(world::start);
        world.pass(200);

        ClusterClient worker = connect(home, "worker").subscribe(GROUP, 1).stuck();
        ClusterClient publisher = connect(home, "publisher");
        publisher.publish("jobs", 1, "delayed");
        world.pass(200);
        worker.rejectOne("retry 1m");
        world.settle();
        worker.drop();
        publisher.publish("jobs", 1, "later");
        elapsed = 0;
        pass(200);
    }

    @Test
    void throughTwoCrashes() {
        for (int i = 0; i < 2; i++) {
            ClusterWorld.Box box = world.box(home);
            world.kill(home);
            world.restart(home, box);
            pass(5_000);
        }

        assertHeld(home);
    }

    @Test
    void throughARollingRestart() {
        for (String node : List.of(home, others.get(0), others.get(1), home)) {
            ClusterWorld.Box box = world.box(node);
            long before = box.millis();
            world.stop(node);
            elapsed += box.millis() - before;
            world.restart(node, box);
            pass(2_000);
        }

        assertHeld(others.getFirst());
    }

    @Test
    void throughTheAdoptionOfItsNode() {
        ClusterWorld.Box dead = world.box(home);
        world.kill(home);
        pass(5_000);
        long before = dead.millis();
        world.adopt(dead, others.getFirst());
        world.stop(home);
        elapsed += dead.millis() - before;

        assertHeld(others.getLast());
    }

    private void assertHeld(String node) {
        ClusterClient worker = connect(node, "worker");
        pass(DELAY - 300 - elapsed);
        assertThat(worker.received).isEqualTo(ordered ? List.of() : List.of("later"));

        pass(2_000);
        assertThat(worker.received)
                .isEqualTo(ordered ? List.of("delayed", "later") : List.of("later", "delayed"));
        assertThat(world.dropped()).isZero();
    }

    private ClusterClient connect(String node, String id) {
        ClusterClient client = world.box(node).client(0, id);
        pass(200);
        return client;
    }

    private void pass(long millis) {
        world.pass(millis);
        elapsed += millis;
    }
}
