package io.rotamq.core.memory.paging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.NodeInternals;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.SharingSettings;
import io.rotamq.core.port.Store.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * A subscriber and a group fall far behind a publisher, while shards and store work in any order
 * and the process crashes. Every acknowledged message must arrive once, and in order: for the
 * group, that of its key. It takes {@code -Dsim.first} and {@code -Dsim.seeds}.
 *
 * <p>It has found these planted faults: an uncommitted message is paged; a message's record is
 * released before its page is submitted; a new message overtakes the pages; a loaded message is
 * recovered behind them; a key passes its own pages; a summary is not saved; the tail keeps its
 * sequence numbers when paging ends.
 */
class PagingSimulationTest {
    private static final int FIRST = Integer.getInteger("sim.first", 1);
    private static final int SEEDS =
            Integer.getInteger("sim.seeds", Boolean.getBoolean("rotamq.full") ? 2_000 : 60);
    private static final int STEPS = 4_000;
    private static final List<String> TOPICS =
            List.of("hot", "hot", "hot", "hot", "warm", "warm", "cold", "rare");
    private static final List<StrategyName> STRATEGIES =
            List.of(
                    StrategyName.KEY_SHARED,
                    StrategyName.HASH_TOPIC,
                    StrategyName.FAILOVER,
                    StrategyName.RANDOM);

    @Test
    void everyMessageArrivesOnceAndInOrder() {
        assertThat(runSeeds(false)).as("messages that were paged").isGreaterThan(50L * SEEDS);
    }

    /** Queues within their own limits continue in memory whenever the automatic budget is full. */
    @Test
    void aSmallDiskLosesAndReordersNothing() {
        assertThat(runSeeds(true)).as("messages that were paged").isGreaterThan(20L * SEEDS);
    }

