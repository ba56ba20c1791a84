package io.rotamq.worker.gate;

import io.rotamq.worker.event.Event;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The highest offsets that a stream-position gate has applied for one key. A key's offsets have
 * gaps, so the highest alone could not tell a copy from a record that was overtaken. Stored as a
 * flag, then each offset with the CRC-32C of its payload.
 */
final class OffsetHistory {
    static final int DEPTH = 32;

    enum Match {
        NEW,
        /** Not applied yet, although a later record was. */
        OVERTAKEN,
        SAME_PAYLOAD,
        OTHER_PAYLOAD,
        /** Older than all remembered offsets. */
        FORGOTTEN
    }

    private final NavigableMap<Long, Integer> digests = new TreeMap<>();
    private boolean unordered;

    OffsetHistory(byte[] stored) {
        ByteBuffer bytes = ByteBuffer.wrap(stored);
        unordered = bytes.hasRemaining() && bytes.get() != 0;
        while (bytes.hasRemaining()) {
            digests.put(bytes.getLong(), bytes.getInt());
        }
    }

    Match match(Event event) {
        long offset = event.sequence();
        if (digests.isEmpty() || offset > digests.lastKey()) {
            return Match.NEW;
        }
        Integer digest = digests.get(offset);
        if (digest != null) {
            return digest == History.digest(event) ? Match.SAME_PAYLOAD : Match.OTHER_PAYLOAD;
        }
        return digests.size() == DEPTH && offset < digests.firstKey()
                ? Match.FORGOTTEN
                : Match.OVERTAKEN;
    }

    void add(Event event) {
        digests.put(event.sequence(), History.digest(event));
        if (digests.size() > DEPTH) {
            digests.pollFirstEntry();
        }
    }

    /** Whether this key's records have arrived out of order, so that an old one may be no copy. */
    boolean isUnordered() {
        return unordered;
    }

    void markUnordered() {
        unordered = true;
    }

    byte[] toBytes() {
        ByteBuffer bytes = ByteBuffer.allocate(1 + digests.size() * (Long.BYTES + Integer.BYTES));
        bytes.put((byte) (unordered ? 1 : 0));
        digests.forEach((offset, digest) -> bytes.putLong(offset).putInt(digest));
        return bytes.array();
    }
}
