package io.rotamq.worker.position;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Ranges of offsets in which a checkpoint has passed every job, each with the digest of its last
 * job and the {@linkplain Progress#writer writer} of all its jobs. Stored as their number, and for
 * each its distance from the previous one, its length and the digest. The writers follow if any is
 * known, where release 1.1.0 ignores them; each is XORed with the previous, so most take one byte.
 */
final class OffsetRanges {
    static final int UNKNOWN_DIGEST = 0;
    static final int UNKNOWN_WRITER = 0;
    static final int MAX_NUMBER_BYTES = 10;

    /** Ascending: the first offset of each range, and the offset after its last. */
    private long[] bounds = new long[4];

    private int[] digests = new int[2];
    private int[] writers = new int[2];
    private int size;

    static OffsetRanges read(ByteBuffer bytes) {
        OffsetRanges ranges = new OffsetRanges();
        for (long left = readNumber(bytes); left > 0; left--) {
            long first = ranges.end() + readNumber(bytes);
            ranges.append(first, first + readNumber(bytes), bytes.getInt());
        }
        for (int i = 0, writer = 0; i < ranges.size && bytes.hasRemaining(); i++) {
            writer ^= (int) readNumber(bytes);
            ranges.writers[i] = writer;
        }
        return ranges;
    }

    int size() {
        return size;
    }

    /** The lowest offset; 0 if there is none. */
    long first() {
        return size == 0 ? 0 : bounds[0];
    }

    /** The offset after the highest; 0 if there is none. */
    long end() {
        return size == 0 ? 0 : bounds[2 * size - 1];
    }

    boolean contains(long offset) {
        return boundsUpTo(offset) % 2 == 1;
    }

    /** The digest of the job at an offset, which only the last of a range has. */
    int digest(long offset) {
        int at = boundsUpTo(offset);
        return at % 2 == 1 && bounds[at] == offset + 1 ? digests[at / 2] : UNKNOWN_DIGEST;
    }

    /** Whether the job that was passed at an offset is known to have had another writer. */
    boolean hasOtherWriter(long offset, int writer) {
        int at = boundsUpTo(offset);
        int passed = at % 2 == 1 ? writers[at / 2] : UNKNOWN_WRITER;
        return passed != writer && passed != UNKNOWN_WRITER && writer != UNKNOWN_WRITER;
    }

    /** Whether a range of that writer begins after an offset. */
    boolean hasLater(long offset, int writer) {
        for (int i = size - 1; i >= 0 && bounds[2 * i] > offset; i--) {
            if (writers[i] == writer) {
                return true;
            }
        }
        return false;
    }

    int lastWriter() {
        return size == 0 ? UNKNOWN_WRITER : writers[size - 1];
    }

    /** How many bounds are at or below the offset; odd if it lies within a range. */
    private int boundsUpTo(long offset) {
        int count = 2 * size;
        while (count > 0 && bounds[count - 1] > offset) {
            count--;
        }
        return count;
    }

    /**
     * @param previous there is no job between this offset and the new one, so a range that reaches
     *     it can go on
     */
    void add(long offset, long previous, int digest, int writer) {
        int at = boundsUpTo(offset);
        if (at % 2 == 1) {
            return;
        }
        int range = at / 2;
        if (range > 0 && bounds[at - 1] > previous && writers[range - 1] == writer) {
            bounds[at - 1] = offset + 1;
            digests[--range] = digest;
        } else {
            insert(range, offset, offset + 1, digest, writer);
        }
        if (range + 1 < size
                && bounds[2 * range + 2] == offset + 1
                && writers[range + 1] == writer) {
            bounds[2 * range + 2] = bounds[2 * range];
            remove(range, range + 1);
        }
    }

    void append(long first, long end, int digest) {
        insert(size, first, end, digest, UNKNOWN_WRITER);
    }

    /** Forgets the offsets from this one on. */
    void truncate(long offset) {
        int at = boundsUpTo(offset - 1);
        size = (at + 1) / 2;
        if (at % 2 == 1 && bounds[at] > offset) {
            bounds[at] = offset;
            digests[size - 1] = UNKNOWN_DIGEST;
        }
    }

    /** Takes out all ranges but the last. */
    OffsetRanges removeOlder() {
        OffsetRanges older = new OffsetRanges();
        for (int i = 0; i < size - 1; i++) {
            older.insert(i, bounds[2 * i], bounds[2 * i + 1], digests[i], writers[i]);
        }
        remove(0, older.size);
        return older;
    }

    private void insert(int range, long first, long end, int digest, int writer) {
        if (size == digests.length) {
            bounds = Arrays.copyOf(bounds, 4 * size);
            digests = Arrays.copyOf(digests, 2 * size);
            writers = Arrays.copyOf(writers, 2 * size);
        }
        System.arraycopy(bounds, 2 * range, bounds, 2 * range + 2, 2 * (size - range));
        System.arraycopy(digests, range, digests, range + 1, size - range);
        System.arraycopy(writers, range, writers, range + 1, size - range);
        bounds[2 * range] = first;
        bounds[2 * range + 1] = end;
        digests[range] = digest;
        writers[range] = writer;
        size++;
    }

    private void remove(int from, int to) {
        System.arraycopy(bounds, 2 * to, bounds, 2 * from, 2 * (size - to));
        System.arraycopy(digests, to, digests, from, size - to);
        System.arraycopy(writers, to, writers, from, size - to);
        size -= to - from;
    }

    int maxBytes() {
        return MAX_NUMBER_BYTES + size * (3 * MAX_NUMBER_BYTES + Integer.BYTES);
    }

    void write(ByteBuffer bytes) {
        writeNumber(bytes, size);
        for (int i = 0; i < size; i++) {
            writeNumber(bytes, bounds[2 * i] - (i == 0 ? 0 : bounds[2 * i - 1]));
            writeNumber(bytes, bounds[2 * i + 1] - bounds[2 * i]);
            bytes.putInt(digests[i]);
        }
        if (Arrays.stream(writers, 0, size).anyMatch(writer -> writer != UNKNOWN_WRITER)) {
            for (int i = 0; i < size; i++) {
                int previous = i == 0 ? 0 : writers[i - 1];
                writeNumber(bytes, Integer.toUnsignedLong(writers[i] ^ previous));
            }
        }
    }

    /** In unsigned LEB128. */
    static void writeNumber(ByteBuffer bytes, long number) {
        long rest = number;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            bytes.put((byte) (rest | 0x80));
        }
        bytes.put((byte) rest);
    }

    static long readNumber(ByteBuffer bytes) {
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
