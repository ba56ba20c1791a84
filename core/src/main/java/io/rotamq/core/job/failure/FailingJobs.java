package io.rotamq.core.job.failure;

import io.rotamq.core.job.retry.FailedAttempt;
import io.rotamq.core.job.retry.JobHistory;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.Log.RowChange;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.log.OwnedLog;
import io.rotamq.core.stream.log.SparseOffsets;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of one group and partition that have failed and are not finished. Their attempts are
 * rows of the log, so a job that waits for a stored delay takes two bytes of heap. Owned by the
 * stream's shard.
 *
 * <p>A job's rows are deleted only after the cursor that has it finished was saved. Those that a
 * crash leaves behind are found when the partition is opened.
 */
public final class FailingJobs {
    private static final EventType KEYS_FORGOTTEN = EventType.warning("dead_letter_keys_forgotten");

    /** Bounds the work of one tick, since retention can finish a million jobs at once. */
    private static final int JOBS_AT_ONCE = 4_096;

    private static final long REFRESH_MILLIS = 1_000;

    private final Host host;
    private final LongPredicate isFinished;
    private final HistoryRows rows;
    private final RowWriter writer;
    private final GivenUpKeys givenUp;
    private final SparseOffsets failing = new SparseOffsets();
    private final RecentFailures recent = new RecentFailures();

    /** Finished jobs that still have rows. */
    private final SparseOffsets finished = new SparseOffsets();

    /** Of the failing jobs that have no stored delay. */
    private final Map<Long, FailureRun> runs = new HashMap<>();

    /** A failure and the delay that follows it are one write. */
    private final Map<Long, FailureSummary> unwritten = new HashMap<>();

    private @Nullable JobHistory oldest;
    private long refreshAt = Long.MIN_VALUE;
    private boolean refreshing;

    /** The group. */
    public interface Host extends LogSubject {
        long groupId();

        int partitions();

        EventLoop loop();

        void storageFailed(StreamException problem);

        boolean hasTooManyGivenUpKeys();
    }

    public FailingJobs(Host host, OwnedLog log, LongPredicate isFinished) {
        this.host = host;
        this.isFinished = isFinished;
        this.rows = new HistoryRows(host.groupId());
        this.writer = new RowWriter(log, host::storageFailed);
        this.givenUp =
                new GivenUpKeys(
                        host.groupId(),
                        host.partitions(),
                        writer,
                        () ->
                                host.loop()
                                        .meter()
                                        .event(
                                                KEYS_FORGOTTEN,
                                                host,
                                                "so many keys wait for their next job after a dead"
                                                    + " letter that the oldest will come without"
                                                    + " after-dead-letter"));
    }

    /** The changes that delete all rows of a group. */
    public static List<RowChange> deletions(long groupId) {
        return List.of(
                new RowChange.DeleteRange(new HistoryRows(groupId).all()),
                new RowChange.DeleteRange(GivenUpKeys.rowsOf(groupId)));
    }

    /** Call once the delays are known, and before anything is dispatched. */
    public void load(LongPredicate isDelayed, Callback<Boolean> then) {
        writer.scan(
                rows.summaries(),
                row -> load(row, isDelayed),
                then.after(_ -> givenUp.load(isFinished, then)));
    }

    private void load(Log.Row row, LongPredicate isDelayed) {
        long offset = HistoryRows.offsetOf(row);
        FailureRun run = FailureSummary.decode(row.value()).run();
        if (isFinished.test(offset)) {
            finished.add(offset);
            return;
        }
        include(offset, run);
        if (!isDelayed.test(offset)) {
            runs.put(offset, run);
        }
    }

    /** A seek has replaced the cursor of those jobs. */
    public void replace(FailingJobs earlier) {
        if (earlier.size() + earlier.finished.size() > 0
                || !earlier.givenUp.isEmpty()
                || !earlier.writer.isIdle()) {
            earlier.unwritten.clear();
            earlier.writer.discard();
            deletions(host.groupId()).forEach(writer::add);
        }
    }

    public GivenUpKeys givenUp() {
        return givenUp;
    }

    public long size() {
        return failing.size();
    }

    public boolean contains(long offset) {
        return failing.contains(offset);
    }

    /** The lowest offset at or after {@code from}; -1 if there is none. */
    public long next(long from) {
        return failing.ceiling(from, -1);
    }

    /** How many have been failing for a minute or more, as of the last tick. */
    public long longFailing() {
        return failing.size() - recent.offsets.size();
    }

    /**
     * The first job that has been failing for a minute, or else the first that is failing. It is
     * read about once a second.
     */
    public @Nullable JobHistory oldest() {
        return size() == 0 ? null : oldest;
    }

