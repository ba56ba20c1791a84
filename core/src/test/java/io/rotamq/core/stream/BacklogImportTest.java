package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.Node;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A plain group's backlog moves into the stream, whatever happens meanwhile. */
class BacklogImportTest {
    private static final int SEEDS =
            Integer.getInteger("stream.seeds", Boolean.getBoolean("rotamq.full") ? 300 : 25);
    private static final String[] KEYS = StreamWorld.keys(4);

    private StreamWorld world;
    private GroupSettings settings;

    private void start(StreamWorld chosen, StrategyName strategy) {
        world = chosen;
        settings =
                new GroupSettings(
                        "test",
                        new GroupSettings.Choice(
                                strategy,
                                GroupSettings.InitialPick.RANDOM,
                                new RoutingKey.TopicLevel(2)),
                        GroupSettings.OfflineWorkers.SKIP,
                        GroupSettings.BacklogLimits.DEFAULTS,
                        100,
                        GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
        world.rules = (_, _) -> settings;
        nodes().forEach(each -> each.regroup(world.rules));
        StreamClient worker = world.connect("old", 1, 3_600);
        worker.subscribe(StreamWorld.GROUP, 1);
        world.pass(1_000);
        worker.kill();
        world.pass(500);
    }

    private List<Node> nodes() {
        return world instanceof StreamCluster cluster
                ? cluster.instances.values().stream().map(each -> each.core).toList()
                : List.of(world.node);
    }

    /** Leaves all steps of the change to the caller. */
    private void requestConversion(GroupDefinition... others) {
        GroupDefinition billing =
                new GroupDefinition(
                        0,
                        "billing",
                        StreamWorld.filter("orders/#"),
                        GroupType.KEY_SHARED,
                        Position.LATEST,
                        GroupOptions.DEFAULTS,
                        false);
        try {
            world.node
                    .streams()
                    .change(
                            catalog ->
                                    catalog.with(
                                            StreamWorld.stream(2, Retention.FOREVER, others)
                                                    .with(billing)),
                            Callback.of(_ -> {}, _ -> {}));
        } catch (StreamException e) {
            throw new AssertionError(e);
        }
    }

    private boolean isDone() {
        return nodes().stream()
                .map(Node::streams)
                .allMatch(streams ->
                        streams.catalog()
                                .serving(StreamWorld.group())
                                .flatMap(stream -> stream.group(StreamWorld.group()))
                                .filter(each -> each.backlog() == GroupDefinition.Backlog.IMPORTED)
                                .filter(each -> streams.imports().progress(each).isDone())
                                .isPresent());
    }

    private void awaitDone() {
        for (int i = 0; i < 300 && !isDone(); i++) {
            world.pass(100);
        }
        assertThat(isDone()).as("imported within 30 s").isTrue();
    }

    private void endOldSession() {
        world.connect("old", 1, 0).kill();
        world.settle();
    }

    @ParameterizedTest
    @EnumSource(names = {"ROUND_ROBIN_PER_GROUP", "STICKY", "HASH_TOPIC", "KEY_SHARED", "FAILOVER"})
    void aLongBacklogNeedsNeitherItsSessionNorItsProcessAfterwards(StrategyName strategy) {
        start(new StreamWorld(), strategy);
        world.publish(1_200, KEYS);

        requestConversion();
        awaitDone();
        endOldSession();
        world.publish(1, KEYS);
        world.crash();

        StreamClient worker = world.worker("new");
        world.pass(2_000);
        assertThat(worker.seen)
                .hasSize(1_201 * KEYS.length)
                .allMatch(seen -> seen.publish().properties().length > 0);
        assertInOrder(worker, List.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anotherGroupOfTheStreamGetsEachMessageOnce(boolean cluster) {
        start(cluster ? new StreamCluster() : new StreamWorld(), StrategyName.KEY_SHARED);
        GroupDefinition audit =
                StreamWorld.group("audit", GroupType.KEY_SHARED, GroupOptions.DEFAULTS);
        world.declare(StreamWorld.stream(2, Retention.FOREVER, audit));
        world.publish(10, KEYS);

        requestConversion(audit);
        for (int i = 0; i < 10; i++) {
            world.publishWithoutWaiting(KEYS);
            world.pass(15);
        }
        awaitDone();

        StreamClient auditor = world.connect("auditor", 10, 0).work();
        auditor.subscribe("$share/audit/orders/#", 1);
        for (StreamClient each : List.of(auditor, world.worker("new"))) {
            world.pass(2_000);
            assertThat(each.seen).hasSize(20 * KEYS.length);
            assertInOrder(each, List.of());
        }
    }

    /** The change writes to the store after its cutover has begun, and before its catalog holds. */
    @Test
    void aPublishInTheMiddleOfTheChangeComesOnceAndInOrder() {
        start(new StreamWorld(), StrategyName.KEY_SHARED);
        world.declare(StreamWorld.stream(2, Retention.FOREVER));
        world.publish(10, KEYS);
        world.store.beforeNextWrite(() -> {
            world.publishWithoutWaiting(KEYS);
            world.settle();
        });

        requestConversion();
        awaitDone();

        StreamClient worker = world.worker("new");
        world.pass(2_000);
        assertThat(worker.seen).hasSize(11 * KEYS.length);
        assertInOrder(worker, List.of());
    }

    @ParameterizedTest
    @EnumSource(names = {"HASH_TOPIC", "KEY_SHARED"})
    void aJobThatItsWorkerReturnsStaysAheadOfItsKey(StrategyName strategy) {
        start(new StreamWorld(), strategy);
        StreamClient hanging = world.worker("hanging", 1);
        world.publish(5, "k");

        requestConversion();
        world.pass(10_000);
        assertThat(isDone()).isFalse();
        hanging.kill();
        awaitDone();

        StreamClient worker = world.worker("new");
        world.pass(1_000);
        assertThat(worker.payloads()).containsExactly("k:0", "k:1", "k:2", "k:3", "k:4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void twoGroupsImportIntoTwoStreamsOfOneTopicAndGetEachMessageOnce(boolean cluster)
            throws StreamException {
        start(cluster ? new StreamCluster() : new StreamWorld(), StrategyName.KEY_SHARED);
        StreamClient other = world.connect("other", 1, 3_600);
        other.subscribe("$share/audit/orders/#", 1);
        world.pass(1_000);
        other.kill();
        world.publish(300, KEYS);
        StreamDefinition second =
                new StreamDefinition(
                        0,
                        "audit",
                        List.of(StreamWorld.filter("#")),
                        1,
                        new RoutingKey.TopicLevel(2),
                        Retention.FOREVER,
                        false,
                        List.of(
                                StreamWorld.group(
                                        "audit", GroupType.KEY_SHARED, GroupOptions.DEFAULTS)),
                        GateOptions.NONE,
                        SlotMap.NONE);

        requestConversion();
        world.node.streams().change(catalog -> catalog.with(second), Callback.of(_ -> {}, _ -> {}));
        Random random = new Random(1);
        for (int i = 0; i < 20; i++) {
            world.publishWithoutWaiting(KEYS);
            IntStream.range(0, 20).forEach(_ -> world.step(random, ""));
        }
        awaitDone();

        StreamClient auditor = world.connect("auditor", 10, 0).work();
        auditor.subscribe("$share/audit/orders/#", 1);
        for (StreamClient each : List.of(auditor, world.worker("new"))) {
            world.pass(5_000);
            assertThat(each.seen).hasSize(320 * KEYS.length);
            assertInOrder(each, List.of());
        }
    }

    @Test
    void aMessageKeepsWhatIsLeftOfItsExpiry() {
        start(new StreamWorld(), StrategyName.KEY_SHARED);
        world.connect("device", 1, 0).publish("orders/k", "k:0", 1, 60);
        world.pass(40_000);

        requestConversion();
        awaitDone();

        StreamClient worker = world.worker("new");
        world.pass(100);
        assertThat(worker.seen)
                .singleElement()
                .matches(seen -> seen.publish().messageExpiry() <= 20);
    }

    /** The crash comes after a seeded number of steps, so it hits every phase. */
    @ParameterizedTest(name = "cluster {0}, {1}")
    @CsvSource({
        "false,KEY_SHARED",
        "false,ROUND_ROBIN_PER_GROUP",
        "true,KEY_SHARED",
        "true,HASH_TOPIC"
    })
    void aCrashAtAnyMomentLosesAndReordersNothing(boolean cluster, StrategyName strategy) {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            start(cluster ? new StreamCluster(random) : new StreamWorld(3, 1 << 20), strategy);
            world.publish(10, KEYS);
            List<String> confirmed = new ArrayList<>(world.publisher.confirmed);
            requestConversion();
            for (int steps = random.nextInt(cluster ? 6_000 : 600); steps > 0; steps--) {
                int lot = random.nextInt(100);
                if (lot < 2 && world.publisher.unconfirmed.size() < 20) {
                    world.publishWithoutWaiting(KEYS[random.nextInt(KEYS.length)]);
                } else if (lot < 5) {
                    world.tick(random.nextInt(20));
                } else {
                    world.step(random, "");
                }
            }
            confirmed.addAll(world.publisher.confirmed);

            world.crash();
            world.pass(3_000);
            requestConversion();
            awaitDone();
            endOldSession();

            StreamClient worker = world.worker("new");
            world.pass(3_000);
            assertThat(worker.payloads()).as("seed %d", seed).containsAll(confirmed);
            assertInOrder(worker, confirmed);
        }
    }

    /** By first deliveries, since a crash may repeat some; of those messages, or else of all. */
    private static void assertInOrder(StreamClient worker, List<String> only) {
        Map<String, List<Integer>> byKey = new HashMap<>();
        worker.seen.stream()
                .filter(seen -> only.isEmpty() || only.contains(seen.payload()))
                .forEach(seen ->
                        byKey.computeIfAbsent(seen.key(), _ -> new ArrayList<>())
                                .add(seen.sequence()));
        assertThat(byKey)
                .isNotEmpty()
                .allSatisfy((_, numbers) ->
                        assertThat(numbers.stream().distinct().toList()).isSorted());
    }
}
