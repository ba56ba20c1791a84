package io.rotamq.core.stream.model;

/**
 * When a stream removes its oldest messages. Limits are for all partitions together; 0 is none.
 *
 * @param maxAge in milliseconds
 * @param untilAcknowledged also remove what every group has acknowledged
 */
public record Retention(long maxAge, long maxBytes, long maxMessages, boolean untilAcknowledged) {
    public static final Retention FOREVER = new Retention(0, 0, 0, false);

    /** Whether a limit spans all partitions. */
    public boolean limitsSize() {
        return maxBytes > 0 || maxMessages > 0;
    }

    /** Only those of its limits that are lower than the other's. */
    public Retention below(Retention other) {
        return new Retention(
                ifLower(maxAge, other.maxAge),
                ifLower(maxBytes, other.maxBytes),
                ifLower(maxMessages, other.maxMessages),
                false);
    }

    private static long ifLower(long limit, long other) {
        return other == 0 || limit < other ? limit : 0;
    }
}
