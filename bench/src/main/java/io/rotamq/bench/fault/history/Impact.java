package io.rotamq.bench.fault.history;

import java.util.List;

/**
 * What a fault costs the clients of the nodes that it does not hit. It is reported, not judged,
 * since times depend on the machine. Thread-safe.
 */
public final class Impact {
    private final List<Integer> nodes;
    private final long start = System.nanoTime();
    private long longestWait;
    private int refusals;
    private int lostConnections;

    /** Counts from now on, at the nodes with these indexes. */
    public Impact(List<Integer> nodes) {
        this.nodes = nodes;
    }

    public boolean covers(int node) {
        return nodes.contains(node);
    }

    /** A publish that was first sent at this {@link System#nanoTime} has got its answer. */
    public synchronized void answered(long sentAt) {
        long now = System.nanoTime();
        longestWait = Math.max(longestWait, Math.min(now - sentAt, now - start));
    }

    public synchronized void refused() {
        refusals++;
    }

    public synchronized void lostConnection() {
        lostConnections++;
    }

    @Override
    public synchronized String toString() {
        return "longest wait %.1f s, %d refusals, %d lost connections"
                .formatted(longestWait / 1e9, refusals, lostConnections);
    }
}
