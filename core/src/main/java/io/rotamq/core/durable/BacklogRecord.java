package io.rotamq.core.durable;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;

/**
 * A stored reference to a message that a durable group must deliver and no durable session holds.
 *
 * @param group as {@code $share/...}
 * @param message the message's id
 * @param maybeSent whether it may have been sent at QoS 2 to a member whose session is not stored;
 *     no other member may then get it
 */
public record BacklogRecord(String group, long message, boolean maybeSent) {
    private static final int VERSION = 1;

    public void put(Batch batch) {
        batch.put(Kind.BACKLOG).utf8(group).u8(0).u64(message).value().u8(VERSION);
        RecordFields.flag(batch, maybeSent);
        batch.end();
    }

    public static void delete(Batch batch, String group, long message) {
        batch.delete(Kind.BACKLOG).utf8(group).u8(0).u64(message).end();
    }

    public static BacklogRecord read(byte[] key, byte[] value) {
        RecordReader name = RecordReader.key(Kind.BACKLOG, key);
        String group = name.textBefore(1 + Long.BYTES);
        name.u8();
        long message = name.u64();
        RecordReader in = RecordReader.value(Kind.BACKLOG, value, VERSION);
        boolean begun = in.flag();
        in.end();
        return new BacklogRecord(group, message, begun);
    }
}
