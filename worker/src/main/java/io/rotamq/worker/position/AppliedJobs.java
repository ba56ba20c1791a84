package io.rotamq.worker.position;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.Lease;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * What a store knows about the jobs that it has applied, during one lease. A job has been applied
 * if its checkpoint has passed its offset, unless a row of its own says otherwise. Nothing is ever
 * forgotten. An original and its redriven copies are one job.
 */
public final class AppliedJobs {
    /** With so many ranges, a checkpoint moves them into a page. */
    private static final int MAX_RANGES = 32;

    /** Those with so many follow in the same statement, so that few transactions need it. */
    private static final int MIN_PAGE_RANGES = 12;

    private final Lease<?> lease;
    private final Map<DeviceKey, PassedOffsets> passed = new HashMap<>();
    private final Map<DeviceKey, Checkpoint> changes = new HashMap<>();

    public AppliedJobs(Lease<?> lease) {
        this.lease = lease;
    }

    /** Names the checkpoints that the lease must hold for a job. */
    public static void keys(Event job, JobOrigin origin, Consumer<DeviceKey> keys) {
        keys.accept(job.key());
        Event original = origin.original();
        if (original != null) {
            keys.accept(original.key());
            keys.accept(JobCheckpoints.key(original));
        }
    }

    /** Whether a checkpoint is known not to have passed an offset. */
    public static boolean lacks(Checkpoint checkpoint, long offset) {
        OffsetHistory history = new OffsetHistory(checkpoint.history());
        return offset >= Math.max(history.archivedBelow, history.assumedBelow)
                && !history.ranges.contains(offset);
    }

    /** The group had finished all jobs before this offset when the checkpoint was committed. */
    public static long position(Checkpoint checkpoint) {
        return new OffsetHistory(checkpoint.history()).position;
    }

    public Match match(Event job, JobOrigin origin) {
        Event original = origin.original();
        if (original != null) {
            return matchRedriven(job, origin, original);
        }
        PassedOffsets offsets = passed(job);
        Match match = offsets.match(job, origin);
        if (match == Match.LEFT_OUT && offsets.isArchived(job.sequence()) && hasOwnRow(job)) {
            return Match.COPY;
        }
        return match;
    }

    /** It has lost its place in the order, so it is never too late. */
    private Match matchRedriven(Event job, JobOrigin origin, Event original) {
        DeviceKey key = JobCheckpoints.key(original);
        Checkpoint own = changes.getOrDefault(key, lease.checkpoint(key));
        // Each redrive of a refused job is one more try, and a repeat of its delivery is none.
        boolean refused = JobCheckpoints.isRefused(own);
        Event tried = refused ? job : original;
        if (!JobCheckpoints.isApplied(own)) {
            if (!passed(tried).contains(tried.sequence())) {
                return Match.NEW;
            }
            if (passed(job).hasOtherJob(job, origin)) {
                return Match.CONFLICT;
            }
        }
        if (!refused) {
            pass(job, origin);
        }
        return Match.COPY;
    }

    private boolean hasOwnRow(Event job) {
        DeviceKey key = JobCheckpoints.key(job);
        if (changes.containsKey(key)) {
            return true;
        }
        Checkpoint row = lease.ceiling(key);
        return row != null && row.key().equals(key);
    }

    /** Notes that a job is applied in this transaction. */
    public void pass(Event job, JobOrigin origin) {
        Event original = origin.original();
        add(job, origin, original == null);
        if (original != null) {
            put(JobCheckpoints.applied(original));
            // A seek or a restore can deliver it at its first position again.
            add(original, new JobOrigin(null, origin.time(), original.sequence() - 1, null), true);
        }
    }

    private void add(Event job, JobOrigin origin, boolean dated) {
        PassedOffsets offsets = passed(job);
        if (offsets.isArchived(job.sequence())) {
            put(JobCheckpoints.applied(job));
        } else {
            offsets.add(job, origin, dated);
        }
    }

    /** Notes that a job which has {@linkplain #pass passed} is refused instead. */
    public void refuse(Event original, String reason) {
        put(JobCheckpoints.refused(original, reason));
    }

    private void put(Checkpoint job) {
        changes.put(job.key(), job);
    }

    private PassedOffsets passed(Event job) {
        return passed.computeIfAbsent(job.key(), key -> new PassedOffsets(key, lease, changes));
    }

    /** The rows to commit. */
    public List<Checkpoint> finish() {
        boolean archives =
                lease.reachesOtherRows()
                        && passed.values().stream().anyMatch(each -> each.ranges() > MAX_RANGES);
        for (PassedOffsets each : passed.values()) {
            if (archives && each.ranges() > MIN_PAGE_RANGES) {
                each.archive();
            }
            each.save();
        }
        return List.copyOf(changes.values());
    }
}
