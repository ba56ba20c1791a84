package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterWorld.Box;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.MemoryStore;
import io.rotamq.core.port.Store.Kind;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What is durable, on several nodes. */
class ClusterDurableTest {
    private static final String GROUP = "$share/g/t";

    private ClusterWorld world = world(OfflineWorkers.SKIP);

    private static ClusterWorld world(OfflineWorkers offline) {
        GroupSettings settings =
                SharedWorld.settings(
                        StrategyName.ROUND_ROBIN_PER_GROUP, offline, Overflow.SLOW, 1_000);
        return new ClusterWorld(1, 2, settings, true, "n1", "n2");
    }

    private static ClusterClient worker(ClusterWorld world, String node, String id) {
        ClusterClient worker = world.box(node).client(0, id).subscribe(GROUP, 2);
        world.settle();
        worker.answers();
        return worker;
    }

    private static ClusterClient publisher(ClusterWorld world, String node) {
        return new ClusterClient(world.box(node).node, 1, "publisher").connect(100, 0);
    }

    private static long entries(Box box, Kind kind) {
        long[] count = new long[1];
        store(box).forEach(kind, (key, value) -> count[0]++);
        return count[0];
    }

    private static MemoryStore store(Box box) {
        return Objects.requireNonNull(box.store);
    }

    private void nothingIsLeft() {
        for (Box box : world.boxes()) {
            for (Kind kind : List.of(Kind.BACKLOG, Kind.DELIVERY, Kind.MESSAGE)) {
                assertThat(entries(box, kind)).as(box.name + " " + kind).isZero();
            }
        }
    }

    @Test
    void aMessageIsStoredWhereItsWorkerIsAndNowhereElseOnceItIsThere() {
        ClusterClient worker = worker(world, "n2", "member").stuck();
        ClusterClient publisher = publisher(world, "n1");
        publisher.publish("t", 1, "1");
        publisher.publish("t", 2, "2");
        world.settle();
        assertThat(publisher.answers()).containsExactly("PUBACK 1", "PUBREC 2");
        assertThat(worker.news()).containsExactly("1", "2");
        assertThat(entries(world.box("n1"), Kind.MESSAGE)).isZero();
        assertThat(entries(world.box("n1"), Kind.BACKLOG)).isZero();
        assertThat(entries(world.box("n2"), Kind.DELIVERY)).isEqualTo(2);
        worker.unstuck();
        world.settle();
        nothingIsLeft();
    }

    static LongStream seeds() {
        return LongStream.range(0, 200);
    }

