package io.rotamq.worker.gate;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.Printable;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.store.Transaction;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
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
        if (settings.latestState()) {
            return admitLatest(record);
        }
        bootstrap();
        boolean isNext = event.sequence() == next && stopReason == null;
        if (record.released) {
            if (!isNext) {
                // Another worker was faster, or the device was stopped in the meantime.
                return event.sequence() < next ? Outcome.DUPLICATE : Outcome.PARKED;
            }
            appliedFromBuffer++;
            return apply(record);
        }
        if (event.sequence() < next) {
            return copy(event, history.classify(event, next));
        }
        Event original = parkedAt(event.sequence());
        if (original != null) {
            boolean same = Arrays.equals(original.message().payload(), event.message().payload());
            return copy(event, same ? Outcome.DUPLICATE : Outcome.CONFLICT);
        }
        return isNext ? apply(record) : parkWithinCapacity(event);
    }

    private Outcome admitLatest(Prepared<T> record) throws Exception {
        Event event = record.event;
        int generation = Long.compare(event.generation(), history.generation());
        if (generation < 0 || (generation == 0 && event.sequence() < next)) {
            return copy(event, history.classify(event, next));
        }
        if (generation > 0 || event.sequence() > next) {
            history.restart(event.generation(), event.sequence());
        }
        return apply(record);
    }

    private Outcome apply(Prepared<T> record) throws Exception {
        record.effect.apply(record.event, lease.transaction());
        history.add(record.event);
        next = record.event.sequence() + 1;
        return Outcome.COMMITTED;
    }

    private Outcome copy(Event event, Outcome kind) {
        CopyPolicy policy =
                kind == Outcome.CONFLICT ? settings.onConflict() : settings.onDuplicate();
        if (kind != Outcome.STALE && policy != CopyPolicy.DISCARD) {
            String reason =
                    (kind == Outcome.CONFLICT ? "conflict with " : "duplicate of ") + event.id();
            lease.deadLetter(event.message(), reason);
            if (policy == CopyPolicy.STOP) {
                stop(reason);
            }
        }
        return kind;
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
        return found.isEmpty() ? null : found.get(0);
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
        if (skipped > 0) {
            reporter.counter(Outcome.STALE).add(skipped);
        }
        if (stopReason != null && before.stopReason() == null) {
            reporter.stopped(key, stopReason);
        }
    }
}
