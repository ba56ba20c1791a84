package io.rotamq.core.worker.lease;

import io.rotamq.core.worker.Heartbeat;
import io.rotamq.core.worker.JobListener;
import io.rotamq.core.worker.JobName;
import io.rotamq.core.worker.JobResult;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of one connection under a lease, from their delivery or claim until their results are
 * saved. Owned by the stream's shard.
 */
final class LeasedJobs {
    /** Keeps a report within the largest frame between nodes. */
    private static final int MAX_REPORTED_CHARS = 64 << 20;

    private final Map<JobName, Job> running = new LinkedHashMap<>();

    /** By partition. */
    private final Map<Integer, Unsaved> unsaved = new HashMap<>();

    /** The jobs whose results are not saved, in their order, and the length of those results. */
    private static final class Unsaved {
        final List<Job> jobs = new ArrayList<>();
        long chars;
    }

    /** One job. Its result goes to the leader that has sent it, and if need be into the reports. */
    static final class Job {
        final JobName name;

        /** Null if it was sent on an earlier connection. */
        final @Nullable JobListener delivery;

        long extendedAt;

        /** Its partition's leader may not get the result through {@link #delivery}. */
        boolean reported;

        boolean overdue;

        /** Its handler is to stop. */
        boolean stop;

        /** It is to stop because it has been cancelled. */
        boolean cancelled;

        /** Its latest progress until that is saved, and the last report before it came. */
        @Nullable String progress;

        private long progressReport;

        /** It is to go back unless it has begun. */
        boolean recall;

        private JobResult result = JobResult.Kind.UNSENT.result();

        /**
         * The last report before it came; later, the last report and heartbeat before its result.
         */
        long report;

        private long heartbeat;

        private Job(JobName name, @Nullable JobListener delivery, long now) {
            this.name = name;
            this.delivery = delivery;
            this.extendedAt = now;
            this.reported = delivery == null;
        }
    }

    Job add(JobName name, @Nullable JobListener delivery, long now) {
        Job job = new Job(name, delivery, now);
        running.put(name, job);
        return job;
    }

    @Nullable Job find(JobName name) {
        return running.get(name);
    }

    /** Oldest first. */
    Collection<Job> running() {
        return running.values();
    }

    /** Those of earlier connections. */
    Stream<Job> claimed() {
        return running.values().stream().filter(job -> job.delivery == null);
    }

    /** Extends the jobs that are not stopping, and notes their progress. */
    void heard(Heartbeat heartbeat, long lastReport) {
        for (Job job : running.values()) {
            if (heartbeat.progress().containsKey(job.name)) {
                job.progress = heartbeat.progress().get(job.name);
                job.progressReport = lastReport;
            }
            if (!heartbeat.stopping().contains(job.name)) {
                job.extendedAt = Math.max(job.extendedAt, heartbeat.heardAt());
            }
        }
    }

    void ended(Job job, JobResult result, long lastReport, long lastHeartbeat) {
        running.remove(job.name, job);
        job.result = result;
        job.report = lastReport;
        job.heartbeat = lastHeartbeat;
        Unsaved ofPartition = unsaved.computeIfAbsent(job.name.partition(), _ -> new Unsaved());
        ofPartition.jobs.add(job);
        ofPartition.chars += result.detail().length();
    }

    /** The length of the results that a partition has yet to save. */
    long unsavedChars(int partition) {
        Unsaved ofPartition = unsaved.get(partition);
        return ofPartition == null ? 0 : ofPartition.chars;
    }

    /** Forgets the results that are saved. A loss never is, since its job may still be running. */
    void confirmed(LeaseConfirmation confirmation) {
        for (Job job : running.values()) {
            if (job.name.partition() == confirmation.partition()
                    && job.progressReport < confirmation.mark().report()) {
                job.progress = null;
            }
        }
        Unsaved ofPartition = unsaved.get(confirmation.partition());
        if (ofPartition != null) {
            List<Job> jobs = ofPartition.jobs;
            Set<Long> excepted = Set.copyOf(confirmation.unsaved());
            jobs.removeIf(job ->
                    job.report < confirmation.mark().report()
                            && !job.result.isLoss()
                            && (excepted.isEmpty() || !excepted.contains(job.name.offset())));
            ofPartition.chars = jobs.stream().mapToLong(job -> job.result.detail().length()).sum();
        }
    }

    /** Puts the results of these partitions into the reports, also those that are yet to come. */
    void reportAll(IntPredicate partitions) {
        Stream.concat(running.values().stream(), unsaved())
                .filter(job -> partitions.test(job.name.partition()))
                .forEach(job -> job.reported = true);
    }

    /** Whether any job runs, or has a result that is not saved. */
    boolean hasAny() {
        return !running.isEmpty() || unsaved().findAny().isPresent();
    }

    /** The jobs of results that do not fit into a report run again. */
    List<LeaseReport.Result> resultsToReport() {
        List<LeaseReport.Result> results = new ArrayList<>();
        long room = MAX_REPORTED_CHARS;
        for (Job job : unsaved().filter(each -> each.reported).toList()) {
            if (job.result.detail().length() <= room) {
                room -= job.result.detail().length();
                results.add(new LeaseReport.Result(job.name, job.result));
            }
        }
        return results;
    }

    Map<JobName, String> progressToReport() {
        Map<JobName, String> all = new LinkedHashMap<>();
        for (Job job : running.values()) {
            if (job.progress != null) {
                all.put(job.name, job.progress);
            }
        }
        return all;
    }

    /** The results that came before that heartbeat and are not saved. */
    Stream<JobName> unsavedBefore(long heartbeat) {
        return unsaved().filter(job -> job.heartbeat < heartbeat).map(job -> job.name);
    }

    private Stream<Job> unsaved() {
        return unsaved.values().stream().flatMap(each -> each.jobs.stream());
    }
}
