package io.rotamq.worker.position;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.StoreException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The latest ranges of consecutive offsets that the gate of {@code rotamq work} has passed. A whole
 * partition is usually one range, so a batch of any size is remembered.
 *
 * <p>Stored as a version byte and unsigned LEB128 numbers: the latest time of a job, then for each
 * range its distance from the end of the previous one, and its length.
 */
public final class OffsetRanges implements Offsets {
    private static final byte VERSION = 2;
    private static final int MAX_NUMBER_BYTES = 10;

    /**
     * Ascending: the first offset of each range, and the offset after its last. An array, because
     * each job of a {@code key_shared} group reads and writes all ranges of its key.
     */
    private long[] bounds = new long[2 * (DEPTH + 1)];

    private int length;
    private long latestTime;

    public OffsetRanges(byte[] stored) {
        ByteBuffer bytes = ByteBuffer.wrap(stored);
        if (!bytes.hasRemaining()) {
            return;
        }
        if (bytes.get() != VERSION) {
            throw new StoreException("a checkpoint has a newer format: upgrade this runner", null);
        }
        latestTime = read(bytes);
        for (long end = 0; bytes.hasRemaining(); ) {
            long first = end + read(bytes);
            end = first + read(bytes);
            insert(length, first, end);
        }
    }

    @Override
    public Match match(Event event, long time) {
        long offset = event.sequence();
        if (offset >= next()) {
            return Match.NEW;
        }
        if (latestTime > 0 && time > latestTime) {
            // No copy is newer than every job so far. The broker's disk has been rolled back
            // without a restore, and its offsets from here on name other jobs.
            length = boundsUpTo(offset - 1);
            if (length % 2 == 1) {
                bounds[length++] = offset;
            }
            return Match.NEW;
        }
        if (contains(offset)) {
            return Match.COPY;
        }
        return offset < bounds[0] ? Match.FORGOTTEN : Match.OVERTAKEN;
    }

    @Override
    public boolean contains(long offset) {
        return boundsUpTo(offset) % 2 == 1;
    }

    /** How many bounds are at or below the offset; odd if it lies within a range. */
    private int boundsUpTo(long offset) {
        int count = length;
        while (count > 0 && bounds[count - 1] > offset) {
            count--;
        }
        return count;
    }

    @Override
    public void add(Event event, long time) {
        long offset = event.sequence();
        latestTime = Math.max(latestTime, time);
        int at = boundsUpTo(offset);
        // A range below the first would make the forgotten offsets between them look overtaken.
        if (at % 2 == 1 || (at == 0 && length > 0)) {
            return;
        }
        insert(at, offset, offset + 1);
        if (at + 2 < length && bounds[at + 2] == offset + 1) {
            removeTwo(at + 1);
        }
        if (at > 0 && bounds[at - 1] == offset) {
            removeTwo(at - 1);
        }
        if (length > 2 * DEPTH) {
            removeTwo(0);
        }
    }

    private void insert(int at, long first, long end) {
        if (length == bounds.length) {
            bounds = Arrays.copyOf(bounds, 2 * length);
        }
        System.arraycopy(bounds, at, bounds, at + 2, length - at);
        bounds[at] = first;
        bounds[at + 1] = end;
        length += 2;
    }

    private void removeTwo(int at) {
        length -= 2;
        System.arraycopy(bounds, at + 2, bounds, at, length - at);
    }

    @Override
    public long next() {
        return length == 0 ? Checkpoint.UNKNOWN : bounds[length - 1];
    }

    @Override
    public boolean isUnordered() {
        return false;
    }

    @Override
    public byte[] toBytes() {
        ByteBuffer bytes = ByteBuffer.allocate(1 + (1 + length) * MAX_NUMBER_BYTES);
        write(bytes.put(VERSION), latestTime);
        for (int i = 0; i < length; i++) {
            write(bytes, bounds[i] - (i == 0 ? 0 : bounds[i - 1]));
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    private static void write(ByteBuffer bytes, long number) {
        long rest = number;
        for (; rest >= 0x80; rest >>>= 7) {
            bytes.put((byte) (rest | 0x80));
        }
        bytes.put((byte) rest);
    }

    private static long read(ByteBuffer bytes) {
        long number = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = bytes.get();
            number |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return number;
            }
        }
    }
}
