package io.rotamq.core.store;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;

/**
 * The summary of a segment: a sequence of one queue's messages on disk. It is all that recovery
 * reads of them. Stored as a backlog record of a later format, so that a release without paging
 * refuses the store instead of ignoring the messages.
 *
 * @param rank orders the segments of a queue; the one with {@link #LAST} takes new messages
 * @param boundary tells the queue's other records that precede its pages from those that follow
 * @param source in a group's segment, the key rule that selected its messages; in a session's, the
 *     token of the other node's segment that still fills it; otherwise 0
 * @param expected the next ordinal of that other node's segment
 * @param token names the segment to other nodes
 */
public record SegmentRecord(
        long id,
        Owner owner,
        long rank,
        long boundary,
        long source,
        long expected,
        long token,
        Extent extent) {
    public static final long LAST = Long.MAX_VALUE;

    private static final int VERSION = 2;

    /** Written only for a segment that has holes, which earlier releases would take for damage. */
    private static final int WITH_HOLES = 3;

    /** Whose messages they are. The ordinals are stored, so the order must never change. */
    public enum Type {
        GROUP,
        SESSION,
        /** Of a session that has migrated; its new owner awaits them. */
        MIGRATED,
        /** Of a stale copy of a session; its owner may know nothing of them. */
        STALE
    }

    /**
     * The queue of a segment.
     *
     * @param name the group as {@code $share/...}, or the client identifier
     * @param session the session's id; otherwise 0
     */
    public record Owner(Type type, String name, long session) {}

    /**
     * The messages that remain; ends are exclusive.
     *
     * @param firstArrival no greater than the first message's arrival number
     * @param inherited whether some were queued for an earlier login of the session
     * @param holes what was deleted between the ends
     */
    public record Extent(
            long firstOffset,
            long endOffset,
            long firstOrdinal,
            long endOrdinal,
            long firstArrival,
            long lastArrival,
            boolean inherited,
            Holes holes) {
        public static final Extent EMPTY = new Extent(0, 0, 0, 0, 0, 0, false, Holes.NONE);

        public long messages() {
            return endOrdinal - firstOrdinal - holes.messages();
        }
    }

    /** The sum of the messages that were deleted in place. */
    public record Holes(long messages, long bytes) {
        public static final Holes NONE = new Holes(0, 0);
    }

    public SegmentRecord withOwner(Owner next) {
        return new SegmentRecord(id, next, rank, boundary, source, expected, token, extent);
    }

    @SuppressWarnings("EnumOrdinal") // its order is part of the format
    public void put(Batch batch) {
        boolean holes = !extent.holes().equals(Holes.NONE);
        batch.put(Kind.BACKLOG)
                .u8(0)
                .u64(id)
                .value()
                .u8(holes ? WITH_HOLES : VERSION)
                .u8(owner.type().ordinal());
        RecordFields.text(batch, owner.name());
        batch.varint(owner.session())
                .varint(rank)
                .varint(boundary)
                .varint(source)
                .varint(expected)
                .varint(token);
        batch.varint(extent.firstOffset()).varint(extent.endOffset());
        batch.varint(extent.firstOrdinal()).varint(extent.endOrdinal());
        batch.varint(extent.firstArrival()).varint(extent.lastArrival());
        RecordFields.flag(batch, extent.inherited());
        if (holes) {
            batch.varint(extent.holes().messages()).varint(extent.holes().bytes());
        }
        batch.end();
    }

    /** Deletes the summary and the remaining messages. */
    public void delete(Batch batch) {
        batch.delete(Kind.BACKLOG).u8(0).u64(id).end();
        if (extent.messages() > 0) {
            batch.deleteRange(Kind.LOG, PageRecord.key(id, 0), PageRecord.key(id + 1, 0));
        }
    }

    /** Tells its key from that of a {@link BacklogRecord}, which begins with a name. */
    public static boolean isKey(byte[] key) {
        return key.length == 1 + Long.BYTES && key[0] == 0;
    }

    public static SegmentRecord read(byte[] key, byte[] value) {
        RecordReader name = RecordReader.key(Kind.BACKLOG, key);
        name.u8();
        RecordReader in = RecordReader.value(Kind.BACKLOG, value, WITH_HOLES);
        int type = in.u8();
        if (type >= Type.values().length) {
            throw in.damaged();
        }
        SegmentRecord record =
                new SegmentRecord(
                        name.u64(),
                        new Owner(Type.values()[type], in.text(), in.varint()),
                        in.varint(),
                        in.varint(),
                        in.varint(),
                        in.varint(),
                        in.varint(),
                        new Extent(
                                in.varint(),
                                in.varint(),
                                in.varint(),
                                in.varint(),
                                in.varint(),
                                in.varint(),
                                in.flag(),
                                in.version() < WITH_HOLES
                                        ? Holes.NONE
                                        : new Holes(in.varint(), in.varint())));
        in.end();
        return record;
    }
}
