package io.rotamq.storage;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.Store.Failure;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.port.StoreException;
import io.rotamq.storage.layout.CursorFormat;
import io.rotamq.storage.layout.LogChunk;
import io.rotamq.storage.layout.LogKeys;
import io.rotamq.storage.layout.RowFormat;
import io.rotamq.storage.layout.StateFormat;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * A log in a store. The storage thread assigns offsets and checks the owner's epoch just before
 * each write, so a refused append leaves no gap. {@link #next} belongs to that thread; readers see
 * only records before {@link #end}. {@link LogKeys} describes the layout.
 */
public final class RocksDbLog implements Log {
    private final LogKeys keys;
    private final GroupCommit commits;
    private final StoreReader storeReader;

    /**
     * The owner's epoch. This field, {@link #next} and {@link #first} belong to the storage thread.
     */
    private long owner;

    private long next;
    private long first;

    /** Why the appends that follow a refused one are refused too. Of the storage thread. */
    private @Nullable Failure refusedAppend;

    /** Everything before it is committed. */
    private volatile long end;

    /** Everything before it is trimmed, though the first chunk may still hold some of it. */
    private volatile long start;

    private RocksDbLog(LogKeys keys, GroupCommit commits, StoreReader storeReader) {
        this.keys = keys;
        this.commits = commits;
        this.storeReader = storeReader;
    }

    /** Recovers the epoch and the offset range of the log. */
    static RocksDbLog open(
            String name, GroupCommit commits, StoreReader storeReader, CloseGuard guard) {
        RocksDbLog log = new RocksDbLog(LogKeys.of(name), commits, storeReader);
        try {
            return guard.run(() -> {
                log.recover();
                return log;
            });
        } catch (RocksDBException e) {
            throw new StoreException("cannot open log %s: %s".formatted(name, e.getMessage()), e);
        }
    }

    private void recover() throws RocksDBException {
        byte[] meta = storeReader.get(Kind.CURSOR, keys.meta());
        if (meta != null) {
            ByteBuffer fields = ByteBuffer.wrap(meta);
            owner = fields.getLong();
            first = fields.getLong();
        }
        next = first;
        storeReader.last(
                Kind.LOG,
                keys.record(first),
                keys.record(Long.MAX_VALUE),
                entry -> next = LogChunk.lastOffset(entry.key()) + 1);
        start = first;
        end = next;
    }

    @Override
    public void takeover(long epoch, Answer answer) {
        commits.submit(
                new LogWrite(epoch, 0, answer) {
                    @Override
                    boolean isAllowed() {
                        return epoch > owner;
                    }

                    @Override
                    long fill(Batch batch) {
                        owner = epoch;
                        return putMeta(batch.essential());
                    }
                });
    }

    @Override
    public void append(long epoch, List<byte[]> records, Answer answer) {
        append(epoch, new Append(records, Map.of(), List.of()), answer);
    }

    @Override
    public void append(long epoch, Append append, Answer answer) {
        long bytes = RowFormat.bytes(append.rows());
        for (byte[] record : append.records()) {
            bytes += record.length;
        }
        commits.submit(
                new LogWrite(epoch, bytes, answer) {
                    @Override
                    void prepare() {
                        if (!append.follows() && !append.essential()) {
                            refusedAppend = null;
                        }
                        if (append.follows() && refusedAppend != null) {
                            refuse(refusedAppend);
                        }
                        super.prepare();
                    }

                    @Override
                    void undo() {
                        refusedAppend =
                                new Failure(
                                        Failure.Cause.NEARLY_FULL, "an earlier append was refused");
                        super.undo();
                    }

                    @Override
                    long fill(Batch batch) {
                        if (append.essential()) {
                            batch.essential();
                        }
                        append.cursors()
                                .forEach((reader, cursor) ->
                                        CursorFormat.put(batch, keys.cursor(reader), cursor));
                        RowFormat.write(batch, keys, append.rows());
                        return put(append.records(), batch);
                    }

                    @Override
                    boolean freesSpace() {
                        return append.freesSpace();
                    }

                    @Override
                    int waiters() {
                        return Math.max(append.records().size(), append.rows().isEmpty() ? 0 : 1);
                    }
                });
    }

    private long put(List<byte[]> records, Batch batch) {
        long from = next;
        LogChunk.put(batch, keys.name(), from, records);
        next += records.size();
        return from;
    }

    @Override
    public void trim(long epoch, long to, Answer answer) {
        commits.submit(
                new LogWrite(epoch, 0, answer) {
                    @Override
                    long fill(Batch batch) {
                        long target = Math.max(first, Math.min(to, next));
                        batch.deleteRange(Kind.LOG, keys.record(first), keys.record(target));
                        first = target;
                        putMeta(batch.essential());
                        return first;
                    }

                    @Override
                    boolean isDeferrable() {
                        return true;
                    }
                });
    }

    @Override
    public Space space() {
        return commits.space();
    }

    @Override
    public void saveCursor(long epoch, String reader, Cursor cursor, Answer answer) {
        commits.submit(
                new LogWrite(epoch, 0, answer) {
                    @Override
                    long fill(Batch batch) {
                        CursorFormat.put(batch.essential(), keys.cursor(reader), cursor);
                        return cursor.position();
                    }

                    @Override
                    boolean isDeferrable() {
                        return true;
                    }
                });
    }

    @Override
    public void startAt(long epoch, long offset, Answer answer) {
        commits.submit(
                new LogWrite(epoch, 0, answer) {
                    @Override
                    long fill(Batch batch) {
                        if (next < offset) {
                            batch.deleteRange(Kind.LOG, keys.record(first), keys.record(offset));
                            first = offset;
                            next = offset;
                        }
                        return putMeta(batch.essential());
                    }
                });
    }

    @Override
    public void deleteCursor(long epoch, String reader, Answer answer) {
        commits.submit(
                new LogWrite(epoch, 0, answer) {
                    @Override
                    long fill(Batch batch) {
                        batch.delete(Kind.CURSOR, keys.cursor(reader));
                        return 0;
                    }
                });
    }

    @Override
    public void delete(long epoch, Answer answer) {
        commits.submit(
                new LogWrite(epoch, 0, answer) {
                    @Override
                    long fill(Batch batch) {
                        batch.deleteRange(
                                Kind.LOG, keys.record(first), keys.record(Long.MAX_VALUE));
                        batch.deleteRange(Kind.CURSOR, keys.cursorsFrom(), keys.cursorsTo());
                        first = next;
                        return first;
                    }
                });
    }

    @Override
    public void read(long from, int max, Reading reading) {
        read(from, max, Integer.MAX_VALUE, reading);
    }

    @Override
    public void read(long from, int max, int maxBytes, Reading reading) {
        long limit = end;
        storeReader.submit(
                () ->
                        new LogRead(storeReader, keys, max, maxBytes)
                                .read(Math.max(from, start), limit),
                new StoreReader.Callback<List<Entry>>() {
                    @Override
                    public void read(List<Entry> found) {
                        reading.read(found, limit);
                    }

                    @Override
                    public void failed(Failure failure) {
                        reading.failed(failure);
                    }
                });
    }

    @Override
    public void cursor(String reader, CursorReading reading) {
        byte[] key = keys.cursor(reader);
        storeReader.submit(
                () -> storeReader.byKey(Kind.CURSOR, List.of(key)),
                new StoreReader.Callback<List<Store.Entry>>() {
                    @Override
                    public void read(List<Store.Entry> found) {
                        reading.read(
                                found.isEmpty()
                                        ? null
                                        : CursorFormat.read(found.getFirst().value()));
                    }

                    @Override
                    public void failed(Failure failure) {
                        reading.failed(failure);
                    }
                });
    }

    @Override
    public void getRows(List<byte[]> wanted, RowReading reading) {
        readRows(
                () -> storeReader.byKey(Kind.CURSOR, wanted.stream().map(keys::row).toList()),
                reading);
    }

    @Override
    public void scanRows(RowRange range, int max, int maxBytes, RowReading reading) {
        // The bound counts the rows' own keys, not the log's name before each.
        int prefix = keys.row(new byte[0]).length;
        readRows(
                () ->
                        storeReader.range(
                                Kind.CURSOR,
                                keys.row(range.from()),
                                keys.rowsTo(range),
                                max,
                                maxBytes,
                                entry -> entry.key().length - prefix + entry.value().length),
                reading);
    }

    @Override
    public void readState(byte[] from, int maxBytes, RowReading reading) {
        storeReader.submit(
                () ->
                        StateFormat.read(
                                keys,
                                storeReader.range(
                                        Kind.CURSOR,
                                        keys.state(from),
                                        keys.stateTo(),
                                        Integer.MAX_VALUE,
                                        maxBytes,
                                        entry -> entry.key().length + entry.value().length)),
                rowsTo(reading));
    }

    @Override
    public void writeState(long epoch, List<Row> state, Answer answer) {
        if (!state.stream().allMatch(StateFormat::isCursor)) {
            answer.refused(
                    new Refusal.Failed(
                            new Failure(
                                    Failure.Cause.UNKNOWN,
                                    "the log has messages in a cold tier, but storage.cold is not"
                                            + " set here")));
            return;
        }
        commits.submit(
                new LogWrite(epoch, RowFormat.bytes(List.copyOf(state)), answer) {
                    @Override
                    long fill(Batch batch) {
                        StateFormat.write(batch.essential(), keys, state);
                        return next;
                    }
                });
    }

    @Override
    public void clear(long epoch, boolean records, Row kept, Answer answer) {
        commits.submit(
                new LogWrite(epoch, 0, answer) {
                    @Override
                    long fill(Batch batch) {
                        if (records) {
                            batch.deleteRange(
                                    Kind.LOG, keys.record(first), keys.record(Long.MAX_VALUE));
                            first = 0;
                            next = 0;
                        }
                        batch.deleteRange(Kind.CURSOR, keys.cursorsFrom(), keys.cursorsTo());
                        RowFormat.write(batch, keys, List.of(kept));
                        return putMeta(batch.essential());
                    }
                });
    }

    private void readRows(CloseGuard.Operation<List<Store.Entry>> read, RowReading reading) {
        storeReader.submit(() -> RowFormat.read(keys, read.run()), rowsTo(reading));
    }

    private static StoreReader.Callback<List<Row>> rowsTo(RowReading reading) {
        return new StoreReader.Callback<>() {
            @Override
            public void read(List<Row> found) {
                reading.read(found);
            }

            @Override
            public void failed(Failure failure) {
                reading.failed(failure);
            }
        };
    }

    private long putMeta(Batch batch) {
        batch.put(Kind.CURSOR).bytes(keys.meta()).value().u64(owner).u64(first).end();
        return next;
    }

    /** A change to the log, applied in queue order on the storage thread. */
    private abstract class LogWrite extends WriteRequest {
        private final Batch batch = new Batch();
        private final long callerEpoch;
        private final Answer answer;
        private @Nullable Refusal refusal;
        private long result;

        /** The state to restore if this request fails. */
        private long nextBefore;

        private long firstBefore;
        private long ownerBefore;

        LogWrite(long callerEpoch, long bytes, Answer answer) {
            super(bytes);
            this.callerEpoch = callerEpoch;
            this.answer = answer;
        }

        /**
         * False if the epoch of the caller is fenced. A log has no owner before its first takeover.
         */
        boolean isAllowed() {
            return callerEpoch == owner && owner > 0;
        }

        @Override
        int waiters() {
            return isDeferrable() ? 0 : 1;
        }

        /** Adds the change to the batch; returns the offset to answer with. */
        abstract long fill(Batch batch);

        @Override
        void prepare() {
            nextBefore = next;
            firstBefore = first;
            ownerBefore = owner;
            if (isAllowed()) {
                result = isRefused() ? 0 : fill(batch);
            } else {
                refusal = new Refusal.Fenced(owner);
            }
        }

        @Override
        void undo() {
            next = nextBefore;
            first = firstBefore;
            owner = ownerBefore;
        }

        @Override
        Batch batch() {
            return batch;
        }

        @Override
        void committed() {
            Refusal reason = refusal;
            if (reason != null) {
                answer.refused(reason);
                return;
            }
            end = next;
            start = first;
            answer.done(result);
        }

        @Override
        void failed(Failure failure) {
            answer.refused(new Refusal.Failed(failure));
        }
    }
}
