package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Seeded runs in which shards, logs, clients and time take steps in any order, with churn,
 * rejections, explicit settlement, timeouts and crashes. The checks use what clients saw. Repeat
 * one run with {@code -Dstream.seed=N}.
 */
class StreamSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("stream.seeds", Boolean.getBoolean("rotamq.full") ? 2_000 : 50);

    @ParameterizedTest
    @EnumSource
    void losesNothingAndKeepsOrder(GroupType type) {
        Integer only = Integer.getInteger("stream.seed");
        for (int seed : only == null ? IntStream.range(0, SEEDS).toArray() : new int[] {only}) {
            try {
                new Run(type, seed).play();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(type + ", seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private static final class Run {
        private static final long TIMEOUT = 1_500;

        private final GroupType type;
        private final Random random;
        private final StreamWorld world;
        private final int shards;
        private final int partitions;
        private final boolean timeouts;
        private final boolean crashes;
        private final List<StreamClient> publishers = new ArrayList<>();
        private final Map<String, StreamClient> workers = new TreeMap<>();

        /** The step at which each payload was first delivered, and first acknowledged. */
        private final Map<String, Integer> delivered = new HashMap<>();

        private final Map<String, Integer> acknowledged = new HashMap<>();
        private final Map<String, String> places = new HashMap<>();

        /** Since the last crash. */
        private final Map<String, Integer> latestOfKey = new HashMap<>();

        private final Set<String> finished = new HashSet<>();
        private int step;

        Run(GroupType type, int seed) {
            this.type = type;
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            shards = 1 + random.nextInt(3);
            partitions = 1 + random.nextInt(4);
            timeouts = random.nextBoolean();
            crashes = random.nextBoolean();
            world = new StreamWorld(shards, random.nextBoolean() ? 0 : 1 << 20);
        }

        void play() {
            world.declare(
                    type,
                    partitions,
                    StreamWorld.policy(timeouts ? TIMEOUT : 0, random.nextBoolean() ? 3 : 0));
            for (int i = 0; i < 2_000; i++) {
                act(random.nextInt(1_000));
                if (type == GroupType.KEY_SHARED && random.nextInt(300) == 0) {
                    world.switchAffinity();
                }
            }
            world.settle();
            join("last", 0);
            for (int i = 0; i < 20_000 && world.status().lag() > 0; i++) {
                workers.values()
                        .forEach(each ->
                                List.copyOf(each.unanswered)
                                        .forEach(seen -> answer(each, seen, true)));
                if (world.status().workers().isEmpty()) {
                    join("last", 0);
                }
                world.tick(50);
            }
            assertThat(world.status().lag()).as("lag at the end").isZero();
            verify();
        }

        private void act(int lot) {
            if (lot < 300) {
                world.run(random.nextInt(shards));
            } else if (lot < 550) {
                pick(List.copyOf(world.logs.values())).step();
                world.store.step();
            } else if (lot < 660) {
                publish();
            } else if (lot < 900) {
                answerOne();
            } else if (lot < 960) {
                world.tick(random.nextInt(200));
            } else if (lot < 980) {
                join("c" + random.nextInt(4), random.nextBoolean() ? 0 : 3_600);
            } else if (lot < 998) {
                leave();
            } else if (crashes) {
                latestOfKey.clear();
                finished.clear();
                world.crash();
            }
        }

        private void publish() {
            if (publishers.isEmpty() || publishers.getLast().isClosed()) {
                publishers.add(world.connect("p" + publishers.size(), 1, 0));
            }
            String key = "k" + random.nextInt(12);
            if (publishers.getLast().unconfirmed.size() < 30) {
                publishers
                        .getLast()
                        .publish(
                                "orders/" + key,
                                world.next(key),
                                random.nextInt(8) == 0 ? 0 : 1,
                                -1);
            }
        }

        private void join(String id, long expiry) {
            StreamClient client = world.connect(id, 1 + random.nextInt(8), expiry);
            client.observer = seen -> check(client, seen);
            client.explicit = Math.floorMod(id.hashCode() + partitions, 2) == 0;
            workers.put(id, client);
            client.subscribe(StreamWorld.GROUP, 1);
        }

        private void leave() {
            StreamClient client = workers.get("c" + random.nextInt(4));
            if (client == null || client.isClosed()) {
                return;
            }
            switch (random.nextInt(4)) {
                case 0 -> client.unsubscribe();
                case 1 -> client.subscribe(StreamWorld.GROUP, 1);
                default -> client.cut();
            }
        }

        private void answerOne() {
            StreamClient client = workers.get("c" + random.nextInt(4));
            if (client != null
                    && !client.isClosed()
                    && !client.unreceived.isEmpty()
                    && random.nextBoolean()) {
                client.confirmReceipt();
            } else if (client != null
                    && !client.isClosed()
                    && client.explicit
                    && !client.unanswered.isEmpty()
                    && random.nextInt(4) == 0) {
                client.settle(
                        pick(client.unanswered), random.nextBoolean() ? "extend" : "nonsense");
            } else if (client != null && !client.unanswered.isEmpty()) {
                answer(client, pick(client.unanswered), random.nextInt(6) > 0);
            }
        }

        private void answer(StreamClient client, Seen seen, boolean positive) {
            if (client.isClosed()) {
                return;
            }
            if (positive) {
                acknowledged.putIfAbsent(seen.payload(), step++);
                finished.add(seen.payload());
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
            if (type == GroupType.KEY_SHARED) {
                require(
                        latestOfKey.merge(seen.key(), seen.sequence(), Math::max)
                                == seen.sequence(),
                        "delivered after a later message of its key",
                        seen);
            }
            if (timeouts) {
                return;
            }
            require(
                    !finished.contains(seen.payload()),
                    "delivered again after its acknowledgement",
                    seen);
            for (StreamClient other : workers.values()) {
                require(
                        other.isClosed()
                                || other.unanswered.stream()
                                        .noneMatch(
                                                held -> conflicts(held, seen, other == receiver)),
                        "conflicts with a delivery to " + other.id,
                        seen);
            }
        }

        private boolean conflicts(Seen held, Seen next, boolean sameWorker) {
            return held.payload().equals(next.payload())
                    || switch (type) {
                        case SHARED -> false;
                        case KEY_SHARED -> held.key().equals(next.key());
                        case EXCLUSIVE, FAILOVER ->
                                !sameWorker && held.partition() == next.partition();
                    };
        }

        private void verify() {
            List<String> dead = world.deadLetters().stream().map(StreamWorld::payload).toList();
            List<String> stored = new ArrayList<>();
            for (int partition = 0; partition < partitions; partition++) {
                Map<String, String> previous = new HashMap<>();
                for (StreamRecord record : world.read(StreamWorld.STREAM, partition)) {
                    String payload = StreamWorld.payload(record);
                    stored.add(payload);
                    require(
                            acknowledged.containsKey(payload) || dead.contains(payload),
                            "lost",
                            payload);
                    String before =
                            previous.put(type == GroupType.KEY_SHARED ? record.key() : "", payload);
                    Map<String, Integer> ends =
                            type == GroupType.KEY_SHARED && !dead.contains(String.valueOf(before))
                                    ? acknowledged
                                    : delivered;
                    require(
                            before == null
                                    || type == GroupType.SHARED
                                    || ends.getOrDefault(before, step)
                                            < delivered.getOrDefault(payload, -1),
                            "overtook " + before,
                            payload);
                }
            }
            assertThat(stored).isNotEmpty().doesNotHaveDuplicates();
            publishers.forEach(each ->
                    require(
                            stored.containsAll(each.confirmed),
                            "a confirmed message is not stored",
                            each.id));
            require(crashes || Set.copyOf(dead).size() == dead.size(), "dead-lettered twice", dead);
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
