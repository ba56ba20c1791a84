package io.rotamq.core.stream.move;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.log.OwnedLog;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes that turn an empty table into a log's rows while those keep changing: a scan, and in
 * order every change that was committed since it began. Owned by the stream's shard.
 */
final class RowCopy {
    private static final long MAX_JOURNAL_BYTES = 32 << 20;
    private static final int CHANGE_OVERHEAD = 64;

    private final Deque<Log.RowChange> journal = new ArrayDeque<>();
    private long journalBytes;
    private boolean overflowed;

    /** Null once the scan has ended. */
    private Log.@Nullable RowRange unscanned = Log.RowRange.ALL;

    /**
     * @param complete the changes include all that were committed before they were asked for
     */
    record Part(List<Log.RowChange> changes, boolean complete) {}

    void changed(List<Log.RowChange> changes) {
        overflowed |= journalBytes > MAX_JOURNAL_BYTES;
        if (overflowed) {
            journal.clear();
            return;
        }
        journal.addAll(changes);
        changes.forEach(each -> journalBytes += size(each));
    }

    void next(OwnedLog log, int maxBytes, Callback<Part> then) {
        if (overflowed) {
            then.failed(StreamException.unavailable("its rows change faster than they are copied"));
            return;
        }
        // Taken before the scan, which is therefore at least as recent.
        List<Log.RowChange> changes = new ArrayList<>();
        for (long rest = journalBytes - maxBytes; journalBytes > rest && !journal.isEmpty(); ) {
            changes.add(journal.remove());
            journalBytes -= size(changes.getLast());
        }
        boolean drained = journal.isEmpty();
        Log.RowRange range = unscanned;
        if (range == null) {
            then.done(new Part(changes, drained));
            return;
        }
        log.scanRows(
                range,
                maxBytes / CHANGE_OVERHEAD,
                maxBytes,
                then.after(rows -> {
                    unscanned = rows.isEmpty() ? null : range.after(rows.getLast());
                    rows.stream().filter(row -> !MoveMark.isMark(row)).forEach(changes::add);
                    then.done(new Part(changes, drained && rows.isEmpty()));
                }));
    }

    private static int size(Log.RowChange change) {
        return CHANGE_OVERHEAD
                + (change instanceof Log.Row row ? row.key().length + row.value().length : 0);
    }
}
