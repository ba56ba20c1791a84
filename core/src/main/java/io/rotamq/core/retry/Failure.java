package io.rotamq.core.retry;

/**
 * The latest failed attempt to deliver a message.
 *
 * @param attempts failed so far, this one included
 * @param consumer client identifier of the consumer that had the message
 * @param charged false if the message only waited behind failing ones: it is delayed as after so
 *     many attempts, but never given up for it
 * @param detail the consumer's own words for the failure; empty if it gave none
 * @param request what the consumer has asked for
 */
public record Failure(
        int attempts,
        FailureReason reason,
        String consumer,
        boolean charged,
        String detail,
        Request request) {
    /** What a consumer wants done with a job that it rejects. */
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
            int attempts, FailureReason reason, String consumer, boolean charged, String detail) {
        this(attempts, reason, consumer, charged, detail, Request.NONE);
    }

    public Failure(int attempts, FailureReason reason, String consumer, boolean charged) {
        this(attempts, reason, consumer, charged, "");
    }
}
