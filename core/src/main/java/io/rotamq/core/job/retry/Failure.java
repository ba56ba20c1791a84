package io.rotamq.core.job.retry;

/**
 * The latest failed attempt to deliver a message.
 *
 * @param attempts failed so far, this one included
 * @param worker client identifier of the worker that had the message
 * @param charged false if the message only waited behind failing ones: it is delayed as after so
 *     many attempts, but never given up for it
 * @param detail the worker's own words for the failure; empty if it gave none
 * @param request what the worker has asked for
 */
public record Failure(
        int attempts,
        FailureReason reason,
        String worker,
        boolean charged,
        String detail,
        Request request) {
    /** What a worker wants done with a job that it rejects. */
    public sealed interface Request {
        Request NONE = new None();

        /** The group's options decide. */
        record None() implements Request {}

        /** Another attempt after so many milliseconds, or if negative after the back-off. */
        record Retry(long delay) implements Request {}

        /** No further attempt. */
        record Dead() implements Request {}
    }

    public Failure(
            int attempts, FailureReason reason, String worker, boolean charged, String detail) {
        this(attempts, reason, worker, charged, detail, Request.NONE);
    }

    public Failure(int attempts, FailureReason reason, String worker, boolean charged) {
        this(attempts, reason, worker, charged, "");
    }
}
