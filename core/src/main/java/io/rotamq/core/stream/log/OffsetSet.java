package io.rotamq.core.stream.log;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A sparse bit set of offsets, whose size does not depend on the distance between them. */
public final class OffsetSet {
    private static final int CACHED_WORDS = 128;

    private final TreeMap<Long, Word> words = new TreeMap<>();

    /** Direct-mapped, since the acknowledgements of several workers interleave. */
    private final @Nullable Word[] cache = new Word[CACHED_WORDS];

    private long size;

    private static final class Word {
        final long base;
        long bits;

        Word(long base) {
            this.base = base;
        }
    }

    public long size() {
        return size;
    }

    /** The offset must not be in the set. */
    public void add(long offset) {
        Word word = find(offset);
        if (word == null) {
            word = new Word(offset & -Long.SIZE);
            words.put(word.base, word);
        }
        word.bits |= 1L << offset;
        size++;
    }

    public void remove(long offset) {
        Word word = find(offset);
        if (word == null || (word.bits & 1L << offset) == 0) {
            return;
        }
        word.bits &= ~(1L << offset);
        size--;
        if (word.bits == 0) {
            words.remove(word.base);
            cache[slot(offset)] = null;
        }
    }

    /** The least offset at or after {@code from}, or {@code none}. */
    public long ceiling(long from, long none) {
        Word word = find(from);
        if (word != null && word.bits >>> from != 0) {
            return from + Long.numberOfTrailingZeros(word.bits >>> from);
        }
        Map.Entry<Long, Word> next = words.higherEntry(from);
        return next == null
                ? none
                : next.getKey() + Long.numberOfTrailingZeros(next.getValue().bits);
    }

    /** The greatest offset at or before {@code to}, or {@code none}. */
    public long floor(long to, long none) {
        Word word = find(to);
        long bits = word == null ? 0 : word.bits << (Long.SIZE - 1 - (to & (Long.SIZE - 1)));
        if (bits != 0) {
            return to - Long.numberOfLeadingZeros(bits);
        }
        Map.Entry<Long, Word> previous = words.lowerEntry(to & -Long.SIZE);
        return previous == null
                ? none
                : previous.getKey()
                        + Long.SIZE
                        - 1
                        - Long.numberOfLeadingZeros(previous.getValue().bits);
    }

    public boolean contains(long offset) {
        Word word = size == 0 ? null : find(offset);
        return word != null && (word.bits & 1L << offset) != 0;
    }

    /** The 64 aligned offsets around this one, a bit each. */
    public long word(long offset) {
        Word word = find(offset);
        return word == null ? 0 : word.bits;
    }

    public int encodedSize() {
        return Integer.BYTES + 2 * Long.BYTES * words.size();
    }

    public void writeTo(ByteBuffer out) {
        out.putInt(words.size());
        words.values().forEach(word -> out.putLong(word.base).putLong(word.bits));
    }

    public void readFrom(ByteBuffer in) {
        for (int n = in.getInt(); n > 0; n--) {
            Word word = new Word(in.getLong());
            word.bits = in.getLong();
            words.put(word.base, word);
            size += Long.bitCount(word.bits);
        }
    }

    private @Nullable Word find(long offset) {
        long base = offset & -Long.SIZE;
        Word word = cache[slot(offset)];
        if (word == null || word.base != base) {
            word = words.get(base);
            cache[slot(offset)] = word;
        }
        return word;
    }

    private static int slot(long offset) {
        return (int) (offset / Long.SIZE) & (CACHED_WORDS - 1);
    }
}
