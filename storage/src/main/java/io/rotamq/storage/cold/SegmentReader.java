package io.rotamq.storage.cold;

import io.rotamq.core.port.Log;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link SegmentWriter} wrote, through an LRU cache of verified ranges. Thread-safe;
 * blocks.
 */
final class SegmentReader {
    private final ObjectStore objects;
    private final TierStatus status;
    private final long capacity;
    private final LinkedHashMap<Range, byte[]> cache = new LinkedHashMap<>(16, 0.75f, true);
    private long cachedBytes;

    private record Range(Segment segment, int position, int length) {}

    SegmentReader(ObjectStore objects, TierStatus status, long capacity) {
        this.objects = objects;
        this.status = status;
        this.capacity = capacity;
    }

    /** At least the record at {@code from}, and at most the rest of its block. */
    List<Log.Entry> read(Segment segment, long from, int max, int maxBytes) throws IOException {
        ByteBuffer entry = indexEntry(segment, from);
        long offset = entry.getLong();
        ByteBuffer block = fetch(new Range(segment, entry.getInt(), entry.getInt()));
        for (; offset < from; offset++) {
            int length = block.getInt();
            block.position(block.position() + length);
        }
        List<Log.Entry> entries = new ArrayList<>();
        long bytes = 0;
        do {
            byte[] record = new byte[block.getInt()];
            block.get(record);
            entries.add(new Log.Entry(offset++, record));
            bytes += record.length;
        } while (block.remaining() > Integer.BYTES && entries.size() < max && bytes < maxBytes);
        return entries;
    }

    /** The index, positioned at the entry of the block that holds the offset. */
    private ByteBuffer indexEntry(Segment segment, long offset) throws IOException {
        ByteBuffer index =
                fetch(new Range(segment, segment.indexAt(), segment.bytes() - segment.indexAt()));
        int at = index.limit() - SegmentWriter.TRAILER_BYTES;
        index.position(at);
        if (index.getLong() != segment.id()
                || index.getInt() != segment.indexAt()
                || index.getInt() != SegmentWriter.MAGIC) {
            throw new IOException(
                    "the object " + segment.key() + " holds another segment or a newer format");
        }
        do {
            at -= SegmentWriter.INDEX_ENTRY_BYTES;
        } while (index.getLong(at) > offset);
        return index.position(at);
    }

    private ByteBuffer fetch(Range range) throws IOException {
        byte[] bytes = cached(range);
        if (bytes == null) {
            String key = range.segment().key();
            bytes = objects.get(key, range.position(), range.length());
            status.transferred(TierOperation.READ, bytes.length);
            int crcAt = range.length() - Integer.BYTES;
            if (bytes.length != range.length()
                    || SegmentWriter.checksum(bytes, 0, crcAt)
                            != ByteBuffer.wrap(bytes).getInt(crcAt)) {
                throw new IOException(
                        "the object " + key + " is damaged after byte " + range.position());
            }
            remember(range, bytes);
        }
        return ByteBuffer.wrap(bytes);
    }

    private synchronized byte @Nullable [] cached(Range range) {
        return cache.get(range);
    }

    private synchronized void remember(Range range, byte[] bytes) {
        if (cache.put(range, bytes) == null) {
            cachedBytes += bytes.length;
        }
        while (cachedBytes > capacity) {
            cachedBytes -= cache.pollFirstEntry().getValue().length;
        }
    }
}
