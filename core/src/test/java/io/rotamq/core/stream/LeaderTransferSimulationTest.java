package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.durablegroup.parking.ParkingPolicy;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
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
    void aWorkerThatAnswersInTimeGetsEachJobOnce(GroupType type) {
        for (int seed = 0; seed < SEEDS; seed++) {
            assertThat(play(type, new Random(seed * 0x9E3779B97F4A7C15L)))
                    .as("seed %d", seed)
                    .containsExactlyInAnyOrderElementsOf(
                            IntStream.range(0, JOBS).mapToObj(job -> "k:" + job).toList());
        }
    }

    private static List<String> play(GroupType type, Random random) {
        StreamCluster world = new StreamCluster(random);
        world.declare(type, 2);
        StreamClient lost = world.worker("lost", 1);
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

    /** Jobs outlast several leaders, or end at any moment of a move; some fail once. */
    @ParameterizedTest
    @EnumSource
    void noAttemptIsRepeatedHoweverLongItRunsAndWhereverItsWorkerIs(GroupType type) {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            StreamCluster world = new StreamCluster(random);
            world.declare(type, 3, StreamWorld.withAffinity(StreamWorld.policy(0, 0), type, seed));
            if (seed % 4 == 3) {
                world.limitParking(new ParkingPolicy.Limits(2, 2 << 20, 0, 1_000));
            }
            Pool pool = new Pool(world, random);
            world.publish(5, StreamWorld.keys(12));
            pool.runWhileLeadersMove();
            assertThat(pool.repeated).as("seed %d", seed).isEmpty();
            assertThat(pool.done).as("seed %d", seed).hasSize(60);
        }
    }

    /** A worker on each node. */
    private static final class Pool {
        final Set<String> done = new HashSet<>();
        final List<String> repeated = new ArrayList<>();
        private final Set<String> running = new HashSet<>();
        private final Map<String, Integer> failures = new HashMap<>();
        private final List<StreamClient> workers = new ArrayList<>();
        private final StreamCluster world;
        private final Random random;

        Pool(StreamCluster world, Random random) {
            this.world = world;
            this.random = random;
            for (String node : StreamCluster.NAMES) {
                StreamClient worker =
                        world.at(node).connect("at-" + node, 1 + random.nextInt(4), 0);
                worker.observer = this::received;
                worker.subscribe(StreamWorld.GROUP, 1);
                workers.add(worker);
                world.settle();
            }
        }

        private void received(Seen job) {
            boolean expected = job.attempt() == failures.getOrDefault(job.payload(), 0) + 1;
            if (!running.add(job.payload()) || done.contains(job.payload()) || !expected) {
                repeated.add(job.payload() + ", attempt " + job.attempt());
            }
        }

        void runWhileLeadersMove() {
            for (int step = 0; step < 5 * STEPS; step++) {
                int lot = random.nextInt(1_000);
                if (lot < 4) {
                    world.slots.transfer(
                            random.nextInt(StreamCluster.NAMES.size()), anyNode(random));
                } else if (lot < 10) {
                    answerOne(workers.get(random.nextInt(workers.size())));
                } else if (lot < 11) {
                    world.pass(2_000);
                } else if (lot < 25) {
                    world.tick(random.nextInt(20));
                } else {
                    world.step(random, "");
                }
            }
            world.await(() -> {
                workers.forEach(this::answerOne);
                return running.isEmpty() && world.status().lag() == 0;
            });
        }

        private void answerOne(StreamClient worker) {
            if (worker.unanswered.isEmpty()) {
                return;
            }
            Seen job = worker.unanswered.get(random.nextInt(worker.unanswered.size()));
            boolean succeeds = job.attempt() > 1 || random.nextInt(5) > 0;
            running.remove(job.payload());
            if (succeeds) {
                done.add(job.payload());
            } else {
                failures.merge(job.payload(), 1, Integer::sum);
            }
            worker.answer(job, succeeds);
        }
    }

    private static String anyNode(Random random) {
        return StreamCluster.NAMES.get(random.nextInt(StreamCluster.NAMES.size()));
    }
}
