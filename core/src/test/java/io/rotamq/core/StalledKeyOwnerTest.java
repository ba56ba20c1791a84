package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.registry.RendezvousHash;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The owner of a group's key queues cannot commit, and so cannot send, a QoS 2 delivery. */
class StalledKeyOwnerTest {
    private static final String GROUP = "$share/g/t";
    private static final GroupSettings KEY_SHARED =
            new GroupSettings(
                    "test",
                    Choice.of(StrategyName.KEY_SHARED),
                    GroupSettings.OfflineWorkers.SKIP,
                    GroupSettings.DEFAULTS.backlog(),
                    GroupSettings.DEFAULTS.maximumWorkers(),
                    GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));

    @Test
    void theKeyStaysLockedAlthoughNoPeerReportsIt() {
        ClusterWorld world = new ClusterWorld(1, 1, KEY_SHARED, true, "n1", "n2");
        String owner = RendezvousHash.owner(GROUP, List.of("n1", "n2"));
        ClusterClient worker = world.box(owner.equals("n1") ? "n2" : "n1").client(0, "worker");
        ClusterClient publisher = world.box(owner).client(0, "publisher");
        world.settle();
        worker.subscribe(GROUP, 2).stuck();
        world.pass(1_000);

        List.of("0", "1", "2").forEach(text -> publisher.publish("t", 2, text));
        world.pass(1_000);
        assertThat(worker.news()).containsExactly("0");
        world.box(owner).storing = false;
        worker.acknowledgeOne();
        world.pass(15_000);
        world.box(owner).storing = true;
        world.pass(1_000);

        assertThat(worker.news()).containsExactly("1");
        worker.unstuck();
        world.pass(1_000);
        assertThat(worker.news()).containsExactly("2");
    }
}
