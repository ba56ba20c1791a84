package io.rotamq.runner.handler;

import io.netty.channel.EventLoop;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Processes jobs, several at once. */
public interface JobHandler extends AutoCloseable {
    /**
     * Starts one job, or a batch if the runner makes them, without blocking. It is called on the
     * event loop, always the same one.
     */
    Execution start(List<Job> jobs, EventLoop loop);

    /**
     * Tries without a job whether one could be started. It blocks, so it is not for the event loop.
     * Throws IllegalArgumentException for a set-up that no waiting will mend.
     *
     * @return what is wrong; null if nothing
     */
    @Nullable String probe(EventLoop loop) throws InterruptedException;

    /** Whether a stop ends the work itself, and not only the wait for it. */
    boolean canStopJobs();

    /** Whether the runner joins its group only after a successful probe. */
    default boolean probesAtStart() {
        return false;
    }

    /** Throws IllegalArgumentException if it cannot work in that group. On the event loop. */
    default void joined(JobGroup group) {}

    /** Null unless it keeps checkpoints in a database, and has reached that. */
    default @Nullable JobDatabase database() {
        return null;
    }

    /** The name of the checkpoints that it keeps; null if it keeps none. */
    default @Nullable String checkpointName() {
        return null;
    }

    @Override
    default void close() {}
}
