package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.Node;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.GroupType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Seeded pools of workers that run their jobs at once and in any order, and die of some of them.
 */
class BlameSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("blame.seeds", Boolean.getBoolean("rotamq.full") ? 200 : 6);
    private static final int JOBS = 40;

    @ParameterizedTest
    @CsvSource({
        "false, ROUND_ROBIN_PER_GROUP",
        "false, KEY_SHARED",
        "false, FAILOVER",
        "true, SHARED",
        "true, KEY_SHARED",
        "true, FAILOVER"
    })
    void exactlyTheJobsThatKillTheirWorkerAreGivenUp(boolean durable, String type) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            try {
                new Run(durable, type, seed).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private static final class Run {
        private final Random random;
        private final StreamWorld world;
        private final boolean durable;
        private final StreamClient[] workers;
        private final Set<String> poison = new HashSet<>();
        private final Map<String, Integer> deaths = new HashMap<>();
        private final List<String> done = new ArrayList<>();

        Run(boolean durable, String type, int seed) {
            this.random = new Random(31L * seed + type.hashCode());
            this.world = seed % 2 == 0 ? new StreamCluster(random) : new StreamWorld();
            this.durable = durable;
            GroupOptions options =
                    GroupOptions.DEFAULTS
                            .with(GroupOption.MAX_ATTEMPTS, 1 + random.nextInt(4))
                            .with(GroupOption.MAX_RETRY_DELAY, 200L);
            nodes().forEach(node -> node.deadLetterStore().enable(1 << 20));
            if (durable) {
                GroupType kind = GroupType.valueOf(type);
                world.declare(
                        kind, 1 + random.nextInt(3), StreamWorld.withAffinity(options, kind, seed));
            } else {
                GroupOptions plain =
                        options.with(GroupOption.STRATEGY, StrategyName.valueOf(type))
                                .with(GroupOption.KEY, RoutingKey.BY_TOPIC);
                nodes().forEach(node ->
                        node.regroup((_, _) -> GroupSettings.of("test", plain, Set.of())));
            }
            workers = new StreamClient[1 + random.nextInt(3)];
            for (int i = 0; i < workers.length; i++) {
                connect(i);
            }
        }

        private List<Node> nodes() {
            return world instanceof StreamCluster cluster
                    ? cluster.instances.values().stream().map(each -> each.core).toList()
                    : List.of(world.node);
        }

        void run() {
            String[] keys = StreamWorld.keys(10);
            for (int job = 0; job < JOBS; job++) {
                if (job == 7 || random.nextInt(8) == 0) {
                    poison.add(keys[job % keys.length] + ":" + job / keys.length);
                }
            }
            world.pass(1_000);
            world.publish(JOBS / keys.length, keys);

            for (int idle = 0; idle < 40; idle = work() ? 0 : idle + 1) {
                world.pass(50);
            }

            assertThat(done).doesNotHaveDuplicates().hasSize(JOBS - poison.size());

            assertThat(world.read(DefaultDeadLetters.NAME, 0))
                    .extracting(StreamWorld::payload)
                    .containsExactlyInAnyOrderElementsOf(poison);
        }

        /** False if no worker has a job. */
        private boolean work() {
            boolean any = false;
            for (int i = 0; i < workers.length; i++) {
                List<Seen> running = workers[i].unanswered;
                if (running.isEmpty()) {
                    continue;
                }
                any = true;
                assertThat(running)
                        .filteredOn(
                                each -> deaths.getOrDefault(each.payload(), 0) > (durable ? 1 : 0))
                        .hasSizeLessThan(2);
                Seen job = running.get(random.nextInt(running.size()));
                if (poison.contains(job.payload())) {
                    running.forEach(each -> deaths.merge(each.payload(), 1, Integer::sum));
                    workers[i].kill();
                    connect(i);
                } else {
                    done.add(job.payload());
                    workers[i].answer(job, true);
                }
            }
            return any;
        }

        /** In a cluster, at the next node in turn. */
        private void connect(int i) {
            workers[i] = world.connect("w" + i, 2 + random.nextInt(7), 3_600);
            if (durable && i == 0) {
                workers[i].explicit = true;
                workers[i].unreceived.addAll(workers[i].unanswered);
            }
            world.await(() -> workers[i].connected);
            workers[i].subscribe(StreamWorld.GROUP, 1);
            world.pass(100);
        }
    }
}
