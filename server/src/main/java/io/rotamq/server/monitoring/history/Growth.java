package io.rotamq.server.monitoring.history;

import java.util.Collections;
import java.util.List;

/** Tells a backlog that keeps growing from one that fluctuates, or drains after a burst. */
final class Growth {
    /** One minute. */
    static final int SAMPLES = 12;

    private static final int THIRD = SAMPLES / 3;

    private Growth() {}

    /**
     * Whether the lowest size rose from each third of the minute to the next, and the backlog is
     * not shrinking now.
     *
     * @param sizes {@link #SAMPLES} of them, newest first
     */
    static boolean isGrowing(List<Long> sizes) {
        long late = Collections.min(sizes.subList(0, THIRD));
        long middle = Collections.min(sizes.subList(THIRD, 2 * THIRD));
        long early = Collections.min(sizes.subList(2 * THIRD, SAMPLES));
        return early < middle && middle < late && sizes.getFirst() > sizes.get(THIRD - 1);
    }
}
