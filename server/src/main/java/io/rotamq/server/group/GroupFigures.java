package io.rotamq.server.group;

import io.rotamq.core.share.GroupSnapshot;
import io.rotamq.core.stream.model.JobStatus;
import io.rotamq.core.stream.model.SubscriptionStatus;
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
        long runnable) {
    static final GroupFigures NONE = new GroupFigures(0, 0, 0, 0, null, -1, 0);

    private static final long MIN_STUCK_MILLIS = 10_000;
    private static final int STUCK_JOB_TIMES = 10;

    static GroupFigures of(GroupSnapshot group) {
        GroupSnapshot.Jobs jobs = group.jobs();
        String slowest =
                group.members().stream()
                        .filter(member -> member.work().inflight() > 0)
                        .max(Comparator.comparingLong(member -> member.work().runningMillis()))
                        .map(GroupSnapshot.MemberSnapshot::clientId)
                        .orElse(null);
        return new GroupFigures(
                group.waiting().messages(),
                jobs.inflight(),
                jobs.oldestMillis(),
                jobs.longestRunningMillis(),
                slowest,
                jobs.jobMillis(),
                jobs.runnable());
    }

    /**
     * @param before what is left from the time when the group was plain
     */
    static GroupFigures of(SubscriptionStatus status, GroupFigures before) {
        JobStatus jobs = status.jobs();
        Optional<JobStatus.ConsumerJobs> slowest =
                jobs.consumers().stream()
                        .filter(each -> each.running() > 0)
                        .max(Comparator.comparingLong(JobStatus.ConsumerJobs::oldestAge));
        GroupFigures load =
                new GroupFigures(
                        status.lag(),
                        status.inFlight(),
                        status.oldestAge(),
                        slowest.map(JobStatus.ConsumerJobs::oldestAge).orElse(0L),
                        slowest.map(JobStatus.ConsumerJobs::clientId).orElse(null),
                        jobs.jobTimeMicros() == 0 ? -1 : jobs.jobTimeMicros() / 1e3,
                        jobs.runnable());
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
                runnable + other.runnable);
    }

    /** Whether a job that has run so long is far beyond the usual. */
    boolean isStuck(long running) {
        return running >= Math.max(MIN_STUCK_MILLIS, STUCK_JOB_TIMES * jobTime);
    }

    static double seconds(double millis) {
        return Math.round(millis * 1e3) / 1e6;
    }
}
