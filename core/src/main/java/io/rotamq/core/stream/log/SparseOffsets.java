package io.rotamq.core.stream.log;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * A set of offsets in about two bytes each, however they are scattered. {@link OffsetSet} is faster
 * and smaller for neighbours, but needs a hundred bytes for an offset that has none.
 */
public final class SparseOffsets {
    private static final int SPAN = 1 << 14;

    /** By the first offset that each could hold. None is empty. */
    private final TreeMap<Long, Chunk> chunks = new TreeMap<>();

    private long size;

    /** The low bits of the offsets in one span, ascending. */
    private static final class Chunk {
        char[] values = new char[4];
        int count;

        /** As {@link Arrays#binarySearch}. */
        int find(long offset) {
            return Arrays.binarySearch(values, 0, count, (char) (offset & (SPAN - 1)));
        }

        int firstFrom(long offset) {
            int at = find(offset);
            return at < 0 ? ~at : at;
        }
    }

    public long size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public void add(long offset) {
        Chunk chunk = chunks.computeIfAbsent(offset & -SPAN, _ -> new Chunk());
        int at = ~chunk.find(offset);
        if (at < 0) {
            return;
        }
        if (chunk.count == chunk.values.length) {
            chunk.values = Arrays.copyOf(chunk.values, Math.min(SPAN, chunk.count * 3 / 2));
        }
        System.arraycopy(chunk.values, at, chunk.values, at + 1, chunk.count++ - at);
        chunk.values[at] = (char) (offset & (SPAN - 1));
        size++;
    }

    /** False if it was not in the set. */
    public boolean remove(long offset) {
        Chunk chunk = size == 0 ? null : chunks.get(offset & -SPAN);
        int at = chunk == null ? -1 : chunk.find(offset);
        if (chunk == null || at < 0) {
            return false;
        }
        System.arraycopy(chunk.values, at + 1, chunk.values, at, --chunk.count - at);
        size--;
        if (chunk.count == 0) {
            chunks.remove(offset & -SPAN);
        } else if (chunk.values.length > 8 + 3 * chunk.count) {
            chunk.values = Arrays.copyOf(chunk.values, 4 + chunk.count);
        }
        return true;
    }

    public boolean contains(long offset) {
        Chunk chunk = size == 0 ? null : chunks.get(offset & -SPAN);
        return chunk != null && chunk.find(offset) >= 0;
    }

    /** The least offset at or after {@code from}, or {@code none}. */
    public long ceiling(long from, long none) {
        Chunk chunk = chunks.get(from & -SPAN);
        int at = chunk == null ? 0 : chunk.firstFrom(from);
        if (chunk != null && at < chunk.count) {
            return (from & -SPAN) + chunk.values[at];
        }
        Map.Entry<Long, Chunk> next = chunks.higherEntry(from);
        return next == null ? none : next.getKey() + next.getValue().values[0];
    }

    /** As {@link OffsetSet#word}. */
    public long word(long offset) {
        long base = offset & -Long.SIZE;
        Chunk chunk = chunks.get(base & -SPAN);
        if (chunk == null) {
            return 0;
        }
        long bits = 0;
        long end = (base & (SPAN - 1)) + Long.SIZE;
        for (int at = chunk.firstFrom(base); at < chunk.count && chunk.values[at] < end; at++) {
            bits |= 1L << chunk.values[at];
        }
        return bits;
    }
}
