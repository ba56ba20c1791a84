package io.rotamq.replication.raft;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds replicas that are stuck or damaged, and closes those that have failed. A leader that is
 * stuck gives up its role well before a publish gives up, which takes 10 s. It has its own threads,
 * because a disk that hangs also blocks the coordinator.
 */
final class ReplicaMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaMonitor.class);
    private static final long TICK_MILLIS = 250;

    /** Counted in ticks, so that a pause of the whole process is not taken for a stall. */
    private static final int STALL_SECONDS = 15;

    /** For a leader that alone has not synced an entry. */
    private static final int SYNC_SECONDS = 2;

    /** Longer, since a snapshot holds up all replicas alike. */
    private static final int APPLY_SECONDS = 6;

    private final Collection<Replica> replicas;
    private final Map<Replica, Stalls> stalls = new HashMap<>();
    private final ScheduledThreadPoolExecutor threads =
            new ScheduledThreadPoolExecutor(
                    2, Thread.ofPlatform().name("rotamq-replica-monitor-", 0).daemon().factory());

    private record Stalls(Stall syncing, Stall applying) {}

    /** For how long an index has not moved although it should. */
    private static final class Stall {
        private long index;
        private int ticks;

        void tick(boolean due, long now) {
            ticks = due && now == index ? ticks + 1 : 0;
            index = now;
        }

        /** True once in every such period. */
        boolean reaches(int seconds) {
            return ticks > 0 && ticks * TICK_MILLIS % TimeUnit.SECONDS.toMillis(seconds) == 0;
        }
    }

    /** {@code replicas} is a live view. */
    ReplicaMonitor(Collection<Replica> replicas) {
        this.replicas = replicas;
    }

    void start() {
        repeat(this::watch);
        repeat(Replica::verify);
    }

    private void repeat(Consumer<Replica> check) {
        var _ =
                threads.scheduleWithFixedDelay(
                        () -> replicas.forEach(replica -> attempt(check, replica)),
                        TICK_MILLIS,
                        TICK_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    private static void attempt(Consumer<Replica> check, Replica replica) {
        try {
            check.accept(replica);
        } catch (RuntimeException e) { // the edge of the loop
            if (replica.isRunning()) {
                LOG.warn("Cannot check the replica {}", replica.id(), e);
            }
        }
    }

    private void watch(Replica replica) {
        stalls.keySet().removeIf(stalled -> !stalled.isRunning());
        if (!replica.isRunning()) {
            replica.closeInBackground();
            return;
        }
        Stalls stall = stalls.computeIfAbsent(replica, _ -> new Stalls(new Stall(), new Stall()));
        LeaderProgress progress = replica.progress();
        Optional<String> ahead = progress.majorityWith(progress.synced() + 1);
        stall.syncing().tick(ahead.isPresent(), progress.synced());
        stall.applying().tick(replica.hasPendingEntries(), replica.appliedIndex());
        if (stall.applying().reaches(STALL_SECONDS) && replica.isDispensable()) {
            String reason =
                    "it has applied none of its pending entries for " + STALL_SECONDS + " s";
            replica.machine().fail(new ReplicaFault(reason, false));
        } else if (stall.syncing().reaches(SYNC_SECONDS)) {
            ahead.ifPresent(successor -> handOver(replica, successor, "synced", SYNC_SECONDS));
        } else if (stall.applying().reaches(APPLY_SECONDS) && !replica.gate().isPaused()) {
            progress.majorityWith(replica.lastIndex())
                    .ifPresent(successor -> handOver(replica, successor, "applied", APPLY_SECONDS));
        }
    }

    /** The cursors cannot be saved, so jobs are repeated as after a crash. */
    private static void handOver(Replica replica, String successor, String step, int seconds) {
        if (replica.isBoundToNode()) {
            return;
        }
        LOG.warn(
                "Handing over the Raft group {}: this node has not {} an entry for {} s",
                replica.id(),
                step,
                seconds);
        // Ratis may hold the replica's lock while it waits for the disk.
        Thread.startVirtualThread(() -> {
            if (!replica.resign(RaftPeerId.valueOf(successor)).join()) {
                var _ = replica.stepDown();
            }
        });
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
