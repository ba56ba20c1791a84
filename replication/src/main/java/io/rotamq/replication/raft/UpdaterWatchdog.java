package io.rotamq.replication.raft;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.server.RaftServer;

/**
 * Lets a replica finish closing. Ratis waits until its updater thread has applied all committed
 * entries; if that thread fails meanwhile, it spins without applying any, and the wait never ends.
 * The entries stay in the log for the next start.
 */
final class UpdaterWatchdog {
    private static final long POLL = Duration.ofMillis(20).toNanos();

    private final RatisInternals ratis = RatisInternals.resolve();
    private final Object updater;

    /** The updater exits once it has applied this index. */
    private final AtomicReference<Long> stopIndex;

    UpdaterWatchdog(RaftServer.Division division) {
        updater = ratis.updater(division);
        stopIndex = ratis.stopIndex(updater);
    }

    /** Call before the replica is closed. Watches until the updater has stopped or failed. */
    void start() {
        Thread.ofPlatform().name("rotamq-updater-watchdog").daemon().start(this::watch);
    }

    private void watch() {
        while (!ratis.hasStopped(updater)) {
            if (ratis.hasFailed(updater)) {
                stopIndex.set(Long.MIN_VALUE);
                return;
            }
            LockSupport.parkNanos(POLL);
        }
    }
}
