package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What becomes of a job that a worker has while the leader of its partition moves. */
class HandedOverJobsTest {
    private final StreamCluster world = new StreamCluster();

    private StreamClient busyWorker(GroupType type, long ackTimeout) {
        world.declare(type, 1, StreamWorld.policy(ackTimeout, 5));
        moveLeadersTo("n1");
        StreamClient worker = world.at("n3").worker("a", 1);
        world.publish(2, "k");
        assertThat(worker.payloads()).containsExactly("k:0");
        return worker;
    }

    /** No time passes. */
    private void moveLeadersTo(String node) {
        for (int slot = 0; slot < StreamCluster.NAMES.size(); slot++) {
            world.slots.transfer(slot, node);
        }
        world.settle();
    }

    @ParameterizedTest
    @EnumSource
    void publishesDoNotWaitForItAndItIsNotRepeated(GroupType type) {
        StreamClient worker = busyWorker(type, 0);
        moveLeadersTo("n2");
        world.publish(1, "k");
        assertThat(world.streamStatus().partitions()).allMatch(each -> "n2".equals(each.leader()));
        assertThat(world.status().partitions()).allMatch(each -> each.inFlight() == 1);
        world.pass(60_000);
        moveLeadersTo("n1");
        worker.work();
        world.pass(500);
        assertThat(worker.payloads()).containsExactly("k:0", "k:1", "k:2");
        assertThat(world.status().lag()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void itSurvivesTheStopOfItsFirstLeader(GroupType type) {
        StreamClient worker = busyWorker(type, 0);
        moveLeadersTo("n2");
        world.kill("n1");
        world.pass(5_000);
        world.start("n1");
        world.pass(1_000);
        moveLeadersTo("n1");
        worker.work();
        world.pass(500);
        assertThat(worker.payloads()).containsExactly("k:0", "k:1");
    }

    @Test
    void itsWorkerCanGiveItUp() {
        StreamClient worker = busyWorker(GroupType.KEY_SHARED, 0);
        moveLeadersTo("n2");
        worker.reject(worker.seen.getFirst(), "dead no such meter");
        worker.work();
        world.pass(500);
        assertThat(worker.payloads()).containsExactly("k:0", "k:1");
        assertThat(world.deadLetters()).map(StreamWorld::payload).containsExactly("k:0");
    }

    @Test
    void aDeadLetterThatIsOnItsWayArrivesBeforeTheMove() {
        StreamClient worker = busyWorker(GroupType.KEY_SHARED, 0);
        world.slots.quorum(false);
        worker.reject(worker.seen.getFirst(), "dead");
        world.settle();
        moveLeadersTo("n2");
        world.slots.quorum(true);
        worker.work();
        world.pass(500);
        assertThat(worker.payloads()).containsExactly("k:0", "k:1");
        assertThat(world.deadLetters()).hasSize(1);
    }

    @Test
    void itsRetryWaitsAsLongAsItsWorkerAsks() {
        StreamClient worker = busyWorker(GroupType.KEY_SHARED, 0);
        moveLeadersTo("n2");
        worker.reject(worker.seen.getFirst(), "retry 10s");
        worker.work();
        world.pass(9_000);
        assertThat(worker.seen).hasSize(1);
        world.pass(2_000);
        assertThat(worker.payloads()).containsExactly("k:0", "k:0", "k:1");
        assertThat(worker.seen).map(Seen::attempt).containsExactly(1, 2, 1);
    }

    @Test
    void itStillTimesOut() {
        StreamClient worker = busyWorker(GroupType.SHARED, 2_000);
        moveLeadersTo("n2");
        StreamClient other = world.worker("b");
        world.await(() -> other.payloads().contains("k:0"));
        assertThat(other.seen.getLast().attempt()).isEqualTo(2);
        assertThat(world.status().count(GroupCounter.TIMED_OUT)).isOne();
        assertThat(worker.payloads()).containsExactly("k:0");
    }

    @ParameterizedTest
    @EnumSource
    void itGoesToAnotherWorkerWhenTheNodeOfItsWorkerDies(GroupType type) {
        busyWorker(type, 0);
        moveLeadersTo("n2");
        world.kill("n3");
        world.pass(5_000);
        StreamClient other = world.at("n1").worker("b");
        world.await(() -> other.seen.size() == 2);
        assertThat(other.payloads()).containsExactly("k:0", "k:1");
    }

    @Test
    void aSeekRepeatsIt() {
        StreamClient worker = busyWorker(GroupType.KEY_SHARED, 0);
        moveLeadersTo("n2");
        world.seek(Position.EARLIEST);
        worker.work();
        world.pass(500);
        assertThat(worker.payloads()).containsExactly("k:0", "k:0", "k:1");
    }

    @Test
    void afterACrashAKeyIsRepeatedInItsOrder() {
        StreamClient worker = busyWorker(GroupType.KEY_SHARED, 0);
        worker.answer(worker.seen.getFirst(), true);
        world.settle();
        world.kill("n1");
        world.electEverywhere("n2");
        world.pass(5_000);
        worker.work();
        world.pass(500);
        assertThat(worker.payloads()).containsExactly("k:0", "k:1", "k:0", "k:1");
    }
}
