package io.rotamq.runner.database;

import io.rotamq.runner.handler.Job;
import io.rotamq.runner.handler.Outcome;
import io.rotamq.worker.store.StoreException;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes one batch in as many transactions as its failures take. Used by one thread. */
final class BatchWriter {
    private static final int TRIES_UNDER_CONTENTION = 5;

    private final Database database;
    private final Writer writer;
    private final Verdicts verdicts;
    private final BatchPlanner planner;
    private final IdentityHashMap<Job, Outcome> outcomes = new IdentityHashMap<>();
    private final IdentityHashMap<Job, Failure> refusals = new IdentityHashMap<>();

    /** Those that the next transaction takes. */
    private List<Job> jobs = List.of();

    private boolean careful;
    private int contended;

    /** What it needs of the database besides its writer. */
    interface Database {
        Trial trial(boolean careful);

        /** What is wrong with it whatever the job; null if nothing. */
        @Nullable String problem();

        /** For a failure that no job has caused. */
        Outcome unavailable(Failure failure);
    }

    BatchWriter(Database database, Writer writer, Verdicts verdicts, BatchPlanner planner) {
        this.database = database;
        this.writer = writer;
        this.verdicts = verdicts;
        this.planner = planner;
    }

    Outcome write(List<Job> batch) {
        jobs = planner.take(batch);
        careful = planner.isCareful();
        while (!jobs.isEmpty()) {
            transact();
        }
        return new Outcome.Each(
                batch.stream().map(job -> outcomes.getOrDefault(job, Outcome.DEFERRED)).toList());
    }

    private void transact() {
        Trial trial = database.trial(careful);
        trial.failures.putAll(refusals);
        try {
            List<Outcome> each = writer.apply(jobs, trial);
            planner.ended(jobs, trial);
            planner.committed(jobs);
            for (int i = 0; i < each.size(); i++) {
                outcomes.put(jobs.get(i), each.get(i));
            }
            jobs = List.of();
        } catch (Trial.Incomplete e) {
            planner.ended(jobs, trial);
            incomplete(trial);
        } catch (StoreException e) {
            failed(Failure.of(e), trial);
        }
    }

    private void incomplete(Trial trial) {
        String problem = trial.succeeded.isEmpty() ? database.problem() : null;
        if (problem != null) {
            end(new Outcome.Unavailable(problem));
        } else {
            jobs = verdicts.judge(jobs, trial, outcomes, refusals);
        }
    }

    /** The whole transaction has failed. */
    private void failed(Failure failure, Trial trial) {
        if (failure.kind() == Failure.Kind.CONTENTION && ++contended < TRIES_UNDER_CONTENTION) {
            // Smaller batches hold fewer locks.
            jobs = jobs.subList(0, Math.max(1, jobs.size() / 2));
        } else if (!trial.hasStarted()) {
            end(database.unavailable(failure));
        } else if (!failure.isSearchable()) {
            interrupted(failure);
        } else if (!careful) {
            careful = true;
        } else if (jobs.size() > 1) {
            // As with a deferred constraint, which fails only at the commit.
            jobs = jobs.subList(0, jobs.size() / 2);
        } else if (failure.kind() == Failure.Kind.BAD_JOB) {
            refusals.put(jobs.getFirst(), failure.explained(jobs.getFirst()));
        } else {
            trial.succeeded.clear();
            trial.failures.put(jobs.getFirst(), failure);
            incomplete(trial);
        }
    }

    /**
     * After a time-out or a lost connection, the jobs go one at a time. One that fails alone twice,
     * while nothing else seems wrong, is compared with others.
     */
    private void interrupted(Failure failure) {
        planner.shrink();
        if (jobs.size() > 1 && failure.state().equals(Failure.CANCELLED)) {
            jobs = jobs.subList(0, 1);
            return;
        }
        Long nanos = jobs.size() == 1 ? planner.failedAlone(jobs.getFirst()) : null;
        if (nanos == null || database.problem() != null) {
            end(database.unavailable(failure));
        } else {
            boolean waited = nanos >= Verdicts.PATIENCE.toNanos();
            end(Verdicts.ambiguous(failure, waited && failure.kind() != Failure.Kind.UNAVAILABLE));
        }
    }

    private void end(Outcome outcome) {
        jobs.forEach(job -> outcomes.put(job, outcome));
        jobs = List.of();
    }
}
