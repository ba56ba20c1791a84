package io.rotamq.core.stream;

import static io.rotamq.core.stream.StreamWorld.keys;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Publishing and consuming on three simulated nodes, through changes of leader. */
class ClusterStreamsTest {
    private final StreamCluster world = new StreamCluster();

    @Test
    void refusesAfterABoundedWaitWithoutAMajority() {
        world.declare(GroupType.SHARED, 1);
        StreamClient publisher = world.connect("p", 1, 0);
        world.slots.quorum(false);
        publisher.publish("orders/k", "k:0", 1, -1);
        world.pass(9_000);
        assertThat(publisher.unconfirmed).hasSize(1);
        world.pass(1_500);
        assertThat(publisher.refused).containsExactly("k:0");

        world.slots.quorum(true);
        world.pass(1_000);
        publisher.publish("orders/k", "k:1", 1, -1);
        world.settle();
        assertThat(publisher.confirmed).containsExactly("k:1");
    }

    @Test
    void aRefusalTakesItsSuccessorsAlongAndRepeatsReachNoLiveSubscriber() {
        world.declare(GroupType.SHARED, 1);
        world.electEverywhere("n3");
        world.slots.tellDeposed();
        StreamClient client = world.at("n1").connect("p", 10, 0);
        client.subscribe("orders/#", 1);
        world.isolate("n3");
        client.publish("orders/k", "k:0", 1, -1);
        world.pass(5_000);
        client.publish("orders/k", "k:1", 1, -1);
        world.pass(7_000);
        client.publish("orders/k", "k:0", 1, -1);
        world.settle();
        assertThat(client.refused).containsExactly("k:0", "k:1", "k:0");
        assertThat(client.payloads()).containsExactly("k:0", "k:1");
    }

    @Test
    void boundsAndCountsQos0MessagesThatAwaitALeader() {
        world.declare(GroupType.SHARED, 1);
        StreamClient publisher = world.connect("p", 1, 0);
        world.slots.quorum(false);
        IntStream.range(0, 30)
                .forEach(_ -> publisher.publish("orders/k", "x".repeat(100_000), 0, -1));
        world.settle();
        assertThat(publisher.node.dropped(DropReason.STORAGE)).isEqualTo(19);
        world.pass(11_000);
        assertThat(publisher.node.dropped(DropReason.STORAGE)).isEqualTo(30);
    }

    @Test
    void aNewLeaderWaitsOnlyForTheKeysThatAreStillInFlight() {
        world.declare(GroupType.KEY_SHARED, 3);
        StreamClient worker =
                world.worker("a", 10)
                        .work(seen -> seen.key().equals("held") ? Answer.NONE : Answer.ACK);
        world.publish(2, "held");

        world.electEverywhere("n3");
        world.publish(1, keys(30));
        world.pass(500);
        assertThat(worker.payloads()).hasSize(31).doesNotHaveDuplicates();

        assertThat(worker.work().payloads()).endsWith("held:1");
    }

    @Test
    void disconnectsAWorkerThatHangsThroughAChangeOfLeader() {
        world.declare(GroupType.FAILOVER, 1);
        StreamClient hung = world.worker("a", 1);
        StreamClient standby = world.worker("b");
        world.publish(2, "k");
        world.electEverywhere("n3");
        world.pass(4_000);
        assertThat(standby.seen).isEmpty();
        world.pass(2_000);
        assertThat(hung.isClosed()).isTrue();
        assertThat(standby.payloads()).containsExactly("k:0", "k:1");
    }

    @Test
    void keepsAWorkerThatAnswersOnlyOtherLeaders() {
        world.declare(GroupType.KEY_SHARED, 3);
        StreamClient worker = world.worker("a");
        world.publish(1, keys(30));
        Seen first = worker.seen.getFirst();
        String other =
                worker.seen.stream()
                        .filter(each -> each.partition() != first.partition())
                        .findFirst()
                        .orElseThrow()
                        .key();
        worker.work(seen ->
                seen.key().equals(first.key()) && seen.attempt() == 1 ? Answer.NONE : Answer.ACK);
        world.publish(1, first.key());
        world.publish(1, other);
        world.pass(6_000);
        assertThat(worker.isClosed()).isFalse();
        assertThat(world.status().count(GroupCounter.TIMED_OUT)).isOne();
    }

