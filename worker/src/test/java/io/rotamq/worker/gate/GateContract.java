package io.rotamq.worker.gate;

import static io.rotamq.worker.gate.Outcome.COMMITTED;
import static io.rotamq.worker.gate.Outcome.CONFLICT;
import static io.rotamq.worker.gate.Outcome.DEAD_LETTERED;
import static io.rotamq.worker.gate.Outcome.DEFERRED;
import static io.rotamq.worker.gate.Outcome.DUPLICATE;
import static io.rotamq.worker.gate.Outcome.PARKED;
import static io.rotamq.worker.gate.Outcome.STALE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.event.StreamPosition;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.CheckpointStore;
import io.rotamq.worker.store.DeadLetter;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.store.Transaction;
import io.rotamq.worker.testkit.CapturedLog;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The gate's behaviour on every checkpoint store. */
abstract class GateContract<T extends Transaction> {
    static final DeviceKey A = new DeviceKey("A", 0);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    CheckpointStore<T> store;
    private final List<Event> applied = new CopyOnWriteArrayList<>();
    private Instant now = Instant.ofEpochSecond(1_000_000);

    GateBuilder<T> from(Bootstrap bootstrap) {
        return Gate.ordered(store, bootstrap).clock(() -> now);
    }

    GateBuilder<T> fromOne() {
        return from(Bootstrap.startAt(1));
    }

    private Gate<T> recording(GateBuilder<T> builder) {
        return builder.build((event, tx) -> applied.add(event));
    }

    static Event a(long sequence) {
        return Event.of("A", sequence, "payload");
    }

    static List<Outcome> offer(Gate<?> gate, long... sequences) {
        return LongStream.of(sequences).mapToObj(sequence -> gate.offer(a(sequence))).toList();
    }

    private void assertApplied(long... sequences) {
        assertThat(applied.stream().mapToLong(Event::sequence).toArray()).isEqualTo(sequences);
    }

    private void timeOut(Gate<T> gate) {
        now = now.plus(TIMEOUT);
        gate.sweep();
    }

    private String stopReason() {
        return store.checkpoint(A).orElseThrow().stopReason();
    }

    @Test
    void startsAtTheSnapshotAndThenFollowsTheCheckpoint() {
        assertThat(offer(recording(from(Bootstrap.snapshot(Map.of(A, 40L)))), 41, 1, 40))
                .containsExactly(PARKED, STALE, COMMITTED);
        assertThat(offer(recording(fromOne()), 1, 41, 42))
                .containsExactly(STALE, DUPLICATE, COMMITTED);
        assertApplied(40, 41, 42);
    }

    @Test
    void neverTakesTheStartFromALiveRecord() {
        var gate =
                recording(from(Bootstrap.snapshot(Map.of())).onGap(TIMEOUT, GapProcedure.reset()));
        assertThat(offer(gate, 0, 1, 2)).containsOnly(PARKED);
        timeOut(gate);
        assertThat(stopReason()).contains("bootstrap has no sequence");
        gate.resume(A, 1);
        gate.sweep();
        assertApplied(1, 2);
        assertThat(gate.count(STALE)).isOne();
    }

    @Test
    void eachGenerationHasItsOwnSequence() {
        var gate = recording(fromOne());
        offer(gate, 1, 3);
        gate.offer(Event.of("A", 1, 1, a(1).message()));
        offer(gate, 2);
        assertThat(applied)
                .extracting(Event::id)
                .containsExactly("A/0/1", "A/1/1", "A/0/2", "A/0/3");
    }

    @Test
    void tellsDuplicatesFromConflictsAmongCommittedAndParkedRecords() {
        var gate = recording(fromOne());
        assertThat(offer(gate, 1, 3, 1, 3))
                .containsExactly(COMMITTED, PARKED, DUPLICATE, DUPLICATE);
        assertThat(gate.offer(Event.of("A", 1, "other"))).isEqualTo(CONFLICT);
        assertThat(gate.offer(Event.of("A", 3, "other"))).isEqualTo(CONFLICT);
        offer(gate, 2);
        assertThat(applied).containsExactly(a(1), a(2), a(3));
        assertThat(store.deadLetters(9))
                .extracting(DeadLetter::reason)
                .containsExactly("conflict with A/0/1", "conflict with A/0/3");
        store.deleteDeadLetter(store.deadLetters(1).get(0).id());
        assertThat(store.deadLetters(9)).hasSize(1);
    }

