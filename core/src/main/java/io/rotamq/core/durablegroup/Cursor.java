package io.rotamq.core.durablegroup;

import io.rotamq.core.durablegroup.parking.UnfinishedOffsets;
import io.rotamq.core.durablegroup.seek.ReplayedRange;
import io.rotamq.core.port.Log;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.log.PurgedRecords;
import io.rotamq.core.stream.log.SparseOffsets;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.worker.lease.PartitionLeases;
import io.rotamq.core.worker.progress.PartitionProgress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/**
 * The durable progress of a group in one partition: how far it has read, which offsets before that
 * are unacknowledged, and their attempts. After a restart those are read again first. A parked job
 * counts like any other, but is not stored here.
 */
final class Cursor implements PartitionProgress.Position {
    private static final byte VERSION = 1;

    /** Has leases before the rest. Written only if there are any. */
    private static final byte WITH_LEASES = 2;

    /** Beyond so many, only the row of a delayed job has its attempts. */
    private static final int MAX_DELAYED_ATTEMPTS = 1_024;

    /** A node of 1.2.0 reads this entry as a handed-over job that is finished, and drops it. */
    private static final long OUTCOMES_FROM = ~(1L << 61);

    final UnfinishedOffsets unacknowledged = new UnfinishedOffsets();
    final PartitionLeases leases;
    private final TreeMap<Long, Attempts> attempts = new TreeMap<>();

    /** By offset, how many connections were lost while it ran. Not stored: they are found again. */
    private final Map<Long, Integer> losses = new HashMap<>();

    /**
     * The offsets that {@link StoredRetries} holds back, which stores them. After a crash, some may
     * be beyond {@link #next}.
     */
    private final SparseOffsets delayed = new SparseOffsets();

    /** The delayed offsets that are being given up, so that no due time ends their delay. */
    private final Set<Long> withheld = new HashSet<>();

    /**
     * The offsets that were in flight without a lease when a leader resigned. Each is stored as an
     * entry of {@link #attempts} with its bits inverted, which earlier releases never look up.
     */
    private final NavigableSet<Long> handedOver = new TreeSet<>();

    private final ClaimedKeys claimed = new ClaimedKeys();

    ReplayedRange replayed = ReplayedRange.NONE;

    /** Earlier jobs may have ended without an outcome: under 1.2, or before the group began. */
    long outcomesFrom;

    /** The first offset that was never read. */
    private long next;

    /** Where the dispatcher reads on; behind {@link #next} after a restart. */
    private long scan;

    private long revision;

    private LongConsumer onFinished = _ -> {};

    /**
     * The ended attempts of one record.
     *
     * @param failures those that count towards the limit
     */
    record Attempts(int deliveries, int failures) {
        static final Attempts NONE = new Attempts(0, 0);
    }

    /** Takes the offsets from one up to before another. */
    interface Range {
        void accept(long from, long to);
    }

    Cursor(long start) {
        this(start, new PartitionLeases());
    }

    Cursor(long start, PartitionLeases leases) {
        this.leases = leases;
        next = start;
        outcomesFrom = start;
    }

    /** The next offset for the dispatcher to read. */
    long peek() {
        if (scan < next) {
            scan = unacknowledged.ceiling(scan, next);
        }
        return scan;
    }

    /** Moves past the peeked offset, which stays unacknowledged. */
    void take() {
        if (scan++ == next) {
            unacknowledged.add(next++);
        }
    }

    /** Moves past the peeked offset, which needs no delivery. */
    void skip() {
        if (scan == next) {
            forget(next++);
        } else {
            acknowledge(scan);
        }
        scan++;
    }

    /** Lets a new dispatcher read everything unacknowledged again. */
    void rewind() {
        scan = 0;
        withheld.forEach(delayed::remove);
        withheld.clear();
        handedOver.clear();
        claimed.clear();
        leases.voidNames();
    }

    /** Makes everything from this offset on unread, to be stored and loaded again. */
    void unreadFrom(long offset) {
        unacknowledged.removeFromLog(offset);
        claimed.clear();
        leases.voidNames();
        next = offset;
    }

    /** Finishes the purged offsets that have been read or are delayed; none may be in flight. */
    void finish(PurgedRecords purged) {
        long none = PurgedRecords.NONE;
        for (long at = purged.ceiling(position()); at != none; ) {
            if (isUnacknowledged(at) || isDelayed(at)) {
                acknowledge(at);
            }
            long open =
                    Math.min(unacknowledged.ceiling(at + 1, none), delayed.ceiling(at + 1, none));
            at = open == none ? none : purged.ceiling(open);
        }
    }