    @Test
    void anOrderlyChangeOfLeaderRepeatsNothing() {
        world.declare(GroupType.SHARED, 3);
        StreamClient worker = world.worker("a", 10);
        world.publish(2, keys(30));
        IntStream.range(0, 3).forEach(slot -> world.slots.transfer(slot, "n2"));
        world.pass(300);
        worker.work();
        world.pass(1_000);
        assertThat(worker.payloads()).hasSize(60).doesNotHaveDuplicates();
        assertThat(world.streamStatus().partitions()).allMatch(each -> "n2".equals(each.leader()));
    }

    @Test
    void aSlowWorkerServesAllLeadersInTurn() {
        world.declare(GroupType.SHARED, 3);
        world.publish(5, keys(30));
        StreamClient slow =
                world.worker("a", 1)
                        .work(seen -> world.now - seen.time() >= 3_000 ? Answer.ACK : Answer.NONE);
        world.await(() -> slow.seen.size() == 9);
        assertThat(
                        slow.seen.stream()
                                .collect(
                                        Collectors.groupingBy(
                                                Seen::partition, Collectors.counting()))
                                .values())
                .containsExactly(3L, 3L, 3L);
        assertThat(world.status().count(GroupCounter.TIMED_OUT)).isZero();
    }

    @Test
    void failoverKeepsItsAssignmentWhenLeadersChange() {
        world.declare(GroupType.FAILOVER, 8);
        List.of("a", "b", "c", "d").stream().map(world::worker).toList().get(1).kill();
        List<String> before = activeWorkers();
        world.kill("n2");
        world.start("n2");
        world.pass(2_000);
        world.electEverywhere("n2");
        world.pass(500);
        assertThat(activeWorkers()).hasSize(8).isEqualTo(before);
    }

    private List<String> activeWorkers() {
        return world.status().partitions().stream()
                .map(GroupStatus.Progress::activeWorker)
                .toList();
    }

    @Test
    void aCrashOfAllNodesRepeatsOnlyUnacknowledgedMessages() {
        world.declare(GroupType.SHARED, 3);
        world.worker("a", 100).work(seen -> seen.sequence() % 3 == 0 ? Answer.NONE : Answer.ACK);
        world.publish(9, keys(20));
        world.pass(1_000);
        world.crash();
        assertThat(world.worker("b").seen).hasSize(60).allMatch(seen -> seen.sequence() % 3 == 0);
    }

    @Test
    void aBacklogOnAnotherNodeComesFirst() {
        world.at("n1").connect("a", 5, 3_600).subscribe(StreamWorld.GROUP, 1);
        world.clients.getLast().kill();
        world.publish(3, "k");
        world.declare(GroupType.KEY_SHARED, 3);
        world.publish(1, "k");
        world.pass(200);
        StreamClient worker = world.at("n3").worker("b", 10);
        world.pass(1_000);
        assertThat(worker.seen).as("one at a time, by the subscription's type").hasSize(1);
        worker.work();
        world.pass(500);
        assertThat(worker.payloads()).containsExactly("k:0", "k:1", "k:2", "k:3");
    }

    @Test
    void retentionLimitsTheWholeStream() {
        world.declare(StreamWorld.stream(3, new Retention(0, 0, 30, false)));
        world.publish(3, keys(60));
        world.pass(3_000);
        assertThat(world.streamStatus().messages()).isEqualTo(30);
    }

    @Test
    void statusNamesALostNodeAndSeekMovesNothing() {
        world.declare(GroupType.SHARED, 3);
        world.worker("a");
        world.publish(1, keys(30));
        world.kill("n3");
        assertThatThrownBy(() -> world.seek(Position.EARLIEST))
                .hasMessageContaining("no reachable leader");
        world.pass(5_000);
        assertThat(world.streamStatus().unreachable()).containsExactly("n3");
        assertThat(world.streamStatus().unavailablePartitions()).hasSize(1);
        assertThat(world.clients.getFirst().seen).hasSize(30);
    }
}
