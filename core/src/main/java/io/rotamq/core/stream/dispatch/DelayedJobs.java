package io.rotamq.core.stream.dispatch;

import io.rotamq.core.port.Clock;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.Log.RowChange;
import io.rotamq.core.port.Log.RowRange;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of one subscription and partition that wait for a long delay. Each is a row of the log,
 * in order of due time, and a bit in the {@link Cursor}, so they survive restarts and elections and
 * need no heap. A row counts only while its bit is set; any other is deleted when it is due. Owned
 * by the stream's shard.
 */
final class DelayedJobs {
    private static final int PAGE_ROWS = 1_024;
    private static final int PAGE_BYTES = 1 << 20;
    private static final long NEVER = Long.MAX_VALUE;

    /** A later due time is left to the tick. */
    private static final long TIMER_MILLIS = 1_000;

    /**
     * One row.
     *
     * @param due by the wall clock, like {@code since}, when the delay began
     */
    record Job(long due, long offset, long since, Cursor.Attempts attempts) {
        Log.Row row(long subscription) {
            ByteBuffer value = ByteBuffer.allocate(2 * Long.BYTES).putLong(since);
            value.putInt(attempts.deliveries()).putInt(attempts.failures());
            return new Log.Row(key(subscription, due, offset), value.array());
        }

        static Job of(Log.Row row) {
            ByteBuffer key = ByteBuffer.wrap(row.key()).position(1 + Long.BYTES);
            ByteBuffer value = ByteBuffer.wrap(row.value());
            return new Job(
                    key.getLong(),
                    key.getLong(),
                    value.getLong(),
                    new Cursor.Attempts(value.getInt(), value.getInt()));
        }
    }

    private final SubscriptionContext context;
    private final Partition partition;
    private final Cursor cursor;
    private final long subscription;

    private @Nullable PartitionDispatcher dispatcher;
    private List<RowChange> unwritten = new ArrayList<>();

    /** The batches of changes that are being written, oldest first. */
    private final Deque<List<RowChange>> writing = new ArrayDeque<>();

    /** No row is due before that. */
    private long nextDue = NEVER;

    /** The earliest row that was added since the last scan began, which that scan may not see. */
    private long addedDue = NEVER;

    private long timerDue = NEVER;
    private boolean scanning;

    /** After a failure, only the tick tries again. */
    private boolean failed;

    DelayedJobs(SubscriptionContext context, Partition partition, Cursor cursor) {
        this.context = context;
        this.partition = partition;
        this.cursor = cursor;
        this.subscription = context.definition().id();
    }

    private static byte[] key(long subscription, long due, long offset) {
        return RowTable.JOB_DELAY
                .key(3 * Long.BYTES)
                .putLong(subscription)
                .putLong(due)
                .putLong(offset)
                .array();
    }

    static RowRange rowsOf(long subscription) {
        return RowRange.withPrefix(
                RowTable.JOB_DELAY.key(Long.BYTES).putLong(subscription).array());
    }

    /** Marks the stored jobs in the cursor; before anything is dispatched. */
    void load(Callback<Boolean> then) {
        load(rowsOf(subscription), then);
    }

    private void load(RowRange rest, Callback<Boolean> then) {
        partition
                .log()
                .scanRows(
                        rest,
                        8 * PAGE_ROWS,
                        PAGE_BYTES,
                        then.after(rows -> loaded(rest, rows, then)));
    }

    private void loaded(RowRange range, List<Log.Row> rows, Callback<Boolean> then) {
        for (Log.Row row : rows) {
            Job job = Job.of(row);
            nextDue = Math.min(nextDue, job.due());
            cursor.delay(job.offset());
        }
        if (rows.isEmpty()) {
            then.done(true);
        } else {
            load(range.after(rows.getLast()), then);
        }
    }

    void deliverTo(PartitionDispatcher current) {
        dispatcher = current;
    }

    /** A seek has replaced the cursor of those jobs. */
    void replace(DelayedJobs earlier) {
        if (earlier.nextDue != NEVER || !earlier.unwritten.isEmpty() || earlier.failed) {
            unwritten.add(new RowChange.DeleteRange(rowsOf(subscription)));
        }
    }

