package io.rotamq.tools.work.handler;

import io.netty.channel.EventLoop;
import org.jspecify.annotations.Nullable;

/** Processes jobs, several at once. */
public interface JobHandler {
    /** Starts a job without blocking. It is called on the event loop, always the same one. */
    Execution start(Job job, EventLoop loop);

    /**
     * Tries without a job whether one could be started. It blocks, so it is not for the event loop.
     *
     * @return what is wrong; null if nothing
     */
    @Nullable String probe(EventLoop loop) throws InterruptedException;

    /** Whether a stop ends the work itself, and not only the wait for it. */
    boolean canStopJobs();
}
