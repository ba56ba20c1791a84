package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.KeyAffinity;
import io.rotamq.core.port.MemoryLog;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupType;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Backlogs that are larger than the read-ahead of a {@code key_shared} group. */
class DeferredRecordsTest {
    private static final int SEEDS =
            Integer.getInteger("stream.seeds", Boolean.getBoolean("rotamq.full") ? 12 : 1);

    private final Map<String, Integer> next = new HashMap<>();
    private StreamWorld world = new StreamWorld();

    @Test
    void aSlowWorkerDelaysOnlyItsOwnKeys() {
        world.declare(GroupType.KEY_SHARED, 1, StreamWorld.policy(0, 0));
        StreamClient slow = world.worker("slow", 32);
        StreamClient fast = world.worker("fast");

        world.publish(1, StreamWorld.keys(110_000));
        int finished = fast.seen.size();
        slow.work();

        assertThat(finished).isEqualTo(fast.seen.size()).isBetween(54_000, 56_000);
        assertThat(slow.seen).hasSize(110_000 - finished);
        assertThat(world.status().lag()).isZero();
    }

    /** Full fetches for all these keys would not fit in the cache. */
    @ParameterizedTest
    @EnumSource
    void backlogsThatLieOneAfterAnotherAreNotReadAgainForEachJob(KeyAffinity affinity) {
        int jobs = 60_000;
        world = new StreamWorld(1, 1 << 20);
        world.declare(
                GroupType.KEY_SHARED,
                1,
                StreamWorld.policy(0, 0).with(GroupOption.AFFINITY, affinity));
        world.publish(
                1, IntStream.range(0, jobs).mapToObj(i -> "k" + i / 600).toArray(String[]::new));

        world.worker("w", 100).work(seen -> finish(seen, "in order"));

        assertThat(world.status().lag()).isZero();
        assertThat(world.logs.values().stream().mapToLong(MemoryLog::recordsRead).sum())
                .isLessThan(5L * jobs);
    }

    @Test
    void everyKeyKeepsItsOrderThroughChurn() {
        for (int seed = 0; seed < SEEDS; seed++) {
            play(new Random(seed), "seed " + seed);
        }
    }

    private void play(Random random, String name) {
        next.clear();
        world = new StreamWorld(2, random.nextBoolean() ? 1 << 20 : 64 << 20);
        world.declare(GroupType.KEY_SHARED, 1 + random.nextInt(3), StreamWorld.policy(0, 0));
        int hotShare = 1 + random.nextInt(9);
        int keys = 1 << (7 + random.nextInt(11));
        int total = 260_000;
        world.publish(
                1,
                IntStream.range(0, total)
                        .mapToObj(_ ->
                                random.nextInt(10) < hotShare
                                        ? "hot" + random.nextInt(3)
                                        : "k" + random.nextInt(keys))
                        .toArray(String[]::new));
        StreamClient[] workers = new StreamClient[3];
        int[] budgets = new int[workers.length];
        for (int round = 0; round < 40; round++) {
            if (round % 8 == 4) {
                world.switchAffinity();
            }
            int i = random.nextInt(workers.length);
            if (workers[i] == null || workers[i].isClosed()) {
                workers[i] = world.worker("w" + i, 1 + random.nextInt(32));
                workers[i].work(seen ->
                        budgets[i] > 0 && budgets[i]-- > 0 ? finish(seen, name) : Answer.NONE);
            } else if (random.nextInt(6) == 0) {
                workers[i].unsubscribe();
                workers[i].kill();
            }
            budgets[i] = random.nextInt(i == 0 ? 50 : 15_000);
            world.pass(100);
        }
        Arrays.fill(budgets, Integer.MAX_VALUE);
        world.worker("last", 32).work(seen -> finish(seen, name));

        assertThat(world.status().lag()).as(name).isZero();
        assertThat(next.values().stream().mapToInt(Integer::intValue).sum())
                .as(name)
                .isEqualTo(total);
    }

    private Answer finish(Seen seen, String name) {
        if (next.merge(seen.key(), 1, Integer::sum) != seen.sequence() + 1) {
            throw new AssertionError(name + ": out of order: " + seen.payload());
        }
        return Answer.ACK;
    }
}