    /** Moves past the purged offsets that would be read next. */
    void pass(PurgedRecords purged) {
        long to = purged.skip(next);
        if (to > next) {
            attempts.subMap(next, to).clear();
            next = to;
            revision++;
        }
    }

    void acknowledge(long offset) {
        unacknowledged.remove(offset);
        forget(offset);
    }

    private void forget(long offset) {
        if (delayed.remove(offset)) {
            withheld.remove(offset);
        }
        if (!attempts.isEmpty()) {
            attempts.remove(offset);
        }
        clearLosses(offset);
        onFinished.accept(offset);
        revision++;
    }

    /** Sets who is told of each offset that needs no further delivery. */
    void onFinished(LongConsumer listener) {
        onFinished = listener;
    }

    @Override
    public boolean isFinished(long offset) {
        return offset < next && !isUnacknowledged(offset);
    }

    Attempts attempts(long offset) {
        return attempts.isEmpty() ? Attempts.NONE : attempts.getOrDefault(offset, Attempts.NONE);
    }

    /** Holds an offset back, unless it is acknowledged. */
    void delay(long offset) {
        if (isDelayed(offset) || (offset < next && !isUnacknowledged(offset))) {
            return;
        }
        delayed.add(offset);
        if (attempts.size() > MAX_DELAYED_ATTEMPTS) {
            attempts.remove(offset);
        }
    }

    /** False if the offset is not delayed. */
    boolean endDelay(long offset, Attempts stored) {
        if (isWithheld(offset) || !delayed.remove(offset)) {
            return false;
        }
        if (stored.deliveries() > attempts(offset).deliveries()) {
            attempts.put(offset, stored);
            revision++;
        }
        return true;
    }

    /** Delays an offset until it is acknowledged. */
    void withhold(long offset) {
        delayed.add(offset);
        withheld.add(offset);
    }

    /** Notes for the next leader that an offset is in flight. */
    void handOver(long offset) {
        handedOver.add(offset);
        revision++;
    }

    /** The unfinished offsets that an earlier leader has handed over, once. */
    List<Long> takeHandedOver() {
        List<Long> open = handedOver.stream().filter(this::isUnacknowledged).toList();
        revision += handedOver.size();
        handedOver.clear();
        return open;
    }

    /** An earlier leader has read that far. The dispatcher reads those offsets again. */
    void readThrough(long offset) {
        while (next <= offset) {
            unacknowledged.add(next++);
        }
    }

    /** An earlier leader has sent that attempt, so those before it have ended. */
    void attemptBegan(long offset, int attempt) {
        Attempts known = attempts(offset);
        if (known.deliveries() < attempt - 1) {
            attempts.put(offset, new Attempts(attempt - 1, known.failures()));
            revision++;
        }
    }

    /** Notes that the earlier jobs of the record's key are finished. */
    void finishBefore(StreamRecord record) {
        claimed.add(record);
        revision++;
    }

    /** Whether a record that is being read precedes one given to {@link #finishBefore}. */
    boolean wasFinished(StreamRecord record) {
        return claimed.hasLater(record);
    }

    /** Undoes {@link #withhold}. */
    void release(long offset) {
        withheld.remove(offset);
        delayed.remove(offset);
    }

    boolean isWithheld(long offset) {
        return withheld.contains(offset);
    }

    boolean isDelayed(long offset) {
        return delayed.contains(offset);
    }

    long delayed() {
        return delayed.size();
    }

    /** The lowest offset that is neither acknowledged, parked nor delayed. */
    long firstUndelayed() {
        return unacknowledged.firstInLogBut(delayed, next);
    }

    /** Whether the dispatcher has moved past the offset. */
    boolean isRead(long offset) {
        return offset < scan;
    }

    int losses(long offset) {
        return losses.isEmpty() ? 0 : losses.getOrDefault(offset, 0);
    }

    void countLoss(long offset) {
        losses.merge(offset, 1, Integer::sum);
    }

    void clearLosses(long offset) {
        if (!losses.isEmpty()) {
            losses.remove(offset);
        }
    }

    Attempts endAttempt(long offset, boolean failed) {
        Attempts before = attempts(offset);
        Attempts now = new Attempts(before.deliveries() + 1, before.failures() + (failed ? 1 : 0));
        attempts.put(offset, now);
        revision++;
        return now;
    }

