package io.rotamq.cluster;

import io.rotamq.mqtt.topic.TopicName;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Reads what a {@link WireWriter} wrote, or what a stranger made up: no length is believed before
 * it is seen that so many bytes are there, so that nothing larger than the batch itself is ever
 * made. Owned by one thread.
 */
final class WireReader {
    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] bytes;
    private final StringCache strings;
    private int at;

    /** End of what is read now: of a frame, or of the batch. */
    private int end;

    /** For the one message that is not like others. */
    WireReader(byte[] bytes) {
        this(bytes, new StringCache());
    }

    WireReader(byte[] bytes, StringCache strings) {
        this.bytes = bytes;
        this.strings = strings;
        this.end = bytes.length;
    }

    /** Whether another frame begins here. */
    boolean hasNext() {
        return at < bytes.length;
    }

    /** Enters the next frame; returns its type. */
    int next() throws BadFrameException {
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

    /** Whatever is left of this frame is not read. */
    void skip() {
        at = end;
    }

    /** This frame must have been read to its end. */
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
            throw new BadFrameException("neither true nor false: " + value);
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
        throw new BadFrameException("a number has no end");
    }

    int varint32() throws BadFrameException {
        long value = varint();
        if (value >>> Integer.SIZE != 0) {
            throw new BadFrameException("a number is too large");
        }
        return (int) value;
    }

    /** How many elements follow, each of at least so many bytes. */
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
