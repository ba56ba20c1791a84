package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.MemoryLog;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GateFigure;
import io.rotamq.core.stream.model.GateOptions.OnGap;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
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
 * Publishes shuffled, repeated and missing records through crashes, failed writes, elections and
 * moves between slots, with so little memory that checkpoints leave it. Even seeds run standalone,
 * odd ones on a cluster.
 */
class GateSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("stream.seeds", Boolean.getBoolean("rotamq.full") ? 200 : 6);
    private static final long NEVER = 1_000 * GateRig.MINUTE;

    private enum Options {
        /** Every message must be stored once. */
        DEDUPLICATE,
        /** The same, and in order. */
        BOTH,
        /** Gaps are skipped; what was acknowledged is stored in order, or rejected. */
        SKIP,
        /** Keys stop, and refuse more than they may park. */
        STOP
    }

    @ParameterizedTest
    @EnumSource
    void storesWhatItAcknowledgesOnceAndInOrder(Options options) {
        Integer only = Integer.getInteger("stream.seed");
        for (int seed : only == null ? IntStream.range(0, SEEDS).toArray() : new int[] {only}) {
            try {
                new Run(options, seed).play();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(options + ", seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private static final class Run {
        private final Options options;
        private final Random random;
        private final GateRig rig;
        private final StreamWorld world;
        private final int partitions;
        private final int keys;
        private final boolean lossy;
        private final Map<String, Integer> last = new HashMap<>();
        private final List<StreamClient> publishers = new ArrayList<>();
        private final List<String> unsent = new ArrayList<>();
        private final List<String> sent = new ArrayList<>();

        Run(Options options, int seed) {
            this.options = options;
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            rig =
                    seed % 2 == 0
                            ? GateRig.withLittleMemory()
                            : GateRig.clusterWithLittleMemory(random);
            world = rig.world();
            partitions = 1 + random.nextInt(3);
            keys = seed / 2 % 2 == 0 ? 4 : 60;
            lossy = options == Options.SKIP || options == Options.STOP;
        }

        void play() {
            switch (options) {
                case DEDUPLICATE -> rig.declare(partitions, GateRig.ids(NEVER), null);
                case BOTH ->
                        rig.declare(
                                partitions,
                                GateRig.ids(NEVER),
                                GateRig.numbers(NEVER, OnGap.STOP, 1_000));
                case SKIP -> rig.declare(partitions, null, GateRig.numbers(500, OnGap.SKIP, 5));
                case STOP -> rig.declare(partitions, null, GateRig.numbers(2_000, OnGap.STOP, 3));
            }
            for (int i = 0; i < 12_000; i++) {
                act(random.nextInt(1_000));
            }
            heal();
            if (!lossy) {
                repeatUntilConfirmed();
            }
            while (options == Options.STOP && rig.figure(GateFigure.WAITING_KEYS) > 0) {
                for (int partition = 0; partition < partitions; partition++) {
                    int index = partition;
                    rig.waiting(index).stream()
                            .map(each -> each.key())
                            .distinct()
                            .forEach(key -> rig.skip(index, key));
                }
            }
            world.pass(2_000);
            for (int i = 0; i < 30 && rig.figure(GateFigure.PARKED_BYTES) > 0; i++) {
                world.pass(1_000);
            }
            verify();
        }

        private void act(int lot) {
            if (lot < 910) {
                world.step(random, "");
            } else if (lot < 975) {
                publish();
            } else if (lot < 997) {
                world.tick(random.nextInt(100));
            } else if (world instanceof StreamCluster cluster) {
                fail(
                        cluster,
                        pick(StreamCluster.NAMES),
                        random.nextInt(StreamCluster.NAMES.size()));
            } else if (random.nextBoolean()) {
                world.crash();
            } else {
                MemoryLog log = pick(List.copyOf(world.logs.values()));
                log.fail("the disk has failed");
                IntStream.range(0, 40).forEach(_ -> world.step(random, ""));
                log.recover();
            }
        }

        private void fail(StreamCluster cluster, String node, int slot) {
            int lot = random.nextInt(14);
            if (lot < 2) {
                cluster.network.breakStream(node, pick(StreamCluster.NAMES));
            } else if (lot < 4 || !cluster.slots.hasStarted(node)) {
                cluster.slots.tellDeposed();
            } else if (lot < 5 && cluster.slots.leader(slot) != null) {
                cluster.slots.transfer(slot, node);
            } else if (lot < 9) {
                cluster.slots.elect(slot, node);
            } else if (lot < 10) {
                cluster.kill(node);
                cluster.start(node);
            } else if (lot < 11) {
                cluster.isolate(node);
            } else if (lot < 12) {
                cluster.heal();
            } else {
                move(MovingCluster.spread(StreamWorld.STREAM, 1 + random.nextInt(partitions)));
            }
        }

        private void move(Streams.Change change) {
            try {
                world.node.streams().change(change, Callback.of(_ -> {}, _ -> {}));
            } catch (StreamException e) {
                throw new AssertionError(e);
            }
        }

        private void heal() {
            if (world instanceof StreamCluster cluster) {
                cluster.heal();
                cluster.slots.tellDeposed();
            }
            world.pass(12_000);
            if (world instanceof MovingCluster cluster) {
                world.await(cluster::isInPlace);
            }
        }

        private void publish() {
            List<StreamClient> open = publishers.stream().filter(each -> !each.isClosed()).toList();
            if (open.size() < 3) {
                String id = "p" + publishers.size();
                publishers.add(
                        world instanceof StreamCluster cluster
                                ? cluster.open(id, 1, 0)
                                : world.connect(id, 1, 0));
                return;
            }
            StreamClient publisher = pick(open);
            while (unsent.size() < 8) {
                generate();
            }
            if (publisher.connected && publisher.unconfirmed.size() < 30) {
                boolean repeat = !sent.isEmpty() && random.nextInt(4) == 0;
                if (!repeat) {
                    sent.add(unsent.remove(random.nextInt(unsent.size())));
                }
                send(
                        publisher,
                        sent.get(Math.max(0, sent.size() - 1 - (repeat ? random.nextInt(8) : 0))));
            }
        }

        private void generate() {
            String key = "k" + random.nextInt(keys);
            int boot = random.nextInt(2);
            int number = last.merge(key + "/" + boot, 1, Integer::sum);
            if (!lossy || random.nextInt(15) > 0) {
                unsent.add(
                        "{\"key\":\"%s\",\"boot\":%d,\"seq\":%d,\"id\":\"%2$d-%3$d\"}"
                                .formatted(key, boot, number));
            }
        }

        private static void send(StreamClient publisher, String payload) {
            publisher.publish("orders/" + payload.split("\"", -1)[3], payload, 1, -1);
        }

        private void repeatUntilConfirmed() {
            sent.addAll(unsent);
            Set<String> confirmed = confirmed();
            StreamClient publisher = world.connect("last", 1, 0);
            publishers.add(publisher);
            for (String payload : sent) {
                if (!confirmed.contains(payload)) {
                    send(publisher, payload);
                    world.await(publisher.unconfirmed::isEmpty);
                }
            }
            assertThat(publisher.refusals).isEmpty();
        }

        private Set<String> confirmed() {
            Set<String> all = new HashSet<>();
            publishers.forEach(each -> all.addAll(each.confirmed));
            return all;
        }

        private void verify() {
            List<StreamRecord> records = rig.all(StreamWorld.STREAM);
            List<String> stored = records.stream().map(StreamWorld::payload).toList();
            assertThat(stored).doesNotHaveDuplicates().isNotEmpty();
            Set<String> kept = new HashSet<>(stored);
            if (lossy) {
                rig.all(GateRig.REJECTED).forEach(each -> kept.add(StreamWorld.payload(each)));
            } else {
                assertThat(kept).isEqualTo(new HashSet<>(sent));
            }
            assertThat(confirmed())
                    .as("acknowledged, but not kept")
                    .filteredOn(each -> !kept.contains(each))
                    .isEmpty();
            if (options != Options.DEDUPLICATE) {
                verifyOrder(records);
            }
            for (GateFigure figure :
                    List.of(
                            GateFigure.WAITING_KEYS,
                            GateFigure.STOPPED_KEYS,
                            GateFigure.PARKED_MESSAGES,
                            GateFigure.PARKED_BYTES,
                            GateFigure.PENDING_REJECTIONS)) {
                assertThat(rig.figure(figure)).as(figure.label()).isZero();
            }
        }

        private void verifyOrder(List<StreamRecord> records) {
            Map<String, Long> previous = new HashMap<>();
            for (StreamRecord record : records) {
                String payload = StreamWorld.payload(record);
                String source = payload.substring(0, payload.indexOf(",\"seq"));
                long missing = GateRig.number(record) - previous.getOrDefault(source, 0L) - 1;
                assertThat(missing).as(payload).isNotNegative();
                assertThat(GateRig.property(record, "gap"))
                        .as(payload)
                        .isEqualTo(missing == 0 ? "" : Long.toString(missing));
                previous.put(source, GateRig.number(record));
            }
            assertThat(rig.figure(GateFigure.CHECKPOINTS)).isEqualTo(previous.size());
        }

        private <T> T pick(List<T> items) {
            return items.get(random.nextInt(items.size()));
        }
    }
}
