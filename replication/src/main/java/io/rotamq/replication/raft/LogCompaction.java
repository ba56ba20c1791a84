package io.rotamq.replication.raft;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;

/** Decides when a replica takes a snapshot, which Ratis never does unasked. Used by one thread. */
final class LogCompaction {
    private static final long BYTES = 128L << 20;
    private static final long ENTRIES = 100_000;

    /** A snapshot keeps the files of deleted entries on disk until the next one. */
    private static final long INTERVAL = Duration.ofMinutes(5).toNanos();

    private static final long INTERVAL_WHEN_FULL = Duration.ofSeconds(15).toNanos();
    private static final long MIN_INTERVAL = Duration.ofSeconds(2).toNanos();

    /**
     * By this factor the log may exceed its bounds on a slow disk, or while a follower catches up
     * from it.
     */
    private static final int CATCH_UP_FACTOR = 32;

    /** How often the disk space that a snapshot would free is measured. */
    private static final long CHECK_INTERVAL = Duration.ofSeconds(10).toNanos();

    /** A group that applies less between two checks is quiet, so a snapshot delays little. */
    private static final long QUIET_BYTES = 256 << 10;

    private static final long MIN_FREED_BYTES = 2 << 20;

    /** For so many checks after a group was last active, followers may still be compacting. */
    private static final int NO_OP_CHECKS = 6;

    private final Replica replica;
    private long takenAt = System.nanoTime();
    private long checkedAt = System.nanoTime();
    private long checkedLogBytes;
    private int noOpsLeft;
    private boolean freesSpace;

    LogCompaction(Replica replica) {
        this.replica = replica;
    }

    /**
     * @param diskSlow postpones a snapshot, whose many syncs hold up all commits meanwhile
     */
    void run(boolean diskNearlyFull, boolean diskSlow) {
        if (!replica.isRunning()) {
            return;
        }
        StoreStateMachine machine = replica.machine();
        removeAbandonedTransfers(machine);
        if (diskNearlyFull) {
            machine.database().reclaimSpace();
        }
        if (System.nanoTime() - checkedAt > CHECK_INTERVAL) {
            checkedAt = System.nanoTime();
            checkSpace(machine);
        }
        long entries = replica.appliedIndex() - machine.snapshots().index();
        long excess = Math.max(machine.bytesSinceSnapshot() / BYTES, entries / ENTRIES);
        long interval =
                excess > 0 || freesSpace
                        ? MIN_INTERVAL
                        : diskNearlyFull ? INTERVAL_WHEN_FULL : INTERVAL;
        boolean postponed = diskSlow && !diskNearlyFull;
        if (entries > 0
                && System.nanoTime() - takenAt > interval
                && (excess >= CATCH_UP_FACTOR || !(postponed || isFollowerCatchingUp()))) {
            takenAt = System.nanoTime();
            freesSpace = false;
            checkedLogBytes -= machine.bytesSinceSnapshot(); // which the snapshot resets
            replica.snapshot();
        }
    }

    private void checkSpace(StoreStateMachine machine) {
        long logBytes = machine.bytesSinceSnapshot();
        long applied = logBytes - checkedLogBytes;
        checkedLogBytes = logBytes;
        boolean quiet = applied < QUIET_BYTES;
        long obsolete = obsoleteBytes(machine);
        freesSpace = obsolete >= BYTES || (quiet && obsolete + logBytes >= MIN_FREED_BYTES);
        noOpsLeft = freesSpace || !quiet ? NO_OP_CHECKS : Math.max(0, noOpsLeft - 1);
        if (quiet && noOpsLeft > 0 && replica.isLeader()) {
            // A replica can take a snapshot only at a new index, and only the leader makes one.
            replica.appendNoOp();
        }
        replica.purgeLog();
    }

    private static long obsoleteBytes(StoreStateMachine machine) {
        SnapshotInfo snapshot = machine.getLatestSnapshot();
        return snapshot == null
                ? 0
                : machine.database()
                        .obsoleteBytes(
                                snapshot.getFiles().stream().map(FileInfo::getPath).toList());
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
