package io.rotamq.core.durablegroup.parking;

import io.rotamq.core.stream.log.OffsetSet;
import io.rotamq.core.stream.log.SparseOffsets;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/**
 * The offsets that a group has read and not finished. Those in the log are stored with the cursor;
 * the parked ones are found again in the rows of {@link ParkedJobs}.
 */
public final class UnfinishedOffsets {
    private static final long NONE = Long.MAX_VALUE;

    final OffsetSet inLog = new OffsetSet();
    final SparseOffsets parked = new SparseOffsets();

    /** An unfinished job before this offset may have rows, also if their write seemed to fail. */
    long copiedBefore;

    /** Hears of each such job when it finishes. */
    LongConsumer copyFinished = _ -> {};

    private long everParked;

    /** The offset must be above all that are in the set. */
    public void add(long offset) {
        inLog.add(offset);
    }

    public void remove(long offset) {
        if (offset < copiedBefore && (parked.remove(offset) || inLog.contains(offset))) {
            copyFinished.accept(offset);
        }
        inLog.remove(offset);
    }

    /** Leaves out the offsets from this one on that are not parked, without finishing them. */
    public void removeFromLog(long from) {
        for (long at = inLog.ceiling(from, NONE); at != NONE; at = inLog.ceiling(at, NONE)) {
            inLog.remove(at);
        }
    }

    void park(long offset) {
        inLog.remove(offset);
        parked.add(offset);
        copiedBefore = Math.max(copiedBefore, offset + 1);
        everParked++;
    }

    public boolean contains(long offset) {
        return inLog.contains(offset) || isParked(offset);
    }

    public boolean isParked(long offset) {
        return offset < copiedBefore && parked.contains(offset);
    }

    /** The least offset at or after {@code from}, or {@code none}. */
    public long ceiling(long from, long none) {
        if (from >= copiedBefore || parked.isEmpty()) {
            return inLog.ceiling(from, none);
        }
        long found = Math.min(parked.ceiling(from, NONE), inLog.ceiling(from, NONE));
        return found == NONE ? none : found;
    }

    /** The least offset that is not parked, or {@code none}. */
    public long firstInLog(long none) {
        return inLog.ceiling(0, none);
    }

    /** The least offset that is neither parked nor in the other set, or {@code none}. */
    public long firstInLogBut(SparseOffsets other, long none) {
        for (long at = firstInLog(NONE); at != NONE; at = nextWord(at)) {
            long bits = inLog.word(at) & ~other.word(at);
            if (bits != 0) {
                return (at & -Long.SIZE) + Long.numberOfTrailingZeros(bits);
            }
        }
        return none;
    }

    /**
     * The offset before which parking frees the most records for those that it copies; 0 if that is
     * not worth the copies, or it would free fewer than {@code finished}.
     *
     * @param end no offset from here on may be parked
     * @param worth how many copies a freed record makes up for
     */
    long worthParkingBefore(long end, long finished, int worth) {
        long first = firstInLog(NONE);
        long best = 0;
        long bestGain = 0;
        long copied = 0;
        for (long at = first; at < end; ) {
            copied += Long.bitCount(inLog.word(at));
            at = Math.min(nextWord(at), end);
            long freed = at - first - copied;
            if (freed >= finished && freed * worth - copied > bestGain) {
                best = at;
                bestGain = freed * worth - copied;
            }
        }
        return best;
    }

    private long nextWord(long offset) {
        return inLog.ceiling((offset & -Long.SIZE) + Long.SIZE, NONE);
    }

    public long size() {
        return inLog.size() + parked.size();
    }

    public long parked() {
        return parked.size();
    }

    /** Rises with every job that is parked, which changes what the cursor stores. */
    public long revision() {
        return everParked;
    }

    public int encodedSize() {
        return inLog.encodedSize();
    }

    public void writeTo(ByteBuffer out) {
        inLog.writeTo(out);
    }

    public void readFrom(ByteBuffer in) {
        inLog.readFrom(in);
    }
}
