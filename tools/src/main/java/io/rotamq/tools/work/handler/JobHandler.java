package io.rotamq.tools.work.handler;

/** Internal. Processes jobs, several at once on different threads. */
public interface JobHandler extends AutoCloseable {
    /** Runs a job to its end. An interrupt gives the job up. */
    Outcome run(Job job) throws InterruptedException;

    /** Whether an interrupt ends the work itself, and not only the wait for it. */
    boolean canStopJobs();

    @Override
    default void close() {}
}
