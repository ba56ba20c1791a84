package io.rotamq.runner.database;

import io.rotamq.runner.handler.Job;
import io.rotamq.runner.handler.Outcome;
import java.util.List;

/** Applies jobs with one of the two guarantees. A failure is an exception, and a rollback. */
interface Writer {
    /** Passes the jobs that are due to the trial, in one transaction; an outcome for each job. */
    List<Outcome> apply(List<Job> batch, Trial trial);
}