    /** The failures of a job that has no stored delay. */
    public FailureRun run(long offset) {
        return runs.getOrDefault(offset, FailureRun.NONE);
    }

    /**
     * Notes a failed attempt.
     *
     * @param failures those that count towards {@code max-attempts}, this one included
     * @param triedAt see {@link FailureRun#lastTry}
     */
    public FailureRun add(long offset, FailedAttempt attempt, int failures, long triedAt) {
        FailureRun run = run(offset).plus(attempt, triedAt);
        runs.put(offset, run);
        update(offset, new FailureSummary(run, 0, attempt.number(), failures));
        if (!writer.isBacklogged()) {
            writer.add(rows.attempt(offset, run.failures(), attempt));
        }
        return run;
    }

    /** A stored delay now keeps the job's failures. */
    public void delayBegan(long offset, FailureSummary summary) {
        runs.remove(offset);
        if (summary.run().failures() > 0) {
            update(offset, summary);
        }
    }

    public void delayEnded(long offset, FailureRun run) {
        if (run.failures() > run(offset).failures()) {
            include(offset, run);
            runs.put(offset, run);
        }
    }

    private void update(long offset, FailureSummary summary) {
        include(offset, summary.run());
        unwritten.put(offset, summary);
        if (unwritten.size() >= JOBS_AT_ONCE && !writer.isBacklogged()) {
            flush();
        }
    }

    private void include(long offset, FailureRun run) {
        if (!failing.contains(offset)) {
            failing.add(offset);
            recent.add(offset, run.since(), host.loop().clock().wallMillis());
        }
    }

    /** The job has ended for good, in whatever way. */
    public void finished(long offset) {
        givenUp.finished(offset);
        if (failing.remove(offset)) {
            recent.offsets.remove(offset);
            runs.remove(offset);
            unwritten.remove(offset);
            finished.add(offset);
        }
    }

    /** By offset; without the jobs that are not failing. */
    public void read(List<Long> offsets, Callback<Map<Long, JobHistory>> then) {
        get(
                offsets.stream()
                        .filter(this::contains)
                        .flatMap(each -> rows.keys(each).stream())
                        .toList(),
                then.after(found -> then.done(HistoryRows.histories(found))));
    }

    /** Like {@link #read}, without the attempts. */
    public void summaries(List<Long> offsets, Callback<Map<Long, FailureSummary>> then) {
        get(
                offsets.stream().filter(this::contains).map(rows::summaryKey).toList(),
                then.after(found -> {
                    Map<Long, FailureSummary> summaries = new TreeMap<>();
                    found.forEach(row ->
                            summaries.put(
                                    HistoryRows.offsetOf(row), FailureSummary.decode(row.value())));
                    then.done(summaries);
                }));
    }

    private void get(List<byte[]> keys, Callback<List<Log.Row>> then) {
        if (keys.isEmpty()) {
            then.done(List.of());
        } else {
            flush();
            writer.get(keys, then);
        }
    }

    public void flush() {
        if (!unwritten.isEmpty() && !writer.isBacklogged()) {
            unwritten.forEach((offset, summary) ->
                    writer.add(new Log.Row(rows.summaryKey(offset), summary.encode())));
            unwritten.clear();
        }
        writer.flush();
    }

    /** Call when the cursor has been submitted for saving, or is saved already. */
    public void removeFinished() {
        givenUp.removeEnded();
        for (int i = 0; i < JOBS_AT_ONCE && finished.size() > 0 && !writer.isBacklogged(); i++) {
            long offset = finished.ceiling(0, -1);
            finished.remove(offset);
            rows.keys(offset).forEach(key -> writer.add(new RowChange.Delete(key)));
        }
        writer.flush();
    }

    public void tick() {
        flush();
        if (host.hasTooManyGivenUpKeys()) {
            givenUp.shrink();
        }
        // After a crash the cursor may pass a job without ever having read it.
        while (size() > 0 && isFinished.test(next(0))) {
            finished(next(0));
        }
        if (size() == 0) {
            oldest = null;
            refreshAt = Long.MIN_VALUE;
        } else if (!refreshing && host.loop().now() >= refreshAt) {
            refresh();
        }
    }

    private void refresh() {
        recent.removeOld(host.loop().clock().wallMillis());
        long offset = longFailing() == 0 ? next(0) : recent.firstOlder(failing);
        refreshing = true;
        refreshAt = host.loop().now() + REFRESH_MILLIS;
        read(
                List.of(offset),
                Callback.of(
                        found -> {
                            refreshing = false;
                            oldest = found.get(offset);
                        },
                        _ -> refreshing = false));
    }
}
