package io.rotamq.worker.position;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.StoreException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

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

    /** From the first offset of each range to the offset after its last. */
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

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
            ranges.put(first, end);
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
            ranges.tailMap(offset, true).clear();
            ranges.replaceAll((first, end) -> Math.min(end, offset));
            return Match.NEW;
        }
        if (contains(offset)) {
            return Match.COPY;
        }
        return offset < ranges.firstKey() ? Match.FORGOTTEN : Match.OVERTAKEN;
    }

    @Override
    public boolean contains(long offset) {
        Map.Entry<Long, Long> range = ranges.floorEntry(offset);
        return range != null && offset < range.getValue();
    }

    @Override
    public void add(Event event, long time) {
        long offset = event.sequence();
        latestTime = Math.max(latestTime, time);
        Map.Entry<Long, Long> before = ranges.floorEntry(offset);
        // A range below the first would make the forgotten offsets between them look overtaken.
        if (before == null ? !ranges.isEmpty() : offset < before.getValue()) {
            return;
        }
        Long end = ranges.remove(offset + 1);
        ranges.put(
                before != null && before.getValue() == offset ? before.getKey() : offset,
                end != null ? end : offset + 1);
        if (ranges.size() > DEPTH) {
            ranges.pollFirstEntry();
        }
    }

    @Override
    public long next() {
        return ranges.isEmpty() ? Checkpoint.UNKNOWN : ranges.lastEntry().getValue();
    }

    @Override
    public boolean isUnordered() {
        return false;
    }

    @Override
    public byte[] toBytes() {
        ByteBuffer bytes = ByteBuffer.allocate(1 + (1 + 2 * ranges.size()) * MAX_NUMBER_BYTES);
        write(bytes.put(VERSION), latestTime);
        long end = 0;
        for (Map.Entry<Long, Long> range : ranges.entrySet()) {
            write(bytes, range.getKey() - end);
            end = range.getValue();
            write(bytes, end - range.getKey());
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
