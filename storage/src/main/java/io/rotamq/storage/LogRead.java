package io.rotamq.storage;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.Store;
import io.rotamq.storage.layout.LogChunk;
import io.rotamq.storage.layout.LogKeys;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDBException;

/** One read of a log's records, up to a count and a size. Runs on the reader thread. */
final class LogRead {
    /** Chunks fetched at a time, which bounds how far a read overshoots its bytes. */
    private static final int MAX_CHUNKS = 16;

    private final StoreReader reader;
    private final LogKeys keys;
    private final List<Log.Entry> entries = new ArrayList<>();
    private final int max;
    private long room;

    LogRead(StoreReader reader, LogKeys keys, int max, int maxBytes) {
        this.reader = reader;
        this.keys = keys;
        this.max = max;
        this.room = maxBytes;
    }

    List<Log.Entry> read(long from, long limit) throws RocksDBException {
        long at = from;
        int wanted = 1;
        while (at < limit && entries.size() < max) {
            List<Store.Entry> chunks =
                    reader.range(Store.Kind.LOG, keys.record(at), keys.record(limit), wanted);
            for (Store.Entry chunk : chunks) {
                if (!LogChunk.read(chunk.key(), chunk.value(), at, this::add)) {
                    return entries;
                }
                at = LogChunk.lastOffset(chunk.key()) + 1;
                wanted = Math.clamp(room / (chunk.value().length + 1), 1, MAX_CHUNKS);
            }
            if (chunks.isEmpty()) {
                break;
            }
        }
        return entries;
    }

    private boolean add(Log.Entry entry) {
        if (!entries.isEmpty() && entry.offset() != entries.getLast().offset() + 1) {
            return false; // trimmed between two fetches
        }
        entries.add(entry);
        room -= entry.record().length;
        return entries.size() < max && room > 0;
    }
}
