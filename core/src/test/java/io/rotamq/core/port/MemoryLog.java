package io.rotamq.core.port;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.port.Store.Failure;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A log in memory; {@link #run} does what was handed over, as with {@link MemoryStore}. */
public final class MemoryLog implements Log {
    private final TreeMap<Long, byte[]> records = new TreeMap<>();
    private final Map<String, Cursor> cursors = new HashMap<>();
    private final TreeMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    private final Queue<Runnable> queue = new ArrayDeque<>();
    private final List<Runnable> hanging = new ArrayList<>();
    private ColdTier coldTier = ColdTier.ANSWERS;
    private long offloadedBefore;
    private long recordsRead;
    private Space space = Space.AMPLE;
    private long owner;
    private long end;
    private @Nullable Failure failure;
    private @Nullable Failure refusedAppend;

    /** Does all that was handed over; says how much that was. */
    public int run() {
        int done = 0;
        for (Runnable work = queue.poll(); work != null; work = queue.poll()) {
            work.run();
            done++;
        }
        return done;
    }

    /** Does the oldest request alone; false if there is none. */
    public boolean step() {
        Runnable work = queue.poll();
        if (work != null) {
            work.run();
        }
        return work != null;
    }

    /** How many records, cursors and rows it holds. */
    public int size() {
        return records.size() + cursors.size() + rows.size();
    }

    /** The committed rows of a range. */
    public List<Row> rows(RowRange range) {
        return within(range).entrySet().stream()
                .map(e -> new Row(e.getKey(), e.getValue()))
                .toList();
    }

    /** What the next process finds after a crash: none of what was queued. */
    public MemoryLog crash() {
        MemoryLog next = new MemoryLog();
        next.records.putAll(records);
        next.cursors.putAll(cursors);
        next.rows.putAll(rows);
        next.owner = owner;
        next.end = end;
        next.offloadedBefore = offloadedBefore;
        next.coldTier = coldTier;
        return next;
    }

    /** From now on the disk does not work. */
    public void fail(String reason) {
        failure = new Failure(Failure.Cause.UNKNOWN, reason);
    }

    @Override
    public void takeover(long epoch, Answer answer) {
        queue.add(() -> {
            if (failure == null && epoch > owner) {
                owner = epoch;
                answer.done(end);
            } else {
                refuse(answer);
            }
        });
    }

    @Override
    public void append(long epoch, List<byte[]> batch, Answer answer) {
        queue.add(() -> {
            if (!refusesForSpace(new Append(batch, Map.of(), List.of()), answer)) {
                owned(epoch, answer, () -> store(batch));
            }
        });
    }

    @Override
    public void append(long epoch, Append append, Answer answer) {
        queue.add(() -> {
            if (refusesForSpace(append, answer)) {
                return;
            }
            if (failure != null || !(append.follows() || append.essential())) {
                refusedAppend = failure;
            }
            if (append.follows() && refusedAppend != null) {
                answer.refused(new Refusal.Failed(refusedAppend));
                return;
            }
            owned(
                    epoch,
                    answer,
                    () -> {
                        cursors.putAll(append.cursors());
                        append.rows().forEach(this::change);
                        return store(append.records());
                    });
        });
    }

    @Override
    public void readState(byte[] from, int maxBytes, RowReading reading) {
        readRows(
                () ->
                        cursors.entrySet().stream()
                                .map(each ->
                                        new Row(
                                                each.getKey().getBytes(UTF_8),
                                                encode(each.getValue())))
                                .filter(row -> Arrays.compareUnsigned(row.key(), from) >= 0)
                                .sorted(Comparator.comparing(Row::key, Arrays::compareUnsigned))
                                .limit(2)
                                .toList(),
                reading);
    }

    private static byte[] encode(Cursor cursor) {
        Encoder out = new Encoder().number(cursor.position());
        out.list(Arrays.stream(cursor.acknowledged()).boxed().toList(), out::number);
        return out.bytes(cursor.state()).toBytes();
    }

    @Override
    public void writeState(long epoch, List<Row> state, Answer answer) {
        queue.add(() ->
                owned(
                        epoch,
                        answer,
                        () -> {
                            for (Row row : state) {
                                Decoder in = new Decoder(row.value());
                                cursors.put(
                                        new String(row.key(), UTF_8),
                                        new Cursor(
                                                in.number(),
                                                in.list(in::number).stream()
                                                        .mapToLong(word -> word)
                                                        .toArray(),
                                                in.bytes()));
                            }
                            return end;
                        }));
    }

    @Override
    public void clear(long epoch, boolean withRecords, Row kept, Answer answer) {
        queue.add(() ->
                owned(
                        epoch,
                        answer,
                        () -> {
                            cursors.clear();
                            rows.clear();
                            change(kept);
                            if (withRecords) {
                                records.clear();
                                end = 0;
                            }
                            return end;
                        }));
    }

    /** Changes the committed rows, past the owner. */
    public void change(RowChange change) {
        switch (change) {
            case Row(byte[] key, byte[] value) -> rows.put(key.clone(), value.clone());
            case RowChange.Delete(byte[] key) -> rows.remove(key);
            case RowChange.DeleteRange(RowRange range) -> within(range).clear();
        }
    }

    private SortedMap<byte[], byte[]> within(RowRange range) {
        if (range.to().length == 0) {
            return rows.tailMap(range.from());
        }
        boolean reversed = Arrays.compareUnsigned(range.from(), range.to()) > 0;
        return rows.subMap(range.from(), reversed ? range.from() : range.to());
    }

    @Override
    public void getRows(List<byte[]> keys, RowReading reading) {
        readRows(
                () ->
                        keys.stream()
                                .filter(rows::containsKey)
                                .map(key -> new Row(key.clone(), rows.get(key).clone()))
                                .toList(),
                reading);
    }

    @Override
    public void scanRows(RowRange range, int max, int maxBytes, RowReading reading) {
        readRows(() -> scan(range, max, maxBytes), reading);
    }

    private List<Row> scan(RowRange range, int max, int maxBytes) {
        List<Row> found = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<byte[], byte[]> row : within(range).entrySet()) {
            found.add(new Row(row.getKey().clone(), row.getValue().clone()));
            bytes += row.getKey().length + row.getValue().length;
            if (found.size() == max || bytes >= maxBytes) {
                break;
            }
        }
        return found;
    }

    private void readRows(Supplier<List<Row>> read, RowReading reading) {
        queue.add(() -> {
            Failure broken = failure;
            if (broken == null) {
                reading.read(read.get());
            } else {
                reading.failed(broken);
            }
        });
    }

    @Override
    public void startAt(long epoch, long offset, Answer answer) {
        queue.add(() ->
                owned(
                        epoch,
                        answer,
                        () -> {
                            if (end < offset) {
                                records.clear();
                                end = offset;
                            }
                            return end;
                        }));
    }

    private long store(List<byte[]> batch) {
        long first = end;
        for (byte[] record : batch) {
            records.put(end++, record.clone());
        }
        return first;
    }

    @Override
    public void read(long from, int max, Reading reading) {
        read(from, max, Integer.MAX_VALUE, reading);
    }

    @Override
    public void read(long from, int max, int maxBytes, Reading reading) {
        queue.add(() -> {
            boolean cold = from < offloadedBefore;
            if (cold && coldTier == ColdTier.HANGS) {
                hanging.add(() -> read(from, max, maxBytes, reading));
                return;
            }
            Failure broken =
                    cold && coldTier == ColdTier.FAILS
                            ? new Failure(Failure.Cause.UNKNOWN, "no cold tier")
                            : failure;
            if (broken != null) {
                reading.failed(broken);
                return;
            }
            // Not a stream, which would first count the whole tail.
            List<Entry> found = new ArrayList<>();
            long bytes = 0;
            for (var each : records.tailMap(from, true).entrySet()) {
                if (found.size() == max || bytes >= maxBytes) {
                    break;
                }
                bytes += each.getValue().length;
                found.add(new Entry(each.getKey(), each.getValue().clone()));
            }
            recordsRead += found.size();
            reading.read(found, end);
        });
    }

    /** How many records its reads have returned. */
    public long recordsRead() {
        return recordsRead;
    }

    @Override
    public void trim(long epoch, long to, Answer answer) {
        queue.add(() ->
                owned(
                        epoch,
                        answer,
                        () -> {
                            records.headMap(to).clear();
                            return records.isEmpty() ? end : records.firstKey();
                        }));
    }

    @Override
    public void saveCursor(long epoch, String name, Cursor cursor, Answer answer) {
        queue.add(() ->
                owned(
                        epoch,
                        answer,
                        () -> {
                            cursors.put(name, cursor);
                            return cursor.position();
                        }));
    }

    @Override
    public void cursor(String name, CursorReading reading) {
        queue.add(() -> {
            Failure broken = failure;
            if (broken == null) {
                reading.read(cursors.get(name));
            } else {
                reading.failed(broken);
            }
        });
    }

    @Override
    public void deleteCursor(long epoch, String name, Answer answer) {
        queue.add(() ->
                owned(
                        epoch,
                        answer,
                        () -> {
                            cursors.remove(name);
                            return 0;
                        }));
    }

    @Override
    public void delete(long epoch, Answer answer) {
        queue.add(() ->
                owned(
                        epoch,
                        answer,
                        () -> {
                            cursors.clear();
                            rows.clear();
                            records.clear();
                            return end;
                        }));
    }

    /** What an owner does to the log. */
    private interface Change {
        long make();
    }

    private void owned(long epoch, Answer answer, Change change) {
        if (failure == null && epoch == owner && owner > 0) {
            answer.done(change.make());
        } else {
            refuse(answer);
        }
    }

    private void refuse(Answer answer) {
        Failure broken = failure;
        answer.refused(broken == null ? new Refusal.Fenced(owner) : new Refusal.Failed(broken));
    }

    private boolean refusesForSpace(Append append, Answer answer) {
        boolean refused = space == Space.NEARLY_FULL && !append.essential() && !append.freesSpace();
        if (refused) {
            answer.refused(new Refusal.Failed(new Failure(Failure.Cause.NEARLY_FULL, "no space")));
        }
        return refused;
    }

    /** What reads of offloaded records do. */
    public enum ColdTier {
        ANSWERS,
        FAILS,
        HANGS
    }

    /** Treats all records so far as offloaded. */
    public void offload() {
        offloadedBefore = end;
    }

    public void setColdTier(ColdTier state) {
        coldTier = state;
        queue.addAll(hanging);
        hanging.clear();
    }

    @Override
    public long offloadedBefore() {
        return offloadedBefore;
    }

    @Override
    public Space space() {
        return space;
    }

    public void space(Space left) {
        space = left;
    }

    /** Undoes {@link #fail}. */
    public void recover() {
        failure = null;
    }
}
