package io.rotamq.core.stream.log;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.model.Callback;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tells a partition's records from others that have had the same offsets. A restored log uses the
 * offsets of its lost records again, so the records after each restore have a {@code stream-id} of
 * their own. A copy of the disk does so unnoticed, so the records that are stored after each
 * opening of the partition have a <i>writer</i>, a number that workers compare. Owned by the
 * stream's shard, but for {@link #streamId}.
 */
final class RecordOrigins {
    private static final long UNKNOWN_WRITER = 0;

    /** By offset. */
    private volatile Log.Restore[] restores = {};

    /** By the offset of their first record. */
    private final NavigableMap<Long, Long> writers = new TreeMap<>();

    /** Where the log ended when it was opened. */
    private long firstOwn;

    /** What stores this opening's writer; null until there is a record to store. */
    private @Nullable List<Log.RowChange> ownRows;

    void load(OwnedLog log, long end, Callback<Boolean> then) {
        firstOwn = end;
        scan(
                log,
                RowTable.RESTORE,
                then.after(
                        rows -> {
                            restores =
                                    rows.stream().map(Log.Restore::of).toArray(Log.Restore[]::new);
                            loadWriters(log, then);
                        }));
    }

    private void loadWriters(OwnedLog log, Callback<Boolean> then) {
        scan(
                log,
                RowTable.WRITER,
                then.after(
                        rows -> {
                            for (Log.Row row : rows) {
                                writers.put(
                                        ByteBuffer.wrap(row.key()).getLong(1),
                                        ByteBuffer.wrap(row.value()).getLong());
                            }
                            then.done(true);
                        }));
    }

    private static void scan(OwnedLog log, RowTable table, Callback<List<Log.Row>> then) {
        log.scanRows(table.all(), Integer.MAX_VALUE, Integer.MAX_VALUE, then);
    }

    long streamId(long offset, long declared) {
        Log.Restore[] all = restores;
        for (int i = all.length - 1; i >= 0; i--) {
            if (all[i].offset() <= offset) {
                return all[i].id();
            }
        }
        return declared;
    }

    long writer(long offset) {
        Map.Entry<Long, Long> writer = writers.floorEntry(offset);
        return writer == null ? UNKNOWN_WRITER : writer.getValue();
    }

    /** Whether no record has been committed since the opening, and so no writer either. */
    boolean lacksOwnWriter(long end) {
        return end == firstOwn;
    }

    /**
     * Adds this opening's writer to each append of records until one is committed, so that no
     * record is ever stored without it.
     */
    Log.Append withWriter(Log.Append append, long start, long end, long wallMillis) {
        if (!lacksOwnWriter(end) || append.records().isEmpty()) {
            return append;
        }
        if (ownRows == null) {
            // Two copies may well begin with the same message, or in the same millisecond.
            int hash =
                    31 * Arrays.hashCode(append.records().getFirst()) + Long.hashCode(wallMillis);
            ownRows = begin(Math.max(1, Integer.toUnsignedLong(hash)), start);
        }
        List<Log.RowChange> rows = new ArrayList<>(append.rows());
        rows.addAll(ownRows);
        return new Log.Append(
                append.records(),
                append.cursors(),
                rows,
                append.essential(),
                append.follows(),
                append.freesSpace());
    }

    /** Also deletes the writers whose records have all been trimmed. */
    private List<Log.RowChange> begin(long writer, long start) {
        writers.put(firstOwn, writer);
        List<Log.RowChange> rows = new ArrayList<>();
        Long oldestNeeded = writers.floorKey(start);
        while (oldestNeeded != null && writers.firstKey() < oldestNeeded) {
            rows.add(new Log.RowChange.Delete(key(writers.pollFirstEntry().getKey())));
        }
        rows.add(
                new Log.Row(
                        key(firstOwn), ByteBuffer.allocate(Long.BYTES).putLong(writer).array()));
        return rows;
    }

    private static byte[] key(long offset) {
        return RowTable.WRITER.key(Long.BYTES).putLong(offset).array();
    }
}
