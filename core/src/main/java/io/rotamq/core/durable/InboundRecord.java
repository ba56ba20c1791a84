package io.rotamq.core.durable;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.mqtt.Internal;

/** The packet identifier of a durable session's inbound QoS 2 publish that awaits its PUBREL. */
@Internal
public record InboundRecord(long session, int packetId) {
    private static final int VERSION = 1;

    public void put(Batch batch) {
        batch.put(Kind.INBOUND).u64(session).u16(packetId).value().u8(VERSION).end();
    }

    public void delete(Batch batch) {
        batch.delete(Kind.INBOUND).u64(session).u16(packetId).end();
    }

    public static InboundRecord read(byte[] key, byte[] value) {
        RecordReader.value(Kind.INBOUND, value, VERSION).end();
        RecordReader name = RecordReader.key(Kind.INBOUND, key);
        return new InboundRecord(name.u64(), name.u16());
    }
}
