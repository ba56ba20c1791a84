package io.rotamq.core.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.GroupSettings;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A session moves from n1 to n3. Then the store of n1 stalls, or n1 restarts with a subscription
 * that it had ended and forwards newer messages than those that n3 holds.
 */
class ForwardingGapTest {
    private final ClusterWorld world = new ClusterWorld(1, 2, GroupSettings.DEFAULTS, true);
    private ClusterClient publisher;
    private ClusterClient device;

    private ClusterClient connect(String node, String id) {
        ClusterClient client = world.box(node).client(0, id);
        world.pass(200);
        return client;
    }

    /** n1 stays subscribed until it hears from n4. */
    private void move(boolean replicated) {
        move(replicated, () -> {});
    }

    private void move(boolean replicated, Runnable before) {
        world.cluster =
                new ClusterSettings(2_000, 1_000, 30_000, 2_000, 1_500, 100_000, replicated);
        List.of("n1", "n2", "n3", "n4").forEach(world::start);
        world.pass(1_100);
        publisher = connect("n2", "publisher");
        connect("n1", "device").subscribe("t", 2);
        world.pass(200);
        world.links.hold("n4", "n1");
        before.run();
        device = connect("n3", "device");
        assertThat(device.connack.sessionPresent()).isTrue();
    }

    private void publish(int qos, String text) {
        publisher.publish("t", qos, text);
        world.pass(300);
    }

    /** n1 hears from n4, and dies before its store has the end of the subscription. */
    private ClusterWorld.Box killN1Unsubscribing() {
        ClusterWorld.Box dead = world.box("n1");
        world.links.hold("n1", "n3");
        world.links.release("n4", "n1");
        world.pass(500);
        world.kill("n1");
        world.links.release("n1", "n3");
        world.pass(5_000);
        return dead;
    }

    private void restartN1(ClusterWorld.Box dead) {
        world.restart("n1", dead);
        world.links.hold("n4", "n1");
        world.pass(500);
    }

