package io.rotamq.server.security.record;

/**
 * Decides at which ticks a node compares its records with the other nodes'. Changes normally arrive
 * over the link and through etcd, so a comparison is frequent only while one of them is in doubt.
 * Not thread-safe.
 */
final class PullSchedule {
    private static final int MAX_SKIPPED = 4;

    private int skipped;

    /** Whether all nodes answered the latest comparison, and nothing has changed since. */
    private boolean settled;

    /**
     * @param changing whether records have changed since the previous tick; most differences are
     *     then changes on their way
     * @param current whether the node has caught up and watches etcd
     */
    boolean isDue(boolean changing, boolean current) {
        if ((changing || (settled && current)) && skipped < MAX_SKIPPED) {
            skipped++;
            settled &= !changing;
            return false;
        }
        skipped = 0;
        settled = false;
        return true;
    }

    /** Every other node has answered the comparison that was due. */
    void answeredByAll() {
        settled = true;
    }
}
