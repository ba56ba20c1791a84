package io.rotamq.tools.bench.load;

import io.rotamq.tools.bench.report.GroupResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The jobs that one group has run. They are evaluated after the run, because a worker learns that a
 * job could have run only once it gets the job. Confined to the group's loop until then.
 */
final class JobLog {
    private final Workload.Group group;
    private final Jobs jobs;
    private final List<Run> runs = new ArrayList<>();

    /**
     * One execution of a job. Times are those of {@link System#nanoTime}.
     *
     * @param nanos the job's time on a worker that is not slow
     * @param duplicate whether the group had completed the job before
     */
    record Run(
            int key,
            int sequence,
            long nanos,
            long sentAt,
            long startedAt,
            long endedAt,
            boolean duplicate) {}

    /** A change in the numbers of jobs that could run and that do. */
    private record Change(long at, int available, int running) {}

    JobLog(Workload.Group group, Jobs jobs) {
        this.group = group;
        this.jobs = jobs;
    }

    Jobs jobs() {
        return jobs;
    }

    void add(Run run) {
        runs.add(run);
    }

    /**
     * Evaluates the jobs.
     *
     * @param from the end of the warm-up, or the time at which workers began to connect to a
     *     backlog
     */
    GroupResult result(long from, boolean backlog) {
        runs.sort(Comparator.comparingInt(Run::sequence));
        List<Change> changes = new ArrayList<>();
        Map<Integer, Run> latest = new HashMap<>();
        long overlaps = 0;
        for (Run run : runs) {
            long availableAt = run.duplicate() ? run.startedAt() : run.sentAt();
            Run previous = group.ordered() && !run.duplicate() ? latest.put(run.key(), run) : null;
            if (previous != null) {
                overlaps += run.startedAt() < previous.endedAt() ? 1 : 0;
                availableAt = Math.min(run.startedAt(), Math.max(availableAt, previous.endedAt()));
            }
            changes.add(new Change(availableAt, 1, 0));
            changes.add(new Change(run.startedAt(), -1, 1));
            changes.add(new Change(run.endedAt(), 0, -1));
        }
        List<Run> measured =
                runs.stream()
                        .filter(run -> !run.duplicate() && (backlog || run.sentAt() >= from))
                        .toList();
        long nanos = runs.stream().mapToLong(run -> run.endedAt() - from).reduce(0, Math::max);
        return new GroupResult(
                group.share(),
                group.streamType() == null ? "" : group.streamType(),
                measured.size(),
                overlaps,
                GroupResult.Wait.of(
                        measured.stream().mapToLong(run -> run.startedAt() - run.sentAt())),
                workerTime(changes, from, nanos),
                backlog ? backlog(measured, nanos) : null);
    }

    private GroupResult.WorkerTime workerTime(List<Change> changes, long from, long nanos) {
        changes.sort(Comparator.comparingLong(Change::at));
        long slots = (long) group.filters().size() * jobs.concurrency();
        long at = from;
        int available = 0;
        int running = 0;
        double busy = 0;
        double idle = 0;
        for (Change change : changes) {
            if (change.at() > at) {
                double span = (double) (change.at() - at);
                busy += span * running;
                // One available job can use only one of several free slots.
                idle += span * Math.min(available, slots - running);
                at = change.at();
            }
            available += change.available();
            running += change.running();
        }
        double total = Math.max(1.0, (double) nanos * slots);
        return new GroupResult.WorkerTime(100 * busy / total, 100 * idle / total, idle / 1e9);
    }

    /**
     * No schedule beats all workers being busy throughout, or the fastest worker running the
     * longest chain of jobs that must follow each other.
     */
    private GroupResult.@Nullable Backlog backlog(List<Run> measured, long nanos) {
        if (measured.isEmpty()) {
            return null;
        }
        Map<Integer, Long> byKey = new HashMap<>();
        double work = 0;
        long longest = 0;
        for (Run run : measured) {
            work += run.nanos();
            long chain =
                    group.ordered() ? byKey.merge(run.key(), run.nanos(), Long::sum) : run.nanos();
            longest = Math.max(longest, chain);
        }
        int workers = group.filters().size();
        double speed = IntStream.range(0, workers).mapToDouble(i -> 1 / jobs.slowdown(i)).sum();
        double least =
                Math.max(work / (speed * jobs.concurrency()), longest * jobs.slowdown(workers - 1));
        return new GroupResult.Backlog(nanos / 1e9, least / 1e9, nanos / Math.max(1, least));
    }
}
