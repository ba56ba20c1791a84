package io.rotamq.worker;

/** Runs the dispatcher's tasks: on thread pools, or in a seeded order under simulation. */
interface Scheduler {
    void prepare(Runnable task);

    void commit(Runnable task);

    /** Runs a task that does not block, after a delay. */
    void later(long millis, Runnable task);

    /** The delay after a number of consecutive failures: from 100 ms, doubling up to 3.2 s. */
    static long backoffMillis(int failures) {
        return 50L << Math.min(failures, 6);
    }
}