    /** A node that comes back claims what it has stored, but not from who has got hold of it. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aClientFindsItsSessionElsewhereWhileItsNodeComesBack(long seed) {
        Random random = new Random(seed);
        ClusterWorld busy = new ClusterWorld(seed, 2, GroupSettings.DEFAULTS, true, "n1", "n2");
        ClusterClient first = busy.box("n1").client(0, "a").subscribe("t", 1);
        busy.settle();
        first.drop();
        publisher(busy, "n2").publish("t", 1, "1");
        busy.settle();
        Box killed = busy.box("n1");
        busy.kill("n1");
        busy.restart("n1", killed);
        busy.work(random.nextInt(60));
        ClusterClient again = busy.box("n2").client(0, "a");
        busy.pass(10_000);
        assertThat(again.isClosed()).isFalse();
        assertThat(again.news()).containsExactly("1");
    }

    @Test
    void aPlainMessageIsAcknowledgedWhenItIsStoredAtTheOtherNode() {
        ClusterClient plain = world.box("n2").client(0, "plain").subscribe("p", 1);
        world.settle();
        ClusterClient publisher = publisher(world, "n1");
        plain.drop();
        world.settle();
        publisher.publish("p", 1, "1");
        world.settle();
        assertThat(publisher.answers()).containsExactly("PUBACK 1");
        assertThat(entries(world.box("n2"), Kind.DELIVERY)).isEqualTo(1);
        ClusterClient again = world.box("n2").client(0, "plain");
        world.settle();
        assertThat(again.news()).containsExactly("1");
        nothingIsLeft();
    }

    @Test
    void theBacklogOfAGroupWhoseWorkersAreElsewhereOutlivesTheProcess() {
        ClusterClient worker = worker(world, "n2", "member");
        worker.drop();
        world.settle();
        ClusterClient publisher = publisher(world, "n1");
        for (int i = 1; i <= 3; i++) {
            publisher.publish("t", 1, "m" + i);
        }
        world.settle();
        assertThat(publisher.answers()).hasSize(3);
        Box killed = world.box("n1");
        world.kill("n1");
        world.settle();
        world.restart("n1", killed);
        world.pass(2_000);
        ClusterClient again = world.box("n2").client(0, "member");
        world.settle();
        world.pass(2_000);
        assertThat(again.news()).containsExactly("m1", "m2", "m3");
        assertThat(world.box("n1").dropped(DropReason.GROUP_ENDED)).isZero();
        nothingIsLeft();
    }

    @Test
    void theBacklogOfAGroupThatNobodyKnowsAnyMoreIsDroppedAndCounted() {
        world = new ClusterWorld(1, 2, GroupSettings.DEFAULTS, false, "n1", "n2");
        ClusterClient worker = worker(world, "n2", "member");
        worker.drop();
        world.settle();
        publisher(world, "n1").publish("t", 1, "m");
        world.settle();
        world.pass(1_000);
        Box killed = world.box("n1");
        world.kill("n1");
        world.kill("n2");
        world.registries.wipe();
        world.pass(5_000);
        world.restart("n1", killed);
        world.pass(35_000);
        assertThat(world.dropped()).as("while the member's node may return").isZero();
        world.remove("n2");
        world.pass(35_000);
        assertThat(world.box("n1").dropped(DropReason.GROUP_ENDED)).isEqualTo(1);
        nothingIsLeft();
    }

    @ParameterizedTest
    @CsvSource({"n1, false", "n1, true", "n2, false", "n2, true"})
    void atQos2TheReceiptDecidesWhetherAMessageIsSentAgainAfterACrash(
            String node, boolean arrived) {
        ClusterClient worker = worker(world, "n2", "member");
        world.pass(500);
        world.links.lose(
                arrived ? Frame.Answer.class::isInstance : Frame.Directed.class::isInstance);
        publisher(world, "n1").publish("t", 2, "m");
        world.settle();
        Box killed = world.box(node);
        world.kill(node);
        world.links.lose(null);
        world.pass(90_000);
        world.restart(node, killed);
        world.pass(3_000);
        ClusterClient again = world.box("n2").client(0, "member");
        world.pass(3_000);
        assertThat(worker.received.size() + again.received.size()).isEqualTo(1);
        assertThat(world.dropped()).isZero();
        nothingIsLeft();
    }

    @Test
    void theShareOfAWorkerThatKeepsItsTurnWaitsAtItsNode() {
        ClusterWorld keeping = world(OfflineWorkers.KEEP);
        ClusterClient here = worker(keeping, "n1", "here");
        ClusterClient away = worker(keeping, "n2", "away");
        away.drop();
        keeping.settle();
        ClusterClient publisher = publisher(keeping, "n1");
        for (int i = 0; i < 10; i++) {
            publisher.publish("t", 1, "m" + i);
        }
        keeping.settle();
        assertThat(here.news()).hasSize(5);
        assertThat(publisher.answers()).hasSize(10);
        assertThat(entries(keeping.box("n2"), Kind.DELIVERY)).isEqualTo(5);
        ClusterClient again = keeping.box("n2").client(0, "away");
        keeping.settle();
        assertThat(again.news()).hasSize(5);
    }

    @Test
    void aRuleThatIsSetWhileRunningKeepsTheTurnsOfWorkersElsewhere() {
        ClusterClient here = worker(world, "n1", "here");
        ClusterClient away = worker(world, "n2", "away");
        GroupSettings keep =
                SharedWorld.settings(
                        StrategyName.ROUND_ROBIN_PER_GROUP,
                        OfflineWorkers.KEEP,
                        Overflow.SLOW,
                        1_000);
        away.drop();
        world.settle();
        world.boxes().forEach(box -> box.node.regroup((name, filter) -> keep));
        world.settle();
        ClusterClient publisher = publisher(world, "n1");
        for (int i = 0; i < 10; i++) {
            publisher.publish("t", 1, "m" + i);
        }
        world.settle();
        assertThat(here.news()).hasSize(5);
        ClusterClient again = world.box("n2").client(0, "away");
        world.settle();
        assertThat(again.news()).hasSize(5);
    }
}
