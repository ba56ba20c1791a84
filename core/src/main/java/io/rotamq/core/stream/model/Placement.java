package io.rotamq.core.stream.model;

/**
 * What a partition did with a published record.
 *
 * @param offset -1 for a {@link #DUPLICATE}
 * @param restoredId its {@code stream-id} if the partition has been restored; else 0
 */
public record Placement(long offset, long restoredId) {
    /** The stream's {@code deduplicate} has dropped it. */
    public static final Placement DUPLICATE = new Placement(-1, 0);

    public boolean isDuplicate() {
        return offset < 0;
    }
}
