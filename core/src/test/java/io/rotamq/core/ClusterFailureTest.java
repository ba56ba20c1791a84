package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What becomes of messages between nodes when workers or nodes cannot take them. */
class ClusterFailureTest {
    private static final String GROUP = "$share/g/t";

    private final ClusterWorld world = new ClusterWorld(2, "n1", "n2", "n3");
    private final ClusterClient publisher = world.box("n1").client(1, "publisher");
    private int sent;

    private ClusterClient worker(String node, String id, int qos) {
        ClusterClient worker = world.box(node).client(0, id).subscribe(GROUP, qos);
        world.settle();
        assertThat(worker.answers()).containsExactly("SUBACK " + qos);
        return worker;
    }

    private ClusterClient stuck(String node, String id, int window) {
        ClusterClient stuck = new ClusterClient(world.box(node).node, 0, id);
        stuck.connect(window, 3_600).stuck().subscribe(GROUP, 2);
        world.settle();
        stuck.answers();
        return stuck;
    }

    private void publish(int qos, int count) {
        for (int i = 0; i < count; i++) {
            publisher.publish("t", qos, String.valueOf(sent++));
        }
        world.settle();
    }

    private static List<String> numbers(int from, int to) {
        List<String> all = new ArrayList<>();
        for (int i = from; i < to; i++) {
            all.add(String.valueOf(i));
        }
        return all;
    }

    private long uncertain() {
        return world.box("n1").total(Counter.CLUSTER_UNCERTAIN);
    }

