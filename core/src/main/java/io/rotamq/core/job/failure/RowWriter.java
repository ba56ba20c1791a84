package io.rotamq.core.job.failure;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.Log.RowChange;
import io.rotamq.core.port.Log.RowRange;
import io.rotamq.core.stream.log.OwnedLog;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Changes rows in batches and in order, one batch at a time, and repeats a batch that fails. Owned
 * by the stream's shard.
 */
final class RowWriter {
    private static final int BATCH_BYTES = 512 << 10;
    private static final int MAX_BATCHES = 8;
    private static final int PAGE_ROWS = 8_192;

    /** What a change counts for besides its value. */
    private static final int CHANGE_BYTES = 32;

    private final OwnedLog log;
    private final Consumer<StreamException> failed;
    private final Deque<Batch> batches = new ArrayDeque<>(1);
    private boolean writing;

    private static final class Batch {
        final List<RowChange> changes = new ArrayList<>();
        final List<Callback<Boolean>> waiting = new ArrayList<>(0);
        int bytes;

        /** It has been submitted, or is to be once its turn has come. */
        boolean due;

        boolean submitted;
    }

    RowWriter(OwnedLog log, Consumer<StreamException> failed) {
        this.log = log;
        this.failed = failed;
    }

    void add(RowChange change) {
        Batch last = batches.peekLast();
        if (last == null || last.submitted || last.bytes >= BATCH_BYTES) {
            last = new Batch();
            batches.add(last);
        }
        last.changes.add(change);
        last.bytes += CHANGE_BYTES + (change instanceof Log.Row row ? row.value().length : 0);
        if (last.bytes >= BATCH_BYTES) {
            flush();
        }
    }

    boolean isIdle() {
        return batches.isEmpty();
    }

    /** Whether the log has failed, or is so slow that what can be spared should not be added. */
    boolean isBacklogged() {
        return batches.size() > MAX_BATCHES;
    }

    /** Forgets the changes that have not been submitted. */
    void discard() {
        for (Batch batch : List.copyOf(batches)) {
            if (!batch.submitted) {
                batches.remove(batch);
                batch.waiting.forEach(each -> each.done(true));
            }
        }
    }

    void flush() {
        if (batches.isEmpty()) {
            return;
        }
        batches.getLast().due = true;
        if (!writing) {
            write();
        }
    }

    private void write() {
        Batch batch = batches.element();
        writing = true;
        batch.submitted = true;
        log.changeRows(batch.changes, Callback.of(_ -> written(), this::refused));
    }

    private void written() {
        Batch batch = batches.remove();
        writing = false;
        if (batches.stream().anyMatch(each -> each.due)) {
            write();
        }
        batch.waiting.forEach(each -> each.done(true));
    }

    /** The next flush tries again. */
    private void refused(StreamException problem) {
        writing = false;
        List<Callback<Boolean>> waiting = new ArrayList<>();
        for (Batch batch : batches) {
            waiting.addAll(batch.waiting);
            batch.waiting.clear();
        }
        failed.accept(problem);
        waiting.forEach(each -> each.failed(problem));
    }

    /** Answers once all changes so far are committed. */
    void commit(Callback<Boolean> then) {
        if (batches.isEmpty()) {
            then.done(true);
        } else {
            batches.getLast().waiting.add(then);
            flush();
        }
    }

    /** Reads rows, with all changes so far. */
    void get(List<byte[]> keys, Callback<List<Log.Row>> then) {
        commit(then.after(_ -> log.getRows(keys, then)));
    }

    /** Visits the stored rows of a range, a page at a time. */
    void scan(RowRange range, Consumer<Log.Row> visitor, Callback<Boolean> then) {
        log.scanRows(
                range,
                PAGE_ROWS,
                BATCH_BYTES,
                then.after(rows -> {
                    rows.forEach(visitor);
                    if (rows.isEmpty()) {
                        then.done(true);
                    } else {
                        scan(range.after(rows.getLast()), visitor, then);
                    }
                }));
    }
}
