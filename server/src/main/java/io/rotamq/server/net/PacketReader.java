package io.rotamq.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.MqttException;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.codec.DecoderLimits;
import io.rotamq.mqtt.codec.PacketDecoder;
import io.rotamq.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;

/**
 * The stream of bytes from one peer, cut into packets: packets need not line up with segments or
 * frames [MQTT-6.0.0-2]. A packet that lies completely in what was read is decoded where it is.
 * Only a cut one is held back, and completed by no more bytes than it lacks, so that what follows
 * it is again decoded in place. What is held grows with what has arrived, never with what was
 * announced.
 *
 * <p>Owned by the connection's loop.
 */
final class PacketReader {
    private static final int MAX_HEADER_BYTES = 5;

    private final ByteBufAllocator allocator;
    private final DecoderLimits limits;
    private final InboundMemory memory;
    private PacketDecoder decoder;

    /** Bytes that wait for the rest of a packet, or for reading to resume; mostly null. */
    private @Nullable ByteBuf held;

    /** What the held buffer counts in {@link InboundMemory}. */
    private int charged;

    PacketReader(
            ByteBufAllocator allocator,
            DecoderLimits limits,
            TopicNames topics,
            InboundMemory memory) {
        this.memory = memory;
        this.allocator = allocator;
        this.limits = limits;
        this.decoder = new PacketDecoder(limits, topics);
    }

    /** Takes what was read; the caller keeps the buffer. */
    void read(ByteBuf in, ConnectionHandler handler) throws MqttException {
        while (held != null && in.isReadable() && handler.accepts()) {
            complete(held, in, handler);
        }
        if (held == null && in.isReadable() && handler.accepts()) {
            decode(in, handler);
        }
        if (in.isReadable() && !handler.isClosing()) {
            hold(in);
        }
        account();
    }

    private void account() {
        ByteBuf buffered = held;
        int now = buffered == null ? 0 : InboundMemory.charge(buffered.capacity());
        if (now != charged) {
            memory.add(now - charged);
            charged = now;
        }
    }

    boolean isBridge() {
        return decoder.isBridge();
    }

    /** Whether it holds so much that it counts. */
    boolean isHolding() {
        return charged > 0;
    }

    private void complete(ByteBuf partial, ByteBuf in, ConnectionHandler handler)
            throws MqttException {
        partial.writeBytes(in, Math.min(missing(partial), in.readableBytes()));
        decode(partial, handler);
        if (!partial.isReadable()) {
            release();
        }
    }

    private void decode(ByteBuf in, ConnectionHandler handler) throws MqttException {
        int start;
        do {
            start = in.readerIndex();
            int acknowledged = decoder.decodePuback(in);
            if (acknowledged != 0) {
                handler.receivePuback(acknowledged);
                continue;
            }
            Packet packet = decoder.decode(in);
            if (packet == null) {
                return;
            }
            handler.receive(packet);
        } while (handler.accepts());
        if (handler.repeatsConnect()) {
            in.readerIndex(start); // another decoder begins with the CONNECT again
        }
    }

    /** How many bytes are needed until the decoder can say more; at least 1. */
    private static int missing(ByteBuf partial) {
        return Math.max(1, shortfall(partial));
    }

    /** Bytes that the first packet lacks; negative if more follow it. */
    private static int shortfall(ByteBuf partial) {
        int start = partial.readerIndex();
        int available = partial.readableBytes();
        int length = 0;
        for (int i = 1; i < MAX_HEADER_BYTES; i++) {
            if (i >= available) {
                return 1;
            }
            int digit = partial.getByte(start + i);
            length |= (digit & 0x7F) << 7 * (i - 1);
            if (digit >= 0) {
                return 1 + i + length - available;
            }
        }
        return 1;
    }

    private void hold(ByteBuf in) {
        if (held == null) {
            held = allocator.buffer(in.readableBytes());
        }
        held.writeBytes(in);
    }

    /** Decodes what was held while the connection was not reading. */
    void resume(ConnectionHandler handler) throws MqttException {
        ByteBuf buffered = held;
        if (buffered == null) {
            return;
        }
        decode(buffered, handler);
        if (!buffered.isReadable()) {
            release();
        } else if (handler.accepts() && buffered.readerIndex() > 0) {
            // The beginning of a packet alone is left: do not keep the large buffer for it.
            held = null;
            hold(buffered);
            buffered.release();
            account();
        }
    }

    /** Whether anything has arrived after the CONNECT that is held back. */
    boolean hasBytesAfterConnect() {
        ByteBuf buffered = held;
        return buffered != null && shortfall(buffered) < 0;
    }

    /** Begins again with the CONNECT, which was held back. */
    void rewind(TopicNames topics) {
        decoder = new PacketDecoder(limits, topics);
    }

    /**
     * Goes on with another loop's names: a new decoder sees the CONNECT once more, then the handler
     * receives it. If it moves on at once, the next decoder begins with the CONNECT again.
     */
    void replayConnect(TopicNames topics, Connect connect, ConnectionHandler handler)
            throws MqttException {
        decoder = new PacketDecoder(limits, topics);
        ByteBuf buffered = held;
        int start = buffered == null ? 0 : buffered.readerIndex();
        if (buffered == null || decoder.decode(buffered) == null) {
            throw new IllegalStateException("moved without a CONNECT");
        }
        handler.receive(connect);
        if (handler.repeatsConnect()) {
            buffered.readerIndex(start);
        } else if (!buffered.isReadable()) {
            release();
        }
    }

    /** The connection is gone. */
    void close() {
        decoder.close();
        release();
    }

    /** Frees what is held; nothing more will be decoded from it. */
    void release() {
        ByteBuf last = held;
        if (last != null) {
            held = null;
            last.release();
        }
        account();
    }
}
