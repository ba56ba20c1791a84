package io.rotamq.storage.layout;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.Store;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * Consecutive records of a log in one RocksDB entry, since the cost of a write depends mostly on
 * the number of entries. The key ends with the offset of the last record, so a seek finds the chunk
 * of any offset, followed by the number of records. In the value, each record is prefixed with its
 * length. A key without the number holds a single record without a prefix.
 */
public final class LogChunk {
    /** A chunk ends once it has this many bytes; reading one record reads its whole chunk. */
    private static final int BYTES = 32 << 10;

    private LogChunk() {}

    /** Adds the records, of which the first gets {@code offset}, to a batch. */
    public static void put(Batch batch, byte[] name, long offset, List<byte[]> records) {
        int from = 0;
        while (from < records.size()) {
            int to = from;
            for (long bytes = 0; to < records.size() && bytes < BYTES; to++) {
                bytes += Integer.BYTES + records.get(to).length;
            }
            batch.put(Store.Kind.LOG).u16(name.length).bytes(name);
            batch.u64(offset + to - 1).u16(to - from).value();
            for (; from < to; from++) {
                byte[] record = records.get(from);
                batch.u32(record.length).bytes(record);
            }
            batch.end();
        }
    }

    public static long lastOffset(byte[] key) {
        return ByteBuffer.wrap(key).getLong(nameEnd(key));
    }

    /** Passes the records from an offset on to the sink; returns false if the sink did. */
    public static boolean read(byte[] key, byte[] value, long from, Predicate<Log.Entry> sink) {
        long last = lastOffset(key);
        int countAt = nameEnd(key) + Long.BYTES;
        if (key.length == countAt) {
            return last < from || sink.test(new Log.Entry(last, value));
        }
        ByteBuffer lengths = ByteBuffer.wrap(value);
        int at = 0;
        for (long offset = last - ByteBuffer.wrap(key).getChar(countAt) + 1;
                offset <= last;
                offset++) {
            int start = at + Integer.BYTES;
            at = start + lengths.getInt(at);
            if (offset >= from
                    && !sink.test(new Log.Entry(offset, Arrays.copyOfRange(value, start, at)))) {
                return false;
            }
        }
        return true;
    }

    private static int nameEnd(byte[] key) {
        return Short.BYTES + ByteBuffer.wrap(key).getChar(0);
    }
}
