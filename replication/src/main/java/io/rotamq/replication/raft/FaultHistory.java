package io.rotamq.replication.raft;

import io.rotamq.storage.integrity.DiskProbe;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The recent faults of one replica, which decide between restarting and rebuilding it. Changed by
 * one thread.
 */
final class FaultHistory {
    /** After so many faults in a row on a disk that takes writes, the files are to blame. */
    private static final int ATTEMPTS = 3;

    private static final long SERIES = Duration.ofMinutes(1).toNanos();
    private static final long RESTART = Duration.ofMillis(500).toNanos();
    private static final long RESTART_WHEN_DAMAGED = Duration.ofSeconds(10).toNanos();

    private final Path disk;
    private volatile @Nullable ReplicaFault latest;
    private long failedAt = System.nanoTime();
    private int failures;
    private boolean proven;

    FaultHistory(Path disk) {
        this.disk = disk;
    }

    void add(ReplicaFault fault) {
        boolean inSeries = System.nanoTime() - failedAt < SERIES;
        failures = mayBeDamage(fault) ? (inSeries ? failures : 0) + 1 : 0;
        failedAt = System.nanoTime();
        proven = fault.damaged();
        latest = new ReplicaFault(fault.reason(), proven || failures >= ATTEMPTS);
    }

    /** A replica that stops gives space back, so the probe alone would miss a full disk. */
    private boolean mayBeDamage(ReplicaFault fault) {
        return !fault.equals(ReplicaFault.CLOSED)
                && !DiskProbe.isShortage(fault.reason())
                && DiskProbe.isWritable(disk);
    }

    @Nullable ReplicaFault latest() {
        return latest;
    }

    /** Suspected damage is still retried: a majority may have failed for a passing reason. */
    boolean isRestartDue() {
        return !proven
                && System.nanoTime() - failedAt
                        > (failures < ATTEMPTS ? RESTART : RESTART_WHEN_DAMAGED);
    }
}
