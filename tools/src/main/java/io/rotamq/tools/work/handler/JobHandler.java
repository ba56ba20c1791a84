package io.rotamq.tools.work.handler;

import io.netty.channel.EventLoop;

/** Processes jobs, several at once. */
public interface JobHandler {
    /** Starts a job without blocking. It is called on the event loop, always the same one. */
    Execution start(Job job, EventLoop loop);

    /** Whether a stop ends the work itself, and not only the wait for it. */
    boolean canStopJobs();
}
