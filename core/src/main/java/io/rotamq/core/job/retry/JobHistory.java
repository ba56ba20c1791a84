package io.rotamq.core.job.retry;

import java.util.List;

/**
 * What is kept of a failing job. Times are in milliseconds since 1970.
 *
 * @param failingSince the time of its first failure
 * @param nextTry when its latest back-off ends, which may have passed
 * @param attempts the first and the last {@link #RECENT}, oldest first
 */
public record JobHistory(
        long failingSince, int failures, long nextTry, List<FailedAttempt> attempts) {
    public static final int RECENT = 4;

    /** The error of the latest attempt, or its reason if it has none. */
    public String lastError() {
        if (attempts.isEmpty()) {
            return "";
        }
        FailedAttempt last = attempts.getLast();
        return last.error().isEmpty() ? last.reason().label() : last.error();
    }
}
