package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.MemoryLog;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.worker.progress.PartitionProgress;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The done jobs by which a worker notices that its database has gone back in time. */
class DoneJobsTest {
    /** A backup holds what a crash at that moment would leave. */
    @ParameterizedTest
    @EnumSource(names = {"FAILOVER", "KEY_SHARED"})
    void aCrashAfterAnyWriteLeavesTheLastFinishedJobNamed(GroupType type) {
        boolean moreWrites = true;
        StreamClient.Seen first = null;
        for (int writes = 0; moreWrites; writes++) {
            StreamWorld world = new StreamWorld();
            world.declare(type, 1);
            world.worker("before", PartitionProgress.PROPERTY, "db");
            world.publish(3, "a");
            moreWrites = crashWhileSaving(world, writes);

            StreamClient worker = world.worker("after", PartitionProgress.PROPERTY, "db");
            world.publish(1, "a");

            first = worker.seen.getFirst();
            assertNamesTheJobBefore(first);
        }
        assertThat(first.payload()).as("after all writes").isEqualTo("a:3");
    }

    /** The seed decides how many of the pending writes survive the crash. */
    @ParameterizedTest
    @EnumSource(names = {"FAILOVER", "KEY_SHARED"})
    void aCrashOfAClusterLeavesTheLastFinishedJobNamed(GroupType type) {
        for (int seed = 1; seed <= 8; seed++) {
            crashClustersUntilTheCursorIsSaved(type, seed);
        }
    }

    private static void crashClustersUntilTheCursorIsSaved(GroupType type, int seed) {
        boolean saved = false;
        for (int steps = 0; !saved; steps++) {
            assertThat(steps).as("steps until the cursor is saved").isLessThan(100);
            StreamCluster cluster = new StreamCluster(new Random(seed));
            cluster.declare(type, 1);
            StreamClient before = cluster.worker("before", PartitionProgress.PROPERTY, "db");
            cluster.publish(3, "a");
            cluster.await(() -> before.seen.size() == 3);
            crashAfterSlotSteps(cluster, steps);

            StreamClient worker = cluster.worker("after", PartitionProgress.PROPERTY, "db");
            cluster.publish(1, "a");
            cluster.await(() -> !worker.seen.isEmpty());

            assertNamesTheJobBefore(worker.seen.getFirst());
            saved = worker.seen.getFirst().sequence() == 3;
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"FAILOVER", "KEY_SHARED"})
    void aRefusedSaveIsRepeatedWithItsDoneJobs(GroupType type) {
        StreamWorld world = new StreamWorld();
        world.declare(type, 1);
        world.worker("before", PartitionProgress.PROPERTY, "db");
        world.publish(3, "a");
        world.logs.values().forEach(log -> log.fail("no space"));
        world.pass(5_000);
        world.logs.values().forEach(MemoryLog::recover);
        world.pass(5_000);
        world.crash();

        StreamClient worker = world.worker("after", PartitionProgress.PROPERTY, "db");
        world.publish(1, "a");

        assertThat(worker.payloads()).containsExactly("a:3");
        assertNamesTheJobBefore(worker.seen.getFirst());
    }

    /** Lets time pass until the replicated logs have taken so many steps, or for five seconds. */
    private static void crashAfterSlotSteps(StreamCluster cluster, int steps) {
        int left = steps;
        for (int tick = 0; tick < 100 && left > 0; tick++) {
            cluster.tick(50);
            boolean busy = true;
            while (busy && left > 0) {
                int work = cluster.network.run();
                for (StreamCluster.Instance each : cluster.instances.values()) {
                    work += (each.run(0) ? 1 : 0) + (each.run(1) ? 1 : 0);
                }
                busy = work > 0 || cluster.etcd.step();
                if (!busy && cluster.slots.step()) {
                    left--;
                    busy = true;
                }
            }
        }
        cluster.crash();
    }

    /** Returns false if there were fewer writes. */
    private static boolean crashWhileSaving(StreamWorld world, int writes) {
        world.tick(5_000);
        boolean busy = true;
        while (busy) {
            busy = world.run(0) || world.run(1);
        }
        int left = writes;
        for (MemoryLog log : world.logs.values()) {
            while (left > 0 && log.step()) {
                left--;
            }
        }
        world.crash();
        return left == 0;
    }

    private static void assertNamesTheJobBefore(StreamClient.Seen job) {
        assertThat(doneOffsets(job))
                .as("the done jobs that come with %s", job.payload())
                .isEqualTo(job.sequence() == 0 ? List.of() : List.of(job.sequence() - 1));
    }

    private static List<Integer> doneOffsets(StreamClient.Seen job) {
        String[] fields = job.property(PartitionProgress.PROPERTY).split(" ", -1);
        return fields[8].equals("0") ? List.of() : List.of(Integer.parseInt(fields[10]));
    }
}
