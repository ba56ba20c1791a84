package io.rotamq.core.retry;

/**
 * The latest failed attempt to deliver a message.
 *
 * @param attempts failed so far, this one included
 * @param consumer client identifier of the consumer that had the message
 * @param charged false if the message only waited behind failing ones: it is delayed as after so
 *     many attempts, but never given up for it
 * @param detail the consumer's own words for the failure; empty if it gave none
 */
public record Failure(
        int attempts, FailureReason reason, String consumer, boolean charged, String detail) {
    public Failure(int attempts, FailureReason reason, String consumer, boolean charged) {
        this(attempts, reason, consumer, charged, "");
    }

    public Failure(int attempts, FailureReason reason, String consumer) {
        this(attempts, reason, consumer, true);
    }
}
