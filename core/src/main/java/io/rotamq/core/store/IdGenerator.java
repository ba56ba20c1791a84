package io.rotamq.core.store;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates ids that are never reused in one store, for sessions, messages and subscription
 * generations alike. The upper bits count the broker's starts. Shared by all shards.
 */
public final class IdGenerator {
    private static final int BITS = 40;

    private final AtomicLong last = new AtomicLong();

    /** Sets the count of starts; call before the first {@link #next}. */
    public void start(long starts) {
        last.set(starts << BITS);
    }

    public long next() {
        return last.incrementAndGet();
    }
}
