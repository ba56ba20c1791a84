package io.rotamq.core.store;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The packet identifier of a durable session's inbound QoS 2 publish that awaits its PUBREL.
 *
 * @param answered only in the record with identifier 0, which no packet has
 */
public record InboundRecord(long session, int packetId, @Nullable AnsweredPublishes answered) {
    private static final int VERSION = 1;
    private static final int WITH_ANSWERED = 2;

    public InboundRecord(long session, int packetId) {
        this(session, packetId, null);
    }

    public void put(Batch batch) {
        batch.put(Kind.INBOUND).u64(session).u16(packetId).value();
        if (answered == null) {
            batch.u8(VERSION).end();
        } else {
            batch.u8(WITH_ANSWERED).bytes(answered.encode()).end();
        }
    }

    public void delete(Batch batch) {
        batch.delete(Kind.INBOUND).u64(session).u16(packetId).end();
    }

    public static InboundRecord read(byte[] key, byte[] value) {
        RecordReader name = RecordReader.key(Kind.INBOUND, key);
        long session = name.u64();
        int packetId = name.u16();
        RecordReader in =
                RecordReader.value(Kind.INBOUND, value, packetId == 0 ? WITH_ANSWERED : VERSION);
        if (in.version() == VERSION) {
            in.end();
            return new InboundRecord(session, packetId);
        }
        try {
            return new InboundRecord(
                    session, 0, AnsweredPublishes.read(ByteBuffer.wrap(in.rest())));
        } catch (BufferUnderflowException _) {
            throw in.damaged();
        }
    }
}
