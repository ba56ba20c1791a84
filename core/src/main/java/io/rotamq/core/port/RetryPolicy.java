package io.rotamq.core.port;

import io.rotamq.mqtt.topic.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * What happens to a message that its workers fail to acknowledge.
 *
 * @param ackTimeout milliseconds that a worker has to acknowledge; 0 for no limit
 * @param maximumAttempts failed attempts after which the message is given up; 0 for no limit
 * @param maximumDelay longest back-off between two attempts, in milliseconds; 0 for none
 * @param deadLetterTopic where a message that is given up is published; null to drop it
 */
public record RetryPolicy(
        long ackTimeout,
        int maximumAttempts,
        long maximumDelay,
        @Nullable TopicName deadLetterTopic) {
    /** Unlimited attempts, with a back-off of up to a minute. */
    public static final RetryPolicy DEFAULTS = new RetryPolicy(0, 0, 60_000, null);

    /** Unlimited attempts without back-off. */
    public static final RetryPolicy IMMEDIATE = new RetryPolicy(0, 0, 0, null);

    private static final long FIRST_DELAY = 1_000;
    private static final int MAXIMUM_DOUBLINGS = 30;

    /** Whether a message that failed so often is given up. */
    public boolean isExhausted(int failures) {
        return maximumAttempts > 0 && failures >= maximumAttempts;
    }

    /**
     * Milliseconds until the next attempt. The first two retries are immediate, because a lost
     * connection is rarely the message's fault; with limited attempts only the first is, so that
     * one incident does not use them all up.
     */
    public long delayAfter(int failures) {
        int doublings = failures - (maximumAttempts > 0 ? 2 : 3);
        return doublings < 0
                ? 0
                : Math.min(maximumDelay, FIRST_DELAY << Math.min(doublings, MAXIMUM_DOUBLINGS));
    }

    /** Milliseconds until the next attempt, if the first retry comes after {@code firstDelay}. */
    public long backOff(long firstDelay, int failures) {
        return Math.min(
                maximumDelay, firstDelay << Math.clamp(failures - 1L, 0, MAXIMUM_DOUBLINGS));
    }
}
