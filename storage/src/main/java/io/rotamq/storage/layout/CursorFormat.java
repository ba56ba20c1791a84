package io.rotamq.storage.layout;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Log.Cursor;
import io.rotamq.core.port.Store.Kind;
import java.nio.ByteBuffer;

/** A stored cursor: its position, its state if it has one, and the acknowledged offsets' bitmap. */
public final class CursorFormat {
    /** Flags a stored position that is followed by the length-prefixed cursor state. */
    private static final long HAS_STATE = Long.MIN_VALUE;

    private CursorFormat() {}

    public static void put(Batch batch, byte[] key, Cursor cursor) {
        batch.put(Kind.CURSOR).bytes(key).value();
        byte[] state = cursor.state();
        if (state.length == 0) {
            batch.u64(cursor.position());
        } else {
            batch.u64(cursor.position() | HAS_STATE).u32(state.length).bytes(state);
        }
        for (long word : cursor.acknowledged()) {
            batch.u64(word);
        }
        batch.end();
    }

    public static Cursor read(byte[] value) {
        ByteBuffer fields = ByteBuffer.wrap(value);
        long position = fields.getLong();
        byte[] state = new byte[(position & HAS_STATE) == 0 ? 0 : fields.getInt()];
        fields.get(state);
        long[] acknowledged = new long[fields.remaining() / Long.BYTES];
        fields.asLongBuffer().get(acknowledged);
        return new Cursor(position & ~HAS_STATE, acknowledged, state);
    }
}
