package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Seeded runs in which a plain group becomes durable while messages flow, with shards, disks, links
 * and clients taking steps in any order. Repeat one with {@code -Dstream.seed=N}.
 */
class MakeDurableSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("stream.seeds", Boolean.getBoolean("rotamq.full") ? 300 : 15);
    private static final List<StrategyName> STRATEGIES =
            List.of(
                    StrategyName.KEY_SHARED,
                    StrategyName.HASH_TOPIC,
                    StrategyName.ROUND_ROBIN_PER_GROUP);

    @ParameterizedTest(name = "cluster {0}, stream exists {1}")
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void deliversEachMessageOnceAndKeepsTheOrderOfItsKey(boolean cluster, boolean exists) {
        forEachSeed(seed -> new Run(cluster, exists, seed).play());
    }

    @Test
    void losesNothingIfLinksBreakAndLeadersChangeMeanwhile() {
        forEachSeed(seed -> new Run(true, true, seed).playWithFaults());
    }

    private static void forEachSeed(IntConsumer run) {
        Integer only = Integer.getInteger("stream.seed");
        for (int seed : only == null ? IntStream.range(0, SEEDS).toArray() : new int[] {only}) {
            try {
                run.accept(seed);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private static final class Run {
        private final Random random;
        private final StreamWorld world;
        private final boolean exists;
        private final StrategyName strategy;
        private final int partitions;
        private final int answering;
        private final List<StreamClient> publishers = new ArrayList<>();
        private final List<StreamClient> workers = new ArrayList<>();
        private final Map<String, Integer> delivered = new HashMap<>();
        private final Map<String, Integer> acknowledged = new HashMap<>();
        private final List<String> published = new ArrayList<>();
        private final List<String> faults = new ArrayList<>();
        private boolean converted;

        /** The node whose first shard, which applies the catalog, does not run. */
        private String lagging = "";

        Run(boolean cluster, boolean exists, int seed) {
            this.exists = exists;
            strategy = STRATEGIES.get(seed % STRATEGIES.size());
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            world = cluster ? new StreamCluster(random) : new StreamWorld(3, 1 << 20);
            partitions = 1 + random.nextInt(4);
            // From workers that keep up to a growing backlog.
            answering = 20 + random.nextInt(100);
        }

        void play() {
            prepare();
            act(500 + random.nextInt(1_500));
            convert();
            lagging = pick(StreamCluster.NAMES);
            act(random.nextInt(1_000));
            lagging = "";
            act(5_000);
            workers.forEach(each -> each.work(this::acknowledge));
            world.pass(2_000);

            assertThat(converted).isTrue();
            assertThat(faults).isEmpty();
            assertThat(publishers.stream().flatMap(each -> each.confirmed.stream()))
                    .containsExactlyInAnyOrderElementsOf(published);
            assertThat(workers.stream().flatMap(each -> each.payloads().stream()))
                    .containsExactlyInAnyOrderElementsOf(published);
            assertThat(workers).noneMatch(each -> each.isClosed());
            assertThat(world.status().lag()).isZero();
            assertThat(world.status().count(GroupCounter.ACKNOWLEDGED))
                    .isBetween(1L, published.size() - 1L);
        }

        void playWithFaults() {
            StreamCluster cluster = (StreamCluster) world;
            prepare();
            act(1_000);
            convert();
            for (int i = 0; i < 6; i++) {
                act(random.nextInt(400));
                switch (random.nextInt(4)) {
                    case 0 -> cluster.slots.elect(random.nextInt(3), pick(StreamCluster.NAMES));
                    case 1 -> cluster.slots.tellDeposed();
                    default ->
                            cluster.network.breakStream(
                                    pick(StreamCluster.NAMES), pick(StreamCluster.NAMES));
                }
            }
            act(2_000);
            cluster.slots.tellDeposed();
            workers.forEach(each -> each.work(this::acknowledge));
            world.pass(15_000);

            assertThat(converted).isTrue();
            assertThat(workers.stream().flatMap(each -> each.payloads().stream()))
                    .containsAll(
                            publishers.stream().flatMap(each -> each.confirmed.stream()).toList());
        }

        private void prepare() {
            GroupSettings settings =
                    new GroupSettings(
                            "test",
                            new GroupSettings.Choice(
                                    strategy,
                                    GroupSettings.InitialPick.RANDOM,
                                    new RoutingKey.TopicLevel(2)),
                            GroupSettings.OfflineWorkers.SKIP,
                            GroupSettings.BacklogLimits.DEFAULTS,
                            100,
                            GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
            if (world instanceof StreamCluster cluster) {
                cluster.instances.values().forEach(each -> each.core.regroup((_, _) -> settings));
            } else {
                world.node.regroup((_, _) -> settings);
            }
            if (exists) {
                world.declare(StreamWorld.stream(partitions, Retention.FOREVER));
            }
            for (int i = 0; i < 3; i++) {
                StreamClient worker = world.worker("w" + i, 1 + random.nextInt(8));
                worker.observer = this::check;
                workers.add(worker);
            }
            IntStream.range(0, 3).forEach(i -> publishers.add(world.connect("p" + i, 1, 0)));
            world.pass(1_500);
        }

        private void convert() {
            GroupDefinition group =
                    new GroupDefinition(
                            0,
                            "billing",
                            StreamWorld.filter("orders/#"),
                            strategy == StrategyName.ROUND_ROBIN_PER_GROUP
                                    ? GroupType.SHARED
                                    : GroupType.KEY_SHARED,
                            exists ? Position.LATEST : Position.EARLIEST,
                            GroupOptions.DEFAULTS,
                            false);
            try {
                world.node
                        .streams()
                        .change(
                                catalog ->
                                        catalog.with(
                                                StreamWorld.stream(
                                                        partitions, Retention.FOREVER, group)),
                                Callback.of(
                                        _ -> converted = true,
                                        problem -> faults.add(problem.getMessage())));
            } catch (StreamException e) {
                throw new AssertionError(e);
            }
        }

        private void check(StreamClient.Seen seen) {
            int before = delivered.merge(seen.key(), 1, Integer::sum) - 1;
            boolean fromStream = seen.publish().properties().length > 0;
            boolean overlaps =
                    acknowledged.getOrDefault(seen.key(), 0) != before
                            && (fromStream || strategy == StrategyName.KEY_SHARED);
            if (strategy != StrategyName.ROUND_ROBIN_PER_GROUP
                    && (seen.sequence() != before || overlaps)) {
                faults.add(
                        "%s after %d deliveries and %d answers"
                                .formatted(
                                        seen.payload(),
                                        before,
                                        acknowledged.getOrDefault(seen.key(), 0)));
            }
        }

        private StreamClient.Answer acknowledge(StreamClient.Seen seen) {
            acknowledged.merge(seen.key(), 1, Integer::sum);
            return StreamClient.Answer.ACK;
        }

        private void act(int steps) {
            for (int i = 0; i < steps; i++) {
                int lot = random.nextInt(1_000);
                if (lot < 40) {
                    publish();
                } else if (lot < 55) {
                    world.tick(random.nextInt(60));
                } else if (lot < 55 + answering) {
                    answer(pick(workers));
                } else {
                    world.step(random, lagging);
                }
            }
        }

        private void publish() {
            int index = random.nextInt(publishers.size());
            if (publishers.get(index).unconfirmed.size() < 20) {
                String key = "p" + index + "k" + random.nextInt(3);
                published.add(world.next(key));
                publishers.get(index).publish("orders/" + key, published.getLast(), 1, -1);
            }
        }

        private void answer(StreamClient worker) {
            if (!worker.unanswered.isEmpty()) {
                StreamClient.Seen seen = pick(worker.unanswered);
                acknowledge(seen);
                worker.answer(seen, true);
            }
        }

        private <T> T pick(List<T> items) {
            return items.get(random.nextInt(items.size()));
        }
    }
}
