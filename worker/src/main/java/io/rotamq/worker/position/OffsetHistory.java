package io.rotamq.worker.position;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.store.Checkpoint;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The highest offsets that a stream-position gate has applied for one key. Stored as a flag, then
 * each offset with the CRC-32C of its payload.
 */
public final class OffsetHistory implements Offsets {
    private final NavigableMap<Long, Integer> digests = new TreeMap<>();
    private boolean unordered;

    public OffsetHistory(byte[] stored) {
        ByteBuffer bytes = ByteBuffer.wrap(stored);
        unordered = bytes.hasRemaining() && bytes.get() != 0;
        while (bytes.hasRemaining()) {
            digests.put(bytes.getLong(), bytes.getInt());
        }
    }

    @Override
    public Match match(Event event, long time) {
        long offset = event.sequence();
        if (offset >= next()) {
            return Match.NEW;
        }
        Integer digest = digests.get(offset);
        if (digest != null && digest == event.message().digest()) {
            return Match.COPY;
        }
        if (digests.size() == DEPTH && offset < digests.firstKey()) {
            return Match.FORGOTTEN;
        }
        unordered = true;
        return digest != null ? Match.CONFLICT : Match.OVERTAKEN;
    }

    @Override
    public boolean contains(long offset) {
        return digests.containsKey(offset);
    }

    @Override
    public void add(Event event, long time) {
        digests.put(event.sequence(), event.message().digest());
        if (digests.size() > DEPTH) {
            digests.pollFirstEntry();
        }
    }

    @Override
    public long next() {
        return digests.isEmpty() ? Checkpoint.UNKNOWN : digests.lastKey() + 1;
    }

    @Override
    public boolean isUnordered() {
        return unordered;
    }

    @Override
    public byte[] toBytes() {
        ByteBuffer bytes = ByteBuffer.allocate(1 + digests.size() * (Long.BYTES + Integer.BYTES));
        bytes.put((byte) (unordered ? 1 : 0));
        digests.forEach((offset, digest) -> bytes.putLong(offset).putInt(digest));
        return bytes.array();
    }
}
