package io.rotamq.core.stream.gate;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.Log;
import io.rotamq.core.stream.gate.GateBatch.Parked;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GateFigure;
import io.rotamq.core.stream.model.GateOptions.OnGap;
import io.rotamq.core.stream.model.GateOptions.Reason;
import io.rotamq.core.stream.model.GateOptions.Sequence;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.Iterator;
import java.util.function.ToLongFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The decisions of {@code sequence} within one append. */
final class Sequencer {
    /** For a {@link #release} that skips nothing. */
    static final long NO_GAPS = Checkpoint.UNKNOWN;

    private static final int READ_ROWS = 256;
    private static final int READ_BYTES = 256 << 10;

    /** What became of a published record. */
    enum Outcome {
        /** Appended or parked. */
        STORED,
        /** A repeat, or rejected. */
        SET_ASIDE,
        REFUSED
    }

    private final GateContext context;
    private final GateState state;
    private final GateBatch batch;
    private final CRC32C crc = new CRC32C();

    /** Null while the records that a removed option has parked are released. */
    private final @Nullable Sequence options;

    Sequencer(GateContext context, GateState state, GateBatch batch, @Nullable Sequence options) {
        this.context = context;
        this.state = state;
        this.batch = batch;
        this.options = options;
    }

    /** Afterwards the checkpoint may have records to {@link #release}. */
    Outcome admit(Sequence rules, Checkpoint checkpoint, long written, StreamRecord record) {
        crc.reset();
        crc.update(record.encoded(), record.payloadStart(), record.size() - record.payloadStart());
        int digest = (int) crc.getValue();
        if (checkpoint.next() == Checkpoint.UNKNOWN) {
            move(checkpoint, rules.first() == Sequence.ANY ? written : rules.first());
        }
        long number = checkpoint.unwrap(written, rules.modulus());
        return switch (checkpoint.match(number, digest)) {
            case SAME -> {
                batch.count(GateFigure.REPEATS, 1);
                trace(record, "repeat", checkpoint, number);
                yield Outcome.SET_ASIDE;
            }
            case OTHER -> reject(rules, record, Reason.CONFLICT, describe(checkpoint, number));
            case UNKNOWN -> {
                if (number < checkpoint.next()) {
                    yield reject(rules, record, Reason.LATE, describe(checkpoint, number));
                }
                if (number > checkpoint.next() || checkpoint.stopped) {
                    yield park(rules, checkpoint, number, digest, record);
                }
                append(checkpoint, digest, record.encoded());
                yield Outcome.STORED;
            }
        };
    }

    Outcome reject(Sequence rules, StreamRecord record, Reason reason, String detail) {
        if (isOutOfSpace(record)) {
            return Outcome.REFUSED;
        }
        setAside(rules, record, reason, detail);
        return Outcome.SET_ASIDE;
    }

    private void setAside(Sequence rules, StreamRecord record, Reason reason, String detail) {
        Rejections.add(
                batch,
                state.totals,
                reason,
                GateRecords.rejected(context.stream, rules, record, reason));
        batch.count(
                switch (reason) {
                    case LATE -> GateFigure.LATE;
                    case CONFLICT -> GateFigure.CONFLICTS;
                    case UNREADABLE, GAP -> GateFigure.UNREADABLE;
                },
                1);
        context.trace(batch, record, reason.label(), () -> detail);
        context.log(batch, GateContext.REJECTED, reason.label() + ": " + detail);
    }

    private Outcome park(
            Sequence rules, Checkpoint checkpoint, long number, int digest, StreamRecord record) {
        // Further ahead, a wrapping counter's numbers could not be told from old ones.
        boolean outOfRange =
                rules.modulus() > 0 && number - checkpoint.next() > rules.modulus() / 2;
        boolean overflows =
                (checkpoint.parked() >= rules.maxParked() || outOfRange)
                        && number != checkpoint.next()
                        && !checkpoint.canRelease();
        if (overflows && rules.onGap() == OnGap.STOP) {
            stop(checkpoint);
            context.refused(
                    batch,
                    record,
                    describe(checkpoint)
                            + " is stopped, and has parked "
                            + (outOfRange ? "half of the modulus" : "max-parked messages"));
            return Outcome.REFUSED;
        }
        if (number != checkpoint.next() && isOutOfSpace(record)) {
            return Outcome.REFUSED;
        }
        if (checkpoint.parked() == 0) {
            checkpoint.since = batch.now;
        }
        checkpoint.park(number, digest, batch.now);
        state.checkpoints.changed(checkpoint);
        StreamRecord.stamp(record.encoded(), batch.now, 0);
        batch.change(new Log.Row(checkpoint.parkedKey(number), record.encoded()));
        batch.parked.put(new Parked(checkpoint.name, number), record.encoded());
        batch.count(GateFigure.EARLY, 1);
        state.totals.add(GateFigure.PARKED_MESSAGES, 1);
        state.totals.add(GateFigure.PARKED_BYTES, record.size());
        trace(record, "parked", checkpoint, number);
        if (overflows) {
            skip(checkpoint);
        }
        return Outcome.STORED;
    }