    @Test
    void deliversAtTheLowerQosWithTheIdentifierOfTheWorker() {
        List<ClusterClient> workers = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            String node = i % 2 == 0 ? "n1" : "n2";
            int qos = i / 2;
            ClusterClient worker = world.box(node).client(i % 2, "m" + i);
            workers.add(worker.subscribe(GROUP, qos, 10 + i));
            world.settle();
        }
        publish(2, 12);
        for (int i = 0; i < 6; i++) {
            String terms = i / 2 + "[" + (10 + i) + "]";
            assertThat(workers.get(i).terms).containsExactly(terms, terms);
        }
        assertThat(publisher.answers()).hasSize(12).allMatch(a -> a.startsWith("PUBREC"));
    }

    @Test
    void whatIsForAWorkerThatUnsubscribedMeanwhileGoesToSomebodyElse() {
        ClusterClient leaver = worker("n2", "leaver", 1);
        ClusterClient stayer = worker("n3", "stayer", 1);
        world.links.hold("n1", "n2");
        publish(1, 4);
        assertThat(stayer.news()).hasSize(2);
        leaver.unsubscribe(GROUP);
        world.settle();
        world.links.release("n1", "n2");
        world.settle();
        assertThat(leaver.answers()).containsExactly("UNSUBACK");
        assertThat(leaver.news()).isEmpty();
        assertThat(stayer.news()).hasSize(2);
        assertThat(publisher.answers()).hasSize(4);
        assertThat(world.box("n1").total(Counter.CLUSTER_REFUSED)).isEqualTo(2);
        assertThat(uncertain()).isZero();
    }

    @Test
    void atQos0TooADefiniteRefusalMovesTheMessage() {
        ClusterClient leaver = worker("n2", "leaver", 0);
        ClusterClient stayer = worker("n3", "stayer", 0);
        world.links.hold("n1", "n2");
        publish(0, 4);
        leaver.unsubscribe(GROUP);
        world.settle();
        world.links.release("n1", "n2");
        world.settle();
        assertThat(stayer.news()).containsExactlyInAnyOrderElementsOf(numbers(0, 4));
    }

    @Test
    void whatAFullWorkerCannotTakeWaitsHereUntilItHasRoom() {
        ClusterClient stuck = stuck("n2", "stuck", 3);
        publish(1, 10);
        assertThat(stuck.news()).isEqualTo(numbers(0, 3));
        assertThat(publisher.answers()).hasSize(10);
        stuck.acknowledgeOne();
        world.settle();
        assertThat(stuck.news()).isEqualTo(numbers(3, 4));
        stuck.unstuck();
        world.settle();
        assertThat(stuck.news()).isEqualTo(numbers(4, 10));
        assertThat(world.box("n1").open()).isZero();
    }

    @Test
    void twoNodesThatFillOneWorkerBothHearOfItsRoom() {
        ClusterClient stuck = stuck("n2", "stuck", 4);
        ClusterClient other = world.box("n3").client(0, "other");
        world.settle();
        for (int i = 0; i < 10; i++) {
            publisher.publish("t", 1, "a" + i);
            other.publish("t", 1, "b" + i);
        }
        world.settle();
        assertThat(stuck.received).hasSize(4);
        stuck.unstuck();
        world.settle();
        world.pass(500);
        assertThat(stuck.received).hasSize(20).doesNotHaveDuplicates();
        assertThat(stuck.received.stream().filter(m -> m.startsWith("a")).toList()).isSorted();
        assertThat(stuck.received.stream().filter(m -> m.startsWith("b")).toList()).isSorted();
    }

    @Test
    void aGroupWhoseWorkersAreAllAwayElsewhereHasABacklogHere() {
        ClusterClient away = worker("n2", "away", 1);
        away.drop();
        world.settle();
        publish(1, 5);
        assertThat(publisher.answers()).hasSize(5);
        assertThat(world.box("n1").open()).isZero();
        ClusterClient back = world.box("n2").client(0, "away");
        world.settle();
        assertThat(back.news()).isEqualTo(numbers(0, 5));
    }

    @Test
    void aLostAnswerAtQos1GivesTheMessageToAnotherAndIsCounted() {
        ClusterClient first = worker("n2", "first", 1);
        ClusterClient second = worker("n3", "second", 1);
        world.links.lose(frame -> frame instanceof Frame.Answer);
        publish(1, 1);
        world.links.lose(null);
        assertThat(first.news()).containsExactly("0");
        assertThat(publisher.answers()).isEmpty();
        world.pass(1_100);
        assertThat(publisher.answers()).hasSize(1);
        assertThat(world.box("n1").total(Counter.CLUSTER_ACKS_LATE)).isEqualTo(1);
        world.pass(1_000);
        assertThat(second.news()).containsExactly("0");
        assertThat(uncertain()).isEqualTo(1);
    }

    @Test
    void aLostAnswerAtQos0IsCountedAndNothingElse() {
        ClusterClient first = worker("n2", "first", 0);
        ClusterClient second = worker("n3", "second", 0);
        world.links.lose(frame -> frame instanceof Frame.Answer);
        publish(0, 1);
        world.links.lose(null);
        world.pass(3_000);
        assertThat(first.news()).containsExactly("0");
        assertThat(second.news()).isEmpty();
        assertThat(uncertain()).isEqualTo(1);
        assertThat(world.box("n1").open()).isZero();
    }

    @Test
    void atQos2TheSameNodeIsAskedAgainAndRecognisesTheMessage() {
        ClusterClient first = worker("n2", "first", 2);
        ClusterClient second = worker("n3", "second", 2);
        world.links.lose(frame -> frame instanceof Frame.Answer);
        publish(2, 1);
        world.links.lose(null);
        world.pass(3_000);
        assertThat(first.news()).containsExactly("0");
        assertThat(world.box("n1").open()).isEqualTo(1);
        world.links.cut("n1", "n2");
        world.settle();
        world.links.heal("n1", "n2");
        world.settle();
        assertThat(first.news()).isEmpty();
        assertThat(second.news()).isEmpty();
        assertThat(world.box("n1").open()).isZero();
        assertThat(world.box("n2").total(Counter.CLUSTER_REPEATED)).isEqualTo(1);
        assertThat(uncertain()).isZero();
    }

    @Test
    void atQos2WhatDidNotArriveArrivesWhenTheStreamComesBack() {
        ClusterClient first = worker("n2", "first", 2);
        world.links.hold("n1", "n2");
        publish(2, 1);
        world.links.cut("n1", "n2");
        world.links.release("n1", "n2");
        world.settle();
        assertThat(publisher.answers()).hasSize(1);
        world.links.heal("n1", "n2");
        world.settle();
        assertThat(first.news()).containsExactly("0");
    }

    @Test
    void atQos2AMessageForANodeThatDiesWaitsUntilThatSaysWhetherItHasArrived() {
        worker("n2", "first", 2);
        ClusterClient second = worker("n3", "second", 2);
        world.links.hold("n1", "n2");
        publish(2, 1);
        ClusterWorld.Box killed = world.box("n2");
        world.kill("n2");
        world.links.release("n1", "n2");
        world.pass(5_000);
        assertThat(second.news()).isEmpty();

        world.restart("n2", killed);
        world.pass(2_000);

        assertThat(second.news()).containsExactly("0");
        assertThat(world.dropped()).isZero();
        assertThat(world.box("n1").open()).isZero();
    }

    @Test
    void aNodeThatIsKilledLosesItsTurnAndQos1GoesToOthersAtOnce() {
        worker("n2", "first", 1);
        ClusterClient second = worker("n3", "second", 1);
        world.links.hold("n1", "n2");
        publish(1, 4);
        assertThat(second.news()).hasSize(2);
        world.kill("n2");
        world.settle();
        assertThat(second.news()).hasSize(2);
        assertThat(publisher.answers()).hasSize(4);
        assertThat(uncertain()).isEqualTo(2);
        publish(1, 10);
        assertThat(second.news()).hasSize(10);
        assertThat(publisher.answers()).hasSize(10);
    }

    @Test
    void aNodeThatStandsStillIsNotAskedAgainUntilItIsHeard() {
        ClusterClient first = worker("n2", "first", 1);
        ClusterClient second = worker("n3", "second", 1);
        world.pause("n2");
        publish(1, 4);
        world.pass(2_500);
        assertThat(second.news()).hasSize(4);
        assertThat(uncertain()).isEqualTo(2);
        publish(1, 10);
        assertThat(second.news()).hasSize(10);
        world.resume("n2");
        world.pass(1_000);
        first.news();
        // It is tried with one message, and says how much it can take.
        publish(1, 2);
        publish(1, 10);
        assertThat(first.news()).hasSize(6);
    }

    @Test
    void acknowledgementsWaitForTheOtherNodeAndLeaveInOrder() {
        worker("n2", "first", 1);
        ClusterClient local = world.box("n1").client(0, "local").subscribe("u", 1);
        world.settle();
        world.links.hold("n1", "n2");
        publish(1, 1);
        publisher.publish("u", 1, "local");
        world.settle();
        assertThat(local.news()).containsExactly("local");
        assertThat(publisher.answers()).isEmpty();
        world.links.release("n1", "n2");
        world.settle();
        assertThat(publisher.answers()).containsExactly("PUBACK 1", "PUBACK 2");
        assertThat(world.box("n1").total(Counter.CLUSTER_ACKS_LATE)).isZero();
    }

    @Test
    void plainMessagesAreHeldWhileANodeCannotBeReachedAndComeInOrderOnce() {
        ClusterClient plain = world.box("n2").client(0, "plain").subscribe("t", 1);
        world.settle();
        world.links.lose(frame -> frame instanceof Frame.Answer);
        publish(1, 2);
        world.links.lose(null);
        world.links.cut("n1", "n2");
        world.settle();
        publish(1, 3);
        publish(0, 1);
        assertThat(publisher.answers()).hasSize(5);
        assertThat(world.box("n1").dropped(DropReason.PEER_LOST)).isEqualTo(1);
        world.links.heal("n1", "n2");
        world.settle();
        publish(1, 1);
        assertThat(plain.news()).containsExactly("0", "1", "2", "3", "4", "6");
        assertThat(world.box("n1").open()).isZero();
        assertThat(world.box("n1").node.memoryUsed()).isZero();
    }

    @Test
    void plainMessagesForACleanSessionOnANodeThatStaysAwayAreGivenUpAndCounted() {
        new ClusterClient(world.box("n2").node, 0, "plain").connect(100, 0).subscribe("t", 1);
        world.settle();
        world.links.cut("n1", "n2");
        world.settle();
        publish(1, 3);
        world.pass(31_000);
        publish(1, 2);
        assertThat(world.box("n1").dropped(DropReason.PEER_LOST)).isEqualTo(5);
        assertThat(world.box("n1").open()).isZero();
        assertThat(publisher.answers()).hasSize(5);
    }

    @Test
    void aPeerThatTakesNoMoreIsPassedOver() {
        ClusterClient first = worker("n2", "first", 1);
        ClusterClient second = worker("n3", "second", 1);
        world.links.hold("n1", "n2");
        world.links.bound(2);
        for (int i = 0; i < 10; i++) {
            publisher.publish("t", 1, String.valueOf(sent++));
            world.settle();
        }
        assertThat(second.news()).hasSize(8);
        world.links.bound(Integer.MAX_VALUE);
        world.links.release("n1", "n2");
        world.pass(500);
        assertThat(first.news()).hasSize(2);
        publish(1, 10);
        assertThat(first.news()).isNotEmpty();
        assertThat(uncertain()).isZero();
    }

    @Test
    void whoWasNotAnsweredAsksAgainAndIsAnsweredAsBefore() {
        ClusterClient first = worker("n2", "first", 2);
        ClusterClient plain = world.box("n2").client(1, "plain").subscribe("t", 1);
        world.settle();
        world.links.lose(frame -> frame instanceof Frame.Answer);
        publish(2, 1);
        world.links.lose(null);
        world.pass(5_000);
        assertThat(first.news()).containsExactly("0");
        assertThat(plain.news()).containsExactly("0");
        assertThat(world.box("n1").open()).isZero();
        assertThat(world.box("n2").total(Counter.CLUSTER_REPEATED)).isEqualTo(2);
        assertThat(uncertain()).isZero();
    }

    @Test
    void roomIsBelievedAfterTheRegistryWasToldAnew() {
        ClusterClient stuck = stuck("n2", "stuck", 3);
        world.box("n2").registry.expireLease();
        world.settle();
        world.pass(1_000);
        publish(1, 10);
        assertThat(stuck.news()).hasSize(3);
        stuck.unstuck();
        world.settle();
        assertThat(stuck.news()).hasSize(7);
        publish(1, 10);
        assertThat(stuck.news()).hasSize(10);
    }

    @Test
    void aWorkerWhoseRoomWasLostOnTheWayIsTriedAfterAWhile() {
        ClusterClient stuck = stuck("n2", "stuck", 3);
        publish(1, 10);
        assertThat(stuck.news()).hasSize(3);
        world.links.lose(frame -> frame instanceof Frame.CreditUpdate);
        stuck.unstuck();
        world.pass(1_000);
        world.links.lose(null);
        assertThat(stuck.news()).isEmpty();
        world.pass(12_000);
        assertThat(stuck.news()).hasSize(7);
    }
}
