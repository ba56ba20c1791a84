package io.rotamq.core.paging;

import io.rotamq.core.durable.PageTransfer;
import io.rotamq.core.durable.SegmentRecord;
import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of one queue's messages on disk: appended at its end, and removed from its start. Its
 * {@link SegmentRecord} describes the fields. Owned by the queue's shard.
 */
@Internal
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
                        inherited));
    }

    public boolean isEmpty() {
        return messages() == 0;
    }

    public long messages() {
        return endOrdinal - firstOrdinal;
    }

    public long bytes() {
        return endOffset - firstOffset;
    }

    public long averageSize() {
        return Math.max(1, bytes() / Math.max(1, messages()));
    }

    /** Where another node would continue it. */
    public PageTransfer.Cursor cursor() {
        return new PageTransfer.Cursor(token, firstOrdinal, inherited);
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