    private boolean isOutOfSpace(StreamRecord record) {
        long limit = context.budget.maxParkedBytes();
        boolean full = state.totals.get(GateFigure.PARKED_BYTES) + record.size() > limit;
        if (full) {
            context.refused(
                    batch,
                    record,
                    "a partition's parked and rejected messages have reached " + limit + " bytes");
        }
        return full;
    }

    private void append(Checkpoint checkpoint, int digest, byte[] record) {
        batch.append(checkpoint.gap == 0 ? record : GateRecords.afterGap(record, checkpoint.gap));
        checkpoint.gap = 0;
        checkpoint.advance(digest);
        state.checkpoints.changed(checkpoint);
    }

    /**
     * Ends the waits that began up to that time, as the options say.
     *
     * @return the number up to which {@link #release} is to skip gaps
     */
    long expire(Checkpoint checkpoint, long cutoff) {
        checkpoint.updateSince();
        state.checkpoints.changed(checkpoint);
        long due = checkpoint.lastArrivedBy(cutoff);
        if (options != null && options.onGap() == OnGap.STOP) {
            if (due != Checkpoint.UNKNOWN && !checkpoint.canRelease()) {
                stop(checkpoint);
            }
            return NO_GAPS;
        }
        if (checkpoint.stopped) {
            skip(checkpoint);
        }
        return due;
    }

    private void stop(Checkpoint checkpoint) {
        if (!checkpoint.stopped) {
            checkpoint.stopped = true;
            state.checkpoints.changed(checkpoint);
            state.totals.add(GateFigure.STOPPED_KEYS, 1);
            context.log(
                    batch,
                    GateContext.KEY_STOPPED,
                    "%s lacks number %d; see rotamq streams gaps %s"
                            .formatted(
                                    describe(checkpoint),
                                    shown(checkpoint.next()),
                                    context.stream));
        }
    }

    /** Gives up the numbers before the first parked record. */
    void skip(Checkpoint checkpoint) {
        move(checkpoint, Math.max(checkpoint.next(), checkpoint.firstParked()));
    }

    /** Makes a number the next one. If that ends a stop, the remaining gaps get a new wait. */
    void move(Checkpoint checkpoint, long number) {
        if (checkpoint.next() == Checkpoint.UNKNOWN) {
            state.totals.add(GateFigure.CHECKPOINTS, 1);
        } else if (number > checkpoint.next()) {
            reportGap(checkpoint, number - 1);
            checkpoint.gap += number - checkpoint.next();
        } else if (number < checkpoint.next()) {
            checkpoint.gap = 0;
        }
        if (checkpoint.stopped) {
            checkpoint.stopped = false;
            checkpoint.since = batch.now;
            state.totals.add(GateFigure.STOPPED_KEYS, -1);
        }
        checkpoint.moveTo(number);
        state.checkpoints.changed(checkpoint);
    }

    private void reportGap(Checkpoint checkpoint, long last) {
        batch.count(GateFigure.GAPS, 1);
        // One wild number must not make the counter overflow.
        batch.count(GateFigure.MISSING, Math.min(Integer.MAX_VALUE, last - checkpoint.next() + 1));
        context.log(
                batch,
                GateContext.GAP_SKIPPED,
                describe(checkpoint)
                        + ", numbers "
                        + shown(checkpoint.next())
                        + " to "
                        + shown(last));
        if (options != null && options.hasReasonLevel()) {
            Rejections.add(
                    batch,
                    state.totals,
                    Reason.GAP,
                    GateRecords.gapNotice(context.stream, options, checkpoint, last));
        }
    }

