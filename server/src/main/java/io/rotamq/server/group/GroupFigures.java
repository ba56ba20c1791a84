package io.rotamq.server.group;

import io.rotamq.core.plaingroup.GroupSnapshot;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.JobStatus;
import java.util.Comparator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How busy a group is, on one node or on several. Times are in milliseconds. Its JSON form is
 * protocol between nodes.
 *
 * @param backlog the queued messages of a plain group, the lag of a durable one
 * @param oldest the age of the oldest unfinished message
 * @param longestRunning how long {@code slowestMember} has had its oldest job
 * @param jobTime the recent mean; negative if unknown
 * @param runnable jobs that run or could start now
 */
record GroupFigures(
        long backlog,
        long inFlight,
        long oldest,
        long longestRunning,
        @Nullable String slowestMember,
        double jobTime,
        long runnable,
        Delays delays) {
    static final GroupFigures NONE =
            new GroupFigures(0, 0, 0, 0, null, -1, 0, new Delays(0, 0, null));

    private static final long MIN_STUCK_MILLIS = 10_000;
    private static final int STUCK_JOB_TIMES = 10;

    /** Until a job has ended, as after a restart, nothing tells what is usual. */
    private static final long FIRST_JOB_STUCK_MILLIS = 600_000;

    /**
     * The times that warnings go by. A job that is merely long adds to neither.
     *
     * @param oldestWaiting the age of the oldest unfinished message that no worker has
     * @param silence how long {@code silentMember} has had a job without a report
     */
    record Delays(long oldestWaiting, long silence, @Nullable String silentMember) {
        Delays plus(Delays other) {
            Delays longer = other.silence > silence ? other : this;
            return new Delays(
                    Math.max(oldestWaiting, other.oldestWaiting),
                    longer.silence,
                    longer.silentMember);
        }
    }

    static GroupFigures of(GroupSnapshot group) {
        GroupSnapshot.Jobs jobs = group.jobs();
        String slowest =
                group.workers().stream()
                        .filter(worker -> worker.work().inflight() > 0)
                        .max(Comparator.comparingLong(worker -> worker.work().runningMillis()))
                        .map(GroupSnapshot.WorkerSnapshot::clientId)
                        .orElse(null);
        Delays delays =
                group.workers().stream()
                        .map(worker ->
                                new Delays(0, worker.work().silentMillis(), worker.clientId()))
                        .reduce(new Delays(jobs.oldestQueuedMillis(), 0, null), Delays::plus);
        return new GroupFigures(
                group.waiting().messages(),
                jobs.inflight(),
                jobs.oldestMillis(),
                jobs.longestRunningMillis(),
                slowest,
                jobs.jobMillis(),
                jobs.runnable(),
                delays);
    }

    /**
     * @param before what is left from the time when the group was plain, and the silence of its
     *     workers, which only their own nodes know
     */
    static GroupFigures of(GroupStatus status, GroupFigures before) {
        JobStatus jobs = status.jobs();
        Optional<JobStatus.WorkerJobs> slowest =
                jobs.workerJobs().stream()
                        .filter(each -> each.running() > 0)
                        .max(Comparator.comparingLong(JobStatus.WorkerJobs::oldestAge));
        GroupFigures load =
                new GroupFigures(
                        status.lag(),
                        status.inFlight(),
                        status.oldestAge(),
                        slowest.map(JobStatus.WorkerJobs::oldestAge).orElse(0L),
                        slowest.map(JobStatus.WorkerJobs::clientId).orElse(null),
                        jobs.jobTimeMicros() == 0 ? -1 : jobs.jobTimeMicros() / 1e3,
                        jobs.runnable(),
                        before.delays.plus(new Delays(jobs.oldestWaiting(), 0, null)));
        return before.backlog + before.inFlight > 0 ? load.plus(before) : load;
    }

    /** The job time becomes the greater one, since the parts' weights are unknown. */
    GroupFigures plus(GroupFigures other) {
        GroupFigures slower =
                other.longestRunning > longestRunning || slowestMember == null ? other : this;
        return new GroupFigures(
                backlog + other.backlog,
                inFlight + other.inFlight,
                Math.max(oldest, other.oldest),
                Math.max(longestRunning, other.longestRunning),
                slower.slowestMember,
                Math.max(jobTime, other.jobTime),
                runnable + other.runnable,
                delays.plus(other.delays));
    }

    /** With more jobs in the backlog, of which none can start yet. */
    GroupFigures plusBacklog(long jobs) {
        return new GroupFigures(
                backlog + jobs,
                inFlight,
                oldest,
                longestRunning,
                slowestMember,
                jobTime,
                runnable,
                delays);
    }

    /** Whether so long without a report is far beyond the usual time of a job. */
    boolean isStuck(long silence) {
        return silence
                >= (jobTime < 0
                        ? FIRST_JOB_STUCK_MILLIS
                        : Math.max(MIN_STUCK_MILLIS, STUCK_JOB_TIMES * jobTime));
    }

    static double seconds(double millis) {
        return Math.round(millis * 1e3) / 1e6;
    }
}
