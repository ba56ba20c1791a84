package io.rotamq.core.store;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One side of a session's transfer, as release 1.2 has stored it with one replica. It is only read.
 *
 * @param number orders this node's transfers
 * @param node the other node
 * @param request identifies the transfer to both nodes
 * @param session the id of the copy that was sent; 0 for a receipt
 * @param lastSequence of the deliveries that were sent with it
 */
public record TransferRecord(
        long number,
        Stage stage,
        String clientId,
        String node,
        long request,
        long session,
        long lastSequence) {
    private static final int VERSION = 1;
    private static final byte[] PREFIX = "core/transfer/".getBytes(StandardCharsets.UTF_8);

    /** The ordinals are stored, so the order must never change. */
    public enum Stage {
        /** The receipt of a session that this node has committed. */
        RECEIVED,
        /** Sent, and the other node can tell whether it has committed it. */
        SENT,
        /** Like {@link #SENT}, but the copy has been replaced and must not resume. */
        REPLACED,
        /** Sent to a node of a release that keeps no receipts. */
        UNVERIFIABLE,
        ACCEPTED,
        /** The session began without an earlier one, which a silent node had. */
        SKIPPED
    }

    /** Whether it is the receiver's side. */
    public boolean isReceipt() {
        return stage == Stage.RECEIVED || stage == Stage.SKIPPED;
    }

    public void delete(Batch batch) {
        batch.delete(Kind.META).bytes(PREFIX).u64(number).end();
    }

    /** Null for another entry of the kind META. */
    public static @Nullable TransferRecord read(byte[] key, byte[] value) {
        if (!Arrays.equals(key, 0, Math.min(key.length, PREFIX.length), PREFIX, 0, PREFIX.length)) {
            return null;
        }
        long number =
                RecordReader.key(Kind.META, Arrays.copyOfRange(key, PREFIX.length, key.length))
                        .u64();
        RecordReader in = RecordReader.value(Kind.META, value, VERSION);
        int stage = in.u8();
        if (stage >= Stage.values().length) {
            throw in.damaged();
        }
        TransferRecord record =
                new TransferRecord(
                        number,
                        Stage.values()[stage],
                        in.text(),
                        in.text(),
                        in.varint(),
                        in.varint(),
                        in.varint());
        in.end();
        return record;
    }
}
