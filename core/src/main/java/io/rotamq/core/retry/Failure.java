package io.rotamq.core.retry;

/**
 * The latest failed attempt to deliver a message.
 *
 * @param attempts failed so far, this one included
 * @param consumer client identifier of the consumer that had the message
 */
public record Failure(int attempts, FailureReason reason, String consumer) {}
