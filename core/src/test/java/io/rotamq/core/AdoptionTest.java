package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.cluster.registry.RendezvousHash;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.Store;
import io.rotamq.mqtt.ReasonCode;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What replicated nodes do between the loss of one and the end of its adoption. */
class AdoptionTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final String GROUP = "$share/g/t";

    private ClusterWorld world;

    private void start(long seed) {
        world = new ClusterWorld(seed, 2, SharedWorld.settings(StrategyName.KEY_SHARED), true);
        world.cluster = new ClusterSettings(2_000, 1_000, 30_000, 2_000, 1_500, 100_000, true);
        NODES.forEach(world::start);
        world.pass(200);
    }

    private ClusterClient connect(String node, String id) {
        ClusterClient client = world.box(node).client(0, id);
        world.pass(200);
        return client;
    }

    private ClusterClient subscribeDevice(long expiry) {
        ClusterClient device =
                new ClusterClient(world.box("n1").node, 0, "device").connect(10, expiry);
        world.pass(100);
        device.subscribe("t", 2);
        world.pass(100);
        return device;
    }

    private ClusterWorld.Box kill(String node) {
        ClusterWorld.Box box = world.box(node);
        world.kill(node);
        return box;
    }

    private void adopt(ClusterWorld.Box dead) {
        world.adopt(dead, world.boxes().getFirst().name);
        world.stop(dead.name);
    }

    @Test
    void clientsExpiryAndMessagesWaitHoweverLongAdoptionTakes() {
        start(1);
        subscribeDevice(20);
        ClusterWorld.Box dead = kill("n1");
        world.pass(60_000);
        world.start("n4");
        ClusterClient publisher = connect("n4", "publisher");
        publisher.publish("t", 1, "kept");
        ClusterClient early = connect("n3", "device");
        world.pass(60_000);
        assertThat(publisher.answers()).containsExactly("PUBACK 1");
        assertThat(early.connack.reasonCode()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);

        ClusterClient waiting = connect("n3", "device");
        adopt(dead);

        assertThat(waiting.connack.sessionPresent()).isTrue();
        assertThat(waiting.received).containsExactly("kept");
        assertThat(world.dropped()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theOldCopyOfAMovedSessionEndsUnderSteadyTraffic(int qos) {
        start(1);
        subscribeDevice(3_600).drop();
        ClusterClient publisher = connect("n2", "publisher");
        List<String> all = IntStream.range(0, 300).mapToObj(Integer::toString).toList();
        ClusterClient device = world.box("n3").client(0, "device");
        for (String text : all) {
            publisher.publish("t", qos, text);
            world.pass(10);
        }

        assertThat(world.total(Counter.SESSIONS_MOVED)).isOne();
        world.pass(1_000);
        assertThat(device.received).isEqualTo(all);
    }

    @Test
    void refusesPublishesOnceTheQueueForALostNodeIsFull() {
        start(1);
        subscribeDevice(3_600);
        ClusterClient publisher = connect("n2", "publisher");
        ClusterWorld.Box dead = kill("n1");
        world.pass(4_000);

        for (int i = 0; i < 3; i++) {
            publisher.publish("t", 1, "x".repeat(60_000));
        }
        world.pass(100);

        assertThat(publisher.answers()).containsExactly("PUBACK 1", "PUBACK 2", "NO PUBACK 3");
        adopt(dead);
        assertThat(connect("n3", "device").received).hasSize(2);
    }

    @Test
    void aFencedNodeAcknowledgesNothingAndDoesNotRegisterAgain() {
        start(1);
        subscribeDevice(3_600);
        ClusterClient publisher = connect("n2", "publisher");
        publisher.publish("t", 2, "in doubt");

        world.box("n2").store.fail("fenced");
        world.box("n2").registry.expireLease();
        world.pass(5_000);

        assertThat(publisher.answers()).isEmpty();
        assertThat(world.box("n1").cluster().replicated().lost()).containsExactly("n2");
    }

    @Test
    void withoutAQuorumOnlyWhatNeedsTheStoreIsRefused() {
        start(1);
        subscribeDevice(3_600);
        ClusterClient publisher = connect("n2", "publisher");

        // To the core, a failed replicated store is one without a quorum.
        world.box("n2").store.fail("no quorum");
        publisher.publish("t", 1, "stored");
        publisher.publish("other", 1, "not stored");

        assertThat(publisher.answers()).containsExactly("NO PUBACK 1", "PUBACK 2");
        assertThat(connect("n2", "publisher").connack.reasonCode())
                .isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
    }

    @Test
    void storesNothingForACleanSubscriberOnAnotherNode() {
        start(1);
        subscribeDevice(0);
        ClusterClient publisher = connect("n2", "publisher");
        world.boxes().forEach(box -> box.storing = false);

        publisher.publish("t", 1, "fast");
        world.settle();

        assertThat(publisher.answers()).containsExactly("PUBACK 1");
        assertThat(world.boxes()).allMatch(box -> box.store.queued() == 0);
    }

    @Test
    void thePublishersNodeStoresNothingThatTheSubscribersNodeConfirmsInTime() {
        start(1);
        ClusterClient device = connect("n1", "device").subscribe("t", 1);
        ClusterClient publisher = connect("n2", "publisher");
        world.box("n2").storing = false;

        publisher.publish("t", 1, "confirmed");
        world.pass(1_000);

        assertThat(publisher.answers()).containsExactly("PUBACK 1");
        assertThat(device.received).containsExactly("confirmed");
        assertThat(world.box("n2").store.queued()).isZero();
    }

    @Test
    void anUnconfirmedPublishIsAcknowledgedOnlyOnceItsOwnNodeHasStoredIt() {
        start(1);
        subscribeDevice(3_600).drop();
        ClusterClient publisher = connect("n2", "publisher");
        world.box("n1").storing = false;
        world.box("n2").storing = false;

        publisher.publish("t", 1, "first");
        publisher.publish("t", 2, "second");
        publisher.publish("t", 1, "third");
        world.pass(10_000);
        assertThat(publisher.answers()).isEmpty();

        world.box("n2").storing = true;
        world.pass(100);
        assertThat(publisher.answers()).hasSize(3).noneMatch(answer -> answer.startsWith("NO"));

        ClusterWorld.Box subscribersNode = kill("n1");
        ClusterWorld.Box publishersNode = kill("n2");
        world.pass(4_000);
        world.adopt(subscribersNode, "n3");
        world.adopt(publishersNode, "n3");
        world.pass(5_000);
        world.stop("n2");
        world.stop("n1");
        assertThat(connect("n3", "device").received).containsExactly("first", "second", "third");
    }

    @Test
    void aWipeOfTheRegistryLosesNothingOfALostNode() {
        start(1);
        subscribeDevice(3_600);
        ClusterClient publisher = connect("n2", "publisher");
        ClusterWorld.Box dead = kill("n1");
        publisher.publish("t", 2, "before");
        world.pass(4_000);

        world.registries.wipe();
        world.pass(70_000);
        publisher.publish("t", 2, "after");
        ClusterClient device = connect("n3", "device");
        adopt(dead);

        assertThat(device.received).containsExactly("before", "after");
    }

    @Test
    void copiesWaitForASubscribersNodeWhoseDiskIsFull() {
        start(1);
        ClusterClient device = connect("n1", "device").subscribe("t", 1);
        ClusterClient publisher = connect("n2", "publisher");
        world.box("n1").store.setFreeBytes(0);
        publisher.publish("t", 1, "first");
        world.pass(5_000);

        world.box("n1").store.setFreeBytes(1_000);
        publisher.publish("t", 1, "second");
        world.pass(100);

        assertThat(device.received).containsExactly("first", "second");
    }

    @Test
    void noCopyOvertakesOneThatWaitsForSpaceWhenTheStoreBecomesUnavailable() {
        start(1);
        ClusterClient device = connect("n1", "device").subscribe("t", 1);
        ClusterClient publisher = connect("n2", "publisher");
        world.box("n1").store.setFreeBytes(0);
        publisher.publish("t", 1, "first");
        world.pass(500);

        world.box("n1").store.fail("no quorum");
        publisher.publish("t", 1, "second");
        world.pass(500);
        assertThat(device.received).isEmpty();

        world.restart("n1", kill("n1")).store.setFreeBytes(1_000);
        world.pass(5_000);
        assertThat(connect("n1", "device").received).containsExactly("first", "second");
    }

    @Test
    void anEmptyUnreplicatedNodeOfTheSameNameGivesALostStoreUp() {
        start(1);
        subscribeDevice(3_600);
        kill("n1");
        world.pass(4_000);

        world.cluster = ClusterWorld.SETTINGS;
        world.start("n1");
        world.pass(1_000);

        ClusterClient device = connect("n2", "device");
        assertThat(device.connack.reasonCode()).isEqualTo(ReasonCode.SUCCESS);
        assertThat(device.connack.sessionPresent()).isFalse();
    }

    @Test
    void aNodeReclaimsASessionWhoseMigrationFailedUnnoticed() {
        start(1);
        subscribeDevice(3_600);
        world.box("n1").registry.partition();
        ClusterClient refused = connect("n2", "device");
        world.links.cut("n1", "n2");
        world.pass(2_000);
        assertThat(refused.connack.reasonCode()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
        world.box("n1").registry.heal();
        world.pass(2_000);

        world.box("n1").node.kick("device");
        world.pass(100);

        assertThat(world.registries.values())
                .doesNotContainKey(new RegistryKey.OfOwner("device").text());
    }

    @Test
    void aRetainedMessageThatNoPeerHadSurvives() {
        start(1);
        world.links.lose(Frame.Retained.class::isInstance);
        connect("n1", "publisher").retain("state", 1, "on");
        world.settle();
        ClusterWorld.Box dead = kill("n1");
        world.links.lose(null);
        world.pass(4_000);
        assertThat(world.box("n2").node.retained()).isEqualTo(dead.node.retained() - 1);

        adopt(dead);

        ClusterClient reader = connect("n2", "reader").subscribe("state", 1);
        world.pass(100);
        assertThat(reader.received).containsExactly("on");
    }

    @Test
    void forgetsReceiptsOnceTheClusterHasBeenHealthyForAMinute() {
        start(1);
        subscribeDevice(3_600);
        int before = metaEntries();
        connect("n2", "publisher").publish("t", 2, "once");
        world.pass(100);
        ClusterWorld.Box dead = kill("n2");
        world.pass(70_000);
        assertThat(metaEntries()).isGreaterThan(before);

        adopt(dead);
        world.pass(62_000);

        assertThat(metaEntries()).isEqualTo(before);
    }

    private int metaEntries() {
        int[] count = new int[1];
        world.box("n1").store.forEach(Store.Kind.META, (_, _) -> count[0]++);
        return count[0];
    }

    static LongStream seeds() {
        return LongStream.range(0, Boolean.getBoolean("rotamq.full") ? 300 : 12);
    }

    /** Every third seed also restarts the new owner, whose store must have the same order. */
    @ParameterizedTest
    @MethodSource("seeds")
    void newMessagesDoNotOvertakeThoseThatWaitedForAnAdoptedNode(long seed) {
        start(seed);
        Random random = new Random(seed * 7_919);
        int qos = 1 + (int) (seed % 2);
        subscribeDevice(3_600).drop();
        ClusterClient publisher = connect("n2", "publisher");
        List<String> all = IntStream.range(0, 40).mapToObj(Integer::toString).toList();
        ClusterWorld.Box dead = kill("n1");
        world.pass(4_000);
        all.subList(0, 5).forEach(text -> publisher.publish("t", qos, text));

        world.adopt(dead, "n3");
        world.links.hold("n2", "n1");
        ClusterClient device = connect("n3", "device");
        world.pass(500);
        assertThat(device.connack.sessionPresent()).isTrue();
        if (seed % 3 == 0) {
            device.drop();
        }
        int released = 6 + random.nextInt(30);
        for (int i = 5; i < all.size(); i++) {
            publisher.publish("t", qos, all.get(i));
            world.work(random.nextInt(4));
            world.pass(random.nextInt(3) * 20L);
            if (i == released) {
                world.links.release("n2", "n1");
            }
        }
        world.stop("n1");
        if (seed % 3 == 0) {
            world.restart("n3", kill("n3"));
            world.pass(5_000);
            device = connect("n3", "device");
        }

        assertThat(device.received).isEqualTo(all);
        assertThat(world.dropped()).isZero();
    }

    @Test
    void aLostNodeDoesNotHoldUpASessionThatMovesBetweenOthers() {
        start(1);
        subscribeDevice(3_600).drop();
        world.start("n4");
        ClusterClient publisher = connect("n2", "publisher");
        kill("n4");
        world.pass(4_000);
        ClusterClient device = connect("n3", "device").subscribe("new", 1);
        world.pass(3_000);

        publisher.publish("new", 1, "only direct");
        publisher.publish("t", 1, "also forwarded");
        world.pass(200);

        assertThat(device.received).containsExactly("only direct", "also forwarded");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 15_000})
    void aMovedSessionWaitsUntilItsLostPreviousOwnerIsAdopted(long idleMillis) {
        start(1);
        subscribeDevice(3_600).drop();
        ClusterClient publisher = connect("n2", "publisher");
        world.links.hold("n2", "n1");
        ClusterClient device = connect("n3", "device");
        ClusterWorld.Box dead = world.box("n1");
        kill("n1");
        world.pass(idleMillis);

        publisher.publish("t", 1, "held");
        world.pass(20_000);
        assertThat(device.received).isEmpty();
        world.adopt(dead, "n2");
        world.links.release("n2", "n1");
        world.pass(2_000);

        assertThat(device.received).containsExactly("held");
    }

    /** Even seeds use QoS 1, which may repeat; every third loses the first adopter as well. */
    @ParameterizedTest
    @MethodSource("seeds")
    void keySharedKeepsItsOrderThroughTheDeathOfItsOwner(long seed) {
        start(seed);
        Random random = new Random(seed * 7_919);
        int qos = 1 + (int) (seed % 2);
        String owner = RendezvousHash.owner(GROUP, NODES);
        List<String> others = NODES.stream().filter(node -> !node.equals(owner)).toList();
        ClusterClient worker =
                connect(others.get(random.nextInt(8) % 2), "worker").subscribe(GROUP, qos);
        ClusterClient publisher = connect(others.get(random.nextInt(8) % 2), "publisher");
        List<String> all = IntStream.range(0, 60).mapToObj(Integer::toString).toList();
        for (String text : all.subList(0, 40)) {
            publisher.publish("t", qos, text);
            world.work(random.nextInt(4));
        }
        ClusterWorld.Box dead = kill(owner);
        world.pass(12_000);
        all.subList(40, 60).forEach(text -> publisher.publish("t", qos, text));
        if (seed % 3 == 0) {
            world.adopt(dead, others.getFirst());
            world.settle();
            world.box(owner).shard(0).tick();
            world.work(random.nextInt(12));
            dead = kill(owner);
            world.pass(4_000);
        }

        adopt(dead);
        world.pass(8_000);

        assertThat(qos == 2 ? worker.received : worker.received.stream().distinct().toList())
                .isEqualTo(all);
    }
}
