package io.rotamq.storage;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.Store.Failure;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.port.StoreException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * A log in a store. The storage thread assigns offsets and checks the owner's epoch just before
 * each write, so a refused append leaves no gap. {@link #next} belongs to that thread; readers see
 * only records before {@link #end}.
 *
 * <p>Every key starts with the length and name of the log. Then follows the key of a {@link
 * LogChunk} (kind LOG), or {@code m} for the epoch and first offset, or {@code c} and the name of a
 * cursor (both of kind CURSOR).
 */
public final class RocksDbLog implements Log {
    private static final int META = 'm';
    private static final int CURSOR = 'c';

    /** Flags a stored position that is followed by the length-prefixed cursor state. */
    private static final long HAS_STATE = Long.MIN_VALUE;

    /** Chunks fetched at a time, which bounds how far a read overshoots its bytes. */
    private static final int MAX_CHUNKS = 16;

    private final byte[] name;
    private final GroupCommit commits;
    private final StoreReader storeReader;

    /**
     * The owner's epoch. This field, {@link #next} and {@link #first} belong to the storage thread.
     */
    private long owner;

    private long next;
    private long first;

    /** A failed write may have left records after the end; the next append deletes them. */
    private boolean dirtyTail;

    /** Everything before it is committed. */
    private volatile long end;

    /** Everything before it is trimmed, though the first chunk may still hold some of it. */
    private volatile long start;

    private RocksDbLog(byte[] name, GroupCommit commits, StoreReader storeReader) {
        this.name = name;
        this.commits = commits;
        this.storeReader = storeReader;
    }

    /** Recovers the epoch and the offset range of the log. */
    static RocksDbLog open(
            String name, GroupCommit commits, StoreReader storeReader, CloseGuard guard) {
        RocksDbLog log =
                new RocksDbLog(name.getBytes(StandardCharsets.UTF_8), commits, storeReader);
        try {
            return guard.run(
                    () -> {
                        log.recover();
                        return log;
                    });
        } catch (RocksDBException e) {
            throw new StoreException("cannot open log %s: %s".formatted(name, e.getMessage()), e);
        }
    }

    private void recover() throws RocksDBException {
        byte[] meta = storeReader.get(Kind.CURSOR, metaKey(name));
        if (meta != null) {
            ByteBuffer fields = ByteBuffer.wrap(meta);
            owner = fields.getLong();
            first = fields.getLong();
        }
        next = first;
        storeReader.last(
                Kind.LOG,
                record(first),
                record(Long.MAX_VALUE),
                entry -> next = LogChunk.lastOffset(entry.key()) + 1);
        start = first;
        end = next;
    }

    @Override
    public void takeover(long epoch, Answer answer) {
        commits.submit(
                new LogWrite(0, answer) {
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
        append(epoch, records, _ -> {}, answer);
    }

    @Override
    public void append(
            long epoch, List<byte[]> records, String reader, Cursor cursor, Answer answer) {
        append(epoch, records, batch -> putCursor(batch, reader, cursor), answer);
    }

    private void append(long epoch, List<byte[]> records, Consumer<Batch> extra, Answer answer) {
        long bytes = 0;
        for (byte[] record : records) {
            bytes += record.length;
        }
        commits.submit(
                new LogWrite(bytes, answer) {
                    @Override
                    boolean isAllowed() {
                        return isOwner(epoch);
                    }

                    @Override
                    long fill(Batch batch) {
                        truncatesTail = dirtyTail;
                        extra.accept(batch);
                        return put(records, batch);
                    }

                    @Override
                    int waiters() {
                        return records.size();
                    }
                });
    }

    /** A log has no owner before its first takeover. */
    private boolean isOwner(long epoch) {
        return epoch == owner && owner > 0;
    }

    private long put(List<byte[]> records, Batch batch) {
        if (dirtyTail) {
            batch.deleteRange(Kind.LOG, record(next), record(Long.MAX_VALUE));
        }
        long from = next;
        LogChunk.put(batch, name, from, records);
        next += records.size();
        return from;
    }

    @Override
    public void trim(long epoch, long to, Answer answer) {
        commits.submit(
                new LogWrite(0, answer) {
                    @Override
                    boolean isAllowed() {
                        return isOwner(epoch);
                    }

                    @Override
                    long fill(Batch batch) {
                        long target = Math.max(first, Math.min(to, next));
                        batch.deleteRange(Kind.LOG, record(first), record(target));
                        first = target;
                        putMeta(batch.essential());
                        return first;
                    }
                });
    }

    @Override
    public void saveCursor(long epoch, String reader, Cursor cursor, Answer answer) {
        commits.submit(
                new LogWrite(0, answer) {
                    @Override
                    boolean isAllowed() {
                        return isOwner(epoch);
                    }

                    @Override
                    long fill(Batch batch) {
                        putCursor(batch.essential(), reader, cursor);
                        return cursor.position();
                    }

                    @Override
                    int waiters() {
                        return 0;
                    }

                    @Override
                    boolean isDeferrable() {
                        return true;
                    }
                });
    }

    private void putCursor(Batch batch, String reader, Cursor cursor) {
        batch.put(Kind.CURSOR).bytes(key(CURSOR, reader.getBytes(StandardCharsets.UTF_8))).value();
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

    @Override
    public void startAt(long epoch, long offset, Answer answer) {
        commits.submit(
                new LogWrite(0, answer) {
                    @Override
                    boolean isAllowed() {
                        return isOwner(epoch);
                    }

                    @Override
                    long fill(Batch batch) {
                        if (next < offset) {
                            batch.deleteRange(Kind.LOG, record(first), record(offset));
                            first = offset;
                            next = offset;
                        }
                        return putMeta(batch);
                    }
                });
    }

    @Override
    public void deleteCursor(long epoch, String reader, Answer answer) {
        commits.submit(
                new LogWrite(0, answer) {
                    @Override
                    boolean isAllowed() {
                        return isOwner(epoch);
                    }

                    @Override
                    long fill(Batch batch) {
                        batch.delete(
                                Kind.CURSOR, key(CURSOR, reader.getBytes(StandardCharsets.UTF_8)));
                        return 0;
                    }
                });
    }

    @Override
    public void delete(long epoch, Answer answer) {
        commits.submit(
                new LogWrite(0, answer) {
                    @Override
                    boolean isAllowed() {
                        return isOwner(epoch);
                    }

                    @Override
                    long fill(Batch batch) {
                        batch.deleteRange(Kind.LOG, record(first), record(Long.MAX_VALUE));
                        batch.deleteRange(Kind.CURSOR, key(0, new byte[0]), key(0xFF, new byte[0]));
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
                () -> new Page(max, maxBytes).read(Math.max(from, start), limit),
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
        byte[] key = key(CURSOR, reader.getBytes(StandardCharsets.UTF_8));
        storeReader.submit(
                () -> storeReader.byKey(Kind.CURSOR, List.of(key)),
                new StoreReader.Callback<List<Store.Entry>>() {
                    @Override
                    public void read(List<Store.Entry> found) {
                        reading.read(found.isEmpty() ? null : decode(found.getFirst().value()));
                    }

                    @Override
                    public void failed(Failure failure) {
                        reading.failed(failure);
                    }
                });
    }

    private static Cursor decode(byte[] value) {
        ByteBuffer fields = ByteBuffer.wrap(value);
        long position = fields.getLong();
        byte[] state = new byte[(position & HAS_STATE) == 0 ? 0 : fields.getInt()];
        fields.get(state);
        long[] acknowledged = new long[fields.remaining() / Long.BYTES];
        fields.asLongBuffer().get(acknowledged);
        return new Cursor(position & ~HAS_STATE, acknowledged, state);
    }

    private long putMeta(Batch batch) {
        batch.put(Kind.CURSOR).bytes(metaKey(name)).value().u64(owner).u64(first).end();
        return next;
    }

    private byte[] record(long offset) {
        return recordKey(name, offset);
    }

    static byte[] metaKey(byte[] name) {
        return key(name, META, new byte[0]);
    }

    /** The name of the log that a key belongs to; empty if the key is too short to have one. */
    static byte[] nameIn(byte[] key) {
        int end =
                key.length < Short.BYTES
                        ? Integer.MAX_VALUE
                        : Short.BYTES + ByteBuffer.wrap(key).getChar();
        return end > key.length ? new byte[0] : Arrays.copyOfRange(key, Short.BYTES, end);
    }

    /** Reads the value of a {@link #metaKey}. */
    static long firstOffsetIn(byte[] meta) {
        return ByteBuffer.wrap(meta).getLong(Long.BYTES);
    }

    static byte[] recordKey(byte[] name, long offset) {
        return ByteBuffer.allocate(Short.BYTES + name.length + Long.BYTES)
                .putShort((short) name.length)
                .put(name)
                .putLong(offset)
                .array();
    }

    private byte[] key(int type, byte[] rest) {
        return key(name, type, rest);
    }

    private static byte[] key(byte[] name, int type, byte[] rest) {
        return ByteBuffer.allocate(Short.BYTES + name.length + 1 + rest.length)
                .putShort((short) name.length)
                .put(name)
                .put((byte) type)
                .put(rest)
                .array();
    }

    /** The result of one read, collected on the reading thread. */
    private final class Page {
        private final List<Entry> entries = new ArrayList<>();
        private final int max;
        private long room;

        Page(int max, int maxBytes) {
            this.max = max;
            this.room = maxBytes;
        }

        List<Entry> read(long from, long limit) throws RocksDBException {
            long at = from;
            int wanted = 1;
            while (at < limit && entries.size() < max) {
                List<Store.Entry> chunks =
                        storeReader.range(Kind.LOG, record(at), record(limit), wanted);
                for (Store.Entry chunk : chunks) {
                    if (!LogChunk.read(chunk.key(), chunk.value(), at, this::add)) {
                        return entries;
                    }
                    at = LogChunk.lastOffset(chunk.key()) + 1;
                    wanted = Math.clamp(room / (chunk.value().length + 1), 1, MAX_CHUNKS);
                }
                if (chunks.isEmpty()) {
                    break;
                }
            }
            return entries;
        }

        private boolean add(Entry entry) {
            if (!entries.isEmpty() && entry.offset() != entries.getLast().offset() + 1) {
                return false; // trimmed between two fetches
            }
            entries.add(entry);
            room -= entry.record().length;
            return entries.size() < max && room > 0;
        }
    }

    /** A change to the log, applied in queue order on the storage thread. */
    private abstract class LogWrite extends WriteRequest {
        private final Batch batch = new Batch();
        private final Answer answer;
        private @Nullable Refusal refusal;
        private long result;

        /** This request deletes the records that a failed write may have left. */
        boolean truncatesTail;

        /** The state to restore if this request fails. */
        private long nextBefore;

        private long firstBefore;
        private long ownerBefore;

        LogWrite(long bytes, Answer answer) {
            super(bytes);
            this.answer = answer;
        }

        /** False if the epoch of the caller is fenced. */
        abstract boolean isAllowed();

        /** Adds the change to the batch; returns the offset to answer with. */
        abstract long fill(Batch batch);

        @Override
        void prepare() {
            nextBefore = next;
            firstBefore = first;
            ownerBefore = owner;
            if (isAllowed()) {
                result = fill(batch);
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
            dirtyTail &= !truncatesTail;
            end = Math.max(end, next);
            start = first;
            answer.done(result);
        }

        @Override
        void failed(Failure failure) {
            dirtyTail |= failure.cause() == Failure.Cause.UNKNOWN;
            answer.refused(new Refusal.Failed(failure));
        }
    }
}
