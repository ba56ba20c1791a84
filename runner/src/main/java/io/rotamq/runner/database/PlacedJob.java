package io.rotamq.runner.database;

import io.rotamq.runner.handler.Job;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.position.JobOrigin;
import java.util.Objects;

/**
 * A job with its place in the checkpoints.
 *
 * @param position names its checkpoint, and the offset of this delivery
 */
record PlacedJob(Job job, Checkpoints.Source source, Event position, JobOrigin origin) {
    /** The position that the job's id names. */
    Event original() {
        return Objects.requireNonNullElse(origin.original(), position);
    }
}
