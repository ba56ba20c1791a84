package io.rotamq.tools.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Passes on whole packets, each followed by {@link #END}, so that a length inside one cannot make
 * the decoder wait or buffer. A PUBLISH above the limit is skipped: closing the connection would
 * only have it sent again.
 */
final class PacketFramer extends ByteToMessageDecoder {

    static final Object END = new Object();

    private static final int CONNACK = 2;
    private static final int PUBLISH = 3;

    private static final byte USER_PROPERTY = 0x26;

    /** Netty builds objects of twenty times their size from user properties. */
    private static final int MAX_USER_PROPERTIES = 200_000;

    private static final int MAX_CONTROL_BYTES = 1 << 20;

    private final int maxPacketBytes;
    private final boolean mqtt5;
    private boolean first = true;
    private int skipping;

    PacketFramer(int maxPacketBytes, boolean mqtt5) {
        this.maxPacketBytes = maxPacketBytes;
        this.mqtt5 = mqtt5;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (skipping > 0) {
            int skipped = Math.min(skipping, in.readableBytes());
            in.skipBytes(skipped);
            skipping -= skipped;
            return;
        }
        if (first && in.getByte(in.readerIndex()) != CONNACK << 4) {
            throw malformed(in, "it does not begin with CONNACK");
        }
        int length = 0;
        for (int i = 1; i < in.readableBytes(); i++) {
            byte digit = in.getByte(in.readerIndex() + i);
            length |= (digit & 0x7F) << 7 * (i - 1);
            if (digit >= 0) {
                frame(in, i + 1, length, out);
                return;
            }
            if (i == 4) {
                throw malformed(in, "a length has more than four bytes");
            }
        }
    }

    private void frame(ByteBuf in, int header, int length, List<Object> out) {
        int type = in.getUnsignedByte(in.readerIndex()) >> 4;
        int limit = type == PUBLISH ? maxPacketBytes : Math.min(maxPacketBytes, MAX_CONTROL_BYTES);
        if (header + length > limit
                || (type == PUBLISH && hasTooManyProperties(in, header, length))) {
            if (type != PUBLISH) {
                throw malformed(in, "a control packet has " + (header + length) + " bytes");
            }
            skip(in, header, length, out);
        } else if (in.readableBytes() >= header + length) {
            ByteBuf packet = in.readRetainedSlice(header + length);
            out.add(first && mqtt5 && length == 2 ? asMqtt5Refusal(packet) : packet);
            out.add(END);
            first = false;
        }
    }

    /** Counts the bytes that could begin one, once a packet that is large enough has arrived. */
    private boolean hasTooManyProperties(ByteBuf in, int header, int length) {
        if (!mqtt5 || length <= MAX_CONTROL_BYTES || in.readableBytes() < header + length) {
            return false;
        }
        int start = in.readerIndex();
        int packetId = (in.getByte(start) & 6) == 0 ? 0 : Short.BYTES;
        int at = start + header + Short.BYTES + in.getUnsignedShort(start + header) + packetId;
        int bytes = 0;
        for (int shift = 0; shift < 28; shift += 7) {
            byte digit = in.getByte(at++);
            bytes |= (digit & 0x7F) << shift;
            if (digit >= 0) {
                break;
            }
        }
        int end = Math.min(at + bytes, start + header + length);
        return IntStream.range(at, end).filter(i -> in.getByte(i) == USER_PROPERTY).count()
                > MAX_USER_PROPERTIES;
    }

    /** A broker without MQTT 5 answers in its own version, which has no property length. */
    private static ByteBuf asMqtt5Refusal(ByteBuf connAck) {
        byte code = connAck.getByte(connAck.writerIndex() - 1);
        connAck.release();
        return Unpooled.wrappedBuffer(new byte[] {CONNACK << 4, 3, 0, code == 0 ? 1 : code, 0});
    }

    private void skip(ByteBuf in, int header, int length, List<Object> out) {
        int topicAt = in.readerIndex() + header + Short.BYTES;
        if (in.writerIndex() < topicAt) {
            return;
        }
        int topicLength = in.getUnsignedShort(topicAt - Short.BYTES);
        if (topicLength + 2 * Short.BYTES > length) {
            throw malformed(in, "a topic is longer than its packet");
        }
        if (in.writerIndex() >= topicAt + topicLength + Short.BYTES) {
            int qos = in.getByte(in.readerIndex()) >> 1 & 3;
            out.add(
                    new Connection.Oversized(
                            in.toString(topicAt, topicLength, StandardCharsets.UTF_8),
                            qos,
                            qos == 0 ? 0 : in.getUnsignedShort(topicAt + topicLength),
                            header + length));
            in.skipBytes(header);
            skipping = length;
        }
    }

    private DecoderException malformed(ByteBuf in, String problem) {
        in.skipBytes(in.readableBytes());
        skipping = Integer.MAX_VALUE;
        return new DecoderException("the reply is not valid MQTT: " + problem);
    }
}
