package io.rotamq.core.durablegroup;

import io.rotamq.core.port.Sha256;
import io.rotamq.core.stream.model.StreamRecord;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * The keys of jobs that workers have claimed from an earlier leader. That leader had finished each
 * key's earlier jobs, although a crash may have lost that. They are part of the cursor until it has
 * been read that far, since no worker claims a job again whose result is saved.
 */
final class ClaimedKeys {
    /** A node of 1.2.0 reads such an entry as a handed-over job that is finished, and drops it. */
    private static final long MARK = 1L << 60;

    /** The latest claimed offset by a digest of the key, so that no purge has to remove it. */
    private final Map<Long, Long> offsets = new HashMap<>();

    private static long digest(StreamRecord record) {
        return ByteBuffer.wrap(Sha256.create().digest(record.keyBytes())).getLong();
    }

    void add(StreamRecord claimed) {
        offsets.merge(digest(claimed), claimed.offset(), Math::max);
    }

    /** Whether a later job of the record's key has been claimed. */
    boolean hasLater(StreamRecord record) {
        return !offsets.isEmpty() && record.offset() < offsets.getOrDefault(digest(record), -1L);
    }

    /** The records before that offset have been read. */
    void removeThrough(long offset) {
        if (!offsets.isEmpty()) {
            offsets.values().removeIf(claimed -> claimed <= offset);
        }
    }

    void clear() {
        offsets.clear();
    }

    /** How many entries of a cursor they take. */
    int size() {
        return offsets.size();
    }

    void writeTo(ByteBuffer out) {
        offsets.forEach((key, offset) -> out.putLong(~(MARK | offset)).putLong(key));
    }

    /** Whether an entry of a cursor that begins with this number is a claimed key. */
    static boolean isEntry(long first) {
        return Long.highestOneBit(~first) == MARK;
    }

    void load(long first, long key) {
        offsets.put(key, ~first & ~MARK);
    }
}
