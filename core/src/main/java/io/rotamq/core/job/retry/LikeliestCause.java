package io.rotamq.core.job.retry;

import org.jspecify.annotations.Nullable;

/**
 * Chooses the one delivery that a lost connection is charged to. As a rule it is the oldest, which
 * a sequential worker was processing. A concurrent worker may die of a later one, so an oldest
 * delivery with a clean record is spared if another has repeatedly gone unacknowledged.
 */
public final class LikeliestCause<T> {

    /** A message that went unacknowledged this many times becomes a suspect. */
    public static final int REPEATED = 3;

    private @Nullable T likeliest;
    private int toBeat;

    /**
     * Takes the deliveries in the order of sending.
     *
     * @param times how often its message has gone unacknowledged, this time included
     */
    public void consider(T delivery, int times) {
        if (likeliest == null && times > 0) {
            likeliest = delivery;
            toBeat = times > 1 ? Integer.MAX_VALUE : REPEATED - 1;
        } else if (times > toBeat) {
            likeliest = delivery;
            toBeat = times;
        }
    }

    public @Nullable T result() {
        return likeliest;
    }
}
