package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.Log;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import org.junit.jupiter.api.Test;

/** The option {@code keep}, in a stream that removes what is acknowledged. */
class KeepTest {
    private final StreamWorld world = new StreamWorld(2, 0);

    private static GroupDefinition keeping(String share, long millis) {
        return StreamWorld.group(
                share, GroupType.KEY_SHARED, GroupOptions.DEFAULTS.with(GroupOption.KEEP, millis));
    }

    private void declare(GroupDefinition... groups) {
        world.declare(StreamWorld.stream(1, new Retention(0, 0, 0, true), groups));
    }

    private long stored() {
        return world.streamStatus().messages();
    }

    @Test
    void keepsFinishedJobsUntilTheyAreThatOldAcrossARestart() {
        declare(keeping("billing", 10_000));
        world.worker("a");
        world.publish(100, "k");
        world.pass(6_000);
        world.publish(5, "k");
        world.pass(500);
        world.crash();
        world.pass(2_500);
        assertThat(stored()).isEqualTo(105);

        world.pass(3_000);
        assertThat(stored()).isEqualTo(5);
        world.pass(6_000);
        assertThat(stored()).isZero();
    }

    @Test
    void neverRemovesAnUnfinishedJob() {
        declare(keeping("billing", 1_000));
        world.publish(50, "k");
        world.logs.values().forEach(log -> log.space(Log.Space.NEARLY_FULL));
        world.pass(20_000);

        assertThat(world.worker("a").seen).hasSize(50);
        assertThat(world.node.dropped(DropReason.RETENTION)).isZero();
    }

    @Test
    void theLongestOfAStreamsGroupsApplies() {
        declare(keeping("billing", 0), keeping("audit", 10_000));
        world.worker("a");
        world.connect("audit", 10, 0).work().subscribe("$share/audit/orders/#", 1);
        world.publish(10, "k");
        world.pass(5_000);
        assertThat(stored()).isEqualTo(10);

        world.pass(7_000);
        assertThat(stored()).isZero();
    }

    @Test
    void theOldestKeptJobsGoWhileTheDiskIsShortAndAllOnceItIsNearlyFull() {
        declare(keeping("billing", 3_600_000));
        StreamClient worker = world.worker("a");
        world.publish(100, "k");
        world.pass(2_000);
        worker.kill();
        world.publish(7, "k");

        world.logs.values().forEach(log -> log.space(Log.Space.SHORT));
        world.pass(16_000);
        assertThat(stored()).isEqualTo(75 + 7);

        world.logs.values().forEach(log -> log.space(Log.Space.NEARLY_FULL));
        world.pass(1_500);
        assertThat(stored()).isEqualTo(7);
        assertThat(world.node.dropped(DropReason.RETENTION)).isZero();
    }
}
