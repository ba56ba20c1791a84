package io.rotamq.cluster.wire;

import io.rotamq.mqtt.topic.TopicName;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a batch of frames. Each has four bytes of length, one byte of type and a body. Reused for
 * every batch by the thread that owns it.
 */
public final class WireWriter {
    /** The size of a frame's length and type. */
    static final int HEADER = Integer.BYTES + 1;

    /** A larger buffer is released after its batch. */
    private static final int RETAINED_CAPACITY = 1 << 20;

    private static final int SLOTS = 512;
    private static final int LONGEST_TEXT = 128;

    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /** Recently written strings and their encodings. */
    private final @Nullable String[] texts = new String[SLOTS];

    private final byte[][] encoded = new byte[SLOTS][];

    private byte[] bytes;
    private int end;
    private int start;

    public WireWriter(int capacity) {
        bytes = new byte[capacity];
    }

    public int size() {
        return end;
    }

    /** Returns the batch and starts a new one. */
    public byte[] take() {
        byte[] taken = Arrays.copyOf(bytes, end);
        end = 0;
        if (bytes.length > RETAINED_CAPACITY) {
            bytes = new byte[RETAINED_CAPACITY];
        }
        return taken;
    }

    public WireWriter begin(int type) {
        ensureCapacity(HEADER);
        start = end;
        bytes[end + Integer.BYTES] = (byte) type;
        end += HEADER;
        return this;
    }

    /** Completes the current frame by filling in its length. */
    public void finish() {
        INT.set(bytes, start, end - start - Integer.BYTES);
    }

    WireWriter u8(int value) {
        ensureCapacity(1);
        bytes[end++] = (byte) value;
        return this;
    }

    WireWriter flag(boolean value) {
        return u8(value ? 1 : 0);
    }

    WireWriter u64(long value) {
        ensureCapacity(Long.BYTES);
        LONG.set(bytes, end, value);
        end += Long.BYTES;
        return this;
    }

    /** Seven bits per byte, lowest first. A negative value takes ten bytes. */
    WireWriter varint(long value) {
        ensureCapacity(10);
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            bytes[end++] = (byte) (rest & 0x7F | 0x80);
            rest >>>= 7;
        }
        bytes[end++] = (byte) rest;
        return this;
    }

    /** An int, encoded as unsigned. */
    WireWriter varint32(int value) {
        return varint(value & 0xFFFF_FFFFL);
    }

    WireWriter blob(byte[] value) {
        varint(value.length);
        ensureCapacity(value.length);
        System.arraycopy(value, 0, bytes, end, value.length);
        end += value.length;
        return this;
    }

    WireWriter topic(TopicName topic) {
        varint(topic.length());
        ensureCapacity(topic.length());
        topic.copyTo(bytes, end);
        end += topic.length();
        return this;
    }

    /** UTF-8. Encodings are cached, because group names and client identifiers recur. */
    public WireWriter text(String value) {
        int slot = value.hashCode() & SLOTS - 1;
        if (value.equals(texts[slot])) {
            return blob(encoded[slot]);
        }
        byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
        if (utf8.length <= LONGEST_TEXT) {
            texts[slot] = value;
            encoded[slot] = utf8;
        }
        return blob(utf8);
    }

    private void ensureCapacity(int more) {
        if (bytes.length - end < more) {
            long wanted = Math.max((long) end + more, 2L * bytes.length);
            bytes = Arrays.copyOf(bytes, (int) Math.min(wanted, Integer.MAX_VALUE - 8));
        }
    }
}
