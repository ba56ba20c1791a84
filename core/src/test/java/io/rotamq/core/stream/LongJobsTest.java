package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.plaingroup.GroupSnapshot.WorkerSnapshot;
import io.rotamq.core.stream.model.GroupType;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The figures that tell a long job from a stuck one, and from a group that is behind. */
@ParameterizedClass(name = "cluster: {0}")
@ValueSource(booleans = {false, true})
class LongJobsTest {
    private final StreamWorld world;

    LongJobsTest(boolean cluster) {
        world = cluster ? new StreamCluster() : new StreamWorld();
        world.declare(GroupType.KEY_SHARED, 1, StreamWorld.policy(0, 0));
    }

    @Test
    void aWorkerIsSilentOnlyOnceItsReportIsOverdueAlsoAfterARestart() {
        world.publish(1, "running", "prefetched");
        world.crash();
        StreamClient worker = explicit(2);

        for (int report = 0; report < 2; report++) {
            world.pass(45_000);
            assertThat(worker(worker).work().silentMillis()).isZero();
            worker.settle(worker.seen.getFirst(), "extend");
        }
        world.pass(65_000);

        assertThat(worker(worker).work().silentMillis()).isBetween(63_000L, 66_000L);
    }

    @Test
    void noReportIsDueWithinTheTimeThatAWorkerHasAskedFor() {
        world.publish(1, "k");
        StreamClient worker = explicit(1);

        worker.settle(worker.seen.getFirst(), "extend 70s");
        world.pass(65_000);
        assertThat(worker(worker).work().silentMillis()).isZero();
        world.pass(10_000);

        assertThat(worker(worker).work().silentMillis()).isGreaterThan(70_000);
    }

    @Test
    void theReportsOnOneJobDoNotHideAnotherThatHangs() {
        world.publish(1, "hangs", "runs");
        StreamClient worker = explicit(2);

        worker.settle(worker.seen.getLast(), "extend 1h");
        world.pass(65_000);

        assertThat(worker(worker).work().silentMillis()).isGreaterThan(60_000);
    }

    @Test
    void theTimeThatAJobWaitsInItsWorkerIsNoSilence() {
        world.publish(1, "first", "second");
        StreamClient worker = world.worker("a", 2);
        world.pass(15_000);
        assertThat(worker(worker).work().silentMillis()).isGreaterThan(13_000);

        worker.answer(worker.seen.getFirst(), true);
        world.pass(3_000);

        assertThat(worker(worker).work().silentMillis()).isBetween(1_000L, 4_000L);
    }

    @Test
    void aRunningJobIsNotTheOldestThatWaits() {
        world.publish(1, "k");
        explicit(1);
        world.pass(15_000);
        assertThat(world.status().oldestAge()).isGreaterThan(15_000);
        assertThat(world.status().jobs().oldestWaiting()).isZero();

        world.publish(1, "k");
        world.pass(3_000);

        assertThat(world.status().jobs().oldestWaiting()).isBetween(3_000L, 5_000L);
    }

    @Test
    void aJobTakesItsPlaceInTheWindowUntilItIsSettled() {
        world.publish(1, "k0", "k1");
        StreamClient worker = explicit(3);
        assertThat(worker(worker).connection()).extracting("used", "window").containsExactly(2, 3);

        worker.settle(worker.seen.getFirst(), "done");
        world.pass(300);

        assertThat(worker(worker).connection()).extracting("used", "window").containsExactly(1, 3);
    }

    private StreamClient explicit(int window) {
        StreamClient client = world.connect("a", window, 0);
        client.explicit = true;
        client.subscribe(StreamWorld.GROUP, 1);
        world.pass(1_000);
        return client;
    }

    private static WorkerSnapshot worker(StreamClient client) {
        List<WorkerSnapshot> workers = new ArrayList<>();
        client.node.forEachGroup(group -> workers.addAll(group.snapshot().workers()));
        return workers.getFirst();
    }
}
