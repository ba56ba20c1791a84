package io.rotamq.core.durablegroup;

import io.rotamq.core.job.failure.FailingJobs;
import io.rotamq.core.job.failure.FailureRun;
import io.rotamq.core.job.failure.FailureSummary;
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
 * The jobs of one group and partition that wait for a long delay. Each is a row of the log, in
 * order of due time, and a bit in the {@link Cursor}, so they survive restarts and elections and
 * need no heap. A row counts only while its bit is set; any other is deleted when it is due. Owned
 * by the stream's shard.
 *
 * <p>The delays are not in the cursor, because that is rewritten whole at every save.
 */
final class StoredRetries {
    private static final int PAGE_ROWS = 8_192;
    private static final int PAGE_BYTES = 1 << 20;
    private static final long NEVER = Long.MAX_VALUE;

    /** A later due time is left to the tick. */
    private static final long TIMER_MILLIS = 1_000;

    /**
     * One row.
     *
     * @param due by the wall clock, like {@code since}, when the delay began
     */
    record Job(long due, long offset, long since, Cursor.Attempts attempts, FailureRun run) {
        Log.Row row(long groupId) {
            ByteBuffer value =
                    ByteBuffer.allocate(3 * Long.BYTES + FailureRun.BYTES).putLong(since);
            run.writeTo(value.putInt(attempts.deliveries()).putInt(attempts.failures()))
                    .putLong(run.lastTry());
            return new Log.Row(key(groupId, due, offset), value.array());
        }

        static Job of(Log.Row row) {
            ByteBuffer key = ByteBuffer.wrap(row.key()).position(1 + Long.BYTES);
            ByteBuffer value = ByteBuffer.wrap(row.value());
            long since = value.getLong();
            Cursor.Attempts attempts = new Cursor.Attempts(value.getInt(), value.getInt());
            FailureRun run =
                    hasRun(row)
                            ? FailureRun.readFrom(value)
                                    .triedAt(value.hasRemaining() ? value.getLong() : since)
                            : new FailureRun(since, attempts.failures(), 0, since);
            return new Job(key.getLong(), key.getLong(), since, attempts, run);
        }

        /**
         * Earlier releases kept no time of the first failure, so that of the latest stands for it.
         */
        static boolean hasRun(Log.Row row) {
            return row.value().length > 2 * Long.BYTES;
        }

        FailureSummary summary() {
            return new FailureSummary(run, due, attempts.deliveries(), attempts.failures());
        }
    }

    private final GroupContext context;
    private final Partition partition;
    private final Cursor cursor;
    private final FailingJobs failing;
    private final long groupId;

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

    StoredRetries(GroupContext context, Partition partition, Cursor cursor, FailingJobs failing) {
        this.failing = failing;
        this.context = context;
        this.partition = partition;
        this.cursor = cursor;
        this.groupId = context.definition().id();
    }

    private static byte[] key(long groupId, long due, long offset) {
        return RowTable.JOB_DELAY
                .key(3 * Long.BYTES)
                .putLong(groupId)
                .putLong(due)
                .putLong(offset)
                .array();
    }

    /** The changes that delete the delays and failures of a group. */
    static List<RowChange> deletions(long groupId) {
        List<RowChange> all = new ArrayList<>(FailingJobs.deletions(groupId));
        all.add(new RowChange.DeleteRange(rowsOf(groupId)));
        return all;
    }

    private static RowRange rowsOf(long groupId) {
        return RowRange.withPrefix(RowTable.JOB_DELAY.key(Long.BYTES).putLong(groupId).array());
    }

    /**
     * Marks the stored jobs in the cursor and loads the failing ones; before anything is
     * dispatched.
     */
    void load(Callback<Boolean> then) {
        load(rowsOf(groupId), then.after(_ -> failing.load(cursor::isDelayed, then)));
    }

    private void load(RowRange rest, Callback<Boolean> then) {
        partition
                .log()
                .scanRows(
                        rest, PAGE_ROWS, PAGE_BYTES, then.after(rows -> loaded(rest, rows, then)));
    }

    private void loaded(RowRange range, List<Log.Row> rows, Callback<Boolean> then) {
        for (Log.Row row : rows) {
            Job job = Job.of(row);
            nextDue = Math.min(nextDue, job.due());
            cursor.delay(job.offset());
            if (!Job.hasRun(row) && cursor.isDelayed(job.offset())) {
                failing.delayBegan(job.offset(), job.summary());
            }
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
    void replace(StoredRetries earlier) {
        failing.replace(earlier.failing);
        if (earlier.nextDue != NEVER || !earlier.unwritten.isEmpty() || earlier.failed) {
            unwritten.add(new RowChange.DeleteRange(rowsOf(groupId)));
        }
    }

    Job add(long offset, long millis) {
        long now = context.loop.clock().wallMillis();
        Job job = new Job(now + millis, offset, now, cursor.attempts(offset), failing.run(offset));
        cursor.delay(offset);
        store(job);
        advance();
        return job;
    }

    private void store(Job job) {
        failing.delayBegan(job.offset(), job.summary());
        unwritten.add(job.row(groupId));
        nextDue = Math.min(nextDue, job.due());
        addedDue = Math.min(addedDue, job.due());
    }

    /** Ends a delay without offering the job; false if it has ended already. */
    boolean cancel(Job job) {
        if (!end(job)) {
            return false;
        }
        unwritten.add(new RowChange.Delete(key(groupId, job.due(), job.offset())));
        advance();
        return true;
    }

    private boolean end(Job job) {
        boolean delayed = cursor.endDelay(job.offset(), job.attempts());
        if (delayed) {
            failing.delayEnded(job.offset(), job.run());
        }
        return delayed;
    }

    /**
     * Ends the delays of the failing jobs among these. The result is those that had one, and comes
     * before any of them is sent.
     */
    void endNow(List<Long> offsets, Callback<List<Long>> then) {
        failing.summaries(
                offsets.stream().filter(cursor::isDelayed).toList(),
                then.after(found -> {
                    List<Long> ended = new ArrayList<>();
                    found.forEach((offset, summary) -> {
                        Cursor.Attempts attempts =
                                new Cursor.Attempts(summary.deliveries(), summary.failures());
                        if (dispatcher != null
                                && isOpen()
                                && cancel(
                                        new Job(
                                                summary.nextTry(),
                                                offset,
                                                0,
                                                attempts,
                                                summary.run()))) {
                            dispatcher.delayEnded(offset);
                            ended.add(offset);
                        }
                    });
                    context.wake.run();
                    then.done(ended);
                }));
    }

    void tick() {
        failing.tick();
        failed = false;
        advance();
    }

    /** Writes what has changed, without waiting for earlier writes. */
    void flush() {
        failing.flush();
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
            RowRange range = new RowRange(key(groupId, nextDue, 0), rowsOf(groupId).to());
            partition
                    .log()
                    .scanRows(
                            range,
                            context.readAhead.dueJobs(),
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
            store(new Job(due, job.offset(), now, job.attempts(), job.run()));
        } else if (end(job)) {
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
