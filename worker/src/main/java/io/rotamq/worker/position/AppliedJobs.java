package io.rotamq.worker.position;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.Lease;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * What a store knows about the jobs that it has applied, during one lease. A job has been applied
 * if its checkpoint has passed its offset, unless a row of its own says otherwise. Nothing is ever
 * forgotten. An original and its redriven copies are one job.
 *
 * <p>A partition's {@code stream-id} changes at each start of its broker. So all of its ids share
 * one checkpoint, whose ranges are {@linkplain #mark marked} with them. A broker that has gone back
 * in time uses offsets again, and such jobs go into a checkpoint of their own id. That is also
 * where a worker of release 1.2 keeps all jobs.
 */
public final class AppliedJobs {
    /** With so many ranges, a checkpoint moves them into a page. */
    private static final int MAX_RANGES = 32;

    /** Those with so many follow in the same statement, so that few transactions need it. */
    private static final int MIN_PAGE_RANGES = 12;

    private final Lease<?> lease;
    private final Map<DeviceKey, PassedOffsets> passed = new HashMap<>();
    private final Map<DeviceKey, Checkpoint> changes = new HashMap<>();

    /** Says of an id's own checkpoint that it has been looked for, and was not there. */
    private final Predicate<DeviceKey> absent;

    public AppliedJobs(Lease<?> lease) {
        this(lease, key -> false);
    }

    public AppliedJobs(Lease<?> lease, Predicate<DeviceKey> absent) {
        this.lease = lease;
        this.absent = absent;
    }

    /** What stands in a shared checkpoint for the id with this checkpoint of its own. */
    static int mark(DeviceKey own) {
        return Math.max(1, Long.hashCode(own.generation()) >>> 1);
    }

    /** Names the checkpoints that the lease must hold for a job. */
    public static void keys(Event job, JobOrigin origin, Consumer<DeviceKey> keys) {
        keys.accept(Objects.requireNonNullElse(origin.shared(), job.key()));
        Event original = origin.original();
        if (original != null) {
            keys.accept(Objects.requireNonNullElse(origin.originalShared(), original.key()));
            keys.accept(JobCheckpoints.key(original));
        }
    }

    /** Whether a checkpoint is known not to have passed an offset. */
    public static boolean lacks(Checkpoint checkpoint, long offset) {
        OffsetHistory history = new OffsetHistory(checkpoint.history());
        return offset >= Math.max(history.archivedBelow, history.assumedBelow)
                && !history.ranges.contains(offset);
    }

    /** Whether a shared checkpoint has passed a job, or may have among its older ranges. */
    public static boolean mayHave(Checkpoint shared, Event job) {
        OffsetRanges ranges = new OffsetHistory(shared.history()).ranges;
        return !lacks(shared, job.sequence())
                && !ranges.hasOtherWriter(job.sequence(), mark(job.key()));
    }

    /** Whether the last job of a shared checkpoint has the id with this checkpoint of its own. */
    public static boolean endsWith(Checkpoint shared, DeviceKey own) {
        return new OffsetHistory(shared.history()).ranges.lastWriter() == mark(own);
    }

    /** Whether a shared checkpoint has jobs after an offset, of the id with this checkpoint. */
    public static boolean hasLater(Checkpoint shared, long offset, DeviceKey own) {
        return new OffsetHistory(shared.history()).ranges.hasLater(offset, mark(own));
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
        PassedOffsets offsets = passed(job, origin);
        Match match = offsets.match(job, origin);
        DeviceKey shared = origin.shared();
        if (match == Match.NEW
                && shared != null
                && held(shared).hasLater(job.sequence(), mark(job.key()))) {
            return Match.LEFT_OUT;
        }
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
            JobOrigin known = refused ? origin : origin.ofOriginal(original);
            if (!passed(tried, known).contains(tried.sequence())) {
                return Match.NEW;
            }
            if (passed(job, origin).hasOtherJob(job, origin)) {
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
            add(original, origin.ofOriginal(original), true);
        }
    }

    private void add(Event job, JobOrigin origin, boolean dated) {
        PassedOffsets offsets = passed(job, origin);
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

    /** The checkpoint that has a job, or else is to get it. */
    private PassedOffsets passed(Event job, JobOrigin origin) {
        DeviceKey key = origin.shared();
        if (key == null) {
            return held(job.key());
        }
        PassedOffsets shared = held(key);
        long offset = job.sequence();
        int mark = mark(job.key());
        if (offset >= shared.next()) {
            boolean unused = shared.lastWriter() == mark || absent.test(job.key());
            return unused || offset >= own(job.key()).next() ? shared : own(job.key());
        }
        if (shared.has(offset, mark)) {
            return shared;
        }
        PassedOffsets own = own(job.key());
        boolean fits =
                !shared.isArchived(offset)
                        && !shared.contains(offset)
                        && shared.hasLater(offset, mark);
        return fits && own.next() == 0 ? shared : own;
    }

    private PassedOffsets held(DeviceKey key) {
        return passed.computeIfAbsent(
                key, k -> new PassedOffsets(lease.checkpoint(k), lease, changes));
    }

    /** The lock on the shared checkpoint covers it. */
    private PassedOffsets own(DeviceKey key) {
        return passed.computeIfAbsent(
                key,
                k -> {
                    Checkpoint row = lease.ceiling(k);
                    boolean found = row != null && row.key().equals(k);
                    return new PassedOffsets(
                            found ? Objects.requireNonNull(row) : Checkpoint.initial(k),
                            lease,
                            changes);
                });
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
