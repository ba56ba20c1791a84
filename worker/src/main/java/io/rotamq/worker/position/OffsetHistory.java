package io.rotamq.worker.position;

import static io.rotamq.worker.position.OffsetRanges.MAX_NUMBER_BYTES;
import static io.rotamq.worker.position.OffsetRanges.UNKNOWN_DIGEST;
import static io.rotamq.worker.position.OffsetRanges.readNumber;
import static io.rotamq.worker.position.OffsetRanges.writeNumber;

import io.rotamq.worker.store.StoreException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The stored history of one key or partition: its latest ranges, and what identifies its last job.
 * An archived page has the same form. Stored as a version byte, the fields in their order, and the
 * ranges.
 */
final class OffsetHistory {
    private static final byte VERSION = 3;

    /** The runner of 1.0.0. Its library began with 0, or with 1 after a record out of order. */
    private static final byte RANGES_VERSION = 2;

    /** The library of 1.0.0 kept so many offsets, each with its digest. */
    private static final int LIBRARY_DEPTH = 32;

    private static final int LIBRARY_ENTRY_BYTES = Long.BYTES + Integer.BYTES;
    private static final int FIELDS = 7;
    private static final int UNORDERED = 1;
    private static final int FORKED = 2;

    /** Release 1.0.0 took every offset below this one as applied, without knowing. */
    long assumedBelow;

    /** Whether it had seen records out of order, and so did not trust that assumption. */
    boolean unordered;

    /** Whether it has followed a broker whose disk was rolled back. */
    boolean forked;

    /** The ranges below this offset are in pages. */
    long archivedBelow;

    /**
     * The latest time at which the broker stored one of its jobs, in epoch milliseconds; 0 if
     * unknown.
     */
    long time;

    // As the Progress of the last job gave them; 0 if it had none.
    long run;
    long runStart;
    long position;

    OffsetRanges ranges = new OffsetRanges();

    OffsetHistory() {}

    OffsetHistory(byte[] stored) {
        ByteBuffer bytes = ByteBuffer.wrap(stored);
        if (!bytes.hasRemaining()) {
            return;
        }
        byte version = bytes.get();
        switch (version) {
            case 0, 1 -> readOffsets(bytes, version == 1);
            case RANGES_VERSION -> readRanges(bytes);
            case VERSION -> read(bytes);
            default ->
                    throw new StoreException(
                            "a checkpoint has a newer format: upgrade this worker", null);
        }
    }

    private void read(ByteBuffer bytes) {
        assumedBelow = readNumber(bytes);
        long flags = readNumber(bytes);
        unordered = (flags & UNORDERED) != 0;
        forked = (flags & FORKED) != 0;
        archivedBelow = readNumber(bytes);
        time = readNumber(bytes);
        run = readNumber(bytes);
        runStart = readNumber(bytes);
        position = readNumber(bytes);
        ranges = OffsetRanges.read(bytes);
    }

    private void readOffsets(ByteBuffer bytes, boolean sawDisorder) {
        while (bytes.hasRemaining()) {
            long offset = bytes.getLong();
            ranges.append(offset, offset + 1, bytes.getInt());
        }
        unordered = sawDisorder;
        assumedBelow = ranges.size() == LIBRARY_DEPTH ? ranges.first() : 0;
    }

    private void readRanges(ByteBuffer bytes) {
        time = readNumber(bytes);
        while (bytes.hasRemaining()) {
            long first = ranges.end() + readNumber(bytes);
            ranges.append(first, first + readNumber(bytes), UNKNOWN_DIGEST);
        }
        assumedBelow = ranges.first();
    }

    /** The offset after the last job. */
    long next() {
        return Math.max(ranges.end(), archivedBelow);
    }

    byte[] toBytes() {
        ByteBuffer bytes = ByteBuffer.allocate(2 + FIELDS * MAX_NUMBER_BYTES + ranges.maxBytes());
        bytes.put(VERSION);
        writeNumber(bytes, assumedBelow);
        writeNumber(bytes, (unordered ? UNORDERED : 0) | (forked ? FORKED : 0));
        writeNumber(bytes, archivedBelow);
        writeNumber(bytes, time);
        writeNumber(bytes, run);
        writeNumber(bytes, runStart);
        writeNumber(bytes, position);
        ranges.write(bytes);
        // The library of 1.0.0 checks no version. At any other length it fails, and misreads none.
        if ((bytes.position() - 1) % LIBRARY_ENTRY_BYTES == 0) {
            bytes.put((byte) 0);
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }
}
