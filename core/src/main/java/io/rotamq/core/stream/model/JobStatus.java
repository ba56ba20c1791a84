package io.rotamq.core.stream.model;

import io.rotamq.core.worker.idle.WorkerActivity;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of a durable group at one moment.
 *
 * @param jobTimeMicros the recent mean time that a job takes its worker; 0 if unknown
 * @param runnable how many workers could be busy now; with {@code key_shared} a lower bound
 * @param running the oldest jobs, at most {@link #LISTED}
 * @param activity each node's samples of the workers; only under the affinity {@code hash}
 * @param oldestWaiting the age in milliseconds of the oldest unfinished job that no worker has
 * @param away the workers that have a lease and no connection
 */
public record JobStatus(
        long jobTimeMicros,
        long runnable,
        List<RunningJob> running,
        List<WorkerJobs> workerJobs,
        List<WorkerActivity> activity,
        long oldestWaiting,
        List<AwayWorker> away) {

    public static final JobStatus NONE =
            new JobStatus(0, 0, List.of(), List.of(), List.of(), 0, List.of());
    public static final int LISTED = 50;

    public JobStatus with(List<WorkerActivity> samples) {
        return new JobStatus(
                jobTimeMicros, runnable, running, workerJobs, samples, oldestWaiting, away);
    }

    public JobStatus withOldestWaiting(long age) {
        return new JobStatus(jobTimeMicros, runnable, running, workerJobs, activity, age, away);
    }

    public JobStatus withAway(List<AwayWorker> workers) {
        return new JobStatus(
                jobTimeMicros, runnable, running, workerJobs, activity, oldestWaiting, workers);
    }

    /**
     * A worker whose jobs wait for it.
     *
     * @param jobs those that are known; after a restart or an election only the worker knows them
     * @param millisLeft until they go to others
     */
    public record AwayWorker(String clientId, int jobs, long millisLeft) {
        /** One for each client identifier, from those of several partitions. */
        public static List<AwayWorker> merge(Stream<AwayWorker> parts) {
            Map<String, AwayWorker> byId = new TreeMap<>();
            parts.forEach(each -> byId.merge(each.clientId, each, AwayWorker::plus));
            return List.copyOf(byId.values());
        }

        private AwayWorker plus(AwayWorker other) {
            return new AwayWorker(
                    clientId, jobs + other.jobs, Math.max(millisLeft, other.millisLeft));
        }
    }

    /**
     * A delivery that has not been settled.
     *
     * @param key null unless the type is {@code key_shared}
     * @param age milliseconds since it was sent
     */
    public record RunningJob(
            int partition,
            long offset,
            @Nullable String key,
            String worker,
            int attempt,
            long age) {}

    /**
     * The jobs of one worker.
     *
     * @param oldestAge milliseconds since its oldest job was sent
     * @param standby whether it is the active worker of no partition, for the types that have one
     * @param explicit whether it settles explicitly
     */
    public record WorkerJobs(
            String clientId, int running, long oldestAge, boolean standby, boolean explicit) {
        private WorkerJobs plus(WorkerJobs other) {
            return new WorkerJobs(
                    clientId,
                    running + other.running,
                    Math.max(oldestAge, other.oldestAge),
                    standby && other.standby,
                    explicit || other.explicit);
        }
    }

    /** Adds the part of another node. The slower node's job time stands for both. */
    public JobStatus plus(JobStatus other, GroupType type) {
        Map<String, WorkerJobs> byId = new LinkedHashMap<>();
        Stream.concat(workerJobs.stream(), other.workerJobs.stream())
                .forEach(each -> byId.merge(each.clientId, each, WorkerJobs::plus));
        return new JobStatus(
                Math.max(jobTimeMicros, other.jobTimeMicros),
                type == GroupType.EXCLUSIVE
                        ? Math.max(runnable, other.runnable)
                        : runnable + other.runnable,
                Stream.concat(running.stream(), other.running.stream())
                        .sorted(Comparator.comparingLong(RunningJob::age).reversed())
                        .limit(LISTED)
                        .toList(),
                List.copyOf(byId.values()),
                Stream.concat(activity.stream(), other.activity.stream()).toList(),
                Math.max(oldestWaiting, other.oldestWaiting),
                AwayWorker.merge(Stream.concat(away.stream(), other.away.stream())));
    }
}
