package io.rotamq.server.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.MqttException;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.codec.DecoderLimits;
import io.rotamq.mqtt.codec.PacketDecoder;
import io.rotamq.mqtt.topic.TopicNames;
import io.rotamq.server.listener.buffer.InboundMemory;
import org.jspecify.annotations.Nullable;

/**
 * Splits one connection's bytes into packets, which need not align with TCP segments or WebSocket
 * frames [MQTT-6.0.0-2]. Complete packets are decoded in place. A partial packet is buffered and
 * topped up with only the bytes that it lacks, so that the following ones are again decoded in
 * place. The buffer grows with the bytes received, never with the announced length.
 *
 * <p>Owned by the connection's loop.
 */
final class PacketReader {
    private static final int MAX_HEADER_BYTES = 5;
    private static final byte DISCONNECT = (byte) 0xE0;

    private final ByteBufAllocator allocator;
    private final DecoderLimits limits;
    private final InboundMemory memory;
    private PacketDecoder decoder;

    /** A partial packet, or input received while reading is paused; usually null. */
    private @Nullable ByteBuf held;

    /** The bytes counted for that buffer in {@link InboundMemory}. */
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

    /** Decodes newly read bytes. The caller releases the buffer. */
    void read(ByteBuf in, ConnectionHandler handler) throws MqttException {
        while (held != null && in.isReadable() && handler.accepts()) {
            complete(held, in, handler);
        }
        if (held == null && in.isReadable() && handler.accepts()) {
            decode(in, handler);
        }
        if (in.isReadable() && !handler.dropsInput()) {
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

    /** Whether the buffer is large enough to be counted. */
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
            in.readerIndex(start); // the next decoder reads the CONNECT again
        }
    }

    /** The bytes needed before the decoder can make progress; at least 1. */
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

    /** Decodes the input that was buffered while reading was paused. */
    void resume(ConnectionHandler handler) throws MqttException {
        ByteBuf buffered = held;
        if (buffered == null) {
            return;
        }
        decode(buffered, handler);
        if (!buffered.isReadable()) {
            release();
        } else if (handler.accepts() && buffered.readerIndex() > 0) {
            // Only a partial packet is left, which does not need the large buffer.
            held = null;
            hold(buffered);
            buffered.release();
            account();
        }
    }

    int buffered() {
        return held == null ? 0 : held.readableBytes();
    }

    /** Whether a packet other than DISCONNECT follows the buffered CONNECT. */
    boolean hasRequestAfterConnect() {
        ByteBuf buffered = held;
        return buffered != null
                && hasBytesAfterConnect()
                && buffered.getByte(buffered.writerIndex() + shortfall(buffered)) != DISCONNECT;
    }

    /** Whether more bytes follow the buffered CONNECT. */
    boolean hasBytesAfterConnect() {
        ByteBuf buffered = held;
        return buffered != null && shortfall(buffered) < 0;
    }

    /** Resets the decoder, so that it reads the buffered CONNECT again. */
    void rewind(TopicNames topics) {
        decoder = new PacketDecoder(limits, topics);
    }

    /**
     * Continues on another loop, with its topic cache: a new decoder reads the buffered CONNECT,
     * and the handler receives it. If the connection moves again at once, the CONNECT stays
     * buffered.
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

    /** Called when the connection has closed. */
    void close() {
        decoder.close();
        release();
    }

    /** Frees the buffer and discards its bytes. */
    void release() {
        ByteBuf last = held;
        if (last != null) {
            held = null;
            last.release();
        }
        account();
    }
}
