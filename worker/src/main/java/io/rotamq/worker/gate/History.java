package io.rotamq.worker.gate;

import io.rotamq.worker.event.Event;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * A device's current run of consecutive commits, kept to tell duplicates from conflicts. Stored as
 * the generation, the run's first sequence number and a ring of CRC-32C payload digests.
 */
final class History {
    private static final int DEPTH = 16;
    private static final int HEADER = 2 * Long.BYTES;

    private final ByteBuffer bytes;

    History(byte[] stored) {
        bytes = ByteBuffer.wrap(Arrays.copyOf(stored, HEADER + DEPTH * Integer.BYTES));
    }

    long generation() {
        return bytes.getLong(0);
    }

    void restart(long generation, long first) {
        bytes.putLong(0, generation).putLong(Long.BYTES, first);
    }

    void add(Event event) {
        bytes.putInt(slot(event), digest(event));
    }

    /** Classifies a record that precedes the checkpoint {@code next}. */
    Outcome classify(Event event, long next) {
        if (event.generation() != generation() || event.sequence() < bytes.getLong(Long.BYTES)) {
            return Outcome.STALE;
        }
        boolean comparable = next - event.sequence() <= DEPTH;
        return comparable && bytes.getInt(slot(event)) != digest(event)
                ? Outcome.CONFLICT
                : Outcome.DUPLICATE;
    }

    byte[] toBytes() {
        return bytes.array();
    }

    private static int slot(Event event) {
        return HEADER + (int) (event.sequence() % DEPTH) * Integer.BYTES;
    }

    private static int digest(Event event) {
        CRC32C crc = new CRC32C();
        crc.update(event.message().payload());
        return (int) crc.getValue();
    }
}
