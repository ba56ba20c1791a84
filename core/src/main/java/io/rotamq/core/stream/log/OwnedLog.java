package io.rotamq.core.stream.log;

import io.rotamq.core.job.retry.DeadLetter;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Log} under the epoch of this owner, with every answer brought back to the owner's shard.
 */
public final class OwnedLog {
    private final Log log;
    private final EventLoop loop;
    private long epoch = 1;
    private volatile boolean full;
    private @Nullable Consumer<List<Log.RowChange>> rowWatcher;

    public OwnedLog(Log log, EventLoop loop) {
        this.log = log;
        this.loop = loop;
    }

    /** Fences every earlier owner; the result is the end of the log. */
    public void takeover(Callback<Long> then) {
        Log.Answer answer = answer(then);
        log.takeover(
                epoch,
                new Log.Answer() {
                    @Override
                    public void done(long end) {
                        answer.done(end);
                    }

                    @Override
                    public void refused(Log.Refusal refusal) {
                        if (refusal instanceof Log.Refusal.Fenced(long owner)) {
                            loop.execute(() -> {
                                epoch = owner + 1;
                                takeover(then);
                            });
                        } else {
                            answer.refused(refusal);
                        }
                    }
                });
    }

    void append(List<byte[]> records, Callback<Long> then) {
        if (areDeadLetters(records)) {
            append(new Log.Append(records, Map.of(), List.of()), then);
        } else {
            log.append(epoch, records, answer(then));
        }
    }

    /** The log of an open partition takes records only through that {@link Partition}. */
    public void append(Log.Append append, Callback<Long> then) {
        Callback<Long> done = append.rows().isEmpty() ? then : watched(append, then);
        log.append(
                epoch,
                areDeadLetters(append.records()) ? append.freeingSpace() : append,
                answer(done));
    }

    /** Their jobs can leave their own streams only once these are stored. */
    private static boolean areDeadLetters(List<byte[]> records) {
        for (byte[] bytes : records) {
            StreamRecord record = new StreamRecord(0, bytes);
            if (!record.isExempt() || !record.publisher().equals(DeadLetter.CLIENT_ID)) {
                return false;
            }
        }
        return !records.isEmpty();
    }

    private Callback<Long> watched(Log.Append append, Callback<Long> then) {
        return then.after(first -> {
            if (rowWatcher != null) {
                rowWatcher.accept(append.rows());
            }
            then.done(first);
        });
    }

    /** Reports the changes of rows that are committed from now on, in order; null ends that. */
    public void watchRows(@Nullable Consumer<List<Log.RowChange>> watcher) {
        rowWatcher = watcher;
    }

    /** As {@link Log#readState}. */
    public void readState(byte[] from, int maxBytes, Callback<List<Log.Row>> then) {
        log.readState(from, maxBytes, rows(then));
    }

    /** As {@link Log#writeState}. */
    public void writeState(List<Log.Row> state, Callback<Long> then) {
        log.writeState(epoch, state, answer(then));
    }

    /** As {@link Log#clear}. */
    public void clear(boolean records, Log.Row kept, Callback<Long> then) {
        log.clear(epoch, records, kept, answer(then));
    }

    /** As {@link Log#startAt}. */
    public void startAt(long offset, Callback<Long> then) {
        log.startAt(epoch, offset, answer(then));
    }

    /** Changes rows alone, as bookkeeping that a nearly full disk still takes. */
    public void changeRows(List<Log.RowChange> rows, Callback<Long> then) {
        append(new Log.Append(List.of(), Map.of(), rows, true), then);
    }

    /** As {@link Log#getRows}. */
    public void getRows(List<byte[]> keys, Callback<List<Log.Row>> then) {
        log.getRows(keys, rows(then));
    }

    /** As {@link Log#scanRows}. */
    public void scanRows(Log.RowRange range, int max, int maxBytes, Callback<List<Log.Row>> then) {
        log.scanRows(range, max, maxBytes, rows(then));
    }

    private Log.RowReading rows(Callback<List<Log.Row>> then) {
        return new Log.RowReading() {
            @Override
            public void read(List<Log.Row> rows) {
                loop.execute(() -> then.done(rows));
            }

            @Override
            public void failed(Store.Failure failure) {
                fail(then, failure.message());
            }
        };
    }

    /** As {@link Log#offloadedBefore}. */
    public long offloadedBefore() {
        return log.offloadedBefore();
    }

    /** As {@link Log#space}. */
    public Log.Space space() {
        return log.space();
    }

    /** Whether the latest refusal was for a nearly full disk. */
    public boolean wasFull() {
        return full;
    }

    public void trim(long to, Callback<Long> then) {
        log.trim(epoch, to, answer(then));
    }

    public void delete(Callback<Long> then) {
        log.delete(epoch, answer(then));
    }

    public void read(long from, int max, int maxBytes, Callback<List<Log.Entry>> then) {
        log.read(
                from,
                max,
                maxBytes,
                new Log.Reading() {
                    @Override
                    public void read(List<Log.Entry> entries, long end) {
                        if (entries.stream()
                                .allMatch(entry -> StreamRecord.isReadable(entry.record()))) {
                            loop.execute(() -> then.done(entries));
                        } else {
                            fail(
                                    then,
                                    "a record from offset "
                                            + from
                                            + " on is damaged or of a newer format");
                        }
                    }

                    @Override
                    public void failed(Store.Failure failure) {
                        fail(then, failure.message());
                    }
                });
    }

    public void saveCursor(String name, long position, byte[] state, Callback<Long> then) {
        log.saveCursor(epoch, name, new Log.Cursor(position, new long[0], state), answer(then));
    }

    public void deleteCursor(String name, Callback<Long> then) {
        log.deleteCursor(epoch, name, answer(then));
    }

    public void cursor(String name, Callback<Optional<Log.Cursor>> then) {
        log.cursor(
                name,
                new Log.CursorReading() {
                    @Override
                    public void read(Log.@Nullable Cursor cursor) {
                        loop.execute(() -> then.done(Optional.ofNullable(cursor)));
                    }

                    @Override
                    public void failed(Store.Failure failure) {
                        fail(then, failure.message());
                    }
                });
    }

    private Log.Answer answer(Callback<Long> then) {
        return new Log.Answer() {
            @Override
            public void done(long offset) {
                loop.execute(() -> then.done(offset));
            }

            @Override
            public void refused(Log.Refusal refusal) {
                full =
                        refusal instanceof Log.Refusal.Failed(Store.Failure reason)
                                && reason.cause() == Store.Failure.Cause.NEARLY_FULL;
                fail(
                        then,
                        switch (refusal) {
                            case Log.Refusal.Fenced _ -> "the partition has another owner";
                            case Log.Refusal.Failed(Store.Failure failure) -> failure.message();
                        });
            }
        };
    }

    private void fail(Callback<?> then, String reason) {
        loop.execute(() -> then.failed(StreamException.unavailable("stream storage: " + reason)));
    }
}
