package io.rotamq.core.memory.paging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.ClusterWorld.Box;
import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.cluster.registry.RendezvousHash;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.port.RoutingKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * The owner of a {@code key_shared} backlog changes again and again while the backlog moves, and
 * publishers on all nodes go on. Every acknowledged message must arrive, and first deliveries in
 * the order of their connection and key. It takes {@code -Dsim.first} and {@code -Dsim.seeds}.
 */
class RepeatedHandOverTest {
    private static final int FIRST = Integer.getInteger("sim.first", 1);
    private static final int SEEDS =
            Integer.getInteger("sim.seeds", Boolean.getBoolean("rotamq.full") ? 300 : 8);
    private static final String GROUP = "$share/g/#";
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4");
    private static final int BACKLOG = 400;
    private static final int TURNS = 200;
    private static final int TURN_MILLIS = 50;
    private static final int KEYS = 12;

    private static final GroupSettings SETTINGS =
            new GroupSettings(
                    "test",
                    new GroupSettings.Choice(
                            StrategyName.KEY_SHARED,
                            GroupSettings.InitialPick.RANDOM,
                            RoutingKey.BY_TOPIC),
                    GroupSettings.OfflineWorkers.SKIP,
                    new GroupSettings.BacklogLimits(
                            GroupSettings.Overflow.DROP_OLDEST,
                            10_000,
                            1 << 24,
                            10_000,
                            5_000,
                            0,
                            Set.of()),
                    100,
                    GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));

    private enum Fault {
        STOP,
        CRASH,
        LOST_LEASE
    }

    @Test
    void keysKeepTheirOrderThroughStopsAndStarts() {
        runSeeds(false, List.of(Fault.STOP));
    }

    @Test
    void replicatedNodesKeepItThroughCrashesAdoptionsAndLostLeasesToo() {
        runSeeds(true, List.of(Fault.values()));
    }

    /**
     * Nodes start at once and miss each other; a follower is adopted after the crash of the owner;
     * a previous owner crashes with a delivery unanswered; a restarted owner is stopped just as it
     * places its recovered backlog.
     */
    @Test
    void itHoldsUnderSeedsThatOnceFoundAFault() {
        new Run(77, false, List.of(Fault.STOP)).run();
        new Run(34, true, List.of(Fault.values())).run();
        new Run(91, true, List.of(Fault.values())).run();
        new Run(198, true, List.of(Fault.values())).run();
    }

    private static void runSeeds(boolean replicated, List<Fault> faults) {
        for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
            try {
                new Run(seed, replicated, faults).run();
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    /** One publishing connection, and the numbers of the messages that it has sent. */
    private record Publisher(ClusterClient client, List<Integer> sent) {}

    private static final class Run {
        private final Random random;
        private final boolean replicated;
        private final List<Fault> faults;
        private final ClusterWorld world;

        /** Has the workers, and never fails. */
        private final String stable;

        private final List<ClusterClient> workers = new ArrayList<>();
        private final List<Publisher> connections = new ArrayList<>();
        private final Map<String, Publisher> publishers = new TreeMap<>();
        private final Set<String> stopping = new TreeSet<>();
        private final Map<String, Box> down = new TreeMap<>();
        private final Set<String> cutOff = new TreeSet<>();
        private final Map<String, Integer> downSince = new HashMap<>();

        /** By message number, its connection and key. */
        private final List<String> sequences = new ArrayList<>();

        private final Set<Integer> received = new LinkedHashSet<>();
        private final List<String> events = new ArrayList<>();
        private int turn;

        Run(int seed, boolean replicated, List<Fault> faults) {
            this.replicated = replicated;
            this.faults = faults;
            random = new Random(seed * 0x9E37_79B9_7F4A_7C15L);
            world = new ClusterWorld(seed, 2, SETTINGS, true);
            int resident = List.of(4, 16, 40, 150).get(seed % 4);
            world.paging =
                    new CoreSettings.Paging(1L << 30, 1_000, resident, false, false, false, false);
            world.cluster =
                    new ClusterSettings(2_000, 1_000, 30_000, 2_000, 1_500, 100_000, replicated);
            NODES.forEach(world::start);
            world.pass(1_100);
            List<String> ranking = new ArrayList<>(NODES);
            ranking.remove(RendezvousHash.owner(GROUP, ranking));
            ranking.remove(RendezvousHash.owner(GROUP, ranking));
            stable = ranking.get(random.nextInt(2));
            for (int i = 0; i < 2; i++) {
                ClusterClient worker =
                        new ClusterClient(world.box(stable).node, i, "worker" + i)
                                .connect(2, 3_600);
                world.settle();
                workers.add(worker.subscribe(GROUP, 1).stuck());
            }
            world.pass(1_000);
            NODES.forEach(this::connectPublisher);
            world.settle();
        }

        void run() {
            for (int i = 0; i < BACKLOG; i++) {
                publish();
                world.settle();
            }
            checkDrops();
            for (turn = 0; turn < TURNS; turn++) {
                if (turn == 0 || random.nextInt(12) == 0) {
                    disturb();
                }
                repair(8);
                if (random.nextInt(3) == 0) {
                    publish();
                }
                advance(random.nextInt(40));
            }
            for (; !stopping.isEmpty() || !down.isEmpty() || !cutOff.isEmpty(); turn++) {
                assertThat(turn)
                        .as("turns, with %s stopping after %s", stopping, events)
                        .isLessThan(TURNS + 1_000);
                repair(1);
                advance(200);
            }
            workers.forEach(ClusterClient::unstuck);
            world.pass(15_000);
            collect();
            checkDrops();
            check();
        }

        private void connectPublisher(String node) {
            ClusterClient client =
                    new ClusterClient(
                                    world.box(node).node,
                                    random.nextInt(2),
                                    "p" + connections.size())
                            .connect(10, 0);
            connections.add(new Publisher(client, new ArrayList<>()));
            publishers.put(node, connections.getLast());
        }

        private void publish() {
            Publisher publisher = any(List.copyOf(publishers.values()));
            if (publisher.client().connack != null && !publisher.client().isClosed()) {
                String key = "key" + random.nextInt(1 + random.nextInt(KEYS));
                publisher.sent().add(sequences.size());
                publisher.client().publish(key, 1, String.valueOf(sequences.size()));
                sequences.add("connection " + connections.indexOf(publisher) + ", " + key);
            }
        }

        private <T> T any(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        /** Mostly hits the node that is collecting the backlog. */
        private void disturb() {
            List<String> running = List.copyOf(publishers.keySet());
            String node =
                    random.nextInt(3) == 0 ? any(NODES) : RendezvousHash.owner(GROUP, running);
            if (node.equals(stable) || down.containsKey(node) || cutOff.contains(node)) {
                return;
            }
            Fault fault = any(faults);
            if (fault == Fault.LOST_LEASE && stopping.contains(node)) {
                return;
            }
            events.add(turn + " " + fault + " " + node);
            downSince.put(node, turn);
            switch (fault) {
                case STOP -> {
                    publishers.remove(node);
                    stopping.add(node);
                }
                case CRASH -> {
                    publishers.remove(node);
                    stopping.remove(node);
                    down.put(node, world.box(node));
                    checkDrops();
                    world.kill(node);
                }
                case LOST_LEASE -> {
                    cutOff.add(node);
                    world.box(node).registry.partition();
                }
            }
        }

        /** Each repair that is due happens with a chance of one in so many. */
        private void repair(int chance) {
            for (String node : List.copyOf(stopping)) {
                Box box = world.box(node);
                if (world.goesOnStopping(node)) {
                    events.add(turn + " stopped " + node);
                    stopping.remove(node);
                    down.put(node, box);
                }
            }
            for (String node : List.copyOf(down.keySet())) {
                if (random.nextInt(chance) == 0) {
                    start(node, down.remove(node));
                }
            }
            for (String node : List.copyOf(cutOff)) {
                if (!world.box(stable).cluster().isLive(node) && random.nextInt(chance) == 0) {
                    events.add(turn + " healed " + node);
                    cutOff.remove(node);
                    world.box(node).registry.heal();
                }
            }
        }

        private void start(String node, Box before) {
            boolean lost = !world.box(stable).cluster().isLive(node);
            if (replicated && lost && turn < TURNS && random.nextBoolean()) {
                events.add(turn + " adopted " + node);
                world.adopt(before, stable);
                stopping.add(node);
            } else if (lost || random.nextInt(4) == 0) {
                events.add(turn + " started " + node);
                world.restart(node, before);
                connectPublisher(node);
            } else {
                down.put(node, before);
            }
        }

        /** Time passes faster than the backlog travels, and workers finish a job now and then. */
        private void advance(int steps) {
            world.skip(TURN_MILLIS);
            world.registries.advance(TURN_MILLIS);
            for (Box box : world.boxes()) {
                box.shard(0).tick();
                box.shard(1).tick();
            }
            world.work(20 + steps);
            collect();
            ClusterClient worker = any(workers);
            if (!worker.unacknowledged().isEmpty()) {
                worker.acknowledgeOne();
            }
        }

        private void collect() {
            workers.forEach(
                    worker -> worker.news().forEach(each -> received.add(Integer.valueOf(each))));
        }

        private void checkDrops() {
            for (Box box : world.boxes()) {
                for (DropReason reason : DropReason.values()) {
                    assertThat(box.dropped(reason))
                            .as("%s at %s after %s", reason, box.name, events)
                            .isZero();
                }
            }
        }

        private void check() {
            for (Publisher publisher : connections) {
                List<String> answers = publisher.client().answers;
                for (int i = 0; i < answers.size(); i++) {
                    int number = publisher.sent().get(i);
                    assertThat(received.contains(number) || answers.get(i).startsWith("NO"))
                            .as(
                                    "message %s of %s arrives after %s",
                                    number, sequences.get(number), events)
                            .isTrue();
                }
            }
            assertThat(received.size()).isGreaterThanOrEqualTo(BACKLOG);
            received.stream()
                    .collect(Collectors.groupingBy(sequences::get))
                    .forEach((sequence, numbers) ->
                            assertThat(numbers).as("%s after %s", sequence, events).isSorted());
        }
    }
}
