package io.rotamq.runner.database;

import io.rotamq.runner.handler.Job;
import io.rotamq.runner.handler.JobGroup;
import io.rotamq.runner.handler.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Says what follows from a trial in which jobs failed that may succeed later. If other jobs
 * succeeded, the fault is the job's. Thread-safe.
 */
final class Verdicts {
    /** How long a job that fails alone waits for another to be compared with. */
    static final Duration PATIENCE = Duration.ofSeconds(15);

    /** A row without a partition is an outlier if at most one job in so many fails. */
    private static final int OUTLIER_RATIO = 10;

    /** When each job first failed with no success beside it. */
    private final SequencedMap<Object, Long> unproven = new LinkedHashMap<>();

    private volatile boolean ordersPartitions;

    void joined(JobGroup group) {
        ordersPartitions = group.ordersPartitions();
    }

    /**
     * Gives outcomes to the jobs that have failed and to those that must wait behind them.
     *
     * @param refusals takes the jobs that the next transaction is to refuse for good
     * @return the jobs for the next transaction
     */
    List<Job> judge(
            List<Job> jobs, Trial trial, Map<Job, Outcome> outcomes, Map<Job, Failure> refusals) {
        List<Job> rest = new ArrayList<>();
        Set<Object> blocked = new HashSet<>();
        Set<Job> outliers = ordersPartitions ? outliers(jobs, trial) : Set.of();
        for (Job job : jobs) {
            Failure failure = trial.failures.get(job);
            List<Object> queues =
                    ordersPartitions
                            ? List.of(job.partition())
                            : List.of(BatchPlanner.key(job), job.topic());
            if (!Collections.disjoint(blocked, queues)) {
                outcomes.put(job, Outcome.DEFERRED);
            } else if (failure == null || failure.kind() == Failure.Kind.BAD_JOB) {
                rest.add(job);
            } else if (outliers.contains(job)) {
                refusals.put(job, failure.asBadJob());
                rest.add(job);
            } else {
                outcomes.put(job, verdict(job, failure, trial));
                blocked.addAll(queues);
            }
        }
        return rest;
    }

    /**
     * A row that fits no partition of its table waits for one, but would hold up all other keys
     * here. It is given up if it is the exception, and a later job shows that time has not simply
     * moved past the table's last partition.
     */
    private static Set<Job> outliers(List<Job> jobs, Trial trial) {
        Set<Job> outliers = Collections.newSetFromMap(new IdentityHashMap<>());
        long keys = trial.failures.keySet().stream().map(BatchPlanner::key).distinct().count();
        if (keys > 1 && trial.failures.size() * OUTLIER_RATIO > jobs.size()) {
            return outliers;
        }
        int lastSuccess =
                trial.succeeded.isEmpty() ? -1 : jobs.lastIndexOf(trial.succeeded.getLast());
        for (int i = 0; i < lastSuccess; i++) {
            Failure failure = trial.failures.get(jobs.get(i));
            if (failure != null && failure.kind() == Failure.Kind.NO_PARTITION) {
                outliers.add(jobs.get(i));
            }
        }
        return outliers;
    }

    private Outcome verdict(Job job, Failure failure, Trial trial) {
        if (failure.kind() == Failure.Kind.FAILED_JOB || !trial.succeeded.isEmpty()) {
            return new Outcome.Retry(failure.message(), null);
        }
        return ambiguous(failure, trial.failures.size() == 1 && hasWaited(job));
    }

    private boolean hasWaited(Job job) {
        synchronized (unproven) {
            long now = System.nanoTime();
            long since = unproven.getOrDefault(BatchPlanner.identity(job), now);
            BatchPlanner.remember(unproven, BatchPlanner.identity(job), since);
            return now - since >= PATIENCE.toNanos();
        }
    }

    /** The runner compares the job with those of other batches. */
    static Outcome ambiguous(Failure failure, boolean likelyJobsFault) {
        return new Outcome.Ambiguous(
                failure.message(), new Outcome.Retry(failure.message(), null), likelyJobsFault);
    }
}
