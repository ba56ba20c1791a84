package io.rotamq.runner.database;

import io.rotamq.runner.handler.Job;
import io.rotamq.runner.handler.Outcome;
import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.jdbc.JdbcTransaction;
import io.rotamq.worker.position.AppliedJobs;
import io.rotamq.worker.position.JobCheckpoints;
import io.rotamq.worker.position.Match;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.store.StoreException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Applies each job once, by committing its checkpoint with the rows. */
final class GatedWriter implements Writer {
    private static final String OVERTAKEN =
            "it was never applied, and later jobs have been; redrive it to apply it now";

    private final JdbcStore store;
    private final Checkpoints checkpoints;
    private final LostCommits lostCommits;
    private final RepeatLog repeats;
    private final FormerStreams formerStreams;

    GatedWriter(
            JdbcStore store,
            Checkpoints checkpoints,
            LostCommits lostCommits,
            RepeatLog repeats,
            FormerStreams formerStreams) {
        this.store = store;
        this.checkpoints = checkpoints;
        this.lostCommits = lostCommits;
        this.repeats = repeats;
        this.formerStreams = formerStreams;
    }

    @Override
    public List<Outcome> apply(List<Job> batch, Trial trial) {
        formerStreams.check(batch);
        List<PlacedJob> jobs = new ArrayList<>(batch.size());
        Set<DeviceKey> keys = new TreeSet<>();
        for (Job job : batch) {
            checkpoints.checkKind(job, store);
            PlacedJob placed = formerStreams.withOriginal(checkpoints.place(job));
            AppliedJobs.keys(placed.position(), placed.origin(), keys::add);
            jobs.add(placed);
        }
        List<Outcome> replays = lostCommits.replays(jobs);
        if (replays != null) {
            return replays;
        }
        List<LostCommits.Commit> expected = lostCommits.expected(jobs, checkpoints);
        List<DeviceKey> read =
                Stream.concat(
                                expected.stream().flatMap(LostCommits.Commit::keys),
                                jobs.stream().flatMap(this::otherKeys))
                        .filter(key -> !keys.contains(key))
                        .distinct()
                        .toList();
        List<LostCommits.Commit> lost;
        List<Match> matches = List.of();
        try (Lease<JdbcTransaction> lease = store.acquire(List.copyOf(keys), read)) {
            lost = expected.stream().filter(each -> each.isMissingFrom(lease)).toList();
            if (lost.isEmpty()) {
                matches = commit(jobs, trial, lease);
            }
        }
        if (!lost.isEmpty()) {
            lostCommits.found(lost, checkpoints);
            return batch.stream().map(_ -> Outcome.DEFERRED).toList();
        }
        lostCommits.committed(jobs, matches);
        return outcomes(jobs, matches, trial);
    }

    private List<Match> commit(List<PlacedJob> jobs, Trial trial, Lease<JdbcTransaction> lease) {
        AppliedJobs applied = new AppliedJobs(lease, key -> isAbsent(key, lease));
        List<Match> matches = new ArrayList<>(jobs.size());
        List<Job> due = new ArrayList<>(jobs.size());
        for (PlacedJob each : jobs) {
            Match match = applied.match(each.position(), each.origin());
            if (match == Match.CONFLICT) {
                throw conflict(each.job());
            }
            if (match == Match.NEW && isOvertaken(each, lease)) {
                match = Match.LEFT_OUT;
            }
            if (match == Match.NEW) {
                applied.pass(each.position(), each.origin());
                due.add(each.job());
            }
            matches.add(match);
        }
        try {
            trial.run(lease.transaction(), due);
        } catch (SQLException e) {
            throw new StoreException("the statement failed", e);
        }
        // A refusal is stored first, so it holds even if the broker never hears of it.
        for (int i = 0; i < jobs.size() && !trial.failures.isEmpty(); i++) {
            Failure failure = trial.failures.get(jobs.get(i).job());
            if (failure != null && matches.get(i) == Match.NEW) {
                applied.refuse(jobs.get(i).original(), failure.message());
            }
        }
        lease.commit(applied.finish());
        return matches;
    }

    /** The checkpoints that a job's lease reads without locking them. */
    private Stream<DeviceKey> otherKeys(PlacedJob job) {
        String device = job.position().device();
        Stream<DeviceKey> later =
                Checkpoints.later(job).stream()
                        .flatMap(id ->
                                Stream.concat(
                                        Stream.of(checkpoints.own(id, device)),
                                        Stream.ofNullable(checkpoints.shared(id, device))));
        return Stream.concat(Stream.of(job.position().key(), job.original().key()), later);
    }

    private static boolean isAbsent(DeviceKey key, Lease<?> lease) {
        return lease.checkpoint(key).next() == Checkpoint.UNKNOWN;
    }

    /** Whether jobs of its key or partition have been applied under later stream ids. */
    private boolean isOvertaken(PlacedJob job, Lease<?> lease) {
        Event position = job.position();
        for (Checkpoints.Source id : Checkpoints.later(job)) {
            DeviceKey own = checkpoints.own(id, position.device());
            DeviceKey shared = checkpoints.shared(id, position.device());
            if (!isAbsent(own, lease)
                    || (shared != null
                            && AppliedJobs.hasLater(
                                    lease.checkpoint(shared), position.sequence(), own))) {
                return true;
            }
        }
        return false;
    }

    private static IllegalArgumentException conflict(Job job) {
        return new IllegalArgumentException(
                "job "
                        + job.id()
                        + " does not match the jobs that the database has applied under such ids."
                        + " A broker that was cloned with its memory gives its jobs the ids of the"
                        + " original's. Start this broker's runners with a --checkpoint NAME of"
                        + " their own");
    }

    private List<Outcome> outcomes(List<PlacedJob> jobs, List<Match> matches, Trial trial) {
        Map<DeviceKey, String> refusals = refusals(jobs, matches);
        List<Outcome> outcomes = new ArrayList<>(jobs.size());
        int repeated = 0;
        for (int i = 0; i < jobs.size(); i++) {
            String reason;
            if (matches.get(i) == Match.NEW) {
                Failure failure = trial.failures.get(jobs.get(i).job());
                reason = failure == null ? null : failure.message();
            } else {
                reason =
                        refusals.getOrDefault(
                                JobCheckpoints.key(jobs.get(i).original()),
                                matches.get(i) == Match.LEFT_OUT ? OVERTAKEN : null);
                repeated += reason == null ? 1 : 0;
            }
            outcomes.add(reason == null ? Outcome.DONE : new Outcome.Dead(reason));
        }
        repeats.add(repeated);
        return outcomes;
    }

    /** Of the jobs that are not new. One query for each partition, since a replay has many. */
    private Map<DeviceKey, String> refusals(List<PlacedJob> jobs, List<Match> matches) {
        Map<String, LongSummaryStatistics> offsets = new HashMap<>();
        for (int i = 0; i < jobs.size(); i++) {
            if (matches.get(i) != Match.NEW) {
                DeviceKey job = JobCheckpoints.key(jobs.get(i).original());
                offsets.computeIfAbsent(job.device(), _ -> new LongSummaryStatistics())
                        .accept(job.generation());
            }
        }
        Map<DeviceKey, String> reasons = new HashMap<>();
        offsets.forEach((device, range) -> {
            for (Checkpoint job : store.checkpoints(device, range.getMin(), range.getMax())) {
                if (JobCheckpoints.isRefused(job)) {
                    reasons.put(job.key(), JobCheckpoints.reason(job));
                }
            }
        });
        return reasons;
    }
}
