package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.stream.model.SubscriptionType;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Seeded runs in which leaders move in an orderly way at any moment, while a worker joins and takes
 * a backlog that begins with a failed job.
 */
class LeaderTransferSimulationTest {
    private static final int SEEDS = Boolean.getBoolean("rotamq.full") ? 400 : 20;
    private static final int JOBS = 20;
    private static final int STEPS = 3_000;

    @ParameterizedTest
    @EnumSource
    void aWorkerThatAnswersInTimeGetsEachJobOnce(SubscriptionType type) {
        for (int seed = 0; seed < SEEDS; seed++) {
            assertThat(play(type, new Random(seed * 0x9E3779B97F4A7C15L)))
                    .as("seed %d", seed)
                    .containsExactlyInAnyOrderElementsOf(
                            IntStream.range(0, JOBS).mapToObj(job -> "k:" + job).toList());
        }
    }

    private static List<String> play(SubscriptionType type, Random random) {
        StreamCluster world = new StreamCluster(random);
        world.declare(type, 2);
        StreamClient lost = world.consumer("lost", 1);
        world.publish(JOBS, "k");
        lost.kill();
        world.pass(random.nextInt(1_500));

        StreamClient worker = world.at(anyNode(random)).connect("worker", 10, 0).work();
        int subscribesAt = random.nextInt(STEPS / 2);
        for (int step = 0; step < STEPS; step++) {
            int lot = random.nextInt(1_000);
            if (step == subscribesAt) {
                worker.subscribe(StreamWorld.GROUP, 1);
            } else if (lot < 6) {
                world.slots.transfer(random.nextInt(StreamCluster.NAMES.size()), anyNode(random));
            } else if (lot < 30) {
                world.tick(random.nextInt(30));
            } else if (lot < 100) {
                worker.answer();
            } else {
                world.step(random, "");
            }
        }
        world.pass(5_000);
        return worker.payloads();
    }

    private static String anyNode(Random random) {
        return StreamCluster.NAMES.get(random.nextInt(StreamCluster.NAMES.size()));
    }
}
