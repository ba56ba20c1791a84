package io.rotamq.core.worker.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.InitialPick;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.GroupSettings.OnReject;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Seeded pools on one to three nodes whose workers reject some jobs and go offline, while an
 * operator changes {@code max-inflight} and pauses the group.
 */
class WorkloadSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("workload.seeds", Boolean.getBoolean("rotamq.full") ? 200 : 9);
    private static final int ATTEMPTS = 3;
    private static final int JOBS = 80;
    private static final int KEYS = 8;
    private static final String FILTER = "$share/g/k/#";

    @ParameterizedTest
    @EnumSource(StrategyName.class)
    void noWorkerExceedsItsLimitAndEveryJobIsDoneOrRejectedExactlyMaxAttemptsTimes(
            StrategyName strategy) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            try {
                new Run(strategy, seed).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private static final class Run {
        private final SplittableRandom random;
        private final GroupSettings base;
        private final ClusterWorld world;
        private final boolean keyed;
        private final ClusterClient[] workers;

        /** What each worker may hold: more than the limit only just after that was lowered. */
        private final int[] allowed;

        private final Map<Integer, Integer> rejections = new HashMap<>();
        private final List<Integer> done = new ArrayList<>();
        private final ClusterClient inspector;
        private int limit;

        Run(StrategyName strategy, int seed) {
            random = new SplittableRandom(31L * seed + strategy.name().hashCode());
            keyed = strategy == StrategyName.KEY_SHARED;
            base =
                    new GroupSettings(
                            "test",
                            new Choice(strategy, InitialPick.RANDOM, RoutingKey.BY_TOPIC),
                            random.nextBoolean() ? OfflineWorkers.KEEP : OfflineWorkers.SKIP,
                            BacklogLimits.DEFAULTS,
                            100,
                            GroupOptions.DEFAULTS.with(
                                    new RetryPolicy(0, ATTEMPTS, 2_000, TopicName.of("dead"))));
            String[] nodes = Arrays.copyOf(new String[] {"n1", "n2", "n3"}, 1 + seed % 3);
            world = new ClusterWorld(seed, 2, base, random.nextBoolean(), nodes);
            workers = new ClusterClient[strategy == StrategyName.EXCLUSIVE ? 1 : 3];
            allowed = new int[workers.length];
            inspector = anyNode().client(0, "inspector").subscribe("dead", 1);
            Arrays.setAll(workers, this::connect);
            change(false);
        }

        void run() {
            ClusterClient device = anyNode().client(1, "device");
            int qos = 1 + random.nextInt(2);
            for (int job = 0; job < JOBS; job++) {
                if (random.nextInt(10) == 0) {
                    rejections.put(job, 0);
                }
                device.publish("k/" + job % KEYS, qos, Integer.toString(job));
                world.work(random.nextInt(8));
                work();
                if (random.nextInt(20) == 0) {
                    change(random.nextInt(3) == 0);
                }
            }
            change(false);
            for (int i = 0; i < 5_000 && done.size() + inspector.received.size() < JOBS; i++) {
                world.pass(20);
                work();
            }
            world.pass(3_000);

            assertThat(inspector.received)
                    .map(Integer::valueOf)
                    .containsExactlyInAnyOrderElementsOf(rejections.keySet());
            assertThat(rejections.values()).allMatch(count -> count == ATTEMPTS);
            assertThat(done).doesNotHaveDuplicates().hasSize(JOBS - rejections.size());
            assertThat(world.dropped()).isZero();
            assertThat(world.boxes()).allMatch(box -> box.node.memoryUsed() == 0);
        }

        private void change(boolean paused) {
            limit = 1 + random.nextInt(4);
            GroupSettings next =
                    base.withOptions(
                            base.options()
                                    .with(GroupOption.MAX_INFLIGHT, limit)
                                    .with(GroupOption.ON_REJECT, OnReject.REDELIVER)
                                    .with(GroupOption.RETRY_DELAY, 50L)
                                    .with(GroupOption.PAUSED, paused));
            world.boxes().forEach(box -> box.node.regroup((_, _) -> next));
            world.pass(100);
            Arrays.setAll(allowed, i -> Math.max(limit, workers[i].unacknowledged().size()));
        }

        private void work() {
            int i = random.nextInt(workers.length);
            List<String> held = workers[i].unacknowledged();
            assertThat(held).hasSizeLessThanOrEqualTo(allowed[i]);
            if (!held.isEmpty()) {
                answer(workers[i], Integer.parseInt(held.getFirst().replace("!", "")));
                allowed[i] = Math.max(limit, allowed[i] - 1);
            } else if (random.nextInt(10) == 0) {
                reconnectIfIdle(i);
            }
        }

        private void answer(ClusterClient worker, int job) {
            if (keyed) {
                assertThat(done).noneMatch(later -> later > job && later % KEYS == job % KEYS);
            }
            if (rejections.computeIfPresent(job, (_, count) -> count + 1) == null) {
                done.add(job);
                worker.acknowledgeOne();
            } else {
                worker.rejectOne();
            }
        }

        /**
         * Without a job it is charged nothing, and under {@code keep} jobs queue for it meanwhile.
         */
        private void reconnectIfIdle(int i) {
            world.settle();
            if (workers[i].unacknowledged().isEmpty()) {
                workers[i].drop();
                world.pass(200);
                workers[i] = connect(i);
            }
        }

        private ClusterClient connect(int i) {
            ClusterClient worker =
                    new ClusterClient(anyNode().node, random.nextInt(2), "w" + i)
                            .stuck()
                            .connect(10, 3_600)
                            .subscribe(FILTER, 2);
            world.pass(300);
            return worker;
        }

        private ClusterWorld.Box anyNode() {
            return world.boxes().get(random.nextInt(world.boxes().size()));
        }
    }
}
