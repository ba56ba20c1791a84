package io.rotamq.core.job.retry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Seeded pools on one to three nodes, whose workers die of some messages and restart. */
class PoisonSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("poison.seeds", Boolean.getBoolean("rotamq.full") ? 300 : 12);
    private static final int ATTEMPTS = 4;
    private static final String FILTER = "$share/g/k/#";

    @ParameterizedTest
    @EnumSource(StrategyName.class)
    void everyJobIsHandledAndExactlyThePoisonIsDeadLettered(StrategyName strategy) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            try {
                new Run(strategy, seed).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ROUND_ROBIN_PER_GROUP", "HASH_TOPIC", "KEY_SHARED"})
    void aNodeThatStopsHandsOverItsDelayedMessages(StrategyName strategy) {
        GroupSettings settings =
                settings(strategy, OfflineWorkers.SKIP).withRetry(RetryPolicy.DEFAULTS);
        ClusterWorld world = new ClusterWorld(1, 2, settings, true, "n1", "n2");
        ClusterClient device = world.box("n1").client(0, "device");
        ClusterClient worker = world.box("n1").client(0, "w").stuck().subscribe(FILTER, 1);
        world.pass(1_000);
        device.publish("k/1", 1, "poison");
        for (int second = 0; second < 100; second++) {
            world.pass(1_000);
            if (!worker.news().isEmpty()) {
                worker.drop();
                worker = world.box("n1").client(0, "w").stuck();
            }
        }

        world.stop("n1");
        ClusterClient repaired = world.box("n2").client(0, "w");
        world.pass(5_000);
        assertThat(repaired.news()).as("in its back-off").isEmpty();
        world.pass(RetryPolicy.DEFAULTS.maximumDelay());

        assertThat(repaired.news()).containsExactly("poison");
    }

    @ParameterizedTest
    @EnumSource(names = {"ROUND_ROBIN_PER_GROUP", "KEY_SHARED"})
    void aWindowFullOfUnansweredJobsMakesRoomForOthersOnAnyNode(StrategyName strategy) {
        for (String node : List.of("n1", "n2", "n3")) {
            GroupSettings settings =
                    settings(strategy, OfflineWorkers.SKIP)
                            .withRetry(new RetryPolicy(1_000, 0, 60_000, null));
            ClusterWorld world = new ClusterWorld(1, 2, settings, true, "n1", "n2", "n3");
            Supplier<ClusterClient> connect =
                    () ->
                            new ClusterClient(world.box(node).node, 0, "w")
                                    .stuck()
                                    .connect(32, 3_600);
            ClusterClient worker = connect.get().subscribe(FILTER, 1);
            ClusterClient device = world.box("n1").client(0, "device");
            world.pass(1_000);
            for (int key = 0; key <= 40; key++) {
                device.publish("k/" + key, 1, key < 40 ? "bad" : "good");
            }

            int timeouts = 0;
            for (int step = 0; step < 600 && !worker.received.contains("good"); step++) {
                if (worker.isClosed()) {
                    timeouts++;
                    world.pass(200);
                    worker = connect.get();
                }
                world.pass(100);
            }

            assertThat(worker.received).as(node).contains("good");
            assertThat(timeouts).as(node).isLessThanOrEqualTo(4);
        }
    }

    private static GroupSettings settings(StrategyName strategy, OfflineWorkers offline) {
        var choice =
                new GroupSettings.Choice(
                        strategy, GroupSettings.InitialPick.RANDOM, RoutingKey.BY_TOPIC);
        return new GroupSettings(
                "test",
                choice,
                offline,
                BacklogLimits.DEFAULTS,
                100,
                GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
    }

    private static final class Run {
        private static final int JOBS = 40;
        private static final int KEYS = 4;

        private final SplittableRandom random;
        private final ClusterWorld world;
        private final boolean ordered;
        private final boolean oneLine;
        private final ClusterClient[] workers;
        private final Map<Integer, Integer> deaths = new HashMap<>();
        private final List<Integer> handled = new ArrayList<>();
        private final ClusterClient inspector;

        Run(StrategyName strategy, int seed) {
            random = new SplittableRandom(31L * seed + strategy.name().hashCode());
            String[] nodes = Arrays.copyOf(new String[] {"n1", "n2", "n3"}, 1 + seed % 3);
            OfflineWorkers offline =
                    random.nextInt(4) == 0 ? OfflineWorkers.KEEP : OfflineWorkers.SKIP;
            GroupSettings settings =
                    settings(strategy, offline)
                            .withRetry(new RetryPolicy(0, ATTEMPTS, 2_000, TopicName.of("dead")));
            world = new ClusterWorld(seed, 2, settings, random.nextBoolean(), nodes);
            oneLine = strategy == StrategyName.EXCLUSIVE || strategy == StrategyName.FAILOVER;

            workers =
                    new ClusterClient
                            [strategy == StrategyName.EXCLUSIVE ? 1 : 1 + random.nextInt(3)];
            // Without key_shared, a worker that returns finishes its own jobs beside its successor.
            boolean hasAffinity =
                    oneLine
                            || strategy == StrategyName.STICKY
                            || strategy.name().startsWith("HASH");
            ordered =
                    strategy == StrategyName.KEY_SHARED
                            || (hasAffinity && nodes.length == 1 && workers.length == 1);
            for (int i = 0; i < workers.length; i++) {
                connect(i);
            }
            inspector = anyNode().client(0, "inspector").subscribe("dead", 1);
        }

        void run() {
            ClusterClient device = anyNode().client(1, "device");
            world.pass(1_000);
            for (int job = 0; job < JOBS; job++) {
                if (random.nextInt(15) == 0) {
                    deaths.put(job, 0);
                }
                device.publish("k/" + job % KEYS, 1, Integer.toString(job));
                world.work(random.nextInt(5));
                work();
            }
            for (int i = 0; i < 5_000 && handled.size() + inspector.received.size() < JOBS; i++) {
                world.pass(100);
                work();
            }
            world.pass(3_000);

            assertThat(inspector.received)
                    .map(Integer::valueOf)
                    .containsExactlyInAnyOrderElementsOf(deaths.keySet());
            assertThat(handled).doesNotHaveDuplicates().hasSize(JOBS - deaths.size());
            assertThat(deaths.values())
                    .allMatch(count -> count <= 3 * ATTEMPTS * world.boxes().size());
            assertThat(world.dropped()).isZero();
            assertThat(world.boxes()).allMatch(box -> box.node.memoryUsed() == 0);
        }

        private void work() {
            int i = random.nextInt(workers.length);
            if (workers[i].unacknowledged().isEmpty()) {
                return;
            }
            int job = Integer.parseInt(workers[i].unacknowledged().getFirst().replace("!", ""));
            checkOrder(job);
            if (deaths.computeIfPresent(job, (_, count) -> count + 1) == null) {
                handled.add(job);
                workers[i].acknowledgeOne();
            } else {
                workers[i].drop();
                world.pass(random.nextInt(3) * 700L);
                connect(i);
            }
        }

        private void checkOrder(int job) {
            if (ordered) {
                assertThat(handled)
                        .as("handled before %s", job)
                        .noneMatch(done -> done > job && (oneLine || done % KEYS == job % KEYS));
            }
        }

        private void connect(int i) {
            workers[i] =
                    new ClusterClient(anyNode().node, random.nextInt(2), "w" + i)
                            .stuck()
                            .connect(1 + random.nextInt(10), 3_600)
                            .subscribe(FILTER, 1);
            world.pass(100);
        }

        private ClusterWorld.Box anyNode() {
            return world.boxes().get(random.nextInt(world.boxes().size()));
        }
    }
}
