package io.rotamq.core.port;

import io.rotamq.core.port.Store.Kind;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Changes that a {@link Store} applies atomically and in order. They are encoded into one reusable
 * array, so that a change allocates nothing: call {@link #put(Kind)}, write the key, call {@link
 * #value()}, write the value, call {@link #end()}. Numbers are big-endian, so keys sort
 * numerically.
 *
 * <p>Owned by one thread, except that the store owns it from {@link Store#write} until the {@link
 * Store.Commit} is called. Changing it during that time throws.
 */
public final class Batch {
    private static final VarHandle LONG = view(long[].class);
    private static final VarHandle INT = view(int[].class);
    private static final VarHandle SHORT = view(short[].class);
    private static final Kind[] KINDS = Kind.values();

    private static final byte PUT = 0;
    private static final byte DELETE = 1;
    private static final byte DELETE_RANGE = 2;

    /** A larger array is released when the batch is cleared. */
    private static final int KEPT = 1 << 19;

    private static final int INITIAL = 512;
    private static final int NONE = -1;

    private byte[] bytes = new byte[INITIAL];
    private int size;
    private int entries;
    private int puts;
    private boolean essential;

    /**
     * The offset of the length of the key or value being written; {@link #NONE} between entries.
     */
    private int part = NONE;

    private boolean inKey;
    private volatile boolean lent;

    /** Receives the changes. The array belongs to the batch: copy what must be kept. */
    public interface Visitor {
        /** An entry to store. Key and value are ranges of the array. */
        void put(Kind kind, byte[] array, int key, int keyLength, int value, int valueLength);

        void delete(Kind kind, byte[] array, int key, int keyLength);

        /** Deletes a range of keys; its end is exclusive. */
        void deleteRange(Kind kind, byte[] array, int from, int fromLength, int to, int toLength);
    }

    /** Stores an entry, replacing one with the same key. */
    public Batch put(Kind kind, byte[] key, byte[] value) {
        return put(kind).bytes(key).value().bytes(value).end();
    }

    /** Removes an entry; nothing happens when there is none. */
    public Batch delete(Kind kind, byte[] key) {
        return delete(kind).bytes(key).end();
    }

    /**
     * Removes the entries from {@code from} up to, but excluding, {@code to}; cheap for any number.
     */
    public Batch deleteRange(Kind kind, byte[] from, byte[] to) {
        begin(DELETE_RANGE, kind);
        return bytes(from).value().bytes(to).end();
    }

    /** Begins an entry with its key; {@link #value()} and {@link #end()} must follow. */
    public Batch put(Kind kind) {
        begin(PUT, kind);
        puts++;
        return this;
    }

    /** Begins the key of an entry to remove; {@link #end()} must follow. */
    public Batch delete(Kind kind) {
        begin(DELETE, kind);
        inKey = false;
        return this;
    }

    /** Ends the key and begins the value. */
    public Batch value() {
        if (!inKey) {
            throw new IllegalStateException("no key is being written");
        }
        inKey = false;
        endPart();
        beginPart();
        return this;
    }

    /** Ends the entry. */
    public Batch end() {
        if (inKey) {
            throw new IllegalStateException("an entry without a value");
        }
        endPart();
        entries++;
        return this;
    }

    public Batch u8(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
        return this;
    }

    public Batch u16(int value) {
        reserve(Short.BYTES);
        SHORT.set(bytes, size, (short) value);
        size += Short.BYTES;
        return this;
    }

    public Batch u32(int value) {
        reserve(Integer.BYTES);
        INT.set(bytes, size, value);
        size += Integer.BYTES;
        return this;
    }

    public Batch u64(long value) {
        reserve(Long.BYTES);
        LONG.set(bytes, size, value);
        size += Long.BYTES;
        return this;
    }

    /** Seven bits per byte, lowest first. Compact for small numbers, but does not sort. */
    public Batch varint(long value) {
        reserve(10);
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            bytes[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[size++] = (byte) rest;
        return this;
    }

    public Batch bytes(byte[] source) {
        return bytes(source, 0, source.length);
    }

    public Batch bytes(byte[] source, int offset, int length) {
        reserve(length);
        System.arraycopy(source, offset, bytes, size, length);
        size += length;
        return this;
    }

    /** The string's bytes, without a length prefix. */
    public Batch utf8(String text) {
        return bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Marks the batch as bookkeeping for data that is already stored, so that a nearly full store
     * still accepts it.
     */
    public Batch essential() {
        mine();
        essential = true;
        return this;
    }

    /** Whether a nearly full store should accept it. */
    public boolean isTakenWhenNearlyFull() {
        return essential || puts == 0;
    }

    public int entries() {
        return entries;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    /** Its size in bytes, including each entry's overhead. */
    public int size() {
        return size;
    }

    /** Empties it for reuse. */
    public void clear() {
        mine();
        if (bytes.length > KEPT) {
            bytes = new byte[INITIAL];
        }
        size = 0;
        entries = 0;
        puts = 0;
        essential = false;
        part = NONE;
        inKey = false;
    }

    /** For stores: locks the batch against changes. */
    public void lend() {
        mine();
        if (part != NONE) {
            throw new IllegalStateException("an entry is not ended");
        }
        lent = true;
    }

    /** For stores: unlocks the batch, before its commit callback runs. */
    public void giveBack() {
        lent = false;
    }

    /** Visits the changes in order. */
    public void forEach(Visitor visitor) {
        int at = 0;
        while (at < size) {
            Kind kind = KINDS[bytes[at + 1]];
            int key = at + 2 + Integer.BYTES;
            int keyLength = length(key);
            int rest = key + keyLength;
            if (bytes[at] == DELETE) {
                visitor.delete(kind, bytes, key, keyLength);
                at = rest;
                continue;
            }
            int value = rest + Integer.BYTES;
            int valueLength = length(value);
            if (bytes[at] == PUT) {
                visitor.put(kind, bytes, key, keyLength, value, valueLength);
            } else {
                visitor.deleteRange(kind, bytes, key, keyLength, value, valueLength);
            }
            at = value + valueLength;
        }
    }

    private int length(int part) {
        return (int) INT.get(bytes, part - Integer.BYTES);
    }

    @SuppressWarnings("EnumOrdinal") // a batch does not outlive the process
    private void begin(byte change, Kind kind) {
        mine();
        if (part != NONE) {
            throw new IllegalStateException("an entry is not ended");
        }
        ensure(2);
        bytes[size++] = change;
        bytes[size++] = (byte) kind.ordinal();
        beginPart();
        inKey = true;
    }

    private void beginPart() {
        ensure(Integer.BYTES);
        size += Integer.BYTES;
        part = size;
    }

    private void endPart() {
        if (part == NONE) {
            throw new IllegalStateException("no entry is being written");
        }
        INT.set(bytes, part - Integer.BYTES, size - part);
        part = NONE;
    }

    private void mine() {
        if (lent) {
            throw new IllegalStateException(
                    "the store owns the batch until its commit callback runs");
        }
    }

    private void reserve(int length) {
        if (part == NONE) {
            throw new IllegalStateException("no entry is being written");
        }
        ensure(length);
    }

    private void ensure(int length) {
        int needed = Math.addExact(size, length);
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, (int) Math.min(Integer.MAX_VALUE - 8L, needed * 2L));
        }
    }

    private static VarHandle view(Class<?> type) {
        return MethodHandles.byteArrayViewVarHandle(type, ByteOrder.BIG_ENDIAN);
    }
}
