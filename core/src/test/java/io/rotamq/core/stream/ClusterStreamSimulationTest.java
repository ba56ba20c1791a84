package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Seeded runs of three nodes whose shards, links, slots and clients take steps in any order. The
 * checks use what clients saw. Repeat one run with {@code -Dstream.seed=N}.
 */
class ClusterStreamSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("stream.seeds", Boolean.getBoolean("rotamq.full") ? 400 : 12);

    /** Each includes the ones before it. */
    private enum Faults {
        BROKEN_LINKS,
        LEADER_CHANGES,
        CRASHES,
        PARTITIONS
    }

    @ParameterizedTest
    @EnumSource
    void appendsOnceLosesNothingAndKeepsOrder(GroupType type) {
        play(type, false);
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "KEY_SHARED"})
    void doesSoWhilePartitionsMoveBetweenSlots(GroupType type) {
        play(type, true);
    }

    private static void play(GroupType type, boolean moves) {
        Integer only = Integer.getInteger("stream.seed");
        for (int seed : only == null ? IntStream.range(0, SEEDS).toArray() : new int[] {only}) {
            try {
                new Run(type, seed, moves).play();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(type + ", seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private static final class Run {
        private final GroupType type;
        private final Faults faults;
        private final Random random;
        private final MovingCluster world;
        private final int partitions;
        private final boolean timeouts;
        private final boolean moves;
        private final RowWriter rows;
        private final List<StreamClient> publishers = new ArrayList<>();
        private final List<StreamClient> workers = new ArrayList<>();
        private final Map<String, String> places = new HashMap<>();

        /** The step at which each payload was first delivered, and first acknowledged. */
        private final Map<String, Integer> delivered = new HashMap<>();

        private final Map<String, Integer> acknowledged = new HashMap<>();
        private int step;

        Run(GroupType type, int seed, boolean moves) {
            this.moves = moves;
            this.type = type;
            faults = List.of(Faults.values()).get(seed % Faults.values().length);
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            partitions = moves ? 2 + random.nextInt(5) : 1 + random.nextInt(6);
            timeouts = seed / Faults.values().length % 3 == 2;
            world = new MovingCluster(random);
            rows = new RowWriter(world);
        }

        void play() {
            world.declare(type, partitions, StreamWorld.policy(timeouts ? 1_500 : 0, 0));
            world.slots.shortenReads(moves);
            for (int i = 0; i < (moves ? 8_000 : 12_000); i++) {
                act(random.nextInt(1_000));
                if (type == GroupType.KEY_SHARED && i % 3_000 == 1_000) {
                    world.switchAffinity();
                }
                if (moves) {
                    move(random.nextInt(1_000));
                }
            }
            world.heal();
            world.slots.tellDeposed();
            world.await(
                    () -> open(publishers).stream().allMatch(each -> each.unconfirmed.isEmpty()));
            world.pass(4_000);
            world.await(world::isInPlace);
            world.await(this::drain);
            world.slots.shortenReads(false);
            verify();
            rows.verify();
        }

        /** A move takes many steps, so the nodes also run further than {@link #act} lets them. */
        private void move(int lot) {

            if (lot < 2) {
                Streams.Change change =
                        MovingCluster.spread(
                                StreamWorld.STREAM, 1 + random.nextInt(Math.min(partitions, 3)));
                try {
                    world.instances
                            .get(pick(StreamCluster.NAMES))
                            .core
                            .streams()
                            .change(change, Callback.of(_ -> {}, _ -> {}));
                } catch (StreamException e) {
                    throw new AssertionError(e);
                }
            } else if (lot < 30) {
                rows.write(random.nextInt(partitions));
            } else if (lot < 500) {
                world.step(random, "");
                world.slots.step();
            }
        }

        private boolean drain() {
            for (int round = 0; round < 10; round++) {
                open(workers)
                        .forEach(each ->
                                List.copyOf(each.unanswered)
                                        .forEach(seen -> answer(each, seen, true)));
                world.settle();
            }
            GroupStatus status = world.status();
            if (status.workers().isEmpty()) {
                join();
            }
            return status.lag() == 0 && status.partitions().size() == partitions;
        }

        private void act(int lot) {
            if (lot < 350) {
                world.instances.get(pick(StreamCluster.NAMES)).run(random.nextInt(2));
            } else if (lot < 700) {
                world.network.step();
            } else if (lot < 830) {
                world.slots.step();
                world.etcd.step();
            } else if (lot < 860) {
                publish();
            } else if (lot < 900) {
                open(workers).stream()
                        .filter(each -> !each.unreceived.isEmpty())
                        .forEach(StreamClient::confirmReceipt);
            } else if (lot < 970) {
                open(workers).stream()
                        .filter(each -> !each.unanswered.isEmpty() && random.nextInt(3) == 0)
                        .findFirst()
                        .ifPresent(each ->
                                answer(each, pick(each.unanswered), random.nextInt(12) > 0));
            } else if (lot < 990) {
                world.tick(random.nextInt(100));
            } else if (lot < 993) {
                join();
            } else if (lot < 996) {
                leave();
            } else {
                fail(pick(StreamCluster.NAMES), random.nextInt(StreamCluster.NAMES.size()));
            }
        }

        private void fail(String node, int slot) {
            int lot =
                    random.nextInt(
                            switch (faults) {
                                case BROKEN_LINKS -> 2;
                                case LEADER_CHANGES -> 9;
                                case CRASHES -> 10;
                                case PARTITIONS -> 12;
                            });
            if (lot < 2) {
                world.network.breakStream(node, pick(StreamCluster.NAMES));
            } else if (lot < 4 || !world.slots.hasStarted(node)) {
                world.slots.tellDeposed();
            } else if (lot < 5 && world.slots.leader(slot) != null) {
                world.slots.transfer(slot, node);
            } else if (lot < 9) {
                world.slots.elect(slot, node);
            } else if (lot < 10) {
                world.kill(node);
                world.start(node);
            } else if (lot < 11) {
                world.isolate(node);
            } else {
                world.heal();
            }
        }

        private void publish() {
            if (open(publishers).size() < 3) {
                publishers.add(world.open("p" + publishers.size(), 1, 0));
                return;
            }
            StreamClient publisher = pick(open(publishers));
            String key = publisher.id + "k" + random.nextInt(5);
            if (publisher.connected && publisher.unconfirmed.size() < 30) {
                publisher.publish(
                        "orders/" + key, world.next(key), random.nextInt(8) == 0 ? 0 : 1, -1);
            }
        }

        /** Subscribes those that are connected by now, and connects another. */
        private void join() {
            open(workers).stream()
                    .filter(each -> each.connected)
                    .forEach(each -> each.subscribe(StreamWorld.GROUP, 1));
            if (open(workers).size() < 5) {
                StreamClient client = world.open("c" + workers.size(), 1 + random.nextInt(8), 0);
                client.observer = seen -> check(client, seen);
                client.explicit = random.nextBoolean();
                workers.add(client);
            }
        }

        private void leave() {
            List<StreamClient> subscribed =
                    open(workers).stream().filter(each -> !each.subacks.isEmpty()).toList();
            if (!subscribed.isEmpty() && random.nextBoolean()) {
                pick(subscribed).unsubscribe();
            } else if (!subscribed.isEmpty()) {
                pick(subscribed).cut();
            }
        }

        private void answer(StreamClient client, Seen seen, boolean positive) {
            if (positive) {
                acknowledged.putIfAbsent(seen.payload(), step++);
            }
            client.answer(seen, positive);
        }

        private void check(StreamClient receiver, Seen seen) {
            delivered.putIfAbsent(seen.payload(), step++);
            require(
                    places.computeIfAbsent(
                                    seen.partition() + "/" + seen.offset(), _ -> seen.payload())
                            .equals(seen.payload()),
                    "an offset was reused",
                    seen);
            if (timeouts) {
                return;
            }
            require(
                    faults != Faults.BROKEN_LINKS
                            || moves
                            || !acknowledged.containsKey(seen.payload()),
                    "delivered again after its acknowledgement",
                    seen);
            for (StreamClient other : open(workers)) {
                // A worker on an unreachable node counts as gone, though it may still be working.
                boolean visible = faults != Faults.PARTITIONS || other.node == receiver.node;
                require(
                        !visible
                                || other.unanswered.stream()
                                        .noneMatch(
                                                held -> conflicts(held, seen, other == receiver)),
                        "conflicts with a delivery to " + other.id,
                        seen);
            }
        }

        private boolean conflicts(Seen held, Seen next, boolean sameWorker) {
            return switch (type) {
                case SHARED ->
                        faults == Faults.BROKEN_LINKS
                                && !moves
                                && held.payload().equals(next.payload());
                case KEY_SHARED -> held.key().equals(next.key());
                case EXCLUSIVE, FAILOVER -> !sameWorker && held.partition() == next.partition();
            };
        }

        private void verify() {
            List<String> stored = new ArrayList<>();
            for (int partition = 0; partition < partitions; partition++) {
                List<StreamRecord> records = world.read(StreamWorld.STREAM, partition);
                records.forEach(each -> stored.add(StreamWorld.payload(each)));
                verifyOrder(records);
            }
            assertThat(stored).isNotEmpty().doesNotHaveDuplicates();
            assertThat(acknowledged.keySet()).isEqualTo(Set.copyOf(stored));
            for (StreamClient each : publishers) {
                require(
                        stored.containsAll(each.confirmed),
                        "a confirmed message is not stored",
                        each.id);
                require(
                        faults.compareTo(Faults.CRASHES) >= 0 || each.refused.isEmpty(),
                        "refused",
                        each.refused);
            }
        }

        private void verifyOrder(List<StreamRecord> records) {
            boolean byKey = type == GroupType.KEY_SHARED;
            Map<String, Integer> sequences = new HashMap<>();
            Map<String, String> previous = new HashMap<>();
            for (StreamRecord record : records) {
                String payload = StreamWorld.payload(record);
                int sequence = Integer.parseInt(payload.substring(payload.indexOf(':') + 1));
                require(
                        sequences.merge(record.key(), sequence, Math::max) == sequence,
                        "stored out of order",
                        payload);
                String before = previous.put(byKey ? record.key() : "", payload);
                require(
                        before == null
                                || type == GroupType.SHARED
                                || (byKey ? acknowledged : delivered).getOrDefault(before, step)
                                        < delivered.getOrDefault(payload, -1),
                        "overtook " + before,
                        payload);
            }
        }

        private static List<StreamClient> open(List<StreamClient> all) {
            return all.stream().filter(each -> !each.isClosed()).toList();
        }

        private static void require(boolean holds, String problem, Object subject) {
            if (!holds) {
                throw new AssertionError(problem + ": " + subject);
            }
        }

        private <T> T pick(List<T> items) {
            return items.get(random.nextInt(items.size()));
        }
    }
}
