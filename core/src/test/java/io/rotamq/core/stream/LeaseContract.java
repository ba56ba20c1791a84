package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.KeyAffinity;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Disconnect;
import io.rotamq.mqtt.ReasonCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What becomes of the jobs of a worker that has a lease, of 15 seconds, on any broker. */
abstract class LeaseContract<W extends StreamWorld> {
    final W world;
    private final List<LeaseClient> workers = new ArrayList<>();

    LeaseContract(W world) {
        this.world = world;
    }

    static GroupOptions options(long ackTimeout) {
        return StreamWorld.policy(ackTimeout, 3).with(GroupOption.AFFINITY, KeyAffinity.NONE);
    }

    void declare(GroupType type) {
        world.declare(
                type, 1, type == GroupType.KEY_SHARED ? options(0) : StreamWorld.policy(0, 3));
    }

    void setLease(long millis) {
        world.change(catalog -> {
            StreamDefinition stream = catalog.get(StreamWorld.STREAM);
            return catalog.with(
                    stream.with(
                            stream.groups()
                                    .getFirst()
                                    .withOptions(options(0).with(GroupOption.LEASE, millis))));
        });
    }

    LeaseClient worker(String id, int slots) {
        LeaseClient worker = new LeaseClient(world, id, "process" + workers.size(), slots);
        workers.add(worker);
        worker.connect();
        pass(500);
        return worker;
    }

    /** It runs {@code k:0}, behind which {@code k:1} waits. */
    LeaseClient busyWorker() {
        LeaseClient worker = worker("a", 1);
        world.publish(2, "k");
        pass(500);
        assertThat(worker.payloads()).containsExactly("k:0");
        return worker;
    }

    /** With heartbeats. */
    void pass(long millis) {
        for (long left = millis; left > 0; left -= 500) {
            workers.forEach(LeaseClient::beat);
            world.pass(Math.min(500, left));
        }
    }

    void assertFinishesBothOnce(LeaseClient worker) {
        assertThat(worker.stopping).isEmpty();
        worker.end("k:0", "done");
        pass(1_000);
        worker.end("k:1", "done");
        pass(1_000);
        assertThat(worker.payloads()).containsExactly("k:0", "k:1");
        assertThat(worker.unsaved()).isZero();
        assertThat(world.status().lag()).isZero();
    }

    @Test
    void theAnswerLeavesAFifthOfTheLeaseForHandlersToStop() {
        declare(GroupType.KEY_SHARED);
        assertThat(worker("a", 1).answer)
                .contains("lease 15000", "stop-after 12000", "group-order key");
    }

    @ParameterizedTest
    @EnumSource
    void aJobGoesOnThroughThreeResetsAndLosesNoAttempt(GroupType type) {
        declare(type);
        LeaseClient worker = busyWorker();
        for (int i = 0; i < 3; i++) {
            worker.cut();
            pass(5_000);
            worker.connect();
            pass(1_000);
        }
        assertThat(world.status().failing().count()).isZero();
        assertFinishesBothOnce(worker);
    }

    @ParameterizedTest
    @EnumSource
    void aJobGoesOnWhenItsConnectionSubscribesAgain(GroupType type) {
        declare(type);
        LeaseClient worker = busyWorker();
        subscribeAgain(worker);
        subscribeAgain(worker);
        assertThat(worker.answer).doesNotContain("revoked");
        worker.cut();
        pass(5_000);
        worker.connect();
        pass(20_000);
        assertFinishesBothOnce(worker);
    }

    @Test
    void aJobKeepsItsSlotWhenItsConnectionSubscribesAgain() {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = busyWorker();
        subscribeAgain(worker);
        world.publish(1, "other");
        pass(2_000);
        assertThat(worker.payloads()).containsExactly("k:0");
        worker.end("k:0", "done");
        pass(1_000);
        assertThat(worker.runningPayloads()).hasSize(1);
    }

    void subscribeAgain(LeaseClient worker) {
        worker.connection.unsubscribe();
        pass(2_000);
        worker.connection.subscribe(StreamWorld.GROUP, 1);
        pass(20_000);
    }

    @Test
    void theKeyOfAWorkerThatIsAwayWaitsUntilItsLeaseEnds() {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = busyWorker();
        LeaseClient other = worker("b", 1);
        worker.cut();
        pass(14_000);
        assertThat(other.seen).isEmpty();
        assertThat(world.status().jobs().away())
                .singleElement()
                .satisfies(away -> {
                    assertThat(away.clientId()).isEqualTo("a");
                    assertThat(away.jobs()).isOne();
                    assertThat(away.millisLeft()).isBetween(1L, 1_000L);
                });
        pass(2_000);
        assertThat(world.status().jobs().away()).isEmpty();
        assertThat(other.seen).map(Seen::attempt).containsExactly(2);
        worker.connect();
        pass(500);
        assertThat(worker.stopping).hasSize(1);
        assertThat(other.stopping).isEmpty();
    }

