package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.MemoryLog;
import io.rotamq.core.stream.model.SubscriptionType;
import io.rotamq.core.stream.progress.PartitionProgress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The done jobs by which a worker notices that its database has gone back in time. */
class DoneJobsTest {
    /** A backup holds what a crash at that moment would leave. */
    @ParameterizedTest
    @EnumSource(names = {"FAILOVER", "KEY_SHARED"})
    void aCrashAfterAnyWriteLeavesTheLastFinishedJobNamed(SubscriptionType type) {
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
            assertThat(doneOffsets(first))
                    .as("with %s after %d writes", first.payload(), writes)
                    .isEqualTo(first.sequence() == 0 ? List.of() : List.of(first.sequence() - 1));
        }
        assertThat(first.payload()).as("after all writes").isEqualTo("a:3");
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

    private static List<Integer> doneOffsets(StreamClient.Seen job) {
        String[] fields = job.property(PartitionProgress.PROPERTY).split(" ", -1);
        return fields[8].equals("0") ? List.of() : List.of(Integer.parseInt(fields[10]));
    }
}
