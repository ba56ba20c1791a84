package io.rotamq.core.store;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A queued message on disk, with its payload inline, so that recovery need not read it to count
 * references. Its key is its byte offset in a segment, so a key range is a page of bounded size.
 *
 * <p>Pages use an existing column family, since older nodes could not read a Raft snapshot with a
 * new one.
 *
 * @param identity its cluster-wide identity; 0 on a standalone node
 * @param options those of a session's delivery; null in a group's backlog
 */
public record PageRecord(
        Position position,
        Content content,
        long identity,
        DeliveryRecord.@Nullable Options options) {
    /** In place of the length of a log's name, which is never 0. */
    private static final int PREFIX = 0;

    /**
     * Where a message is in its segment.
     *
     * @param ordinal counts the segment's messages, so that a gap tells how many are lost
     * @param size the distance to the next offset
     */
    public record Position(long segment, long offset, long ordinal, long size) {
        public static Position read(byte[] key) {
            RecordReader in = RecordReader.key(Kind.LOG, key);
            in.u16();
            return new Position(in.u64(), in.u64(), in.varint(), in.varint());
        }

        /** The next offset. */
        public long end() {
            return offset + size;
        }

        private Batch write(Batch batch) {
            return batch.u16(PREFIX).u64(segment).u64(offset).varint(ordinal).varint(size);
        }

        public void delete(Batch batch) {
            write(batch.delete(Kind.LOG)).end();
        }
    }

    /** Sorts just before the message at that offset. */
    public static byte[] key(long segment, long offset) {
        return ByteBuffer.allocate(Short.BYTES + 2 * Long.BYTES)
                .putShort((short) PREFIX)
                .putLong(segment)
                .putLong(offset)
                .array();
    }

    public void put(Batch batch) {
        position.write(batch.put(Kind.LOG)).value().u8(Content.VERSION);
        content.write(batch);
        batch.varint(identity);
        RecordFields.flag(batch, options != null);
        if (options != null) {
            options.write(batch);
        }

        batch.end();
    }

    public static PageRecord read(Position position, byte[] value) {
        RecordReader in = RecordReader.value(Kind.LOG, value, Content.VERSION);
        Content content = Content.read(in);
        long identity = in.varint();
        DeliveryRecord.Options options = in.flag() ? DeliveryRecord.Options.read(in) : null;

        in.end();
        return new PageRecord(position, content, identity, options);
    }
}
