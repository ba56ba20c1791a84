package io.rotamq.worker.position;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.StreamPosition;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.store.StoreException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * All offsets that one key or partition has passed, during one lease. The checkpoint has the latest
 * ranges. Older ones are in pages, which are rows named by the offset at which they end.
 */
final class PassedOffsets {
    private final DeviceKey key;
    private final Lease<?> lease;
    private final Map<DeviceKey, Checkpoint> changes;
    private final OffsetHistory history;
    private boolean changed;

    /** The page that was read last, since a replay stays in one for a while. */
    private @Nullable OffsetHistory page;

    private long pageEnd;

    /**
     * @param changes takes the rows to commit
     */
    PassedOffsets(Checkpoint row, Lease<?> lease, Map<DeviceKey, Checkpoint> changes) {
        this.key = row.key();
        this.lease = lease;
        this.changes = changes;
        history = new OffsetHistory(row.history());
    }

    /** For a job that was not redriven, whose time is therefore that of its position. */
    Match match(Event job, JobOrigin origin) {
        long offset = job.sequence();
        // An id that shares a checkpoint is never used again, so nothing has to be guessed.
        boolean exact = origin.shared() != null;
        int age = exact || origin.time() == 0 || history.time == 0 ? 0 : compareTime(origin);
        if (offset >= history.next()) {
            // Without a fork, an older time only shows that the broker's clock was corrected.
            return age < 0 && history.forked ? Match.CONFLICT : Match.NEW;
        }
        Progress progress = origin.progress();
        if (age > 0 && (progress == null || progress.run() != history.run)) {
            // No copy is newer than every job so far. The broker's disk has been rolled back
            // without a restore, and its offsets from here on name other jobs.
            truncate(offset);
            return Match.NEW;
        }
        OffsetRanges ranges = rangesAt(offset);
        if (!ranges.contains(offset)) {
            if (offset >= history.assumedBelow) {
                return Match.LEFT_OUT;
            }
            return history.unordered ? Match.DOUBTFUL : Match.ASSUMED;
        }
        int digest = ranges.digest(offset);
        boolean differs =
                (digest != OffsetRanges.UNKNOWN_DIGEST && digest != job.message().digest())
                        || ranges.hasOtherWriter(offset, origin.writer(job))
                        || (!exact && isStoredByTwoRuns(offset, progress));
        return differs ? Match.CONFLICT : Match.COPY;
    }

    private int compareTime(JobOrigin origin) {
        return Long.compare(origin.time(), history.time);
    }

    /** In one log, each offset was stored by one run. For jobs whose writers are unknown. */
    private boolean isStoredByTwoRuns(long offset, @Nullable Progress progress) {
        return progress != null
                && history.run != 0
                && history.run != progress.run()
                && offset >= Math.max(history.runStart, progress.runStart());
    }

    boolean contains(long offset) {
        return rangesAt(offset).contains(offset);
    }

    /** Whether the job that was passed at this job's offset is known to be another. */
    boolean hasOtherJob(Event job, JobOrigin origin) {
        return rangesAt(job.sequence()).hasOtherWriter(job.sequence(), origin.writer(job));
    }

    /** Whether it has passed this very job, and no other at its offset. */
    boolean has(long offset, int writer) {
        return contains(offset) && !rangesAt(offset).hasOtherWriter(offset, writer);
    }

    boolean hasLater(long offset, int writer) {
        return history.ranges.hasLater(offset, writer);
    }

    int lastWriter() {
        return history.ranges.lastWriter();
    }

    long next() {
        return history.next();
    }

    boolean isArchived(long offset) {
        return offset < history.archivedBelow;
    }

    /**
     * Adds a job that is not {@linkplain #isArchived archived}.
     *
     * @param dated whether the origin's time is that of this position
     */
    void add(Event job, JobOrigin origin, boolean dated) {
        if (dated
                && (origin.time() == 0 || history.time != 0 || job.sequence() >= history.next())) {
            history.time = origin.time() == 0 ? 0 : Math.max(history.time, origin.time());
        }
        if (job.sequence() >= history.next()) {
            Progress progress = origin.progress();
            history.run = progress == null ? 0 : progress.run();
            history.runStart = progress == null ? 0 : progress.runStart();
            history.position = progress == null ? history.position : progress.position();
        }
        history.ranges.add(
                job.sequence(), origin.previous(), job.message().digest(), origin.writer(job));
        changed = true;
    }

    private OffsetRanges rangesAt(long offset) {
        return isArchived(offset) ? pageAt(offset).ranges : history.ranges;
    }

    private OffsetHistory pageAt(long offset) {
        if (page == null || offset < page.archivedBelow || offset >= pageEnd) {
            Checkpoint row = lease.ceiling(pageKey(offset + 1));
            if (row == null) {
                throw new StoreException("rows of the checkpoint " + key + " are missing", null);
            }
            page = new OffsetHistory(row.history());
            pageEnd = row.key().generation();
        }
        return page;
    }

    private void truncate(long offset) {
        while (isArchived(offset)) {
            OffsetHistory last = pageAt(history.archivedBelow - 1);
            changes.put(pageKey(pageEnd), Checkpoint.initial(pageKey(pageEnd)));
            history.ranges = last.ranges;
            history.archivedBelow = last.archivedBelow;
        }
        history.ranges.truncate(offset);
        history.forked = true;
        history.assumedBelow = Math.min(history.assumedBelow, offset);
        changed = true;
    }

    private DeviceKey pageKey(long end) {
        String name = "offsets:" + key.generation() + ":" + key.device();
        return new DeviceKey(StreamPosition.device(name), end);
    }

    int ranges() {
        return changed ? history.ranges.size() : 0;
    }

    /** Moves all ranges but the last into a page. */
    void archive() {
        OffsetHistory older = new OffsetHistory();
        older.archivedBelow = history.archivedBelow;
        older.ranges = history.ranges.removeOlder();
        history.archivedBelow = older.ranges.end();
        put(pageKey(history.archivedBelow), older);
    }

    void save() {
        if (changed) {
            put(key, history);
        }
    }

    private void put(DeviceKey row, OffsetHistory content) {
        changes.put(row, new Checkpoint(row, content.next(), content.toBytes(), 0, 0, null));
    }
}