    @Test
    void comparesTheFirstFourAndTheLastSixteenPayloads() {
        var gate = recording(fromOne());
        send(gate, "p", 1, 21);
        assertThat(offer(gate, 5, 6)).containsExactly(DUPLICATE, CONFLICT);
        assertThat(send(gate, "p", 1, 4)).containsOnly(DUPLICATE);
        assertThat(offer(gate, 4)).containsExactly(CONFLICT);
    }

    private static List<Outcome> send(Gate<?> gate, String payload, long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(i -> gate.offer(Event.of("A", i, payload + i)))
                .toList();
    }

    @Test
    void aRebootWithoutAGenerationIsReportedOnceAndDiscardsNothing() {
        var gate = recording(fromOne());
        send(gate, "old", 1, 100);
        try (CapturedLog log = new CapturedLog()) {
            assertThat(send(gate, "new", 1, 100)).containsOnly(CONFLICT);
            assertThat(send(gate, "new", 101, 120)).containsOnly(COMMITTED);
            assertThat(log.lines)
                    .singleElement()
                    .asString()
                    .contains("Probable reboot of device A/0");
        }
        assertThat(store.deadLetters(999)).hasSize(100);
        assertThat(gate.count(GateCounter.REBOOTS)).isOne();
        assertThat(send(gate, "new", 50, 50)).as("the suspicion has ended").containsOnly(DUPLICATE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRebootCanStartANewGeneration(boolean latestState) {
        var gate =
                recording(
                        (latestState ? Gate.latestState(store) : fromOne())
                                .onReboot(RebootPolicy.NEW_GENERATION));
        assertThat(send(gate, "old", 1, 30)).containsOnly(COMMITTED);
        assertThat(send(gate, "new", 1, 40)).containsOnly(COMMITTED);
        assertThat(send(gate, "new", 1, 40)).containsOnly(DUPLICATE);
        assertThat(send(gate, "third", 1, 2)).containsOnly(COMMITTED);
        assertThat(applied)
                .extracting(Event::id)
                .hasSize(72)
                .doesNotHaveDuplicates()
                .endsWith("A/1/40", "A/2/1", "A/2/2");
        assertThat(gate.count(GateCounter.REBOOTS)).isEqualTo(2);
    }

    @Test
    void recordsFromBeforeARebootAreNotAppliedInTheNewGeneration() {
        var gate = recording(fromOne().onReboot(RebootPolicy.NEW_GENERATION));
        send(gate, "old", 1, 30);
        assertThat(send(gate, "old", 32, 33)).containsOnly(PARKED);
        assertThat(send(gate, "old", 1, 1)).as("the same first payload").containsOnly(DUPLICATE);
        assertThat(send(gate, "new", 2, 3)).containsOnly(COMMITTED);
        assertThat(send(gate, "old", 1, 3)).containsExactly(STALE, DUPLICATE, DUPLICATE);
        assertThat(send(gate, "old", 14, 15)).containsExactly(CONFLICT, DUPLICATE);
        assertThat(send(gate, "new", 4, 35)).containsOnly(COMMITTED);
        assertThat(applied.subList(30, applied.size()))
                .hasSize(34)
                .allMatch(event -> event.text().startsWith("new"));
        assertThat(store.deadLetters(9))
                .extracting(letter -> letter.message().text())
                .containsExactly("old32", "old33", "old14");
    }

    @Test
    void aCheckpointWithoutFirstDigestsNoticesARebootAtItsLastSixteen() {
        var gate = recording(fromOne().onReboot(RebootPolicy.NEW_GENERATION));
        send(gate, "old", 1, 20);
        try (Lease<T> lease = store.acquire(List.of(A))) {
            byte[] shorter = Arrays.copyOf(lease.checkpoint(A).history(), 80);
            lease.commit(List.of(new Checkpoint(A, 21, shorter, 0, 0, null)));
        }
        assertThat(send(gate, "old", 19, 21)).containsExactly(DUPLICATE, DUPLICATE, COMMITTED);
        assertThat(send(gate, "new", 5, 6)).containsExactly(DUPLICATE, CONFLICT);
        assertThat(gate.count(GateCounter.REBOOTS)).isOne();
    }

    @Test
    void resumingAnUnknownDeviceIsAnErrorAndStoresNothing() {
        var gate = recording(fromOne());
        offer(gate, 1);
        for (DeviceKey mistyped : List.of(new DeviceKey("a", 0), new DeviceKey("A", 1))) {
            assertThatThrownBy(() -> gate.resume(mistyped)).hasMessageContaining("has no device");
            assertThatThrownBy(() -> gate.resume(mistyped, 5))
                    .hasMessageContaining("has no device");
            assertThat(store.checkpoint(mistyped)).isEmpty();
        }
    }

    private static List<Outcome> at(Gate<?> gate, String stream, long... offsets) {
        return LongStream.of(offsets)
                .mapToObj(offset ->
                        gate.offer(
                                new StreamPosition(stream, 0, offset, "A").event(a(0).message())))
                .toList();
    }

    @Test
    void aGateByPositionAppliesEachOffsetOfEachStreamOnce() {
        var gate = recording(Gate.streamPosition(store));
        assertThat(at(gate, "first", 0, 9, 0, 9, 12))
                .containsExactly(COMMITTED, COMMITTED, DUPLICATE, DUPLICATE, COMMITTED);
        assertThat(at(gate, "recreated", 0, 3)).containsOnly(COMMITTED);
        assertThat(
                        gate.offer(
                                new StreamPosition("first", 0, 9, "A")
                                        .event(Event.of("A", 0, "other").message())))
                .isEqualTo(CONFLICT);
        assertApplied(0, 9, 12, 0, 3);
    }

    @Test
    void aGateByPositionSkipsAReplayButLosesNoOvertakenRecord() {
        var gate = recording(Gate.streamPosition(store));
        long[] offsets = LongStream.range(1, 81).map(i -> 2 * i).toArray();
        at(gate, "s", offsets);
        assertThat(at(gate, "s", offsets)).containsOnly(DUPLICATE);
        try (CapturedLog log = new CapturedLog()) {
            assertThat(at(gate, "s", 157, 157, 3, 3))
                    .containsExactly(COMMITTED, DUPLICATE, COMMITTED, DUPLICATE);
            assertThat(log.lines).hasSize(1);
        }
        assertThat(gate.count(GateCounter.OUT_OF_ORDER)).isEqualTo(2);
    }

    @Test
    void followsTheDuplicateAndConflictPolicies() {
        var gate =
                recording(
                        fromOne().onDuplicate(CopyPolicy.DEAD_LETTER).onConflict(CopyPolicy.STOP));
        offer(gate, 1, 1);
        gate.offer(Event.of("A", 1, "other"));
        assertThat(offer(gate, 2)).containsExactly(PARKED);
        assertThat(stopReason()).isEqualTo("conflict with A/0/1");
        assertThat(store.deadLetters(9)).hasSize(2);
    }

    @Test
    void aGapStopsOnlyItsDeviceUntilItIsResumed() {
        var gate = recording(fromOne());
        offer(gate, 3);
        gate.sweep();
        assertThat(store.stopped(9)).isEmpty();
        timeOut(gate);
        assertThat(store.stopped(9))
                .extracting(Checkpoint::stopReason)
                .containsExactly("records 1 to 2 are missing");
        assertThat(offer(gate, 1, 2)).containsOnly(PARKED);
        gate.offer(Event.of("B", 1, ""));
        gate.resume(A);
        gate.sweep();
        assertApplied(1, 1, 2, 3);
        assertThatThrownBy(() -> gate.resume(A, 2)).hasMessageContaining("would repeat effects");
    }

    @Test
    void aResetSkipsOneGapAndReportsIt() {
        List<Gap> gaps = new ArrayList<>();
        var gate =
                recording(
                        fromOne()
                                .onGap(TIMEOUT, GapProcedure.reset())
                                .listener(
                                        new GateListener() {
                                            @Override
                                            public void onGap(Gap gap) {
                                                gaps.add(gap);
                                                throw new IllegalStateException(
                                                        "a listener's failure changes nothing");
                                            }
                                        }));
        offer(gate, 1, 4, 5, 7);
        timeOut(gate);
        gate.sweep();
        assertThat(offer(gate, 2)).containsExactly(STALE);
        assertApplied(1, 4, 5);
        assertThat(gaps).containsExactly(new Gap(A, 2, 3));
    }

    @Test
    void reconciliationFillsTheGapOrStopsTheDevice() {
        var gate =
                recording(
                        fromOne()
                                .gapCapacity(1)
                                .onGap(
                                        TIMEOUT,
                                        GapProcedure.reconcile(gap -> List.of(a(2), a(1), a(1)))));
        offer(gate, 3);
        timeOut(gate);
        offer(gate, 5);
        timeOut(gate);
        assertApplied(1, 2, 3);
        assertThat(stopReason()).contains("4 to 4", "did not supply");
    }

    @Test
    void aFailedReconciliationStopsTheDevice() {
        var gate =
                recording(
                        fromOne()
                                .onGap(
                                        TIMEOUT,
                                        GapProcedure.reconcile(gap -> {
                                            throw new IOException("no\0archive");
                                        })));
        offer(gate, 2);
        timeOut(gate);
        assertThat(stopReason()).contains("reconciliation failed", "archive");
    }

    @Test
    void downtimeDoesNotCountTowardsAGapTimeout() {
        offer(recording(fromOne()), 2);
        now = now.plus(Duration.ofDays(1));
        var restarted = recording(fromOne());
        restarted.sweep();
        offer(restarted, 1);
        assertApplied(1, 2);
    }

    @Test
    void aFullBufferDefersWhileWaitingAndDeadLettersOnceStopped() {
        var gate = recording(fromOne().gapCapacity(2));
        assertThat(offer(gate, 2, 3, 4)).containsExactly(PARKED, PARKED, DEFERRED);
        timeOut(gate);
        assertThat(offer(gate, 4, 1)).containsExactly(DEAD_LETTERED, PARKED);
        assertThat(store.deadLetters(9))
                .extracting(DeadLetter::message)
                .containsExactly(a(4).message());
    }

    @Test
    void anotherWorkerFinishesWhatACrashLeftParked() {
        var crashed = recording(fromOne());
        offer(crashed, 2, 3);
        assertThat(crashed.commit(List.of(crashed.prepare(a(1), false))).released())
                .containsExactly(a(2), a(3));
        recording(fromOne()).sweep();
        assertApplied(1, 2, 3);
        assertThat(store.due(Long.MAX_VALUE, 9)).isEmpty();
    }

    @Test
    void aFailedPreparationKeepsTheCheckpointAndTheParkedRecord() {
        var failing = fromOne().build(event -> 1 / (2 - event.sequence()), (value, tx) -> {});
        assertThatThrownBy(() -> offer(failing, 2, 1))
                .isInstanceOf(HandlerException.class)
                .hasMessageContaining("A/0/2");
        assertThatThrownBy(failing::sweep).isInstanceOf(HandlerException.class);
        recording(fromOne()).sweep();
        assertApplied(2);
    }

    @Test
    void aLeaseWithoutACommitLeavesNothing() {
        var gate = recording(fromOne());
        offer(gate, 2);
        try (Lease<T> lease = store.acquire(List.of(A))) {
            lease.park(a(3));
            lease.unparkBelow(A, 3);
            lease.deadLetter(a(4).message(), "reason");
        }
        offer(gate, 1);
        assertApplied(1, 2);
        assertThat(store.deadLetters(9)).isEmpty();
    }

    @Test
    void latestStateSkipsGapsAndNeverGoesBack() {
        var gate = recording(Gate.latestState(store));
        assertThat(offer(gate, 5, 9, 7, 9)).containsExactly(COMMITTED, COMMITTED, STALE, DUPLICATE);
        gate.offer(Event.of("A", 1, 0, a(0).message()));
        assertThat(offer(gate, 10)).containsExactly(STALE);
        assertApplied(5, 9, 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'; DROP TABLE {p}parked; --", "NULL", "{\"a\\\",b}", " Zähler 📟 "})
    void aParkedRecordKeepsEveryByte(String device) {
        var properties = List.of(Map.entry("k", device), Map.entry("k", ""));
        List<Event> events =
                List.of(
                        Event.of(device, 1, "x"),
                        Event.of(device, 0, 2, new Message(device, new byte[] {0, -1}, properties)),
                        Event.of(device, 3, ""));
        var gate = recording(fromOne());
        IntStream.of(2, 1, 0).forEach(i -> gate.offer(events.get(i)));
        assertThat(applied).isEqualTo(events);
    }

    @Test
    void concurrentOwnersTakeTurnsWithIncreasingTokens() throws Exception {
        List<Long> tokens = new CopyOnWriteArrayList<>();
        Callable<List<Outcome>> worker =
                () ->
                        offer(
                                fromOne()
                                        .build((event, tx) -> {
                                            tokens.add(tx.fencingToken());
                                            applied.add(event);
                                        }),
                                LongStream.range(0, 20).map(i -> (i ^ 1) + 1).toArray());
        concurrently(worker);
        assertApplied(LongStream.rangeClosed(1, 20).toArray());
        assertThat(tokens).isSorted().doesNotHaveDuplicates();
    }

    static <R> List<R> concurrently(Callable<R> task) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<R> results = new ArrayList<>();
            for (Future<R> result : threads.invokeAll(Collections.nCopies(4, task))) {
                results.add(result.get());
            }
            return results;
        } finally {
            threads.shutdown();
        }
    }
}
