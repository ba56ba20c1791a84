package io.rotamq.core.job.retry;

/** Whether a job may have ended a worker's connection, and so which jobs may run beside it. */
public enum Suspicion {
    NONE,
    /** It was running when a connection was lost. A worker gets one such job at a time. */
    SUSPECT,
    /** A suspect that one more failure would give up. It runs alone, so that blame is certain. */
    LAST_ATTEMPT;

    /**
     * Without a limit on attempts nothing is given up, so no job is held back.
     *
     * @param failures the job's failed attempts so far
     */
    public static Suspicion of(boolean suspected, int failures, int maximumAttempts) {
        if (!suspected || maximumAttempts == 0) {
            return NONE;
        }
        return failures + 1 >= maximumAttempts ? LAST_ATTEMPT : SUSPECT;
    }
}
