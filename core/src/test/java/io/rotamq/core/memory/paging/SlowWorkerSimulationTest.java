package io.rotamq.core.memory.paging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.plaingroup.strategy.Rendezvous;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.SharingSettings;
import io.rotamq.core.port.Store.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * The workers of a {@code key_shared} group stall, leave and join, with tiny pages and memory, and
 * the process crashes. Every key must keep its order, and only the keys of stalled workers may
 * wait. It takes {@code -Dsim.first} and {@code -Dsim.seeds}.
 */
class SlowWorkerSimulationTest {
    private static final int FIRST = Integer.getInteger("sim.first", 1);
    private static final int SEEDS =
            Integer.getInteger("sim.seeds", Boolean.getBoolean("rotamq.full") ? 100 : 12);
    private static final String GROUP = "$share/g/#";
    private static final int PHASES = 8;
    private static final int STEPS = 2_000;

    /** A quarter of it holds about a hundred messages. */
    private static final int MEMORY = 240_000;

    @Test
    void aStalledWorkerDelaysOnlyItsOwnKeys() {
        long largest = 0;
        for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
            try {
                largest = Math.max(largest, new Run(seed).run());
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
        assertThat(largest).as("bytes on disk that others passed").isGreaterThan(MEMORY / 4);
    }

    private static final class Run {
        private final Random random;
        private final DurableBroker broker;
        private final List<Worker> workers = new ArrayList<>();
        private final int keyCount;

        /** By message number, from 1. */
        private final List<String> keys = new ArrayList<>();

        /** By key, the numbers of the messages that no worker has done. */
        private final Map<String, Deque<Integer>> waiting = new HashMap<>();

        private final Set<Integer> done = new HashSet<>();

        /** The keys of which a worker holds an unacknowledged message. */
        private final Set<String> running = new HashSet<>();

        private DurableBroker.Peer publisher;
        private int unconfirmed;

        Run(int seed) {
            random = new Random(seed);
            keyCount = random.nextBoolean() ? 80 : 2_000;
            CoreSettings.Limits limits =
                    new CoreSettings.Limits(MEMORY, 65_536, 10_000, 100, 100, 100, 1 << 20, 0);
            CoreSettings.Sessions sessions =
                    new CoreSettings.Sessions(
                            0xFFFF_FFFFL, 1 + random.nextInt(3), 1_000, 1 << 20, 0, true, 1 << 28);
            SharingSettings sharing =
                    SharingSettings.of(PagingRig.group(StrategyName.KEY_SHARED, Set.of()));
            CoreSettings.Paging paging =
                    new CoreSettings.Paging(
                            1L << 30,
                            400 + random.nextInt(900),
                            2 + random.nextInt(22),
                            false,
                            false,
                            false,
                            false);
            broker =
                    new DurableBroker(
                            new CoreSettings(
                                            2,
                                            CoreSettings.defaults(2).protocol(),
                                            limits,
                                            sessions,
                                            sharing)
                                    .with(paging));
            publisher = broker.peer(0, "publisher").connect();
            for (int i = 0; i < 4; i++) {
                workers.add(new Worker("worker" + i));
            }
            broker.settle();
        }

        /** Returns the most bytes that were on disk while only stalled workers' keys waited. */
        long run() {
            long largest = 0;
            for (int phase = 0; phase < PHASES; phase++) {
                for (Worker worker : workers) {
                    worker.stalled = worker.equals(workers.getFirst()) || random.nextInt(3) == 0;
                }
                for (int step = 0; step < STEPS; step++) {
                    step();
                }
                catchUp();
                checkOnlyStalledKeysWait();
                largest = Math.max(largest, broker.node().pageBudget().used());
            }
            workers.forEach(worker -> worker.stalled = false);
            workers.stream().filter(worker -> !worker.online).forEach(Worker::connect);
            catchUp();
            assertThat(done).hasSameSizeAs(keys);
            for (Kind kind : List.of(Kind.LOG, Kind.BACKLOG, Kind.DELIVERY, Kind.MESSAGE)) {
                assertThat(broker.entries(kind)).as(kind.label()).isZero();
            }
            return largest;
        }

        private void step() {
            int choice = random.nextInt(2_000);
            Worker worker = workers.get(random.nextInt(workers.size()));
            if (choice < 700) {
                broker.shard(random.nextInt(2)).run();
            } else if (choice < 1_200) {
                broker.store().step();
            } else if (choice < 1_500) {
                publish();
            } else if (choice < 1_994) {
                worker.work();
            } else if (choice < 1_997) {
                worker.leaveOrJoin();
            } else if (choice < 1_999) {
                broker.pass(1_000);
            } else {
                crash();
            }
        }

        private void publish() {
            for (String packet : publisher.news()) {
                assertThat(packet).doesNotStartWith("NO");
                unconfirmed -= packet.startsWith("PUBACK") ? 1 : 0;
            }
            if (unconfirmed < 6) {
                String key = random.nextInt(8) == 0 ? "hot" : "key" + random.nextInt(keyCount);
                keys.add(key);
                waiting.computeIfAbsent(key, _ -> new ArrayDeque<>()).add(keys.size());
                publisher.publish(key, 1, keys.size());
                unconfirmed++;
            }
        }

        /** Publishes are committed first; reads and moves between runs may be under way. */
        private void crash() {
            while (publisher.received.stream().filter(each -> each.startsWith("PUBACK")).count()
                    < unconfirmed) {
                broker.commit();
            }
            checkNoDrops();
            broker.crash();
            publisher = broker.peer(0, "publisher").connect();
            unconfirmed = 0;
            workers.stream().filter(worker -> worker.online).forEach(Worker::connect);
        }

        private void checkNoDrops() {
            for (DropReason reason : DropReason.values()) {
                assertThat(broker.node().dropped(reason)).as(reason.label()).isZero();
            }
        }

        /** Lets back-offs end, too. */
        private void catchUp() {
            for (int round = 0; round < 2; round++) {
                do {
                    broker.settle();
                } while (workers.stream().filter(Worker::work).count() > 0);
                if (round == 0) {
                    broker.pass(60_000);
                }
            }
            checkNoDrops();
        }

        private void checkOnlyStalledKeysWait() {
            running.clear();
            workers.stream().filter(worker -> worker.online).forEach(Worker::listRunning);
            waiting.forEach((key, numbers) -> {
                if (!numbers.isEmpty() && !running.contains(key)) {
                    assertThat(ownerOf(key).stalled).as("%s of %s waits", numbers, key).isTrue();
                }
            });
        }

        private Worker ownerOf(String key) {
            return workers.stream()
                    .filter(worker -> worker.online)
                    .max(
                            Comparator.comparingLong(worker ->
                                    Rendezvous.weight(
                                            Rendezvous.hash(key), Rendezvous.hash(worker.id))))
                    .orElseThrow();
        }

        private final class Worker {
            final String id;
            boolean stalled;
            boolean online = true;
            private DurableBroker.Peer peer;

            Worker(String id) {
                this.id = id;
                peer = broker.peer(random.nextInt(2), id).connect();
                broker.settle();
                peer.subscribe(GROUP, 1);
            }

            void connect() {
                peer = broker.peer(random.nextInt(2), id).connect();
                online = true;
            }

            /** The first worker stays, so that every key has an owner. */
            void leaveOrJoin() {
                if (!online) {
                    connect();
                } else if (!equals(workers.getFirst())) {
                    peer.drop();
                    online = false;
                }
            }

            void listRunning() {
                for (String packet : peer.received) {
                    if (packet.contains("/")) {
                        running.add(keys.get(Integer.parseInt(packet.split("/", -1)[0]) - 1));
                    }
                }
            }

            /** Handles one packet; false if it did not. */
            boolean work() {
                if (stalled || !online || peer.received.isEmpty()) {
                    return false;
                }
                String[] packet = peer.received.removeFirst().split("[/!]", -1);
                if (packet.length >= 3) {
                    int number = Integer.parseInt(packet[0]);
                    String key = keys.get(number - 1);
                    if (done.add(number)) {
                        assertThat(waiting.getOrDefault(key, new ArrayDeque<>()).poll())
                                .as("the next message of %s", key)
                                .isEqualTo(number);
                    }
                    peer.puback(Integer.parseInt(packet[2]));
                }
                return true;
            }
        }
    }
}
