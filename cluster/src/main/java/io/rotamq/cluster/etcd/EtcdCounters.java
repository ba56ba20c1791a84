package io.rotamq.cluster.etcd;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The registry's statistics. Updated by the registry's thread; any thread may read them. */
public final class EtcdCounters {
    private static final long NEVER = Long.MIN_VALUE;

    public final AtomicLong writes = new AtomicLong();
    public final AtomicLong conflicts = new AtomicLong();
    public final AtomicLong failures = new AtomicLong();
    public final AtomicLong readings = new AtomicLong();
    public final AtomicLong batches = new AtomicLong();
    public final AtomicLong requests = new AtomicLong();
    public final AtomicLong snapshots = new AtomicLong();
    public final AtomicLong connections = new AtomicLong();
    public final AtomicLong leasesLost = new AtomicLong();
    public final AtomicInteger waiting = new AtomicInteger();
    public final AtomicLong revision = new AtomicLong();
    public final AtomicLong lease = new AtomicLong();
    public volatile String endpoint = "";
    private final AtomicLong watchResponded = new AtomicLong(NEVER);

    void watchResponded(long nanos) {
        watchResponded.set(nanos);
    }

    void watchLost() {
        watchResponded.set(NEVER);
    }

    /** Milliseconds since the watch last responded; -1 if there is no watch. */
    public long watchLag() {
        long responded = watchResponded.get();
        return responded == NEVER
                ? -1
                : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - responded);
    }
}
