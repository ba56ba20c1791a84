package io.rotamq.worker.gate;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.Printable;
import io.rotamq.worker.gate.GateSettings.Mode;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.store.Transaction;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The ordering decisions for one device and generation during one lease, on the lease's thread. */
final class DeviceGate<T extends Transaction> {
    private static final int RELEASE_LIMIT = 64;

    private final GateSettings settings;
    private final Lease<T> lease;
    private final Checkpoint before;
    private final DeviceKey key;
    private final History history;

    private long next;
    private int parked;
    private @Nullable String stopReason;
    private boolean restartTimer;
    private boolean parkedEarlyRecord;
    private int appliedFromBuffer;
    private int skipped;
    private @Nullable Consumer<Reporter> reports;

    DeviceGate(GateSettings settings, Lease<T> lease, DeviceKey key) {
        this.settings = settings;
        this.lease = lease;
        this.before = lease.checkpoint(key);
        this.key = before.key();
        history = new History(before.history());
        next = before.next();
        parked = before.parked();
        stopReason = before.stopReason();
    }

    Outcome admit(Prepared<T> record) throws Exception {
        Event event = record.event;
        if (settings.mode() == Mode.LATEST_STATE) {
            return admitLatest(record);
        }
        bootstrap();
        boolean isNext = event.sequence() == next && stopReason == null;
        if (record.released) {
            if (!isNext) {
                // Another worker was faster, or the device was stopped in the meantime.
                return event.sequence() < next ? Outcome.DUPLICATE : Outcome.PARKED;
            }
            if (history.reboots() > 0 && !event.equals(parkedAt(next))) {
                return Outcome.STALE; // A reboot has made it a dead letter since its release.
            }
            appliedFromBuffer++;
            return apply(record);
        }
        if (event.sequence() < next) {
            return admitEarlier(record);
        }
        Event original = parkedAt(event.sequence());
        if (original != null) {
            boolean same = Arrays.equals(original.message().payload(), event.message().payload());
            return copy(event, same ? Outcome.DUPLICATE : Outcome.CONFLICT);
        }
        return isNext ? apply(record) : admitEarly(event);
    }

    private Outcome admitEarly(Event event) {
        if (stopReason == null && parked == 0 && history.wasUsedBeforeReboot(event)) {
            // Records arrive in order here, so this is more likely a redelivery than a new record.
            boolean same = history.isCopyFromBeforeReboot(event);
            return copy(event, same ? Outcome.DUPLICATE : Outcome.CONFLICT);
        }
        return parkWithinCapacity(event);
    }

    /** A record that precedes the checkpoint is a copy, or the sign of a reboot. */
    private Outcome admitEarlier(Prepared<T> record) throws Exception {
        Event event = record.event;
        Outcome kind = history.classify(event, next);
        if (kind != Outcome.CONFLICT) {
            return copy(event, kind);
        }
        if (history.isCopyFromBeforeReboot(event)) {
            return copy(event, Outcome.DUPLICATE);
        }
        if (settings.onReboot() == RebootPolicy.NEW_GENERATION
                && history.contradictsOpening(event)) {
            startGeneration(event);
            return admit(record);
        }
        if (history.suspectReboot(next)) {
            String consequence =
                    "Its records below "
                            + next
                            + " are conflicts. Give the device a generation, or see RebootPolicy"
                            + " and Gate.streamPosition";
            afterCommit(reporter -> reporter.rebooted(event, consequence));
        }
        return copy(event, kind);
    }

    private void startGeneration(Event event) {
        // Their predecessors cannot come any more, and the new records will have their numbers.
        while (parked > 0) {
            long first = lease.firstParked(key);
            for (Event orphan : lease.parked(key, first, first + RELEASE_LIMIT)) {
                lease.deadLetter(orphan.message(), "parked before a reboot: " + orphan.id());
            }
            int removed = lease.unparkBelow(key, first + RELEASE_LIMIT);
            parked = removed == 0 ? 0 : parked - removed;
        }
        history.reboot(event, next);
        next = event.sequence();
        appliedFromBuffer = 0;
        String consequence = "It starts generation " + (event.generation() + history.reboots());
        afterCommit(reporter -> reporter.rebooted(event, consequence));
    }

    private void afterCommit(Consumer<Reporter> report) {
        reports = reports == null ? report : reports.andThen(report);
    }

    private Outcome admitLatest(Prepared<T> record) throws Exception {
        Event event = record.event;
        int generation = Long.compare(event.generation(), history.generation());
        if (generation < 0 || (generation == 0 && event.sequence() < next)) {
            return admitEarlier(record);
        }
        if (generation > 0 || event.sequence() > next) {
            history.restart(event.generation(), event.sequence());
        }
        return apply(record);
    }

