package io.rotamq.core.stream.log;

import io.rotamq.core.port.Log;
import io.rotamq.core.store.AnsweredPublishes;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One client's row in a partition: the QoS 2 publishes that are stored here, and that its session
 * may not have answered. Owned by the stream's shard.
 */
final class ClientReceipts {
    private static final int RECEIPT_BYTES = Character.BYTES + 3 * Long.BYTES + Integer.BYTES;

    private final Map<Integer, Receipt> byPacketId = new TreeMap<>();
    private long session;
    private @Nullable AnsweredPublishes answered;

    /** The two numbers differ if an attempt was overtaken, or if a clock has gone back. */
    private record Receipt(int packetId, long latest, long highest, int hash, long skippedBy) {
        boolean isIn(AnsweredPublishes answered) {
            return answered.contains(latest, packetId) || answered.contains(highest, packetId);
        }

        Receipt repeatedAs(long number) {
            return new Receipt(packetId, number, Math.max(highest, number), hash, skippedBy);
        }
    }

    static byte[] key(long client) {
        return RowTable.RECEIPTS.key(Long.BYTES).putLong(client).array();
    }

    static long clientOf(Log.Row row) {
        return ByteBuffer.wrap(row.key()).getLong(1);
    }

    static long writtenAt(Log.Row row) {
        return ByteBuffer.wrap(row.value()).getLong();
    }

    void load(Log.Row row) {
        ByteBuffer in = ByteBuffer.wrap(row.value()).position(Long.BYTES);
        session = in.getLong();
        while (in.hasRemaining()) {
            put(new Receipt(in.getChar(), in.getLong(), in.getLong(), in.getInt(), in.getLong()));
        }
    }

    boolean isRepeat(PublishAttempt.Tag tag) {
        PublishAttempt attempt = tag.attempt();
        Receipt receipt = byPacketId.get(attempt.packetId());
        if (receipt == null
                || session != attempt.answered().session()
                || receipt.isIn(attempt.answered())
                || !tag.fingerprint().isServedBy(receipt.hash(), receipt.skippedBy())) {
            return false;
        }
        // A node that was cut off may deliver the original after another has stored the resend.
        return attempt.resent() || receipt.highest() > attempt.number();
    }

    /** Also for a repeat, since the session will answer it under its new number. */
    void add(PublishAttempt.Tag tag, boolean repeat) {
        PublishAttempt attempt = tag.attempt();
        answered = attempt.answered();
        if (session != attempt.answered().session()) {
            session = attempt.answered().session();
            byPacketId.clear();
        }
        Receipt before = byPacketId.get(attempt.packetId());
        put(
                repeat && before != null
                        ? before.repeatedAs(attempt.number())
                        : new Receipt(
                                attempt.packetId(),
                                attempt.number(),
                                attempt.number(),
                                tag.fingerprint().hash(),
                                tag.fingerprint().skippedBy()));
    }

    private void put(Receipt receipt) {
        byPacketId.put(receipt.packetId(), receipt);
    }

    /** Leaves out what the session has answered. */
    Log.Row toRow(long client, long wallMillis) {
        AnsweredPublishes known = answered;
        if (known != null) {
            byPacketId.values().removeIf(each -> each.isIn(known));
        }
        ByteBuffer out = ByteBuffer.allocate(2 * Long.BYTES + RECEIPT_BYTES * byPacketId.size());
        out.putLong(wallMillis).putLong(session);
        for (Receipt each : byPacketId.values()) {
            out.putChar((char) each.packetId()).putLong(each.latest()).putLong(each.highest());
            out.putInt(each.hash()).putLong(each.skippedBy());
        }
        return new Log.Row(key(client), out.array());
    }
}