    @Test
    void aResultCountsAfterTheLeaseIfNoOtherWorkerHasTheJob() {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = busyWorker();
        worker.cut();
        worker.end("k:0", "done");
        pass(20_000);
        worker.connect();
        pass(1_000);
        assertThat(worker.payloads()).containsExactly("k:0", "k:1");
    }

    @Test
    void aJobThatTheClaimDoesNotNameComesAgainAsTheSameAttempt() {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = busyWorker();
        worker.cut();
        worker.running.clear();
        worker.connect();
        pass(500);
        assertThat(worker.seen).map(Seen::attempt).containsExactly(1, 1);
    }

    @Test
    void aNewProcessWithTheSameClientIdentifierFreesTheJobs() {
        declare(GroupType.KEY_SHARED);
        busyWorker().cut();
        LeaseClient successor = worker("a", 1);
        pass(1_000);
        assertThat(successor.payloads()).containsExactly("k:0");
    }

    @Test
    void anotherWorkerCannotSettleTheJob() {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = busyWorker();
        worker.cut();
        LeaseClient other = new LeaseClient(world, "b", "other", 1);
        other.running.putAll(worker.running);
        other.end("k:0", "done");
        other.connect();
        pass(1_000);
        assertThat(world.status().lag()).isEqualTo(2);
    }

    @Test
    void aDisconnectEndsTheLeaseAtOnce() {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = busyWorker();
        LeaseClient other = worker("b", 1);
        Objects.requireNonNull(worker.connection)
                .toBroker(new Disconnect(ReasonCode.SUCCESS, -1, Details.NONE, null));
        pass(1_000);
        assertThat(other.payloads()).containsExactly("k:0");
    }

    @Test
    void withoutALeaseTheJobGoesOnWhenTheConnectionEnds() {
        world.declare(GroupType.KEY_SHARED, 1, options(0).with(GroupOption.LEASE, 0L));
        LeaseClient worker = busyWorker();
        LeaseClient other = worker("b", 1);
        pass(20_000);
        assertThat(other.seen).isEmpty();
        worker.cut();
        pass(1_000);
        assertThat(other.payloads()).containsExactly("k:0");
    }

    @Test
    void theLeaseAloneTakesNoJobFromALiveConnection() {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = busyWorker();
        world.pass(40_000);
        pass(500);
        assertFinishesBothOnce(worker);
    }

    @Test
    void heartbeatsExtendTheDeadline() {
        world.declare(GroupType.KEY_SHARED, 1, options(2_000));
        LeaseClient worker = busyWorker();
        pass(10_000);
        assertFinishesBothOnce(worker);
    }

    @Test
    void theJobOfAFrozenWorkerWaitsForItsLeaseAlthoughItsDeadlineIsShorter() {
        world.declare(GroupType.KEY_SHARED, 1, options(10_000));
        LeaseClient worker = busyWorker();
        LeaseClient other = worker("b", 1);
        StreamClient frozen = Objects.requireNonNull(worker.connection);
        worker.connection = null;
        pass(14_000);
        assertThat(frozen.isClosed()).isTrue();
        assertThat(other.seen).isEmpty();
        pass(3_000);
        assertThat(other.payloads()).containsExactly("k:0");
        assertThat(world.status().count(GroupCounter.TIMED_OUT)).isOne();
    }