    private Outcome apply(Prepared<T> record) throws Exception {
        Event event = record.event;
        if (history.reboots() > 0) {
            // The id stays unique, as an idempotency key must.
            long generation = event.generation() + history.reboots();
            event = Event.of(event.device(), generation, event.sequence(), event.message());
        }
        record.effect.apply(event, lease.transaction());
        history.add(event);
        next = event.sequence() + 1;
        return Outcome.COMMITTED;
    }

    private Outcome copy(Event event, Outcome kind) {
        CopyPolicy policy = settings.onCopy(kind);
        if (kind != Outcome.STALE && policy != CopyPolicy.DISCARD) {
            String reason = describeCopy(event, kind);
            lease.deadLetter(event.message(), reason);
            if (policy == CopyPolicy.STOP) {
                stop(reason);
            }
        }
        return kind;
    }

    static String describeCopy(Event event, Outcome kind) {
        return (kind == Outcome.CONFLICT ? "conflict with " : "duplicate of ") + event.id();
    }

    private Outcome parkWithinCapacity(Event event) {
        if (parked < settings.gapCapacity() || event.sequence() == next) {
            lease.park(event);
            parked++;
            parkedEarlyRecord = true;
            return Outcome.PARKED;
        }
        if (stopReason == null) {
            return Outcome.DEFERRED;
        }
        // No timeout ends a stop, so deferring would block the other devices indefinitely.
        lease.deadLetter(event.message(), "gap buffer full at " + event.id());
        return Outcome.DEAD_LETTERED;
    }

    /** Parks a record that the buffer is waiting for, even if the buffer is full. */
    void parkPredecessor(Event event) {
        if (event.sequence() >= next && parkedAt(event.sequence()) == null) {
            lease.park(event);
            parked++;
        }
    }

    private @Nullable Event parkedAt(long sequence) {
        List<Event> found = parked == 0 ? List.of() : lease.parked(key, sequence, sequence + 1);
        return found.isEmpty() ? null : found.getFirst();
    }

    void bootstrapOrStop() {
        try {
            bootstrap();
        } catch (Exception e) {
            stop("the bootstrap failed: " + e);
        }
        if (next == Checkpoint.UNKNOWN) {
            stop("the bootstrap has no sequence number for this device");
        }
    }

    private void bootstrap() throws Exception {
        if (next == Checkpoint.UNKNOWN && stopReason == null) {
            settings.bootstrap().nextSequence(key).ifPresent(this::skipTo);
        }
    }

    void skipTo(long sequence) {
        Event.checkSequence(sequence);
        if (sequence < next) {
            throw new IllegalArgumentException(
                    key
                            + " is at "
                            + next
                            + ": going back to "
                            + sequence
                            + " would repeat effects");
        }
        if (sequence > next) {
            next = sequence;
            history.restart(key.generation(), sequence);
        }
    }

    long next() {
        return next;
    }

    boolean waitsSince(long cutoff) {
        return stopReason == null && parked > 0 && before.waitingSince() <= cutoff;
    }

    Optional<Gap> gap() {
        long first = parked == 0 ? next : lease.firstParked(key);
        return first > next ? Optional.of(new Gap(key, next, first - 1)) : Optional.empty();
    }

    void stop(String reason) {
        if (stopReason == null) {
            stopReason = Printable.of(reason);
        }
    }

    /** Clears a stop and restarts the gap timer. */
    void resume() {
        stopReason = null;
        restartTimer = true;
    }

    /**
     * Returns the checkpoint to commit, and adds the parked records that are next to {@code
     * released}.
     */
    Checkpoint finish(List<Event> released) {
        boolean advanced = next != before.next();
        if (advanced && parked > 0) {
            int removed = lease.unparkBelow(key, next);
            parked -= removed;
            skipped = removed - appliedFromBuffer;
        }
        long waitingSince = 0;
        if (parked > 0) {
            boolean newGap = advanced || restartTimer || before.parked() == 0;
            waitingSince = newGap ? settings.clock().millis() : before.waitingSince();
            // An early record closes no gap, so looking for successors would be a wasted query.
            if (advanced || !parkedEarlyRecord) {
                release(released);
            }
        }
        return new Checkpoint(key, next, history.toBytes(), parked, waitingSince, stopReason);
    }

    private void release(List<Event> released) {
        if (stopReason != null || parkedAt(next) == null) {
            return;
        }
        long expected = next;
        for (Event event : lease.parked(key, next, next + RELEASE_LIMIT)) {
            if (event.sequence() != expected++) {
                return;
            }
            released.add(event);
        }
    }

    /** Reports the changes of state, once they are committed. */
    void report(Reporter reporter) {
        if (reports != null) {
            reports.accept(reporter);
        }
        if (skipped > 0) {
            reporter.counter(Outcome.STALE).add(skipped);
        }
        if (stopReason != null && before.stopReason() == null) {
            reporter.stopped(key, stopReason);
        }
    }
}