    /** {@link #release}s each in turn, with the number that {@code through} gives for it. */
    void releaseAll(
            Iterator<Checkpoint> checkpoints,
            ToLongFunction<Checkpoint> through,
            Callback<Boolean> then) {
        while (checkpoints.hasNext()) {
            Checkpoint next = checkpoints.next();
            if (!release(
                    next,
                    through.applyAsLong(next),
                    then.after(_ -> releaseAll(checkpoints, through, then)))) {
                return;
            }
        }
        then.done(true);
    }

    /**
     * Takes out the parked records that wait for nothing, as far as the append has room.
     *
     * @param through the gaps before this number are skipped
     * @return false if it has to read some; only then it calls {@code later}
     */
    boolean release(Checkpoint checkpoint, long through, Callback<Boolean> later) {
        while (checkpoint.parked() > 0
                && batch.mayRelease()
                && (checkpoint.canRelease() || checkpoint.firstParked() <= through)) {
            if (!checkpoint.canRelease()) {
                skip(checkpoint);
            }
            byte[] record =
                    batch.parked.remove(new Parked(checkpoint.name, checkpoint.firstParked()));
            if (record == null) {
                read(checkpoint, through, later);
                return false;
            }
            unpark(checkpoint, new StreamRecord(0, record));
        }
        checkpoint.updateSince();
        return true;
    }

    private void read(Checkpoint checkpoint, long through, Callback<Boolean> then) {
        long first = checkpoint.firstParked();
        state.log.scanRows(
                checkpoint.parkedUpTo(Math.max(checkpoint.endOfRun() - 1, through)),
                READ_ROWS,
                READ_BYTES,
                then.after(rows -> {
                    for (Log.Row row : rows) {
                        batch.parked.put(
                                new Parked(checkpoint.name, Checkpoint.numberOf(row)), row.value());
                    }
                    if (!batch.parked.containsKey(new Parked(checkpoint.name, first))) {
                        lose(checkpoint);
                    }
                    if (release(checkpoint, through, then)) {
                        then.done(true);
                    }
                }));
    }

    private void unpark(Checkpoint checkpoint, StreamRecord record) {
        long number = checkpoint.firstParked();
        int digest = takeFirst(checkpoint);
        state.totals.add(GateFigure.PARKED_BYTES, -record.size());
        batch.released(record.size());
        if (number == checkpoint.next()) {
            trace(record, "released", checkpoint, number);
            append(checkpoint, digest, GateRecords.released(record, batch.now));
        } else if (options == null) {
            batch.append(GateRecords.released(record, batch.now));
        } else {
            setAside(options, record, Reason.LATE, describe(checkpoint, number));
        }
    }

    /** A damaged store must not stop the partition; the number becomes a gap. */
    private void lose(Checkpoint checkpoint) {
        String detail = "parked " + describe(checkpoint, checkpoint.firstParked());
        takeFirst(checkpoint);
        batch.reports.add(
                () -> context.loop.meter().drop(DropReason.UNREADABLE, 1, context.subject, detail));
    }

    private int takeFirst(Checkpoint checkpoint) {
        batch.change(new Log.RowChange.Delete(checkpoint.parkedKey(checkpoint.firstParked())));
        state.totals.add(GateFigure.PARKED_MESSAGES, -1);
        state.checkpoints.changed(checkpoint);
        return checkpoint.unpark();
    }

    private void trace(StreamRecord record, String decision, Checkpoint checkpoint, long number) {
        context.trace(
                batch,
                record,
                decision,
                () ->
                        describe(checkpoint, number)
                                + (checkpoint.gap == 0
                                        ? ""
                                        : ", after a gap of " + checkpoint.gap));
    }

    private String describe(Checkpoint checkpoint, long number) {
        return describe(checkpoint)
                + ", number "
                + shown(number)
                + (number == checkpoint.next()
                        ? ""
                        : " while " + shown(checkpoint.next()) + " is next");
    }

    private long shown(long number) {
        return options == null ? number : options.wrapped(number);
    }

    private static String describe(Checkpoint checkpoint) {
        String generation = checkpoint.generation();
        return "key "
                + checkpoint.key()
                + (generation.isEmpty() ? "" : " of generation " + generation);
    }
}
