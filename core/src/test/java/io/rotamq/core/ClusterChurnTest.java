package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.plaingroup.GroupSnapshot.ConnectionSnapshot;
import io.rotamq.core.plaingroup.GroupSnapshot.WorkerSnapshot;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Three nodes whose workers come, go and get stuck, while streams break and the registry's news are
 * lost, in an order that a seed chooses. In the end each message has reached one worker of the
 * group and each plain subscriber once, but for what a counter says.
 */
class ClusterChurnTest {
    private static final String[] NODES = {"n1", "n2", "n3"};
    private static final String GROUP = "$share/g/t";
    private static final StrategyName[] STRATEGIES = {
        StrategyName.ROUND_ROBIN_PER_GROUP,
        StrategyName.STICKY,
        StrategyName.FAILOVER,
        StrategyName.HASH_CLIENTID,
        StrategyName.LEAST_INFLIGHT,
        StrategyName.LOCAL,
        StrategyName.RANDOM
    };

    @Test
    void eachMessageReachesOneWorkerAndEachPlainSubscriberOnceOrIsCounted() {
        for (long seed = 1; seed <= 60; seed++) {
            new Run(seed).run();
        }
    }

    private static final class Run {
        private final long seed;
        private final Random random;
        private final ClusterWorld world;
        private final List<Place> workers = new ArrayList<>();
        private final Map<String, ClusterClient> plain = new HashMap<>();
        private final Map<String, ClusterClient> publishers = new HashMap<>();
        private final Set<String> cuts = new HashSet<>();
        private int published;

        /** A client and what it has received on all its connections. */
        private static final class Place {
            final String node;
            final String id;
            final List<String> received = new ArrayList<>();
            ClusterClient client;
            boolean there = true;

            Place(String node, String id, ClusterClient client) {
                this.node = node;
                this.id = id;
                this.client = client;
            }

            void collect() {
                for (String message : client.news()) {
                    if (!message.endsWith("!")) {
                        received.add(message);
                    }
                }
            }
        }

        Run(long seed) {
            this.seed = seed;
            this.random = new Random(seed);
            StrategyName strategy = STRATEGIES[(int) (seed % STRATEGIES.length)];
            GroupSettings settings =
                    SharedWorld.settings(strategy, OfflineWorkers.SKIP, Overflow.SLOW, 1_000);
            GroupSettings roomy =
                    new GroupSettings(
                            "test",
                            settings.choice(),
                            settings.offlineWorkers(),
                            GroupSettings.DEFAULTS.backlog(),
                            100,
                            GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
            world = new ClusterWorld(seed, 2, roomy, true, NODES);
        }

        void run() {
            for (String node : NODES) {
                publishers.put(node, world.box(node).client(1, "publisher-" + node));
                plain.put(node, world.box(node).client(0, "plain-" + node).subscribe("t", 1));
                join(node);
            }
            world.settle();
            for (int i = 0; i < 150; i++) {
                act();
                world.work(random.nextInt(12));
            }
            calm();
            check();
        }

        private String node() {
            return NODES[random.nextInt(NODES.length)];
        }

        private void join(String node) {
            String id = "member-" + workers.size();
            ClusterClient client = new ClusterClient(world.box(node).node, random.nextInt(2), id);
            client.connect(1 + random.nextInt(10), 3_600).subscribe(GROUP, 1);
            workers.add(new Place(node, id, client));
        }

        private void act() {
            switch (random.nextInt(20)) {
                case 0 -> join(node());
                case 1 -> come(workers.get(random.nextInt(workers.size())));
                case 2 -> go(workers.get(random.nextInt(workers.size())));
                case 3 -> workers.get(random.nextInt(workers.size())).client.stuck();
                case 4 -> workers.get(random.nextInt(workers.size())).client.unstuck();
                case 5 -> cut(node(), node());
                case 6, 7 -> heal();
                case 8 -> world.box(node()).registry.loseWatch();
                case 9 -> world.pass(50 + random.nextInt(500));
                default -> {
                    ClusterClient publisher = publishers.get(node());
                    for (int i = random.nextInt(4); i >= 0; i--) {
                        publisher.publish("t", 1, String.valueOf(published++));
                    }
                }
            }
        }

        private void cut(String a, String b) {
            if (!a.equals(b) && cuts.add(a + " " + b)) {
                world.links.cut(a, b);
            }
        }

        private void heal() {
            for (String pair : cuts) {
                String[] both = pair.split(" ", -1);
                world.links.heal(both[0], both[1]);
            }
            cuts.clear();
        }

        private void go(Place worker) {
            if (worker.there) {
                worker.there = false;
                worker.collect();
                worker.client.drop();
            }
        }

        private void come(Place worker) {
            if (!worker.there) {
                worker.there = true;
                worker.client = new ClusterClient(world.box(worker.node).node, 0, worker.id);
                worker.client.connect(1 + random.nextInt(10), 3_600);
            }
        }

        private void calm() {
            heal();
            workers.forEach(this::come);
            workers.forEach(worker -> worker.client.unstuck());
            world.pass(10_000);
            workers.forEach(worker -> worker.client.unstuck());
            world.pass(2_000);
        }

        private void check() {
            String run = "seed " + seed;
            Map<String, Integer> copies = new HashMap<>();
            for (Place worker : workers) {
                worker.collect();
                worker.received.forEach(message -> copies.merge(message, 1, Integer::sum));
            }
            long twice = copies.values().stream().mapToLong(n -> n - 1).sum();
            assertThat(world.dropped()).as(run).isZero();
            assertThat(copies).as(run + ": everything arrived").hasSize(published);
            // What a worker had in its hands when it was lost may be delivered anew, too.
            long redelivered = world.total(Counter.SHARED_REDISPATCHED);
            assertThat(twice)
                    .as(run + ": copies")
                    .isLessThanOrEqualTo(world.total(Counter.CLUSTER_UNCERTAIN) + redelivered);
            plain.forEach((node, client) ->
                    assertThat(client.received)
                            .as(run + ": plain at " + node)
                            .hasSize(published)
                            .doesNotHaveDuplicates());
            publishers.forEach((node, client) ->
                    assertThat(client.answers)
                            .as(run + ": acknowledgements at " + node)
                            .noneMatch(answer -> answer.startsWith("NO")));
            long acknowledged =
                    publishers.values().stream().mapToLong(client -> client.answers.size()).sum();
            assertThat(acknowledged).as(run).isEqualTo(published);
            world.boxes().forEach(box -> assertThat(box.open()).as(run + box.name).isZero());
            world.boxes().forEach(this::noWorkerLooksBusy);
            world.boxes()
                    .forEach(box ->
                            box.node.forEachGroup(group ->
                                    assertThat(group.pending())
                                            .as(run + " waits at " + box.name)
                                            .isZero()));
        }

        /** Whoever is idle must not be passed over for long, whatever a node believed of it. */
        private void noWorkerLooksBusy(ClusterWorld.Box box) {
            box.node.forEachGroup(group -> {
                for (WorkerSnapshot worker : group.snapshot().workers()) {
                    String who = "seed " + seed + ": " + worker + " at " + box.name;
                    ConnectionSnapshot connection =
                            Objects.requireNonNull(worker.connection(), who);
                    assertThat(2 * connection.used())
                            .as(who)
                            .isLessThanOrEqualTo(connection.window());
                }
            });
        }
    }
}
