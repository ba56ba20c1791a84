package io.rotamq.runner.database;

import static io.rotamq.worker.gate.Outcome.COMMITTED;
import static io.rotamq.worker.gate.Outcome.CONFLICT;

import io.rotamq.runner.handler.Job;
import io.rotamq.runner.handler.Outcome;
import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.gate.Prepared;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.jdbc.JdbcTransaction;
import io.rotamq.worker.position.JobCheckpoints;
import io.rotamq.worker.store.Checkpoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;

/** Applies each job once: the worker library's gate commits a checkpoint with the rows. */
final class GatedWriter implements Writer {
    private static final String OVERTAKEN =
            "it was never applied, and later jobs have been; redrive it to apply it now";

    private final JdbcStore store;
    private final Gate<JdbcTransaction> gate;
    private final JobStatement statement;
    private final Checkpoints checkpoints;
    private final RepeatLog repeats;

    GatedWriter(
            JdbcStore store, JobStatement statement, Checkpoints checkpoints, RepeatLog repeats) {
        this.store = store;
        this.statement = statement;
        this.checkpoints = checkpoints;
        this.repeats = repeats;
        gate = Gate.forJobs(store);
    }

    @Override
    public Outcome apply(List<Job> batch) {
        return commit(batch.stream().map(this::prepare).toList());
    }

    /** The refusal is stored first, so it holds even if the broker never hears of it. */
    @Override
    public Outcome refuse(Job job, String reason) {
        return commit(List.of(prepare(job).refused(reason)));
    }

    private Prepared<JdbcTransaction> prepare(Job job) {
        checkpoints.checkKind(job, store);
        return Prepared.job(
                checkpoints.position(job),
                checkpoints.origin(job),
                (_, transaction) -> transaction.batch(statement.sql(), statement.values(job)));
    }

    private Outcome commit(List<Prepared<JdbcTransaction>> batch) {
        var results = gate.commit(batch).outcomes();
        List<DeviceKey> passed = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            if (results.get(i) != COMMITTED) {
                passed.add(JobCheckpoints.key(batch.get(i).original()));
            }
        }
        if (passed.isEmpty()) {
            repeats.add(0);
            return Outcome.DONE;
        }
        Map<DeviceKey, String> refusals = refusals(passed);
        List<Outcome> outcomes = new ArrayList<>(batch.size());
        int repeated = 0;
        for (int i = 0; i < batch.size(); i++) {
            String reason =
                    refusals.getOrDefault(
                            JobCheckpoints.key(batch.get(i).original()),
                            results.get(i) == CONFLICT ? OVERTAKEN : null);
            boolean applied = results.get(i) == COMMITTED;
            outcomes.add(applied || reason == null ? Outcome.DONE : new Outcome.Dead(reason));
            repeated += applied || reason != null ? 0 : 1;
        }
        repeats.add(repeated);
        return new Outcome.Each(outcomes);
    }

    /** One query for each partition, since a replay may have millions of jobs. */
    private Map<DeviceKey, String> refusals(List<DeviceKey> jobs) {
        Map<String, LongSummaryStatistics> offsets = new HashMap<>();
        for (DeviceKey job : jobs) {
            offsets.computeIfAbsent(job.device(), _ -> new LongSummaryStatistics())
                    .accept(job.generation());
        }
        Map<DeviceKey, String> reasons = new HashMap<>();
        offsets.forEach(
                (device, range) -> {
                    for (Checkpoint job :
                            store.checkpoints(device, range.getMin(), range.getMax())) {
                        if (JobCheckpoints.isRefused(job)) {
                            reasons.put(job.key(), JobCheckpoints.reason(job));
                        }
                    }
                });
        return reasons;
    }
}