    /** Gives up the offsets before {@code start} that are not parked; returns their number. */
    long advanceTo(long start, Range givenUp) {
        long removed = 0;
        for (long first = logPosition(); first < Math.min(start, next); first = logPosition()) {
            givenUp.accept(first, first + 1);
            acknowledge(first);
            removed++;
        }
        while (delayed.ceiling(next, start) < start) {
            forget(delayed.ceiling(next, start));
        }
        if (next < start) {
            givenUp.accept(next, start);
            removed += start - next;
            next = start;
            revision++;
        }
        return removed;
    }

    /**
     * The lowest offset at or after {@code from} that has been read but not acknowledged, or {@code
     * none}.
     */
    long nextUnacknowledged(long from, long none) {
        return unacknowledged.ceiling(from, none);
    }

    boolean isUnacknowledged(long offset) {
        return unacknowledged.contains(offset);
    }

    /** The encoded size of the unacknowledged offsets. */
    int offsetBytes() {
        return unacknowledged.encodedSize();
    }

    /** The lowest unacknowledged offset. */
    @Override
    public long position() {
        return unacknowledged.ceiling(0, next);
    }

    /** The lowest offset that is needed from the log. */
    long logPosition() {
        return unacknowledged.firstInLog(next);
    }

    /** The first offset that was never read. */
    @Override
    public long next() {
        return next;
    }

    boolean isParked(long offset) {
        return unacknowledged.isParked(offset);
    }

    long parked() {
        return unacknowledged.parked();
    }

    long lag(long end) {
        return unacknowledged.size() + end - next;
    }

    /** Rises with every change that is worth saving. */
    long revision() {
        return revision + unacknowledged.revision() + leases.revision();
    }

    byte[] encode() {
        byte[] leased = leases.encode();
        boolean replaying = position() < replayed.to();
        claimed.removeThrough(scan);
        int entries = attempts.size() + handedOver.size() + claimed.size() + 1;
        ByteBuffer out =
                ByteBuffer.allocate(
                        1
                                + leased.length
                                + Long.BYTES
                                + (replaying ? ReplayedRange.BYTES : 0)
                                + unacknowledged.encodedSize()
                                + entries * 2 * Long.BYTES);
        unacknowledged.writeTo(
                out.put(leased.length == 0 ? VERSION : WITH_LEASES).put(leased).putLong(next));
        if (replaying) {
            replayed.writeTo(out);
        }
        attempts.forEach((offset, each) ->
                out.putLong(offset).putInt(each.deliveries()).putInt(each.failures()));
        handedOver.forEach(offset -> out.putLong(~offset).putLong(0));
        claimed.writeTo(out);
        return out.putLong(OUTCOMES_FROM).putLong(outcomesFrom).array();
    }

    /**
     * Of a state in an unknown format only the position is used, which repeats messages and loses
     * none.
     */
    static Cursor decode(Log.Cursor saved) {
        ByteBuffer in = ByteBuffer.wrap(saved.state());
        byte version = in.hasRemaining() ? in.get() : 0;
        PartitionLeases leases = new PartitionLeases();
        if (version == WITH_LEASES) {
            leases.readFrom(in);
        } else if (version != VERSION) {
            return new Cursor(saved.position());
        }
        Cursor cursor = new Cursor(in.getLong(), leases);
        cursor.unacknowledged.readFrom(in);
        if (in.hasRemaining() && ReplayedRange.isNextIn(in)) {
            cursor.replayed = ReplayedRange.readFrom(in);
        }
        while (in.hasRemaining()) {
            long offset = in.getLong();
            if (offset == OUTCOMES_FROM) {
                cursor.outcomesFrom = in.getLong();
            } else if (ClaimedKeys.isEntry(offset)) {
                cursor.claimed.load(offset, in.getLong());
            } else if (offset < 0) {
                cursor.handedOver.add(~offset);
                in.getLong();
            } else {
                cursor.attempts.put(offset, new Attempts(in.getInt(), in.getInt()));
            }
        }
        return cursor;
    }

    /** The stored cursor of that name, or else a new one at {@code start}. */
    static void load(Partition partition, String name, Position start, Callback<Cursor> then) {
        Callback<Long> resolved = then.after(offset -> then.done(new Cursor(offset)));
        Callback<Optional<Log.Cursor>> found =
                then.after(saved ->
                        saved.ifPresentOrElse(
                                cursor -> then.done(decode(cursor)),
                                () -> partition.resolve(start, resolved)));
        partition.log().cursor(name, found);
    }
}
