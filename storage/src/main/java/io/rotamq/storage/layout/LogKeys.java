package io.rotamq.storage.layout;

import io.rotamq.core.port.Log;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The keys of one log. Each starts with the length and name of the log. Then follows the key of a
 * {@link LogChunk} (kind LOG), or {@code m} for the epoch and the first offset, {@code c} and the
 * name of a cursor, or {@code r} and the key of a row (all of kind CURSOR).
 */
public final class LogKeys {
    private static final int META = 'm';
    static final int CURSOR = 'c';
    private static final int ROW = 'r';

    private final byte[] name;

    public LogKeys(byte[] name) {
        this.name = name;
    }

    public static LogKeys of(String name) {
        return new LogKeys(name.getBytes(StandardCharsets.UTF_8));
    }

    /** Those of the log that a key belongs to; its name is empty if the key is too short. */
    public static LogKeys around(byte[] key) {
        int end =
                key.length < Short.BYTES
                        ? Integer.MAX_VALUE
                        : Short.BYTES + ByteBuffer.wrap(key).getChar();
        return new LogKeys(
                end > key.length ? new byte[0] : Arrays.copyOfRange(key, Short.BYTES, end));
    }

    /** Reads the value of a {@link #meta} key. */
    public static long firstOffsetIn(byte[] meta) {
        return ByteBuffer.wrap(meta).getLong(Long.BYTES);
    }

    public byte[] name() {
        return name;
    }

    public byte[] record(long offset) {
        return prefixed(Long.BYTES).putLong(offset).array();
    }

    public byte[] meta() {
        return key(META, new byte[0]);
    }

    public byte[] cursor(String reader) {
        return key(CURSOR, reader.getBytes(StandardCharsets.UTF_8));
    }

    /** The first cursor whose key, without the log's name, is at or above this one. */
    public byte[] state(byte[] key) {
        return key.length == 0 ? key(CURSOR, key) : prefixed(key.length).put(key).array();
    }

    /** Follows all cursors. */
    public byte[] stateTo() {
        return key(CURSOR + 1, new byte[0]);
    }

    public byte[] row(byte[] key) {
        return key(ROW, key);
    }

    /** The exclusive end of a range of rows. */
    public byte[] rowsTo(Log.RowRange range) {
        return range.to().length == 0 ? key(ROW + 1, range.to()) : row(range.to());
    }

    /** Reverses {@link #row}. */
    public byte[] rowKeyIn(byte[] stored) {
        return Arrays.copyOfRange(stored, Short.BYTES + name.length + 1, stored.length);
    }

    /** Precedes all the log's keys of kind CURSOR. */
    public byte[] cursorsFrom() {
        return key(0, new byte[0]);
    }

    /** Follows all the log's keys of kind CURSOR. */
    public byte[] cursorsTo() {
        return key(0xFF, new byte[0]);
    }

    private byte[] key(int type, byte[] rest) {
        return prefixed(1 + rest.length).put((byte) type).put(rest).array();
    }

    private ByteBuffer prefixed(int rest) {
        return ByteBuffer.allocate(Short.BYTES + name.length + rest)
                .putShort((short) name.length)
                .put(name);
    }
}
