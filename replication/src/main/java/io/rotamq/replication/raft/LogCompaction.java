package io.rotamq.replication.raft;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Decides when a replica takes a snapshot, which Ratis never does unasked. Used by one thread. */
final class LogCompaction {
    private static final long BYTES = 128L << 20;
    private static final long ENTRIES = 100_000;

    /** A snapshot keeps the files of deleted entries on disk until the next one. */
    private static final long INTERVAL = Duration.ofMinutes(5).toNanos();

    private static final long INTERVAL_WHEN_FULL = Duration.ofSeconds(15).toNanos();
    private static final long MIN_INTERVAL = Duration.ofSeconds(2).toNanos();

    /** By this factor the log may exceed its bounds while a follower catches up from it. */
    private static final int CATCH_UP_FACTOR = 32;

    private final Replica replica;
    private long takenAt = System.nanoTime();

    LogCompaction(Replica replica) {
        this.replica = replica;
    }

    void run(boolean diskNearlyFull) {
        if (!replica.isRunning()) {
            return;
        }
        StoreStateMachine machine = replica.machine();
        removeAbandonedTransfers(machine);
        if (diskNearlyFull) {
            machine.database().reclaimSpace();
        }
        long entries = replica.appliedIndex() - machine.snapshots().index();
        long excess = Math.max(machine.bytesSinceSnapshot() / BYTES, entries / ENTRIES);
        long interval = excess > 0 ? MIN_INTERVAL : diskNearlyFull ? INTERVAL_WHEN_FULL : INTERVAL;
        if (entries > 0
                && System.nanoTime() - takenAt > interval
                && (excess >= CATCH_UP_FACTOR || !isFollowerCatchingUp())) {
            takenAt = System.nanoTime();
            replica.snapshot();
        }
    }

    private static void removeAbandonedTransfers(StoreStateMachine machine) {
        try {
            machine.removeAbandonedTransfers();
        } catch (IOException installedMeanwhile) {
            // The next run looks again.
        }
    }

    /** A new snapshot would make its transfer start over. */
    private boolean isFollowerCatchingUp() {
        Map<String, Long> lag = replica.lag();
        return replica.responsiveFollowers().stream()
                .anyMatch(peer -> lag.getOrDefault(peer, Long.MAX_VALUE) > Replica.IN_SYNC_LAG);
    }
}
