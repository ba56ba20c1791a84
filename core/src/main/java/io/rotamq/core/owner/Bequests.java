package io.rotamq.core.owner;

import java.util.Map;

/**
 * Wills that have become due on this node and that it has not published, by their seals. If the
 * session has got another owner meanwhile, that one has taken the will out of the registry and asks
 * whether it is due: only this node knows how the connection ended. Any thread.
 */
public final class Bequests {
    /** Those that nobody asks for stay behind. */
    private static final int REMEMBERED = 100_000;

    /** How often: connections that follow each other may leave the same will. Guarded by this. */
    private final Map<Long, Integer> due = new Latest<>(REMEMBERED);

    synchronized void add(long seal) {
        due.merge(seal, 1, Integer::sum);
    }

    /** Whether that will is due; it is the caller's business from now on. */
    public synchronized boolean take(long seal) {
        if (seal == 0 || !due.containsKey(seal)) {
            return false;
        }
        due.computeIfPresent(seal, (_, count) -> count > 1 ? count - 1 : null);
        return true;
    }
}
