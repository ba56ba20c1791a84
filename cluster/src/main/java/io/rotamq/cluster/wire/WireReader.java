package io.rotamq.cluster.wire;

import io.rotamq.mqtt.topic.TopicName;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Reads the encoding of {@link WireWriter}. The input is untrusted: every length is checked against
 * the remaining bytes, so nothing larger than the batch is ever allocated. Owned by one thread.
 */
public final class WireReader {
    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] bytes;
    private final StringCache strings;
    private int at;

    /** The end of the current frame, or of the batch. */
    private int end;

    /** For a single message that needs no shared cache. */
    public WireReader(byte[] bytes) {
        this(bytes, new StringCache());
    }

    public WireReader(byte[] bytes, StringCache strings) {
        this.bytes = bytes;
        this.strings = strings;
        this.end = bytes.length;
    }

    /** Whether the batch has another frame. */
    public boolean hasNext() {
        return at < bytes.length;
    }

    /** Advances to the next frame and returns its type. */
    public int next() throws BadFrameException {
        end = bytes.length;
        require(WireWriter.HEADER);
        int length = (int) INT.get(bytes, at);
        at += Integer.BYTES;
        if (length < 1 || length > end - at) {
            throw new BadFrameException("a frame of " + length + " bytes in " + (end - at));
        }
        end = at + length;
        return bytes[at++] & 0xFF;
    }

    /** Skips the rest of the current frame. */
    public void skip() {
        at = end;
    }

    /** Checks that the current frame has been read completely. */
    void finish() throws BadFrameException {
        if (at != end) {
            throw new BadFrameException((end - at) + " bytes too many in a frame");
        }
    }

    int u8() throws BadFrameException {
        require(1);
        return bytes[at++] & 0xFF;
    }

    boolean flag() throws BadFrameException {
        int value = u8();
        if (value > 1) {
            throw new BadFrameException("invalid boolean: " + value);
        }
        return value == 1;
    }

    long u64() throws BadFrameException {
        require(Long.BYTES);
        long value = (long) LONG.get(bytes, at);
        at += Long.BYTES;
        return value;
    }

    long varint() throws BadFrameException {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int next = u8();
            value |= (next & 0x7FL) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new BadFrameException("unterminated varint");
    }

    int varint32() throws BadFrameException {
        long value = varint();
        if (value >>> Integer.SIZE != 0) {
            throw new BadFrameException("a number is too large");
        }
        return (int) value;
    }

    /** Reads the number of elements that follow, each of at least {@code smallest} bytes. */
    int count(int smallest) throws BadFrameException {
        long count = varint();
        if (count < 0 || count > (end - at) / smallest) {
            throw new BadFrameException("more elements than bytes");
        }
        return (int) count;
    }

    byte[] blob() throws BadFrameException {
        int length = count(1);
        at += length;
        return Arrays.copyOfRange(bytes, at - length, at);
    }

    String text() throws BadFrameException {
        int length = count(1);
        at += length;
        return strings.text(bytes, at - length, length);
    }

    TopicName topic() throws BadFrameException {
        int length = count(1);
        at += length;
        TopicName topic = strings.topic(bytes, at - length, length);
        if (topic == null) {
            throw new BadFrameException("not a topic name");
        }
        return topic;
    }

    private void require(int more) throws BadFrameException {
        if (end - at < more) {
            throw new BadFrameException("a frame ends too early");
        }
    }
}
