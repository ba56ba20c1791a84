package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.durablegroup.change.NewDefinition;
import io.rotamq.core.durablegroup.seek.SeekRequest;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.FieldSource;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GroupDefinition.Change;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.core.stream.purge.PurgeRequest;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Seeded runs in which a group gets one key, filter and number of partitions after another, while
 * devices publish through any node and shards, disks, links and clients take steps in any order.
 * Changes are corrected and undone while they wait, and a second group may leave the first stream
 * too. Repeat one with {@code -Dstream.seed=N}.
 */
class GroupChangeSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("stream.seeds", Boolean.getBoolean("rotamq.full") ? 200 : 6);

    /** Each of these gives every device its own key, and matches all of its topics. */
    private static final List<RoutingKey> KEYS =
            List.of(new RoutingKey.TopicLevel(2), RoutingKey.BY_TOPIC);

    private static final GateOptions DEDUPLICATE =
            new GateOptions(
                    new GateOptions.Deduplicate(
                            FieldSource.parse("user-property:id").orElseThrow(), 3_600_000),
                    null);

    private static final String PURGED = "d0";

    private static final SubscriptionFilter AUDIT =
            new SubscriptionFilter("audit", StreamWorld.filter("orders/#"));

    private static final List<String> FILTERS = List.of("orders/#", "orders/+", "orders/+/#");

    @ParameterizedTest(name = "cluster {0}, faults {1}")
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void runsEachJobOnceAndInTheOrderOfItsDevice(boolean cluster, boolean faults) {
        Integer only = Integer.getInteger("stream.seed");
        for (int seed : only == null ? IntStream.range(0, SEEDS).toArray() : new int[] {only}) {
            try {
                new Run(cluster, faults, seed).play();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    /** A delivery or its acknowledgement, in the order in which clients saw them. */
    private record Event(Seen job, boolean acknowledged) {}

    private static final class Run {
        private final Random random;
        private final StreamWorld world;
        private final boolean faults;

        /** Whether another group reads the first stream too. */
        private final boolean shared;

        /** Whether it keeps finished jobs, and an operator replays them and purges a device. */
        private final boolean operated;

        /** Whether the stream deduplicates, and devices send messages again. */
        private final boolean resending;

        /**
         * Whether a change may follow another before that is sealed, which {@code groups set} waits
         * for. A node then refuses the jobs that it has for a stream whose leader it does not know.
         */
        private final boolean hasty;

        private final Map<String, String> latestSent = new HashMap<>();
        private final int answering;
        private final int auditLeavesIn;
        private final List<StreamClient> publishers = new ArrayList<>();
        private final List<StreamClient> workers = new ArrayList<>();
        private final Map<String, StreamClient> connections = new HashMap<>();
        private final Map<StreamClient, String> subscribed = new HashMap<>();
        private final GroupOptions policy;
        private final List<Event> events = new ArrayList<>();

        /** The node whose first shard, which applies the catalog, does not run. */
        private String lagging = "";

        Run(boolean cluster, boolean faults, int seed) {
            this.faults = faults;
            policy = StreamWorld.withAffinity(StreamWorld.policy(0, 0), GroupType.KEY_SHARED, seed);
            shared = seed % 2 == 1;
            resending = seed % 4 >= 2;
            hasty = faults || !cluster || seed % 3 == 2;
            operated = faults && seed % 3 > 0;
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            world = cluster ? new StreamCluster(random) : new StreamWorld(3, 1 << 20);
            // From workers that keep up to a growing backlog.
            answering = 25 + random.nextInt(60);
            auditLeavesIn = random.nextInt(5);
        }

        void play() {
            GroupOptions options = policy.with(GroupOption.KEEP, operated ? 3_600_000L : 0L);
            StreamDefinition first =
                    ChangingGroup.ownStream(1 + random.nextInt(3), options)
                            .with(resending ? DEDUPLICATE : GateOptions.NONE);
            world.declare(
                    shared
                            ? first.with(
                                    StreamWorld.group("audit", GroupType.SHARED, options)
                                            .withoutUnusedAffinity())
                            : first);
            for (int round = 0; round < 4; round++) {
                act(500 + random.nextInt(1_500));
                if (!hasty) {
                    awaitSeal();
                }
                change();
                lagging = pick(StreamCluster.NAMES);
                act(random.nextInt(600));
                for (int n = random.nextInt(4); n > 0; n--) {
                    if (!hasty) {
                        awaitSeal();
                    }
                    correct();
                    act(random.nextInt(random.nextBoolean() ? 40 : 800));
                }
                if (shared && round == auditLeavesIn) {
                    changeAudit();
                }
                lagging = "";
                act(2_500);
                if (round % 2 == 1) {
                    drain();
                }
            }
            verify();
        }

        private void change() {
            change(
                    ChangingGroup.group(world.node).group(),
                    new NewDefinition(
                            StreamWorld.filter(pick(FILTERS)),
                            pick(KEYS),
                            1 + random.nextInt(4),
                            GroupType.KEY_SHARED));
        }

        private void awaitSeal() {
            lagging = "";
            do {
                act(500);
            } while (!ChangingGroup.group(world.node).changes().stream()
                    .allMatch(Change::isSealed));
        }

        private void correct() {
            StreamDefinition stream = ChangingGroup.stream(world.node);
            SubscriptionFilter group = ChangingGroup.group(world.node).group();
            if (random.nextBoolean()) {
                change();
            } else {
                change(
                        group,
                        new NewDefinition(
                                group.filter(),
                                stream.key(),
                                stream.partitions(),
                                GroupType.KEY_SHARED));
            }
        }

        private void changeAudit() {
            change(
                    AUDIT,
                    new NewDefinition(AUDIT.filter(), RoutingKey.BY_TOPIC, 2, GroupType.SHARED));
        }

        private void change(SubscriptionFilter group, NewDefinition wanted) {
            try {
                world.node
                        .streams()
                        .changes()
                        .begin(group, wanted, false, Callback.of(_ -> {}, _ -> {}));
            } catch (StreamException e) {
                assertThat(e).hasMessageContaining("is moving into or out of stream orders");
            }
        }

        private void act(int steps) {
            for (int i = 0; i < steps; i++) {
                int lot = random.nextInt(1_000);
                if (lot < 25) {
                    publish();
                } else if (lot < 40) {
                    world.tick(random.nextInt(60));
                } else if (lot < 50) {
                    join();
                } else if (lot < 52 && faults) {
                    fail();
                } else if (lot < 54 && operated) {
                    operate();
                } else if (lot < 52 + answering) {
                    open(workers).stream()
                            .filter(each -> !each.unanswered.isEmpty() && random.nextBoolean())
                            .findFirst()
                            .ifPresent(each -> answer(each, pick(each.unanswered)));
                } else {
                    world.step(random, lagging);
                }
            }
        }

        private void operate() {
            Streams streams = world.node.streams();
            StreamDefinition stream = ChangingGroup.stream(world.node);
            String key = stream.key().equals(RoutingKey.BY_TOPIC) ? "orders/" + PURGED : PURGED;
            try {
                if (random.nextBoolean()) {
                    streams.purge(
                            stream.name(),
                            Stream.partitionOf(key, stream.partitions()),
                            new PurgeRequest(key, List.of(), 0, Long.MAX_VALUE, null, false),
                            Callback.of(_ -> {}, _ -> {}));
                } else {
                    streams.move(
                            stream.name(),
                            ChangingGroup.group(world.node).group(),
                            null,
                            SeekRequest.replay(new Position.Ago(500)),
                            Callback.of(_ -> {}, _ -> {}));
                }
            } catch (StreamException e) {
                assertThat(e).hasMessageContaining("is changing");
            }
        }

        private void fail() {
            if (!(world instanceof StreamCluster cluster)) {
                if (random.nextInt(3) == 0) {
                    // A real store commits the catalog before the records that follow it.
                    world.store.run();
                    world.crash();
                }
                return;
            }
            String node = pick(StreamCluster.NAMES);
            switch (random.nextInt(10)) {
                case 0, 1 -> cluster.network.breakStream(node, pick(StreamCluster.NAMES));
                case 2, 3 -> {
                    if (cluster.slots.hasStarted(node)) {
                        cluster.slots.elect(random.nextInt(3), node);
                    }
                }
                case 4 -> {
                    cluster.kill(node);
                    cluster.start(node);
                }
                case 5 -> cluster.isolate(node);
                case 6 -> open(workers).stream().findFirst().ifPresent(StreamClient::cut);
                default -> {
                    cluster.heal();
                    cluster.slots.tellDeposed();
                }
            }
        }

        /** A device moves to another connection once its messages are answered. */
        private void publish() {
            if (open(publishers).size() < 3) {
                publishers.add(connect("p" + publishers.size(), 1));
                return;
            }
            String device = "d" + random.nextInt(6);
            StreamClient publisher = connections.get(device);
            if (publisher == null
                    || publisher.isClosed()
                    || publisher.unconfirmed.values().stream()
                            .noneMatch(each -> each.startsWith(device))) {
                publisher = pick(open(publishers));
            }
            if (publisher.connected && publisher.unconfirmed.size() < 20) {
                connections.put(device, publisher);
                String payload = nextPayload(device);
                byte[] id = UserProperties.append(Publish.NO_PROPERTIES, "id", payload);
                publisher.publish("orders/" + device, payload, 1, -1, false, id);
            }
        }

        /** A resend is of the device's latest message, whatever has become of that. */
        private String nextPayload(String device) {
            if (!resending || !latestSent.containsKey(device) || random.nextBoolean()) {
                latestSent.put(device, world.next(device));
            }
            return latestSent.get(device);
        }

        /** As a runner does, a worker asks its node for the group's filter at each connect. */
        private void join() {
            for (StreamClient each : open(workers)) {
                if (!each.connected) {
                    continue;
                }
                String group = ChangingGroup.group(each.node).group().toString();
                String asked = subscribed.putIfAbsent(each, group);
                if (asked == null) {
                    each.subscribe(group, 1);
                } else if (!asked.equals(group) && each.seen.isEmpty()) {
                    each.cut(); // the broker refuses a runner whose lookup has become outdated
                }
            }
            if (open(workers).size() < 3) {
                StreamClient worker = connect("w" + workers.size(), 1 + random.nextInt(8));
                worker.observer = seen -> events.add(new Event(seen, false));
                workers.add(worker);
            }
        }

        private StreamClient connect(String id, int window) {
            return world instanceof StreamCluster cluster
                    ? cluster.open(id, window, 0)
                    : world.connect(id, window, 0);
        }

        private void answer(StreamClient worker, Seen job) {
            boolean positive = !faults || random.nextInt(15) > 0;
            if (positive) {
                events.add(new Event(job, true));
            }
            worker.answer(job, positive);
        }

        private void drain() {
            if (world instanceof StreamCluster cluster) {
                cluster.heal();
                cluster.slots.tellDeposed();
            }
            for (int quiet = 0, turn = 0; quiet < 20; turn++) {
                assertThat(turn)
                        .as("turns until the change and the backlog have ended")
                        .isLessThan(2_000);
                join();
                open(workers)
                        .forEach(each ->
                                List.copyOf(each.unanswered).forEach(job -> answer(each, job)));
                world.pass(50);
                quiet = isDone() ? quiet + 1 : 0;
            }
        }

        private boolean isDone() {
            if (ChangingGroup.group(world.node).change() != null
                    || open(publishers).stream().anyMatch(each -> !each.unconfirmed.isEmpty())) {
                return false;
            }
            StreamDefinition stream = ChangingGroup.stream(world.node);
            StreamStatus status =
                    world.call(then -> world.node.streams().status(stream.name(), then));
            return status.groups().stream()
                    .filter(each -> each.definition().share().equals("billing"))
                    .allMatch(each ->
                            each.lag() == 0 && each.partitions().size() == stream.partitions());
        }

        private void verify() {
            Set<String> confirmed =
                    publishers.stream()
                            .flatMap(each -> each.confirmed.stream())
                            .filter(each -> !operated || !each.startsWith(PURGED))
                            .collect(Collectors.toSet());
            List<String> acknowledged =
                    events.stream()
                            .filter(Event::acknowledged)
                            .map(each -> each.job().payload())
                            .toList();
            assertThat(acknowledged).isNotEmpty().containsAll(confirmed);
            assertThat(events.stream().map(each -> each.job().property("stream")).distinct())
                    .as("the streams that had jobs")
                    .hasSizeGreaterThan(faults ? 0 : 1);
            verifyOrder(confirmed);
            if (!faults) {
                List<String> delivered =
                        events.stream()
                                .filter(each -> !each.acknowledged())
                                .map(each -> each.job().payload())
                                .toList();
                assertThat(delivered).doesNotHaveDuplicates();
                if (!hasty || !(world instanceof StreamCluster)) {
                    assertThat(publishers).allMatch(each -> each.refused.isEmpty());
                    assertThat(delivered).containsExactlyInAnyOrderElementsOf(confirmed);
                }
            }
            if (shared) {
                StreamClient auditor = world.connect("auditor", 32, 0);
                auditor.subscribe("$share/audit/orders/#", 1);
                auditor.work();
                world.pass(3_000);
                assertThat(auditor.payloads()).doesNotHaveDuplicates().containsAll(confirmed);
            }
            world.pass(1_000);
            assertThat(world.node.streams().catalog().streams())
                    .filteredOn(each -> each.retention().maxAge() == 0)
                    .as("with that of the dead letters")
                    .hasSizeLessThanOrEqualTo(shared ? 3 : 2);
        }

        /**
         * A fault may repeat a job, but only from its one place, by which a checkpoint knows it,
         * and never once a job of a later stream has begun.
         */
        private void verifyOrder(Set<String> confirmed) {
            Map<String, String> places = new HashMap<>();
            Map<String, Integer> latest = new HashMap<>();
            Set<String> finished = new HashSet<>();
            List<String> streams = new ArrayList<>();
            for (Event event : events) {
                Seen job = event.job();
                if (event.acknowledged()) {
                    finished.add(job.payload());
                    continue;
                }
                String stream = job.property("stream");
                if (!streams.contains(stream)) {
                    streams.add(stream);
                }
                assertThat(stream)
                        .as("the stream of %s", job.payload())
                        .isEqualTo(streams.getLast());
                String place = stream + "/" + job.partition() + "/" + job.offset();
                String earlier = places.put(job.payload(), place);
                if (earlier != null) {
                    assertThat(place).as("the place of %s", job.payload()).isEqualTo(earlier);
                } else if (confirmed.contains(job.payload())) {
                    Integer before = latest.put(job.key(), job.sequence());
                    assertThat(
                                    before == null
                                            || (before < job.sequence()
                                                    && finished.contains(job.key() + ":" + before)))
                            .as("%s follows the end of number %s", job.payload(), before)
                            .isTrue();
                }
            }
        }

        private static List<StreamClient> open(List<StreamClient> all) {
            return all.stream().filter(each -> !each.isClosed()).toList();
        }

        private <T> T pick(List<T> items) {
            return items.get(random.nextInt(items.size()));
        }
    }
}
