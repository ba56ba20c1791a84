package io.rotamq.core.plaingroup.strategy;

import io.rotamq.core.publish.index.Ranks;
import io.rotamq.core.session.flow.Window;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a group's workers, and of its rotation: the workers that can currently
 * be chosen. Local workers come first, in the order in which they joined, then those of other
 * nodes, by node and join order. A change creates a new roster, so every shard reads a consistent
 * one.
 */
public final class Roster {
    /** The first join position of workers on other nodes, which sort after all local ones. */
    public static final long ELSEWHERE = 1L << 62;

    private static final AtomicLong STAMPS = new AtomicLong();
    public static final Roster EMPTY = new Roster(Ranks.none(), Ranks.none());

    private final Ranks<Candidate> workers;
    private final Ranks<Candidate> rotation;
    private final long stamp = STAMPS.incrementAndGet();

    /** Built on first use; racing shards build equal arrays. */
    private long @Nullable [] hashes;

    private Roster(Ranks<Candidate> workers, Ranks<Candidate> rotation) {
        this.workers = workers;
        this.rotation = rotation;
    }

    /** This roster with a new worker, at its join position. */
    public Roster with(Candidate worker) {
        Ranks<Candidate> next = worker.isInRotation() ? rotation.with(worker) : rotation;
        return new Roster(workers.with(worker), next);
    }

    public Roster without(Candidate worker) {
        int at = workers.find(worker.position());
        if (at < 0) {
            return this;
        }
        int index = rotation.find(worker.position());
        return new Roster(workers.without(at), index < 0 ? rotation : rotation.without(index));
    }

    /**
     * This roster with the worker added to or removed from the rotation, as its state now requires.
     */
    public Roster refreshed(Candidate worker) {
        int index = rotation.find(worker.position());
        boolean inRotation = worker.isInRotation();
        if (index >= 0 == inRotation || workers.find(worker.position()) < 0) {
            return this;
        }
        return new Roster(workers, inRotation ? rotation.with(worker) : rotation.without(index));
    }

    /** This roster with its rotation recomputed. */
    public Roster refreshed() {
        List<Candidate> next = new ArrayList<>();
        workers.forEach(worker -> {
            if (worker.isInRotation()) {
                next.add(worker);
            }
        });
        return new Roster(workers, Ranks.of(next));
    }

    /** A copy with a new stamp, for when a worker's grant or key filter has changed. */
    public Roster restamped() {
        return new Roster(workers, rotation);
    }

    /** Whether a worker has this join position. */
    public boolean has(long position) {
        return workers.find(position) >= 0;
    }

    /** Whether the group has no worker, online or offline. */
    public boolean isEmpty() {
        return workers.size() == 0;
    }

    public int size() {
        return workers.size();
    }

    /**
     * The number of workers in the rotation: the connected ones, and offline ones that get messages
     * queued.
     */
    public int rotationSize() {
        return rotation.size();
    }

    /** The number of local workers in the rotation; they come first. */
    public int localRotationSize() {
        int size = rotation.size();
        if (size == 0 || rotation.get(size - 1).position() < ELSEWHERE) {
            return size;
        }
        return -1 - rotation.find(ELSEWHERE);
    }

    public Candidate inRotation(int index) {
        return rotation.get(index);
    }

    public Candidate worker(int index) {
        return workers.get(index);
    }

    /**
     * The rotation index of the worker with that join position, or {@code -1 - i} if it is not in
     * the rotation and would be inserted at {@code i}.
     *
     * @param hint the index to check first
     */
    int find(long position, int hint) {
        return hint < rotation.size() && rotation.get(hint).position() == position
                ? hint
                : rotation.find(position);
    }

    /** Unique among the rosters of all groups, so it can key cached results. */
    long stamp() {
        return stamp;
    }

    /** The workers' hashes by rotation index. The caller must not modify the array. */
    long[] hashes() {
        long[] built = hashes;
        if (built == null) {
            built = new long[rotation.size()];
            for (int i = 0; i < built.length; i++) {
                built[i] = rotation.get(i).hash();
            }
            hashes = built;
        }
        return built;
    }

    /** Whether any connected worker is blocked by a full socket. */
    public boolean hasBlockedWorker() {
        for (int i = 0; i < rotation.size(); i++) {
            if (rotation.get(i).window().peek() == Window.BLOCKED) {
                return true;
            }
        }
        return false;
    }

    /** Whether some worker is connected, on any node. */
    public boolean hasOnlineWorker() {
        for (int i = 0; i < rotation.size(); i++) {
            if (rotation.get(i).recipient().isOnline()) {
                return true;
            }
        }
        return false;
    }
}
