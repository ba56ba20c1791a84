package io.rotamq.replication.raft;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds replicas that are stuck or damaged, and closes those that have failed so that another can
 * lead. It has its own threads, because a disk that hangs also blocks the coordinator.
 */
final class ReplicaMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaMonitor.class);
    private static final long TICK_MILLIS = 250;

    /** Counted in ticks, so that a pause of the whole process is not taken for a stall. */
    private static final int STALL_SECONDS = 15;

    private final Collection<Replica> replicas;
    private final Map<Replica, Stall> stalls = new HashMap<>();
    private final ScheduledThreadPoolExecutor threads =
            new ScheduledThreadPoolExecutor(
                    2, Thread.ofPlatform().name("rotamq-replica-monitor-", 0).daemon().factory());

    private record Stall(long applied, int ticks) {}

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
        } else if (isStalled(replica) && replica.isDispensable()) {
            String reason =
                    "it has applied none of its pending entries for " + STALL_SECONDS + " s";
            replica.machine().fail(new ReplicaFault(reason, false));
        }
    }

    private boolean isStalled(Replica replica) {
        Stall before = stalls.remove(replica);
        if (!replica.hasPendingEntries()) {
            return false;
        }
        long applied = replica.appliedIndex();
        int ticks = before != null && before.applied() == applied ? before.ticks() + 1 : 0;
        stalls.put(replica, new Stall(applied, ticks));
        return ticks * TICK_MILLIS >= TimeUnit.SECONDS.toMillis(STALL_SECONDS);
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
