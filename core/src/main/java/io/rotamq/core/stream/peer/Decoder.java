package io.rotamq.core.stream.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reads the fields of an {@link Encoder}. Malformed input throws {@link IllegalArgumentException}.
 */
public final class Decoder {
    private final byte[] in;
    private int at;

    public Decoder(byte[] in) {
        this(in, 0);
    }

    Decoder(byte[] in, int from) {
        this.in = in;
        this.at = from;
    }

    /** Whether an optional field follows. */
    public boolean hasMore() {
        return at < in.length;
    }

    public long number() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && at < in.length; shift += 7) {
            byte next = in[at++];
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("truncated number");
    }

    /** Not negative. */
    public int integer() {
        return atMost(number(), Integer.MAX_VALUE);
    }

    public boolean flag() {
        return number() != 0;
    }

    public <T> T constant(T[] values) {
        return values[atMost(number(), values.length - 1)];
    }

    public byte[] bytes() {
        int length = length();
        at += length;
        return Arrays.copyOfRange(in, at - length, at);
    }

    public String text() {
        return new String(bytes(), UTF_8);
    }

    public <T> List<T> list(Supplier<T> read) {
        int size = length();
        List<T> items = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            items.add(read.get());
        }
        return items;
    }

    private int length() {
        long length = number();
        return atMost(length, in.length - at);
    }

    private static int atMost(long value, int limit) {
        if (value < 0 || value > limit) {
            throw new IllegalArgumentException(value + " is not within 0 to " + limit);
        }
        return (int) value;
    }
}