    @Test
    void aHandlerThatHangsKeepsItsKeyAndItsSlot() {
        world.declare(GroupType.KEY_SHARED, 1, options(2_000));
        LeaseClient worker = busyWorker();
        worker.stopping.addAll(worker.running.keySet());
        pass(5_000);
        assertThat(worker.values("stop")).hasSize(1);
        worker.cut();
        worker.connect();
        LeaseClient other = worker("b", 1);
        world.publish(1, "other");
        pass(5_000);
        assertThat(other.payloads()).containsExactly("other:0");
        other.finishAll();
        worker.end("k:0", "return");
        pass(2_000);
        assertThat(other.payloads()).containsExactly("other:0", "k:0");
        assertThat(world.status().count(GroupCounter.TIMED_OUT)).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "KEY_SHARED"})
    void theJobsOfADeadWorkerRunTogetherAfterOneDeathAndApartAfterTwo(GroupType type) {
        GroupOptions policy = StreamWorld.policy(0, 10);
        world.declare(
                type,
                1,
                type == GroupType.SHARED
                        ? policy
                        : policy.with(GroupOption.AFFINITY, KeyAffinity.NONE));
        LeaseClient first = worker("a", 8);
        world.publish(1, StreamWorld.keys(8));
        LeaseClient second = worker("b", 8);
        first.cut();
        pass(17_000);
        assertThat(second.running).hasSize(8);

        LeaseClient third = worker("c", 8);
        LeaseClient fourth = worker("d", 8);
        second.cut();
        pass(18_000);
        assertThat(third.running).hasSize(1);
        assertThat(fourth.running).hasSize(1);
        assertThat(world.status().inFlight()).isEqualTo(2);
        world.publish(1, "innocent");
        pass(500);
        assertThat(world.status().inFlight()).isEqualTo(3);
        for (int i = 0; i < 8; i++) {
            third.finishAll();
            pass(500);
        }
        fourth.finishAll();
        assertThat(world.status().lag()).isZero();
    }

    @Test
    void aJobWhoseArrivalKeepsEndingTheConnectionIsGivenUp() {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = busyWorker();
        for (int i = 0; i < 10 && !worker.payloads().contains("k:1"); i++) {
            worker.cut();
            worker.running.clear();
            worker.connect();
            pass(5_000);
        }
        assertThat(worker.runningPayloads()).containsExactly("k:1");
    }

    @Test
    void aRetryDoesNotWaitLongForAnotherWorker() {
        declare(GroupType.KEY_SHARED);
        busyWorker();
        LeaseClient idle = worker("b", 1);
        world.publish(1, "other");
        idle.end("other:0", "retry 1ms");
        pass(2_000);
        assertThat(idle.seen).hasSize(1);
        pass(4_000);
        assertThat(idle.payloads()).containsExactly("other:0", "other:0");
    }

    @Test
    void theLeaseGoesOnWhenTheGroupMovesToAnotherStream() {
        world.declare(ChangingGroup.ownStream(2, options(0)));
        LeaseClient worker = busyWorker();
        ChangingGroup.change(world, "orders/#", new RoutingKey.TopicLevel(2), 3);
        world.publish(1, "k");
        worker.cut();
        worker.connect();
        for (int i = 0; i < 3; i++) {
            pass(4_000);
            assertThat(worker.stopping).isEmpty();
            worker.end("k:" + i, "done");
        }
        pass(2_000);
        assertThat(worker.payloads()).containsExactly("k:0", "k:1", "k:2");
        assertThat(worker.unsaved()).isZero();
    }

    @Test
    void aLongerLeaseThatWasPromisedOutlastsAChangeOfTheOption() {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = busyWorker();
        LeaseClient other = worker("b", 1);
        setLease(2_000);
        pass(1_000);
        assertThat(worker.answer).contains("lease 2000");
        worker.cut();
        pass(11_000);
        assertThat(other.seen).isEmpty();
        pass(4_000);
        assertThat(other.seen).hasSize(1);
    }

    /** Its network is frozen, so it runs its job for 12 seconds after its last heartbeat. */
    @ParameterizedTest
    @CsvSource({"2000, false", "2000, true", "0, false", "0, true"})
    void aShorterLeaseDoesNotApplyToAWorkerThatHasNotHeardOfIt(long lease, boolean crash) {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = busyWorker();
        StreamClient frozen = Objects.requireNonNull(worker.connection);
        worker.connection = null;
        setLease(lease);
        pass(3_000);
        if (crash) {
            world.crash();
        } else {
            frozen.kill();
        }
        LeaseClient other = worker("b", 1);
        pass(9_000);
        assertThat(other.seen).isEmpty();
        pass(8_000);
        assertThat(other.payloads()).containsExactly("k:0");
    }

    @Test
    void aShorterLeaseIsStoredOnceTheLongerOneHasPassed() {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = busyWorker();
        setLease(2_000);
        pass(16_000);
        worker.connection = null;
        world.crash();
        LeaseClient other = worker("b", 1);
        pass(3_000);
        assertThat(other.payloads()).containsExactly("k:0");
    }

    @Test
    void aWorkerThatIsLeavingGetsNoFurtherJob() {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = busyWorker();
        worker.leaving = true;
        LeaseClient other = worker("b", 1);
        worker.finishAll();
        pass(500);
        assertThat(worker.payloads()).containsExactly("k:0");
        assertThat(other.payloads()).containsExactly("k:1");
    }

    @Test
    void aSeekStopsTheJobBeforeItIsRepeated() {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = busyWorker();
        LeaseClient other = worker("b", 1);
        worker.leaving = true;
        world.seek(Position.EARLIEST);
        pass(3_000);
        assertThat(worker.stopping).hasSize(1);
        assertThat(other.seen).isEmpty();
        worker.end("k:0", "done");
        pass(1_000);
        assertThat(other.payloads()).containsExactly("k:0");
    }

    /** Its worker may not have heard that it is to stop. */
    @Test
    void aJobThatASeekStopsKeepsItsKeyWhenItsConnectionEnds() {
        declare(GroupType.KEY_SHARED);
        LeaseClient worker = busyWorker();
        LeaseClient other = worker("b", 1);
        world.seek(Position.EARLIEST);
        pass(500);
        worker.cut();
        pass(12_000);
        assertThat(other.seen).isEmpty();
        pass(4_000);
        assertThat(other.payloads()).containsExactly("k:0");
    }

    @Test
    void theJobsBehindAFailedOneAreRecalledAndFollowItAgain() {
        declare(GroupType.FAILOVER);
        LeaseClient worker = worker("a", 3);
        world.publish(4, "k");
        pass(500);
        worker.end("k:0", "retry 1ms");
        pass(1_000);
        assertThat(worker.values("recall")).hasSize(2);
        assertThat(worker.seen).hasSize(3);
        worker.end("k:2", "return");
        worker.end("k:1", "return");
        pass(500);
        assertThat(worker.runningPayloads()).containsExactly("k:0", "k:1", "k:2");
    }
}
