package io.rotamq.storage;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Converts batches to RocksDB write batches and writes them, with one sync per group commit. Owned
 * by the storage thread. Keys and values pass through two reused direct buffers, so an entry costs
 * one native call and no allocation.
 */
final class BatchWriter implements Batch.Visitor, AutoCloseable {
    /** Bounds native memory: a larger group is written in several parts with one sync. */
    private static final long MAX_PART_BYTES = 1 << 20;

    private static final byte[] PROBE = new byte[1];

    private static final int INITIAL_BUFFER_BYTES = 1 << 12;

    /** A larger value buffer is dropped after use. */
    private static final int MAX_BUFFER_BYTES = 1 << 20;

    private final Map<Kind, ColumnFamilyHandle> columns;
    private final Sink sink;
    private final WriteBatch part = new WriteBatch();
    private final boolean synced;
    private ByteBuffer key = ByteBuffer.allocateDirect(INITIAL_BUFFER_BYTES);
    private ByteBuffer value = ByteBuffer.allocateDirect(INITIAL_BUFFER_BYTES);

    /** The destination of writes: RocksDB, a replication group, or a test that injects faults. */
    interface Sink {
        void write(WriteBatch part, boolean sync) throws RocksDBException;
    }

    BatchWriter(Map<Kind, ColumnFamilyHandle> columns, Sink sink, Sync sync) {
        this.columns = columns;
        this.sink = sink;
        this.synced = sync == Sync.COMMIT;
    }

    /**
     * Commits the requests that are not refused. After a failure, any prefix of them may be stored.
     */
    void write(List<WriteRequest> group) throws RocksDBException {
        part.clear();
        boolean unsynced = false;
        for (WriteRequest request : group) {
            if (part.getDataSize() > MAX_PART_BYTES) {
                sink.write(part, false);
                part.clear();
                unsynced = true;
            }
            add(request);
        }
        if (part.count() > 0 || unsynced) {
            sink.write(part, synced);
        }
    }

    /**
     * Commits a group whose write has failed. Puts and deletes can be repeated, but only all at
     * once: a crash must not leave a repeated put without the later delete that was stored before.
     * Writes to the write-ahead log even if the group is empty, which tests the disk.
     */
    void rewrite(List<WriteRequest> group) throws RocksDBException {
        part.clear();
        part.putLogData(PROBE);
        for (WriteRequest request : group) {
            add(request);
        }
        sink.write(part, synced);
    }

    private void add(WriteRequest request) throws RocksDBException {
        try {
            if (!request.isRefused()) {
                request.batch().forEach(this);
            }
        } catch (NativeFailure e) {
            throw e.reason;
        }
    }

    @Override
    public void put(
            Kind kind, byte[] array, int keyAt, int keyLength, int valueAt, int valueLength) {
        key = copyInto(key, array, keyAt, keyLength);
        value = copyInto(value, array, valueAt, valueLength);
        try {
            part.put(column(kind), key, value);
        } catch (RocksDBException e) {
            throw new NativeFailure(e);
        }
        if (value.capacity() > MAX_BUFFER_BYTES) {
            value = ByteBuffer.allocateDirect(INITIAL_BUFFER_BYTES);
        }
    }

    @Override
    public void delete(Kind kind, byte[] array, int keyAt, int keyLength) {
        key = copyInto(key, array, keyAt, keyLength);
        try {
            part.delete(column(kind), key);
        } catch (RocksDBException e) {
            throw new NativeFailure(e);
        }
    }

    @Override
    public void deleteRange(
            Kind kind, byte[] array, int from, int fromLength, int to, int toLength) {
        byte[] first = Arrays.copyOfRange(array, from, from + fromLength);
        byte[] end = Arrays.copyOfRange(array, to, to + toLength);
        if (Arrays.compareUnsigned(first, end) >= 0) {
            return;
        }
        try {
            part.deleteRange(column(kind), first, end);
        } catch (RocksDBException e) {
            throw new NativeFailure(e);
        }
    }

    @Override
    public void close() {
        part.close();
    }

    private ColumnFamilyHandle column(Kind kind) {
        ColumnFamilyHandle column = columns.get(kind);
        if (column == null) {
            throw new IllegalStateException("no column for " + kind);
        }
        return column;
    }

    private static ByteBuffer copyInto(ByteBuffer buffer, byte[] array, int at, int length) {
        ByteBuffer target = buffer;
        if (length > target.capacity()) {
            target = ByteBuffer.allocateDirect(Math.max(length, 2 * target.capacity()));
        }
        return target.clear().put(array, at, length).flip();
    }

    /** Carries RocksDB's exception through the batch's visitor. */
    private static final class NativeFailure extends RuntimeException {
        private final RocksDBException reason;

        NativeFailure(RocksDBException reason) {
            super(reason);
            this.reason = reason;
        }
    }
}
