package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.stream.delay.DelayedId;
import io.rotamq.core.stream.delay.DelayedReply;
import io.rotamq.core.stream.delay.DelayedRequest;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.StreamRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Delayed messages for a stream on three simulated nodes, through broken links, elections, crashes
 * and partitions. {@code -Ddelay.seeds} sets the number of runs, {@code -Ddelay.seed} repeats one.
 *
 * <p>It has found these planted faults: a row is deleted before its release is committed; a new
 * leader's clock is ahead, or it forgets the totals; a producer's cursor is not committed with its
 * rows.
 */
class DelayedSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("delay.seeds", Boolean.getBoolean("rotamq.full") ? 400 : 16);

    /** Each includes the ones before it; the number is of the kinds of fault. */
    private static final int[] FAULTS = {1, 4, 5, 8};

    @Test
    void losesNothingReleasesNothingEarlyAndKeepsOrder() {
        Integer only = Integer.getInteger("delay.seed");
        for (int seed : only == null ? IntStream.range(0, SEEDS).toArray() : new int[] {only}) {
            try {
                new Run(seed).play();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    @Test
    void aNewLeaderWhoseClockIsAheadReleasesNothingEarly() {
        StreamCluster world = new Cluster(new Random(1));
        world.declare(GroupType.SHARED, 1);
        world.electEverywhere("n1");
        StreamClient subscriber = world.at("n2").connect("subscriber", 10, 0);
        subscriber.subscribe("a", 1);
        long published = world.now;
        world.connect("publisher", 1, 0).publish("$delayed/20/a", "job", 1, -1);
        world.pass(3_000);

        world.kill("n1");
        world.wallError = 15_000;
        world.electEverywhere("n2");
        world.await(() -> !subscriber.seen.isEmpty());

        assertThat(subscriber.seen.getFirst().time() - published).isBetween(20_000L, 20_500L);
    }

    @Test
    void anOrderlyChangeOfLeaderRepeatsNothingAndACancelledMessageIsNeverDelivered() {
        for (int seed = 0; seed < 4; seed++) {
            Cancelling run = new Cancelling(seed);
            run.play();
            assertThat(run.delivered()).doesNotHaveDuplicates();
        }
    }

    @Test
    void aMessageThatAReplacedLeaderMayHavePublishedIsNotCalledCancelled() {
        // The seed decides whether the deletion of the published message survives the election.
        assertThat(IntStream.range(0, 8).mapToObj(DelayedSimulationTest::cancelAfterAnElection))
                .allMatch(reply -> reply.cancelled() == 1)
                .anyMatch(reply -> reply.uncertain() == 1);
    }

    private static DelayedReply cancelAfterAnElection(int seed) {
        StreamCluster world = new Cluster(new Random(seed * 0x9E3779B97F4A7C15L));
        world.declare(GroupType.SHARED, 1);
        world.electEverywhere("n1");
        StreamClient subscriber = world.at("n1").connect("subscriber", 10, 0);
        subscriber.subscribe("a", 1);
        StreamClient publisher = world.connect("publisher", 1, 0);
        publisher.publish("$delayed/2/a", "due", 1, -1);
        publisher.publish("$delayed/60/a", "later", 1, -1);
        subscriber.observer = _ -> world.slots.quorum(false);
        world.await(() -> !subscriber.seen.isEmpty());

        world.electEverywhere("n2");
        world.slots.quorum(true);
        world.slots.tellDeposed();
        world.settle();
        DelayedRequest all =
                new DelayedRequest(DelayedRequest.Action.CANCEL, DelayedId.FIRST, null, 0);
        DelayedReply reply =
                world.call(then -> world.at("n2").node.streams().delayed().request(all, then));
        world.pass(70_000);

        assertThat(subscriber.payloads()).containsExactly("due");
        return reply;
    }

    private static final class Cluster extends StreamCluster {
        Cluster(Random random) {
            super(random);
        }

        @Override
        void tick(long millis) {
            instances.values().forEach(each -> each.core.streams().delayed().releasing(each.ready));
            super.tick(millis);
        }
    }

    /** Messages fall due without a pause, while the leader changes and the first are cancelled. */
    private static final class Cancelling {
        private static final int MESSAGES = 900;

        private final StreamCluster world;
        private final Set<String> uncertain = new HashSet<>();
        private final Set<String> cancelled = new HashSet<>();
        private final Random random;
        private final StreamClient subscriber;
        private int unanswered;

        Cancelling(int seed) {
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            world = new Cluster(random);
            world.declare(GroupType.SHARED, 1);
            subscriber = world.at("n2").connect("subscriber", 1_000, 3_600);
            subscriber.subscribe("a", 1);
            subscriber.work();
        }

        void play() {
            StreamClient publisher = world.connect("publisher", 1, 0);
            for (int i = 0; i < MESSAGES; i++) {
                publisher.publish("$delayed/10/a", "m" + i, 1, -1);
                world.pass(10);
            }
            for (int round = 0; round < 1_000; round++) {
                if (round % 200 == 120) {
                    String next = StreamCluster.NAMES.get(round / 200 % 3);
                    IntStream.range(0, 3).forEach(slot -> world.slots.transfer(slot, next));
                } else if (round % 20 == 0) {
                    cancelTheFirst();
                }
                world.tick(10);
                IntStream.range(0, 12).forEach(_ -> world.step(random, ""));
                subscriber.answer();
            }
            world.pass(15_000);

            assertThat(cancelled).isNotEmpty().doesNotContainAnyElementsOf(delivered());
            assertThat(
                            Stream.of(delivered(), cancelled, uncertain)
                                    .flatMap(Collection::stream)
                                    .distinct()
                                    .count())
                    .isGreaterThanOrEqualTo(MESSAGES - unanswered);
        }

        List<String> delivered() {
            return subscriber.payloads();
        }

        private void cancelTheFirst() {
            ask(
                    new DelayedRequest(DelayedRequest.Action.LIST, DelayedId.FIRST, null, 1),
                    reply -> reply.listed().forEach(this::cancel),
                    () -> {});
        }

        private void cancel(DelayedReply.Listed message) {
            String payload = new String(message.preview(), StandardCharsets.UTF_8);
            ask(
                    new DelayedRequest(DelayedRequest.Action.CANCEL_ONE, message.id(), null, 0),
                    reply -> {
                        if (reply.cancelled() > 0) {
                            cancelled.add(payload);
                        } else if (reply.uncertain() > 0) {
                            uncertain.add(payload);
                        }
                    },
                    () -> unanswered++);
        }

        private void ask(DelayedRequest request, Consumer<DelayedReply> done, Runnable failed) {
            world.node.streams().delayed().request(request, Callback.of(done, _ -> failed.run()));
        }
    }

    private static final class Run {
        private final int faults;
        private final Random random;
        private final StreamCluster world;
        private final List<StreamClient> publishers = new ArrayList<>();
        private final Map<String, Long> due = new HashMap<>();

        Run(int seed) {
            faults = FAULTS[seed % FAULTS.length];
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            world = new Cluster(random);
        }

        void play() {
            world.declare(GroupType.SHARED, 1);
            for (int i = 0; i < 12_000; i++) {
                act(random.nextInt(1_000));
            }
            world.heal();
            world.slots.tellDeposed();
            world.await(() -> open().stream().allMatch(each -> each.unconfirmed.isEmpty()));
            world.pass(4_000);
            world.await(() -> totals().messages() == 0);
            verify(world.read(StreamWorld.STREAM, 0));
            assertThat(everStored()).as("rows ever stored").isLessThanOrEqualTo(due.size());
        }

        /** A release may repeat, so only the sequence shows a publish that was stored twice. */
        private long everStored() {
            StreamClient last = world.connect("last", 1, 0);
            last.publish("$delayed/600/last", "last", 1, -1);
            world.await(() -> !last.confirmed.isEmpty());
            return ask(new DelayedRequest(DelayedRequest.Action.LIST, DelayedId.FIRST, null, 1))
                    .listed()
                    .getFirst()
                    .id()
                    .sequence();
        }

        private DelayedReply ask(DelayedRequest request) {
            return world.call(then -> world.node.streams().delayed().request(request, then));
        }

        private DelayedReply.Totals totals() {
            return ask(DelayedRequest.TOTALS).totals();
        }

        private void act(int lot) {
            if (lot < 930) {
                world.step(random, "");
            } else if (lot < 970) {
                publish();
            } else if (lot < 997) {
                world.tick(random.nextInt(100));
            } else {
                fail(StreamCluster.NAMES.get(random.nextInt(3)));
            }
        }

        private void fail(String node) {
            switch (random.nextInt(faults)) {
                case 0 ->
                        world.network.breakStream(node, StreamCluster.NAMES.get(random.nextInt(3)));
                case 1 -> world.slots.tellDeposed();
                case 2, 3 -> {
                    if (world.slots.hasStarted(node)) {
                        world.slots.elect(random.nextInt(3), node);
                    }
                }
                case 4 -> {
                    world.kill(node);
                    world.start(node);
                }
                case 5 -> world.isolate(node);
                default -> world.heal();
            }
        }

        /** The key names the publisher and the delay. */
        private void publish() {
            if (open().size() < 3) {
                publishers.add(world.open("p" + publishers.size(), 1, 0));
                return;
            }
            StreamClient publisher = open().get(random.nextInt(3));
            int seconds = random.nextInt(4);
            if (publisher.connected && publisher.unconfirmed.size() < 30) {
                String payload = world.next(publisher.id + "d" + seconds);
                due.put(payload, world.wall() + 1_000L * seconds);
                publisher.publish("$delayed/" + seconds + "/orders/k", payload, 1, -1);
            }
        }

        private List<StreamClient> open() {
            return publishers.stream().filter(each -> !each.isClosed()).toList();
        }

        private void verify(List<StreamRecord> records) {
            List<String> released = records.stream().map(StreamWorld::payload).toList();
            List<String> confirmed =
                    publishers.stream().flatMap(each -> each.confirmed.stream()).toList();
            assertThat(released).containsAll(confirmed);
            assertThat(totals().bytes()).isZero();
            for (StreamRecord record : records) {
                String payload = StreamWorld.payload(record);
                assertThat(record.time()).as(payload).isGreaterThanOrEqualTo(due.get(payload));
            }
            released.stream()
                    .distinct()
                    .filter(confirmed::contains)
                    .map(payload -> payload.split(":", 2))
                    .collect(
                            Collectors.groupingBy(
                                    parts -> parts[0],
                                    Collectors.mapping(
                                            parts -> Integer.valueOf(parts[1]),
                                            Collectors.toList())))
                    .forEach((key, numbers) -> assertThat(numbers).as(key).isSorted());
            if (faults == FAULTS[0]) {
                assertThat(released).doesNotHaveDuplicates().hasSizeGreaterThan(100);
            }
        }
    }
}
