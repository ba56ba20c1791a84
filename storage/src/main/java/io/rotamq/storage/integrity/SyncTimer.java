package io.rotamq.storage.integrity;

import java.util.ArrayList;
import java.util.List;

/**
 * Times the syncs that commits and elections wait for. Those of snapshots and backups are left out,
 * since a large file takes long on any disk. Thread-safe.
 */
public final class SyncTimer {
    /** A process has one data directory, and Ratis reports its syncs to a static registry. */
    public static final SyncTimer PROCESS = new SyncTimer();

    private final List<Long> pending = new ArrayList<>();
    private long count;
    private long nanos;

    /**
     * The syncs up to one moment.
     *
     * @param at as {@link System#nanoTime}
     * @param count of those that have ended
     * @param nanos their total duration
     * @param pending when each of the others began
     */
    public record Reading(long at, long count, long nanos, List<Long> pending) {}

    /** The result goes to {@link #end}. */
    public synchronized long begin() {
        long now = System.nanoTime();
        pending.add(now);
        return now;
    }

    public synchronized void end(long began) {
        pending.remove(Long.valueOf(began));
        count++;
        nanos += System.nanoTime() - began;
    }

    public synchronized Reading read() {
        return new Reading(System.nanoTime(), count, nanos, List.copyOf(pending));
    }
}
