package io.rotamq.core.stream.delay;

/**
 * The limits of the queue; its leader's apply.
 *
 * @param releaseRate messages per second
 */
public record DelayLimits(long maxMessages, long maxBytes, int releaseRate) {
    public static final DelayLimits DEFAULT = new DelayLimits(10_000_000, 1L << 30, 20_000);

    /** Whether the queue may hold that much. */
    public boolean allow(long messages, long bytes) {
        return messages <= maxMessages && bytes <= maxBytes;
    }
}
