package io.rotamq.storage.cold;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.port.StoreException;
import java.nio.ByteBuffer;
import java.util.Locale;

/**
 * The manifest entry of one object, which holds the records from {@code first} to before {@code
 * end}.
 *
 * @param id random, so that a broker restored from a backup never overwrites an object
 * @param indexAt the position of the block index, which ends the object
 */
record Segment(String log, long first, long end, long id, int indexAt, int bytes) {
    private static final int FIXED_BYTES = 3 * Long.BYTES + 2 * Integer.BYTES;

    String key() {
        return String.format(Locale.ROOT, "%s/%020d-%016x.segment", log, first, id);
    }

    byte[] encode() {
        byte[] name = log.getBytes(UTF_8);
        return ByteBuffer.allocate(FIXED_BYTES + name.length)
                .putLong(first)
                .putLong(end)
                .putLong(id)
                .putInt(indexAt)
                .putInt(bytes)
                .put(name)
                .array();
    }

    static Segment decode(byte[] value) {
        if (value.length <= FIXED_BYTES) {
            throw new StoreException("an entry of the cold tier's manifest is damaged");
        }
        ByteBuffer in = ByteBuffer.wrap(value);
        String log = new String(value, FIXED_BYTES, value.length - FIXED_BYTES, UTF_8);
        return new Segment(log, in.getLong(), in.getLong(), in.getLong(), in.getInt(), in.getInt());
    }
}