    private void assertAllArriveInOrder() {
        world.links.release("n4", "n1");
        world.pass(2_000);
        publish(1, "4");

        assertThat(device.received.stream().distinct()).containsExactly("1", "2", "3", "4");
        assertThat(world.dropped()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "true, 2", "false, 1", "false, 2"})
    void orderHoldsIfTheStoreHadStalled(boolean replicated, int qos) {
        move(replicated);
        world.box("n1").storing = false;
        ClusterWorld.Box dead = killN1Unsubscribing();
        publish(qos, "1");
        publish(qos, "2");
        assertThat(device.received).isEmpty();

        restartN1(dead);
        publish(qos, "3");

        assertAllArriveInOrder();
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "true, 2", "false, 1", "false, 2"})
    void orderHoldsIfTheDirectCopiesAreLateToo(boolean replicated, int qos) {
        move(replicated);
        world.box("n1").storing = false;
        ClusterWorld.Box dead = killN1Unsubscribing();
        world.links.jam("n2", "n3");
        publish(qos, "1");
        publish(qos, "2");

        restartN1(dead);
        publish(qos, "3");
        world.pass(5_000);
        world.links.release("n2", "n3");

        assertAllArriveInOrder();
    }

    /**
     * The first message reaches only n1, which cannot commit it for longer than it may be silent.
     */
    @ParameterizedTest
    @CsvSource({"true, 1", "true, 2", "false, 1", "false, 2"})
    void orderHoldsWhileTheStoreStalls(boolean replicated, int qos) {
        move(
                replicated,
                () -> {
                    world.links.hold("n2", "n1");
                    publish(qos, "1");
                });
        world.box("n1").storing = false;
        world.links.release("n2", "n1");
        publish(qos, "2");
        world.pass(15_000);
        publish(qos, "3");
        world.box("n1").storing = true;

        assertAllArriveInOrder();
    }

    /** The snapshot was empty, so the store of n1 does not show how far its deliveries had come. */
    @ParameterizedTest
    @CsvSource({"1", "2"})
    void aMessageAfterTheRestartIsNotTakenForPartOfTheSnapshot(int qos) {
        move(
                false,
                () -> {
                    publish(qos, "before the snapshot");
                    world.links.hold("n2", "n1");
                    publish(qos, "1");
                    world.links.lose(frame -> frame instanceof Frame.Moved);
                });
        ClusterWorld.Box dead = world.box("n1");
        world.kill("n1");
        world.links.lose(null);
        world.restart("n1", dead);
        world.links.hold("n3", "n1");
        world.links.release("n2", "n1");
        world.pass(1_000);
        world.links.release("n3", "n1");
        world.links.release("n4", "n1");
        world.pass(3_000);

        assertThat(device.received).containsExactly("1");
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, true", "1, false", "2, false"})
    void orderHoldsIfTheDiskHadFailedAndTheDirectCopiesAreLate(int qos, boolean killedFirst) {
        move(false);
        ClusterWorld.Box failed = world.box("n1");
        failed.store.fail("bad disk");
        if (killedFirst) {
            killN1Unsubscribing();
        } else {
            world.links.release("n4", "n1");
            world.pass(500);
        }
        world.links.jam("n2", "n3");
        publish(qos, "1");
        publish(qos, "2");
        if (!killedFirst) {
            world.kill("n1");
        }

        restartN1(failed);
        publish(qos, "3");
        world.pass(5_000);
        world.links.release("n2", "n3");

        assertAllArriveInOrder();
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 2", "1, 2", "2, 1"})
    void orderHoldsIfTheDiskHadFailed(int heldQos, int laterQos) {
        move(false);
        world.box("n1").store.fail("bad disk");
        ClusterWorld.Box dead = killN1Unsubscribing();
        publish(heldQos, "1");
        publish(heldQos, "2");
        assertThat(device.received).isEmpty();

        restartN1(dead);
        publish(laterQos, "3");

        assertAllArriveInOrder();
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void theEndOfForwardingIsReportedAfterALongPartition(boolean replicated) {
        move(replicated);
        world.links.cut("n1", "n3");
        world.links.release("n4", "n1");
        world.pass(45_000);
        publish(1, "1");
        assertThat(device.received).isEmpty();

        world.links.heal("n1", "n3");
        world.pass(3_500);

        assertThat(device.received).containsExactly("1");
        assertThat(world.total(Counter.CLUSTER_MOVES_UNHEARD)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aNodeThatStopsAfterALongPartitionStillReportsTheEnd(boolean replicated) {
        move(replicated);
        world.links.cut("n1", "n3");
        world.links.release("n4", "n1");
        world.pass(45_000);
        publish(1, "1");

        world.links.heal("n1", "n3");
        world.stop("n1");
        world.pass(500);

        assertThat(device.received).containsExactly("1");
        assertThat(world.total(Counter.CLUSTER_MOVES_UNHEARD)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"1", "2"})
    void theWaitDoesNotRunOutWhileTheNextNodeCommitsItsFrozenCopy(int qos) {
        move(true);
        world.start("n5");
        world.pass(1_100);
        world.links.jam("n2", "n1");
        world.links.jam("n2", "n3");
        publish(qos, "1");
        world.box("n5").storing = false;
        connect("n5", "device");
        publish(qos, "2");
        world.pass(15_000);
        world.box("n5").storing = true;
        world.pass(200);
        device = connect("n5", "device");
        publish(qos, "3");
        world.links.release("n2", "n1");
        world.links.release("n2", "n3");

        assertAllArriveInOrder();
        assertThat(world.total(Counter.CLUSTER_MOVES_UNHEARD)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"1", "2"})
    void theWaitDoesNotRunOutWhileItsOwnNodeStandsStill(int qos) {
        move(
                false,
                () -> {
                    world.links.jam("n2", "n1");
                    publish(qos, "1");
                });
        publish(qos, "2");
        world.links.jam("n1", "n3");
        world.skip(12_000);
        publish(qos, "3");
        world.links.release("n1", "n3");
        world.links.release("n2", "n1");

        assertAllArriveInOrder();
    }

    /** After 30 s without an answer, the transfer is in doubt. */
    @ParameterizedTest
    @CsvSource({"15000", "45000"})
    void theNextNodeWaitsForAnOwnerWhoseTransferIsUnanswered(long millis) {
        move(
                false,
                () -> {
                    world.links.jam("n2", "n1");
                    publish(1, "1");
                    world.links.lose(frame -> frame instanceof Frame.Moved);
                });
        world.links.cut("n1", "n3");
        world.links.lose(null);
        world.links.release("n4", "n1");
        device = connect("n4", "device");
        world.links.release("n2", "n1");
        publish(1, "2");
        world.pass(millis);
        publish(1, "3");
        world.links.heal("n1", "n3");
        world.pass(5_000);

        assertAllArriveInOrder();
    }

    /** The first message goes only to n1, and arrives there long after the move. */
    @ParameterizedTest
    @CsvSource({"1", "2"})
    void aCopyWhoseAnswerIsLostStaysSubscribedForAMessageOnItsWay(int qos) {
        move(
                false,
                () -> {
                    world.links.jam("n2", "n1");
                    publish(qos, "1");
                    world.links.lose(frame -> frame instanceof Frame.Moved);
                });
        world.links.cut("n1", "n3");
        world.links.lose(null);
        world.links.release("n4", "n1");
        device = connect("n4", "device");
        publish(qos, "2");
        world.pass(35_000);
        world.links.release("n2", "n1");
        publish(qos, "3");
        world.links.heal("n1", "n3");
        world.pass(5_000);

        assertAllArriveInOrder();
        assertThat(device.received).doesNotHaveDuplicates();
    }

    /** n5 stores a frozen copy with the held message, and dies before it commits the move. */
    @Test
    void theCopyOfAFailedMoveReleasesNoHeldMessage() {
        move(
                true,
                () -> {
                    world.links.jam("n2", "n1");
                    publish(1, "1");
                });
        ClusterWorld.Box n5 = world.start("n5");
        world.pass(1_100);
        publish(1, "2");
        n5.storing = false;
        connect("n5", "device");
        n5.store.run();
        world.kill("n5");
        world.restart("n5", n5);
        world.pass(3_000);
        device = connect("n3", "device");
        publish(1, "3");
        world.links.release("n2", "n1");

        assertAllArriveInOrder();
    }

    @Test
    void aSessionWaitsForAPreviousOwnerWithoutTheRegistry() {
        move(
                false,
                () -> {
                    world.links.jam("n2", "n1");
                    publish(1, "1");
                });
        world.links.release("n2", "n1");
        world.boxes().forEach(box -> box.registry.partition());
        publish(1, "2");
        world.pass(15_000);
        publish(1, "3");
        world.boxes().forEach(box -> box.registry.heal());
        world.pass(5_000);

        assertAllArriveInOrder();
    }

    @Test
    void itAlsoWaitsForOneThatHasLostTheRegistryBeforeTheMoveWasCommitted() {
        move(
                true,
                () -> {
                    world.links.jam("n2", "n1");
                    publish(1, "1");
                    world.links.lose(frame -> {
                        if (frame instanceof Frame.Session) {
                            world.box("n1").registry.partition();
                        }
                        return false;
                    });
                });
        world.links.lose(null);
        world.links.release("n2", "n1");
        // The lease of n1 does not expire, so its links stay up.
        world.registries.halt();
        publish(1, "2");
        world.pass(15_000);
        publish(1, "3");
        world.registries.resume();
        world.box("n1").registry.heal();
        world.pass(5_000);

        assertAllArriveInOrder();
    }
}
