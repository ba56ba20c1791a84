package io.rotamq.core.store;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;

/**
 * A stored reference to a message that a durable group must deliver and no durable session holds.
 *
 * @param group as {@code $share/...}
 * @param message the message's id
 * @param maybeSent whether it may have been sent at QoS 2 to a worker whose session is not stored;
 *     no other worker may then get it
 * @param due when its delay ends, by the wall clock; 0 if it has none
 * @param failures its failed attempts; stored only with a delay
 */
public record BacklogRecord(String group, long message, boolean maybeSent, long due, int failures) {
    private static final int VERSION = 1;

    /** Adds the delay. Earlier releases read every record that has none. */
    private static final int DELAYED = 2;

    public BacklogRecord(String group, long message, boolean maybeSent) {
        this(group, message, maybeSent, 0, 0);
    }

    public void put(Batch batch) {
        batch.put(Kind.BACKLOG)
                .utf8(group)
                .u8(0)
                .u64(message)
                .value()
                .u8(due == 0 ? VERSION : DELAYED);
        RecordFields.flag(batch, maybeSent);
        if (due != 0) {
            batch.varint(due).varint(failures);
        }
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
        RecordReader in = RecordReader.value(Kind.BACKLOG, value, DELAYED);
        boolean begun = in.flag();
        long due = in.version() == DELAYED ? in.varint() : 0;
        int failures = in.version() == DELAYED ? (int) in.varint() : 0;
        in.end();
        return new BacklogRecord(group, message, begun, due, failures);
    }
}
