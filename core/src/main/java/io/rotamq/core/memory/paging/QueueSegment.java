package io.rotamq.core.memory.paging;

import io.rotamq.core.store.PageTransfer;
import io.rotamq.core.store.SegmentRecord;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of one queue's messages on disk: appended at its end, and removed from its start. Its
 * {@link SegmentRecord} describes the fields. Owned by the queue's shard.
 */
public final class QueueSegment {
    final long id;
    long rank;
    final long token;

    long firstOffset;
    long endOffset;
    long firstOrdinal;
    long endOrdinal;
    long firstArrival;
    long lastArrival;
    long source;
    long expected;
    boolean inherited;
    long holeMessages;
    long holeBytes;

    /** Where the messages end that are in no {@link ExpiryIndex}, since they were recovered. */
    long unindexedEnd;

    /** Whether its latest read found only a hole, so that the next seeks the end of that. */
    boolean inHole;

    /**
     * The ordering key of all its messages, or their {@link SegmentOrder.Owner}, if that is known.
     */
    @Nullable Object key;

    /** Whether a read is queued or in progress. */
    boolean reading;

    /** Whether another read was requested meanwhile. */
    boolean requestedAgain;

    /** Whether its record is out of date. */
    boolean changed;

    boolean removed;

    /** Null unless its latest read failed. */
    @Nullable ReadFailure failure;

    /** Created on first use. */
    private @Nullable ExpiryIndex expiries;

    QueueSegment(SegmentRecord record) {
        SegmentRecord.Extent extent = record.extent();
        this.id = record.id();
        this.rank = record.rank();
        this.token = record.token();
        this.source = record.source();
        this.expected = record.expected();
        this.firstOffset = extent.firstOffset();
        this.endOffset = extent.endOffset();
        this.firstOrdinal = extent.firstOrdinal();
        this.endOrdinal = extent.endOrdinal();
        this.firstArrival = extent.firstArrival();
        this.lastArrival = extent.lastArrival();
        this.inherited = extent.inherited();
        this.holeMessages = extent.holes().messages();
        this.holeBytes = extent.holes().bytes();
        this.unindexedEnd = endOffset;
    }

    ExpiryIndex expiries() {
        if (expiries == null) {
            expiries = new ExpiryIndex();
        }
        return expiries;
    }

    long earliestExpiry() {
        return expiries == null ? Long.MAX_VALUE : expiries.earliest();
    }

    /**
     * Moves its start. What that passes, other than the messages given, were holes or is lost.
     *
     * @param ordinal stays if it is unknown
     */
    void advance(long offset, long ordinal, long messages, long bytes) {
        holeMessages -= Math.min(holeMessages, ordinal - firstOrdinal - messages);
        holeBytes -= Math.min(holeBytes, offset - firstOffset - bytes);
        firstOffset = offset;
        firstOrdinal = ordinal;
        if (isEmpty()) {
            firstOffset = endOffset;
            firstOrdinal = endOrdinal;
            holeMessages = 0;
            holeBytes = 0;
            inherited &= source != 0;
        }
        if (expiries != null) {
            expiries.trim(firstOffset);
        }
    }

    SegmentRecord record(SegmentRecord.Owner owner, long boundary) {
        return new SegmentRecord(
                id,
                owner,
                rank,
                boundary,
                source,
                expected,
                token,
                new SegmentRecord.Extent(
                        firstOffset,
                        endOffset,
                        firstOrdinal,
                        endOrdinal,
                        firstArrival,
                        lastArrival,
                        inherited,
                        new SegmentRecord.Holes(holeMessages, holeBytes)));
    }

    public boolean isEmpty() {
        return messages() == 0;
    }

    public long messages() {
        return endOrdinal - firstOrdinal - holeMessages;
    }

    public long bytes() {
        return endOffset - firstOffset - holeBytes;
    }

    public long averageSize() {
        return Math.max(1, bytes() / Math.max(1, messages()));
    }

    /** Where another node would continue it. That counts messages, so holes are left out. */
    public PageTransfer.Cursor cursor() {
        return new PageTransfer.Cursor(token, firstOrdinal + holeMessages, inherited);
    }

    /** No message in it has a higher arrival number. */
    public long lastArrival() {
        return lastArrival;
    }

    public long source() {
        return source;
    }

    public long expected() {
        return expected;
    }

    public boolean isInherited() {
        return inherited;
    }

    /** Null for a segment of mixed keys. */
    public @Nullable Object key() {
        return key;
    }
}