    Job add(long offset, long millis) {
        long now = context.loop.clock().wallMillis();
        Job job = new Job(now + millis, offset, now, cursor.attempts(offset));
        cursor.delay(offset);
        store(job);
        advance();
        return job;
    }

    private void store(Job job) {
        unwritten.add(job.row(subscription));
        nextDue = Math.min(nextDue, job.due());
        addedDue = Math.min(addedDue, job.due());
    }

    /** Ends a delay without offering the job; false if it has ended already. */
    boolean cancel(Job job) {
        if (!cursor.endDelay(job.offset(), job.attempts())) {
            return false;
        }
        unwritten.add(new RowChange.Delete(key(subscription, job.due(), job.offset())));
        advance();
        return true;
    }

    void tick() {
        failed = false;
        advance();
    }

    /** Writes what has changed, without waiting for earlier writes. */
    void flush() {
        if (unwritten.isEmpty()) {
            return;
        }
        List<RowChange> batch = unwritten;
        unwritten = new ArrayList<>();
        writing.add(batch);
        partition.log().changeRows(batch, Callback.of(_ -> written(null), this::written));
    }

    private void written(@Nullable StreamException problem) {
        List<RowChange> batch = writing.remove();
        if (problem != null) {
            unwritten.addAll(0, batch);
            fail(problem);
        } else if (writing.isEmpty() && isOpen()) {
            // Before the next write, or steady failures would keep due jobs waiting.
            scanIfDue();
            advance();
        }
    }

    private void advance() {
        if (failed || !writing.isEmpty() || !isOpen()) {
            return;
        }
        if (unwritten.isEmpty()) {
            scanIfDue();
        } else {
            flush();
        }
    }

    private boolean isOpen() {
        return dispatcher != null && !dispatcher.isClosed();
    }

    private void scanIfDue() {
        long wait = nextDue - context.loop.clock().wallMillis();
        if (wait > 0) {
            if (wait <= TIMER_MILLIS && nextDue < timerDue) {
                timerDue = nextDue;
                context.after(wait, this::timerFired);
            }
        } else if (!scanning && dispatcher != null && dispatcher.takesDueJobs()) {
            scanning = true;
            addedDue = earliestUnwritten();
            RowRange range = new RowRange(key(subscription, nextDue, 0), rowsOf(subscription).to());
            partition
                    .log()
                    .scanRows(
                            range,
                            PAGE_ROWS,
                            PAGE_BYTES,
                            Callback.of(this::scanned, this::scanFailed));
        }
    }

    private long earliestUnwritten() {
        long earliest = NEVER;
        for (RowChange change : unwritten) {
            if (change instanceof Log.Row row) {
                earliest = Math.min(earliest, Job.of(row).due());
            }
        }
        return earliest;
    }

    private void timerFired() {
        timerDue = NEVER;
        advance();
    }

    private void scanned(List<Log.Row> rows) {
        scanning = false;
        if (dispatcher == null || dispatcher.isClosed()) {
            return;
        }
        long now = context.loop.clock().wallMillis();
        long next = NEVER;
        for (Log.Row row : rows) {
            Job job = Job.of(row);
            next = job.due();
            if (next > now) {
                break;
            }
            unwritten.add(new RowChange.Delete(row.key()));
            due(job, now, dispatcher);
        }
        nextDue = Math.min(next, addedDue);
        flush();
        advance();
    }

    private void due(Job job, long now, PartitionDispatcher to) {
        Clock clock = context.loop.clock();
        // Setting the clock forward shortens no delay.
        long due = job.due() + clock.skippedSince(job.since());
        if (due > now && cursor.isDelayed(job.offset())) {
            store(new Job(due, job.offset(), now, job.attempts()));
        } else if (cursor.endDelay(job.offset(), job.attempts())) {
            to.delayEnded(job.offset());
            context.wake.run();
        }
    }

    private void scanFailed(StreamException problem) {
        scanning = false;
        fail(problem);
    }

    private void fail(StreamException problem) {
        failed = true;
        if (isOpen()) {
            context.storageFailed(problem);
        }
    }
}
