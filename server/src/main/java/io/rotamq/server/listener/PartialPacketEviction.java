package io.rotamq.server.listener;

import io.rotamq.mqtt.MqttException;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.server.listener.buffer.InboundMemory;

/**
 * Registers a connection with {@link InboundMemory} while it buffers a large partial packet, and
 * closes it if it is evicted. Owned by the connection's loop.
 */
final class PartialPacketEviction implements InboundMemory.Evictable {
    private final ConnectionHandler handler;
    private final PacketReader reader;

    /** 0 while it is not registered. */
    private long ticket;

    PartialPacketEviction(ConnectionHandler handler, PacketReader reader) {
        this.handler = handler;
        this.reader = reader;
    }

    /** Called after the reader's buffer may have changed. */
    void track() {
        if (reader.isHolding()) {
            InboundMemory memory = handler.loop().inboundMemory();
            ticket = ticket == 0 ? memory.register(this) : ticket;
            memory.evictIfOverLimit();
        } else if (ticket != 0) {
            handler.loop().inboundMemory().unregister(ticket);
            ticket = 0;
        }
    }

    @Override
    public void evict() {
        handler.loop().executor().execute(this::dropPartialPacket);
    }

    private void dropPartialPacket() {
        if (reader.isHolding() && !handler.isClosing()) {
            handler.refuse(
                    new MqttException(
                            ReasonCode.QUOTA_EXCEEDED,
                            "the rest of a packet took too long while memory is short"));
            handler.beginClosing();
            reader.release();
        }
        track();
        handler.loop().inboundMemory().evictionDone();
    }
}
