package io.rotamq.storage.cold;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.port.StoreException;
import java.nio.ByteBuffer;

/**
 * An object that is to be deleted.
 *
 * @param sequence the order of deletions
 * @param since when the object became unused, in milliseconds since 1970
 * @param trimmedTo the end of the segment if retention removed it; {@link #UPLOAD} for one whose
 *     upload has not been committed; otherwise {@link #UNUSED}
 */
record Deletion(long sequence, long since, long trimmedTo, String key) {
    static final long UPLOAD = 0;
    static final long UNUSED = -1;

    private static final int FIXED_BYTES = 3 * Long.BYTES;

    String log() {
        return key.substring(0, key.lastIndexOf('/'));
    }

    byte[] encode() {
        byte[] text = key.getBytes(UTF_8);
        return ByteBuffer.allocate(FIXED_BYTES + text.length)
                .putLong(sequence)
                .putLong(since)
                .putLong(trimmedTo)
                .put(text)
                .array();
    }

    static Deletion decode(byte[] value) {
        if (value.length <= FIXED_BYTES) {
            throw new StoreException("an entry of the cold tier's deletion queue is damaged");
        }
        ByteBuffer in = ByteBuffer.wrap(value);
        String key = new String(value, FIXED_BYTES, value.length - FIXED_BYTES, UTF_8);
        return new Deletion(in.getLong(), in.getLong(), in.getLong(), key);
    }
}
