package io.rotamq.core.durablegroup.seek;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.log.OwnedLog;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.Callback;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * The unfinished jobs that seeks have passed in one partition, so that they are not reported as
 * done. Each run of offsets is a row under its last offset, which only an inquiry reads.
 */
public record DroppedJobs(OwnedLog log, long groupId) {
    private static final int PAGE_ROWS = 8_192;

    /** Deletes all rows of a group. */
    public static Log.RowChange deletion(long groupId) {
        return new Log.RowChange.DeleteRange(rowsFrom(groupId, 0));
    }

    public void contains(long offset, Callback<Boolean> then) {
        firstOfRun(offset, then.after(first -> then.done(first <= offset)));
    }

    /**
     * Adds the jobs from one offset up to before another.
     *
     * @param ceiling gives the first unfinished offset at or after its argument
     * @param unread from here on every offset is unfinished
     */
    public void add(
            LongUnaryOperator ceiling, long unread, long from, long to, Callback<Long> then) {
        List<Log.RowChange> rows = new ArrayList<>();
        long first = ceiling.applyAsLong(from);
        while (first < to && rows.size() < PAGE_ROWS) {
            long end = first + 1;
            while (end < Math.min(to, unread) && ceiling.applyAsLong(end) == end) {
                end++;
            }
            end = end >= unread ? to : end;
            rows.add(row(first, end - 1));
            first = ceiling.applyAsLong(end);
        }
        long next = first;
        if (rows.isEmpty()) {
            then.done(to);
        } else {
            log.changeRows(rows, then.after(_ -> add(ceiling, unread, next, to, then)));
        }
    }

    /** The jobs from this offset on are unfinished again. */
    public void removeFrom(long offset, Callback<Long> then) {
        firstOfRun(
                offset,
                then.after(first -> {
                    if (first == Long.MAX_VALUE) {
                        then.done(offset);
                        return;
                    }
                    List<Log.RowChange> rows = new ArrayList<>();
                    rows.add(new Log.RowChange.DeleteRange(rowsFrom(groupId, offset)));
                    if (first < offset) {
                        rows.add(row(first, offset - 1));
                    }
                    log.changeRows(rows, then);
                }));
    }

    /** Where the first run begins that ends at or after an offset; the maximum if none does. */
    private void firstOfRun(long offset, Callback<Long> then) {
        log.scanRows(
                rowsFrom(groupId, offset),
                1,
                1,
                then.after(rows ->
                        then.done(
                                rows.isEmpty()
                                        ? Long.MAX_VALUE
                                        : ByteBuffer.wrap(rows.getFirst().value()).getLong())));
    }

    private Log.Row row(long first, long last) {
        return new Log.Row(
                key(groupId, last), ByteBuffer.allocate(Long.BYTES).putLong(first).array());
    }

    private static Log.RowRange rowsFrom(long groupId, long offset) {
        return new Log.RowRange(key(groupId, offset), key(groupId, Long.MAX_VALUE));
    }

    private static byte[] key(long groupId, long last) {
        return RowTable.DROPPED_JOBS.key(2 * Long.BYTES).putLong(groupId).putLong(last).array();
    }
}
