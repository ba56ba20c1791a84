package io.rotamq.cluster;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The registry's statistics. Updated by the registry's thread; any thread may read them. */
final class EtcdCounters {
    private static final long NEVER = Long.MIN_VALUE;

    final AtomicLong writes = new AtomicLong();
    final AtomicLong conflicts = new AtomicLong();
    final AtomicLong failures = new AtomicLong();
    final AtomicLong readings = new AtomicLong();
    final AtomicLong batches = new AtomicLong();
    final AtomicLong requests = new AtomicLong();
    final AtomicLong snapshots = new AtomicLong();
    final AtomicLong connections = new AtomicLong();
    final AtomicLong leasesLost = new AtomicLong();
    final AtomicInteger waiting = new AtomicInteger();
    final AtomicLong revision = new AtomicLong();
    final AtomicLong lease = new AtomicLong();
    volatile String endpoint = "";
    private final AtomicLong watchResponded = new AtomicLong(NEVER);

    void watchResponded(long nanos) {
        watchResponded.set(nanos);
    }

    void watchLost() {
        watchResponded.set(NEVER);
    }

    /** Milliseconds since the watch last responded; -1 if there is no watch. */
    long watchLag() {
        long responded = watchResponded.get();
        return responded == NEVER
                ? -1
                : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - responded);
    }
}
