package io.rotamq.runner.database;

import io.rotamq.runner.handler.Job;
import io.rotamq.runner.handler.Outcome;
import java.util.List;

/** Applies jobs with one of the two guarantees. A failure is an exception, and a rollback. */
interface Writer {
    /** Runs the statement for each job, in one transaction. */
    Outcome apply(List<Job> batch);

    /** Gives up a job that the database has refused. */
    default Outcome refuse(Job job, String reason) {
        return new Outcome.Dead(reason);
    }
}
