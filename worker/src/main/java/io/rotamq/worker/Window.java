package io.rotamq.worker;

import java.util.concurrent.Semaphore;

/** Bounds the messages that a worker holds, across connections. Thread-safe. */
final class Window {
    /** For messages that are settled by their PUBACK. */
    final Semaphore messages;

    /** For jobs that are settled explicitly. */
    final Semaphore jobs;

    private final int maxMessages;
    private final int maxJobs;

    Window(int receiveMaximum, int subscriptions) {
        maxMessages = receiveMaximum;
        // Each group sends up to Receive Maximum, and a job that had to wait here would not be
        // extended. Twice that leaves room for the jobs of a lost connection.
        maxJobs = (int) Math.min(Integer.MAX_VALUE, 2L * receiveMaximum * subscriptions);
        messages = new Semaphore(maxMessages);
        jobs = new Semaphore(maxJobs);
    }

    boolean isFull() {
        return messages.availablePermits() == 0 || jobs.availablePermits() == 0;
    }

    int used() {
        return (maxMessages - messages.availablePermits()) + (maxJobs - jobs.availablePermits());
    }
}
