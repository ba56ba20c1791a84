package io.rotamq.runner.output;

import io.rotamq.runner.handler.Job;
import io.rotamq.runner.handler.JobDatabase;
import io.rotamq.runner.handler.JobGroup;
import io.rotamq.runner.handler.Outcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A system that takes jobs in batches. Its methods may block, except for {@link #joined}. */
public interface Output extends AutoCloseable {
    /**
     * Tries without a job whether one could be written: at the start, and while the runner is
     * paused. Throws IllegalArgumentException for a set-up that no waiting will mend, which ends
     * the runner with status 2.
     *
     * @return what is wrong for now; null if nothing
     */
    @Nullable String probe() throws InterruptedException;

    /**
     * Learns of the group before its first job, and again if it changes. Throws
     * IllegalArgumentException if it cannot keep its promise there, which ends the runner with
     * status 2.
     */
    default void joined(JobGroup group) {}

    /** Null unless it keeps checkpoints in a database, and has reached that. */
    default @Nullable JobDatabase database() {
        return null;
    }

    /** The name of the checkpoints that it keeps; null if it keeps none. */
    default @Nullable String checkpointName() {
        return null;
    }

    /**
     * Writes jobs in the order given. Up to {@code --concurrency} calls run at once, which share no
     * key and, where partitions are ordered, no partition. An interrupt asks it to give up.
     *
     * <p>A batch that is {@link Outcome.Dead} or to be {@linkplain Outcome.Retry retried} must have
     * had no effect: the runner halves it until the job at fault stands alone.
     */
    Outcome write(List<Job> batch) throws InterruptedException;

    @Override
    void close();
}