    private static long runSeeds(boolean smallDisk) {
        long paged = 0;
        for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
            try {
                paged += new Run(seed, smallDisk).run();
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
        return paged;
    }

    private static final class Run {
        private final Random random;
        private final CoreSettings settings;
        private final DurableBroker broker;
        private final Sender sender = new Sender();
        private final List<Client> clients =
                List.of(sender, new Receiver("subscriber"), new Receiver("worker"));
        private final List<String> topics = new ArrayList<>();
        private long paged;

        /** Whether the sender waits for the subscriber, so that paging often begins and ends. */
        private final boolean catchesUp;

        private boolean wasPaging;
        private int crashAt = -1;

        Run(int seed, boolean smallDisk) {
            random = new Random(seed);
            catchesUp = seed % 2 != 0;
            // With pages much shorter than the head may be, paging can end while there is a tail.
            int resident = (catchesUp ? 8 : 2) + random.nextInt(12);
            CoreSettings usual = CoreSettings.defaults(2);
            CoreSettings.Limits limits =
                    new CoreSettings.Limits(
                            random.nextBoolean() && !smallDisk ? 40_000 : 1 << 24,
                            65_536,
                            10_000,
                            100,
                            100,
                            100,
                            1 << 20,
                            0);
            CoreSettings.Sessions sessions =
                    new CoreSettings.Sessions(
                            0xFFFF_FFFFL, 1 + random.nextInt(4), 1_000, 1 << 20, 0, true, 1 << 28);
            settings =
                    new CoreSettings(
                                    2,
                                    usual.protocol(),
                                    limits,
                                    sessions,
                                    SharingSettings.of(anyRule()))
                            .with(
                                    new CoreSettings.Paging(
                                            smallDisk ? 500 + random.nextInt(5_000) : 1L << 30,
                                            100 + random.nextInt(catchesUp ? 300 : 900),
                                            resident,
                                            false,
                                            false,
                                            false,
                                            false));
            broker = new DurableBroker(settings);
        }

        private GroupSettings anyRule() {
            return PagingRig.group(STRATEGIES.get(random.nextInt(STRATEGIES.size())), Set.of());
        }

        long run() {
            clients.forEach(Client::connect);
            broker.settle();
            clients.get(1).peer().subscribe("#", 2);
            clients.get(2).peer().subscribe("$share/g/#", 2);
            broker.settle();
            int reading = 0;
            for (int step = 0; step < STEPS; step++) {
                reading = step % 500 == 0 ? random.nextInt(100) : reading;

                step(step < crashAt ? 0 : reading);
                crashSoonAfterPagesRunOut(step);
            }
            boolean active = true;
            while (active) {
                broker.settle();
                active = clients.stream().filter(Client::handleNext).count() > 0;
            }
            paged += checkCounters();
            clients.forEach(Client::check);
            for (Kind kind : List.of(Kind.LOG, Kind.BACKLOG, Kind.DELIVERY, Kind.MESSAGE)) {
                assertThat(broker.entries(kind)).as(kind.label()).isZero();
            }
            assertThat(broker.node().memoryUsed() + broker.node().pageBudget().used()).isZero();
            return paged;
        }

        /** Returns how many messages this process has paged. */
        private long checkCounters() {
            for (DropReason reason : DropReason.values()) {
                assertThat(broker.node().dropped(reason)).as(reason.label()).isZero();
            }
            return broker.node().total(Counter.PAGED_OUT);
        }

        /** {@code reading} is the chance in 100 that a receiver works when its turn comes. */
        private void step(int reading) {
            int choice = random.nextInt(1_000);
            if (choice < 250) {
                broker.shard(random.nextInt(2)).run();
            } else if (choice < 450) {
                broker.store().step();
            } else if (choice < 700) {
                sender.handleNext();
                if (!catchesUp || (subscriberPaged() <= 2 && random.nextInt(3) == 0)) {
                    sender.publishNext();
                }
            } else if (choice < 990 && random.nextInt(100) < reading) {
                clients.get(1 + random.nextInt(2)).handleNext();
            } else if (choice >= 990 && choice < 993) {
                takeOver(clients.get(random.nextInt(3)));
            } else if (choice >= 993 && choice < 995) {

                GroupSettings next = anyRule();
                broker.node().regroup((_, _) -> next);
            } else if (choice >= 995 && choice < 997) {
                broker.pass(1_000);
            } else if (choice >= 997) {
                crash();
            }
        }

        /**
         * The records that the end of paging leaves are soon delivered, so receivers pause first.
         */
        private void crashSoonAfterPagesRunOut(int step) {
            boolean paging = subscriberPaged() > 0;
            if (wasPaging && !paging && step > crashAt && random.nextBoolean()) {
                crashAt = step + random.nextInt(60);
            }
            wasPaging = paging;
            if (step == crashAt) {
                crash();
            }
        }

        /** Without affinity, a message that meets a takeover is redelivered, in any order. */
        private void takeOver(Client client) {
            Group group = NodeInternals.group(broker.node(), "$share/g/#");
            if (client.id.equals("worker")
                    && group != null
                    && group.settings().choice().strategy() == StrategyName.RANDOM) {
                broker.work();
                client.connect();
                broker.work();
            } else {
                client.connect();
            }
        }

        private long subscriberPaged() {
            return Stream.of(0, 1)
                    .map(shard -> NodeInternals.lifecycle(broker.shard(shard)).find("subscriber"))
                    .filter(Objects::nonNull)
                    .mapToLong(entry -> entry.session().paged().messages())
                    .sum();
        }

        private void crash() {
            paged += checkCounters();
            broker.crash(settings);
            clients.forEach(Client::connect);
        }

        private abstract class Client {
            final String id;
            private DurableBroker.@Nullable Peer peer;

            Client(String id) {
                this.id = id;
            }

            void connect() {
                peer = broker.peer(random.nextInt(2), id).connect();
            }

            DurableBroker.Peer peer() {
                return Objects.requireNonNull(peer);
            }

            boolean handleNext() {
                if (peer().isClosed()) {
                    connect();
                } else if (peer().received.isEmpty()) {
                    return false;
                } else {
                    handle(peer().received.removeFirst().split("[ /!]", -1));
                }
                return true;
            }

            abstract void handle(String[] packet);

            abstract void check();
        }

        private final class Sender extends Client {
            /** By number: whether PUBREC was received. */
            private final Map<Integer, Boolean> open = new LinkedHashMap<>();

            private boolean ready;

            Sender() {
                super("publisher");
            }

            @Override
            void connect() {
                ready = false;
                super.connect();
            }

            void publishNext() {
                if (ready && open.size() < 6) {
                    topics.add(TOPICS.get(random.nextInt(TOPICS.size())));
                    open.put(topics.size(), false);
                    send(topics.size(), false);
                }
            }

            private void send(int number, boolean received) {
                if (received) {
                    peer().pubrel(number);
                } else {
                    peer().publish(topics.get(number - 1), 2, number);
                }
            }

            @Override
            void handle(String[] packet) {
                switch (packet[0]) {
                    case "NEW", "RESUMED" -> {
                        ready = true;
                        open.forEach(this::send);
                    }
                    case "PUBREC" -> {
                        open.put(Integer.valueOf(packet[1]), true);
                        send(Integer.parseInt(packet[1]), true);
                    }
                    case "PUBCOMP" -> open.remove(Integer.valueOf(packet[1]));
                    default -> throw new AssertionError(String.join(" ", packet));
                }
            }

            @Override
            void check() {
                assertThat(open).isEmpty();
            }
        }

        private final class Receiver extends Client {
            private final Set<Integer> unreleased = new HashSet<>();
            private final List<Integer> numbers = new ArrayList<>();

            Receiver(String id) {
                super(id);
            }

            @Override
            void handle(String[] packet) {
                if (packet[0].equals("PUBREL")) {
                    unreleased.remove(Integer.valueOf(packet[1]));
                    peer().pubcomp(Integer.parseInt(packet[1]));
                } else if (packet.length >= 3) {
                    if (unreleased.add(Integer.valueOf(packet[2]))) {
                        numbers.add(Integer.valueOf(packet[0]));
                    }
                    peer().pubrec(Integer.parseInt(packet[2]));
                }
            }

            @Override
            void check() {
                List<Integer> missing = new ArrayList<>(PagingRig.range(1, topics.size()));
                missing.removeAll(Set.copyOf(numbers));
                assertThat(missing).as("%s misses", id).isEmpty();
                assertThat(numbers).as(id).doesNotHaveDuplicates();
                boolean byKey = id.equals("worker");
                numbers.stream()
                        .collect(
                                Collectors.groupingBy(
                                        number -> byKey ? topics.get(number - 1) : "all"))
                        .forEach((topic, ofKey) ->
                                assertThat(ofKey).as("%s, %s", id, topic).isSorted());
            }
        }
    }
}
