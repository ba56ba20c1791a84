package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.cluster.SimRegistries;
import io.rotamq.core.port.MemoryStore;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.catalog.CatalogVersion;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which slots streams get, and partitions that move between them, on three simulated nodes. */
class SlotMoveTest {
    private static final String STREAM = StreamWorld.STREAM;
    private static final String[] KEYS = StreamWorld.keys(6);

    private static final int STRIDE = Boolean.getBoolean("rotamq.full") ? 1 : 5;

    private MovingCluster world = new MovingCluster();

    @Test
    void givesEachNewStreamOneSlotAndEachNodeOneOfThem() {
        List.of("a", "b", "c", "d").forEach(name -> create(name, name + "/#", 0));

        assertThat(List.of("a", "b", "c", "d").stream().map(this::slots))
                .containsExactly(Set.of(0), Set.of(1), Set.of(2), Set.of(0));
    }

    @Test
    void putsDeadLettersAndTheBrokersOwnStreamsWhereEntriesAreWrittenAnyway() {
        world.change(DefaultDeadLetters::addTo);
        create("a", "a/#", 0);
        declare(0);
        create("presence", "$SYS/brokers/#", 0);

        assertThat(List.of(DefaultDeadLetters.NAME, "a", "presence").stream().map(this::slots))
                .containsOnly(Set.of(0));
        assertThat(List.of(STREAM, "orders-dead").stream().map(this::slots))
                .containsOnly(Set.of(1));
    }

    @Test
    void refusesMoreSlotsThanTheClusterHas() {
        assertThatThrownBy(() -> create("a", "a/#", 4))
                .hasMessageContaining("raise cluster.replication.slots");
    }

    @Test
    void aStreamOfAnEarlierReleaseKeepsTheFormulaUntilItIsGathered() throws StreamException {
        CatalogVersion stored = CatalogVersion.NONE.apply(catalog -> catalog.with(definition()), 1);
        world.instances.get("n3").registry.put(CatalogVersion.KEY, stored.encode());
        world.pass(2_000);
        assertThat(world.node.streams().catalog().streams())
                .allMatch(each -> each.slots().equals(SlotMap.NONE));
        assertThat(slots(STREAM)).hasSize(2);
        world.publish(3, KEYS);

        world.change(MovingCluster.spread(STREAM, 1));
        world.await(world::isInPlace);

        assertThat(slots(STREAM)).hasSize(1);
        assertThat(world.worker("w").payloads()).hasSize(3 * KEYS.length);
    }

    @Test
    void movesThereAndBackWithoutRepeatingADelivery() {
        declare(1);
        StreamClient worker = world.worker("w");
        for (int slots : List.of(2, 1, 2, 1)) {
            world.publish(2, KEYS);
            world.change(MovingCluster.spread(STREAM, slots));
            world.publish(2, KEYS);
            world.await(world::isInPlace);
            assertThat(slots(STREAM)).hasSize(slots);
        }

        assertThat(worker.payloads()).hasSize(16 * KEYS.length).doesNotHaveDuplicates();
        assertThat(world.streamStatus().messages()).isEqualTo(16L * KEYS.length);
    }

    @Test
    void keepsTheOffsetsOfAPartitionThatRetentionHasEmptied() {
        world.declare(
                StreamWorld.stream(2, new Retention(1_000, 0, 0, false))
                        .with(new SlotMap(1, List.of())));
        world.publish(3, KEYS);
        world.pass(3_000);
        List<Long> ends =
                world.streamStatus().partitions().stream()
                        .map(StreamStatus.PartitionStatus::end)
                        .toList();

        world.change(MovingCluster.spread(STREAM, 2));
        world.await(world::isInPlace);

        assertThat(world.streamStatus().partitions())
                .extracting(StreamStatus.PartitionStatus::start)
                .isEqualTo(ends)
                .doesNotContain(0L);
    }

    /** The source's leader, the target's, or all nodes die after each request of the move. */
    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n1 n2 n3"})
    void survivesAKillAtEachStep(String victims) {
        boolean moved = false;
        for (int steps = 0; !moved; steps += STRIDE) {
            RowWriter rows = beginMove();
            moved = advance(steps, true, rows);
            List.of(victims.split(" ")).forEach(world::kill);
            List.of(victims.split(" ")).forEach(world::start);
            world.pass(1_000);
            world.publish(1, KEYS);
            world.await(world::isInPlace);

            assertWhole(4, "after " + steps + " steps");
            rows.verify();
        }
    }

