package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.durablegroup.memory.DispatchBudget;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.MemoryLog;
import io.rotamq.core.port.MemoryLog.ColdTier;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Seeded runs of a {@code key_shared} group with almost no heap, whose jobs fail while workers come
 * and go and the cold tier has outages.
 */
class TightDispatchSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("stream.seeds", Boolean.getBoolean("rotamq.full") ? 100 : 6);

    private static final int ROUNDS = 30;
    private static final int JOBS_PER_ROUND = 100;

    private final Map<String, Integer> done = new HashMap<>();
    private final StreamWorld world = new StreamWorld(2, 16 << 10);
    private int failingPercent;

    static IntStream seeds() {
        return IntStream.range(0, SEEDS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyJobRunsOnceInItsOrderAndTheHeapIsGivenBack(int seed) {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        DispatchBudget budget = new DispatchBudget(8 << (10 + random.nextInt(6)));
        world.node.streams().parking().budget(budget);
        world.declare(
                GroupType.KEY_SHARED,
                1 + random.nextInt(3),
                StreamWorld.policy(0, 0)
                        .with(GroupOption.RETRY_DELAY, random.nextBoolean() ? 100L : 1_200L)
                        .with(GroupOption.MAX_RUNNING, random.nextInt(2) * 3));
        int keys = 4 << random.nextInt(9);
        StreamClient[] workers = new StreamClient[3];
        for (int round = 0; round < ROUNDS; round++) {
            world.publish(
                    1,
                    random.ints(JOBS_PER_ROUND, 0, keys)
                            .mapToObj(key -> "k" + (random.nextInt(4) == 0 ? 0 : key))
                            .toArray(String[]::new));
            failingPercent = random.nextInt(4) * 33;
            disturb(random, workers);
            world.pass(random.nextInt(1_500));
        }

        failingPercent = 0;
        world.logs.values().forEach(log -> log.setColdTier(ColdTier.ANSWERS));
        world.worker("last", 8);
        world.clients.forEach(each -> each.work(job -> answer(job, random)));
        world.pass(10_000);

        assertThat(done.values().stream().mapToInt(jobs -> jobs).sum())
                .isEqualTo(ROUNDS * JOBS_PER_ROUND);
        world.change(catalog -> catalog.without(StreamWorld.STREAM));
        assertThat(budget.used()).isZero();
    }

    private void disturb(Random random, StreamClient[] workers) {
        if (random.nextInt(6) == 0) {
            world.switchAffinity();
        }
        int i = random.nextInt(workers.length);
        if (workers[i] == null || workers[i].isClosed()) {
            workers[i] = world.worker("w" + i, 1 + random.nextInt(8));
        } else if (random.nextInt(5) == 0) {
            workers[i].kill();
        }
        boolean hangs = random.nextInt(4) == 0;
        workers[i].work(job -> hangs ? Answer.NONE : answer(job, random));
        for (MemoryLog log : world.logs.values()) {
            if (random.nextInt(4) == 0) {
                log.offload();
                List<ColdTier> states = List.of(ColdTier.values());
                log.setColdTier(states.get(random.nextInt(states.size())));
            }
        }
    }

    private Answer answer(Seen job, Random random) {
        assertThat(job.sequence()).as(job.payload()).isEqualTo(done.getOrDefault(job.key(), 0));
        if (random.nextInt(100) < failingPercent) {
            return Answer.REJECT;
        }
        done.merge(job.key(), 1, Integer::sum);
        return Answer.ACK;
    }
}
