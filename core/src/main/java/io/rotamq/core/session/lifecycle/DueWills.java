package io.rotamq.core.session.lifecycle;

import io.rotamq.core.publish.index.BoundedMap;
import java.util.Map;

/**
 * The digests of wills that fell due here but are unpublished. A new owner that took such a will
 * from the registry asks whether it is due: only this node knows how the connection ended. Any
 * thread.
 */
public final class DueWills {
    /** Bounds the entries that no node asks for. */
    private static final int REMEMBERED = 100_000;

    /** Counted, since successive connections may have the same will. Guarded by this. */
    private final Map<Long, Integer> due = new BoundedMap<>(REMEMBERED);

    public synchronized void add(long digest) {
        due.merge(digest, 1, Integer::sum);
    }

    /** Whether that will is due; if so, the caller becomes responsible for it. */
    public synchronized boolean take(long digest) {
        if (digest == 0 || !due.containsKey(digest)) {
            return false;
        }
        due.computeIfPresent(digest, (_, count) -> count > 1 ? count - 1 : null);
        return true;
    }
}