    /** A backup copies one slot after the other, so either may be ahead. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void isRestoredFromCopiesOfItsSlotsThatWereTakenAtDifferentSteps(int earlierSlot) {
        for (int steps = 0; steps < 40; steps += STRIDE) {
            beginMove();
            advance(steps, false, null);
            Runnable earlier = world.slots.backUp(earlierSlot);
            world.publishWithoutWaiting("late0", "late1", "late2", "late3");
            advance(steps % 2 == 0 ? 12 : 100, false, null);
            Runnable later = world.slots.backUp(1 - earlierSlot);
            world.etcd.halt();
            StreamCluster.NAMES.forEach(world::kill);
            earlier.run();
            later.run();
            world.etcd.advance(SimRegistries.LEASE);
            world.etcd.resume();
            StreamCluster.NAMES.forEach(world::start);
            world.pass(1_000);
            world.publish(1, KEYS);
            world.await(world::isInPlace);

            assertWhole(4, "after " + steps + " steps");
        }
    }

    /** The copy of the target is from the beginning of the move, or from its middle. */
    @ParameterizedTest
    @ValueSource(ints = {0, 14})
    void servesNoPartitionFromACopyOlderThanItsMoveUntilTheRightOneIsRestored(int steps) {
        beginMove();
        advance(steps, false, null);
        Runnable before = world.slots.backUp(1);
        world.await(world::isInPlace);
        Runnable after = world.slots.backUp(1);

        restore(before);
        assertThat(leaders()).containsExactly("n1");

        restore(after);
        world.publish(1, KEYS);
        assertWhole(4, "after the second restore");
    }

    @Test
    void goesOnWithoutAMissingPartitionOnceItsSlotsAreChanged() {
        beginMove();
        Runnable before = world.slots.backUp(1);
        world.await(world::isInPlace);
        restore(before);

        world.change(MovingCluster.spread(STREAM, 1));
        world.await(world::isInPlace);
        world.crash();

        world.publish(1, KEYS);
        assertThat(leaders()).hasSize(2);
    }

    @Test
    void tellsABackupOfAMoveBeforeTheSourceDeletesItsCopy() {
        beginMove();
        MemoryStore disk = world.instances.get("n3").disk;
        CatalogVersion before = CatalogVersion.stored(disk);
        assertThat(CatalogVersion.stored(disk).releasedSince(before)).isEmpty();

        world.await(() -> !CatalogVersion.stored(disk).releasedSince(before).isEmpty());

        assertThat(CatalogVersion.stored(disk).releasedSince(before)).containsExactly(STREAM);
        assertThat(world.places(STREAM).get(1).source()).isZero();
    }

    @Test
    void handsAPartitionOverWhileEtcdIsDown() {
        beginMove();
        world.etcd.halt();
        world.pass(500);

        world.publish(1, KEYS);

        assertThat(world.isInPlace()).isFalse();
        assertThat(world.streamStatus().partitions())
                .extracting(StreamStatus.PartitionStatus::leader)
                .containsExactly("n1", "n2");
    }

    /** The target's new leader asks for the seal again, and the answer is slower than etcd. */
    @Test
    void keepsAPartitionThatWasHandedOverWhenItsArrivalIsRecordedAtEachStepOfANewLeader() {
        for (int steps = 0; steps < 16; steps++) {
            RowWriter rows = beginMove();
            world.etcd.halt();
            world.pass(500);
            world.publish(1, KEYS);
            world.slots.elect(1, "n2");
            advance(steps, false, null);
            world.slots.quorum(false);
            world.etcd.resume();
            world.await(() -> world.places(STREAM).get(1).slot() == 1);
            world.slots.quorum(true);
            world.await(world::isInPlace);

            assertWhole(4, "after " + steps + " steps");
            rows.verify();
        }
    }

    /** Publishes reach the empty source before the target is back. */
    @Test
    void keepsAPartitionThatWasHandedOverWhenItsSourceIsGivenUp() {
        beginMove();
        world.etcd.halt();
        world.pass(500);
        world.publish(1, KEYS);
        int keys = world.read(STREAM, 1).size() / 4;
        StreamCluster.NAMES.forEach(world::kill);
        world.slots.wipe(0);
        world.etcd.advance(SimRegistries.LEASE);
        world.etcd.resume();
        List.of("n1", "n3").forEach(world::start);
        world.at("n1").pass(1_000);
        assertThat(world.places(STREAM).get(1).target()).isOne();
        StreamClient publisher = world.connect("late", 1, 0);
        List.of(KEYS).forEach(key -> publisher.publish("orders/" + key, world.next(key), 1, -1));
        world.pass(500);

        world.start("n2");
        world.await(() -> world.isInPlace() && publisher.unconfirmed.isEmpty());

        assertThat(world.read(STREAM, 1)).hasSize(5 * keys).isNotEmpty();
    }

    @Test
    void movesAnEmptyPartitionWhoseLeaderRestarts() {
        declare(1);
        world.slots.quorum(false);
        world.change(MovingCluster.spread(STREAM, 2));
        world.kill("n1");
        world.slots.quorum(true);
        world.start("n1");
        world.await(world::isInPlace);

        world.publish(2, KEYS);

        assertThat(slots(STREAM)).hasSize(2);
        assertThat(world.worker("w").payloads()).hasSize(2 * KEYS.length);
    }

    @Test
    void deletesBothCopiesOfAStreamThatIsDeletedWhileItMoves() {
        beginMove();
        advance(12, false, null);
        begin(_ -> new Catalog(List.of()), new ArrayList<>());
        world.slots.quorum(false);
        world.pass(200);
        world.slots.quorum(true);

        world.pass(5_000);

        assertThat(world.slots.size()).isZero();
    }

    @Test
    void advisesMoreSlotsWhilePublishesQueueAtTheLeader() {
        declare(1);
        world.publish(1, KEYS);
        for (int second = 0; second < 61; second++) {
            world.slots.quorum(false);
            IntStream.range(0, 300)
                    .forEach(i -> world.publisher.publish("orders/k" + i, "", 0, -1));
            world.pass(1_000);
            world.slots.quorum(true);
            world.settle();
        }

        assertThat(world.at("n3").node.streams().slotStatus(STREAM).advice(STREAM))
                .contains(
                        "publishes queue at its leader n1; spread it with rotamq streams update"
                                + " orders --slots 2");
        world.pass(90_000);
        assertThat(world.node.streams().slotStatus(STREAM).advice(STREAM)).isEmpty();
    }

    /** Three messages of each key, of which the first is acknowledged; partition 1 is to move. */
    private RowWriter beginMove() {
        world = new MovingCluster();
        declare(1);
        world.publish(3, KEYS);
        StreamClient worker =
                world.worker("first", 100)
                        .work(seen -> seen.sequence() == 0 ? Answer.ACK : Answer.NONE);
        worker.kill();
        RowWriter rows = new RowWriter(world);
        IntStream.range(0, 5).forEach(_ -> rows.write(1));
        world.pass(500);
        world.slots.quorum(false);
        world.change(MovingCluster.spread(STREAM, 2));
        world.slots.quorum(true);
        return rows;
    }

    /** Lets the slots serve that many requests; true if the move has ended before. */
    private boolean advance(int steps, boolean withEtcd, @Nullable RowWriter rows) {
        int served = 0;
        for (int idle = 0; served < steps && !world.isInPlace() && idle < 100; ) {
            if (world.runNodes() || (withEtcd && world.etcd.step())) {
                continue;
            }
            if (!world.slots.step()) {
                idle++;
                world.tick(withEtcd ? 50 : 1);
            } else if (++served % 4 == 0 && rows != null) {
                rows.write(1);
            }
        }
        return world.isInPlace();
    }

    private void restore(Runnable copy) {
        StreamCluster.NAMES.forEach(world::kill);
        copy.run();
        StreamCluster.NAMES.forEach(world::start);
        world.at("n1").pass(10_000);
    }

    /** Of the partitions that have one. */
    private List<String> leaders() {
        return world.streamStatus().partitions().stream()
                .map(StreamStatus.PartitionStatus::leader)
                .filter(leader -> leader != null && !leader.isEmpty())
                .toList();
    }

    private void assertWhole(int rounds, String when) {
        StreamClient worker = world.worker("last");
        world.await(() -> world.status().lag() == 0);
        for (String key : KEYS) {
            assertThat(
                            worker.seen.stream()
                                    .filter(seen -> seen.key().equals(key))
                                    .map(Seen::sequence))
                    .as("%s %s", key, when)
                    .containsExactlyElementsOf(IntStream.range(1, rounds).boxed().toList());
        }
        assertThat(world.streamStatus().partitions())
                .as(when)
                .allMatch(each -> each.start() == 0)
                .hasSize(2);
        assertThat(slots(STREAM)).containsExactly(0, 1);
    }

    private static StreamDefinition definition() {
        return StreamWorld.stream(
                        2,
                        Retention.FOREVER,
                        StreamWorld.group(
                                "billing", GroupType.KEY_SHARED, StreamWorld.policy(0, 0)))
                .with(SlotMap.NONE);
    }

    private void declare(int slots) {
        world.change(catalog -> catalog.with(definition().with(new SlotMap(slots, List.of()))));
    }

    private void create(String name, String topics, int slots) {
        StreamDefinition stream =
                new StreamDefinition(
                        0,
                        name,
                        List.of(StreamWorld.filter(topics)),
                        6,
                        RoutingKey.BY_TOPIC,
                        Retention.FOREVER,
                        false,
                        List.of(),
                        GateOptions.NONE,
                        SlotMap.NONE);
        world.change(catalog -> catalog.with(stream.with(new SlotMap(slots, List.of()))));
    }

    /** Notes only a conflict: a node that is merely registered confirms nothing. */
    private void begin(Streams.Change change, List<String> refusals) {
        try {
            world.node
                    .streams()
                    .change(
                            change,
                            Callback.of(
                                    _ -> {},
                                    problem -> {
                                        if (problem.kind() == StreamException.Kind.CONFLICT) {
                                            refusals.add(problem.getMessage());
                                        }
                                    }));
        } catch (StreamException e) {
            throw new AssertionError(e);
        }
    }

    private Set<Integer> slots(String stream) {
        return new TreeSet<>(SlotMap.destinations(world.places(stream)));
    }
}
