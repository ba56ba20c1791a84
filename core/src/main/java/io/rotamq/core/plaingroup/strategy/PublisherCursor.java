package io.rotamq.core.plaingroup.strategy;

import java.util.concurrent.atomic.AtomicLong;

/**
 * One publisher's position in a group: its assigned worker, or the worker that got its last
 * message. It is one atomic word, because the group's owner shard also moves it when it dispatches
 * from the backlog. A strategy stores either the worker's join position, which stays meaningful
 * after the worker has left, or a rotation index together with the stamp of its roster.
 */
final class PublisherCursor {
    private static final int INDEX_BITS = 24;
    private static final long INDEX_MASK = (1L << INDEX_BITS) - 1;

    private final Strategy strategy;
    private final AtomicLong word = new AtomicLong();

    /**
     * The worker's last rotation index, where the search starts. Only a hint, so races are
     * harmless.
     */
    private int hint;

    PublisherCursor(Strategy strategy) {
        this.strategy = strategy;
    }

    Strategy strategy() {
        return strategy;
    }

    /** The raw value, for {@link #rotationIndex} and {@link #move}; 0 before the first choice. */
    long read() {
        return word.get();
    }

    /** The rotation index of the worker in a raw value, encoded as by {@link Roster#find}. */
    int rotationIndex(long word, Roster roster) {
        return roster.find(word, hint);
    }

    /** The rotation index stored for the roster with this stamp; -1 if it is for another roster. */
    int rotationIndex(long stamp) {
        long noted = word.get();
        return noted >>> INDEX_BITS == stamp ? (int) (noted & INDEX_MASK) : -1;
    }

    /** Stores a rotation index for the roster with this stamp. */
    void set(long stamp, int index) {
        word.setRelease(stamp << INDEX_BITS | index);
    }

    /**
     * Moves to the worker, unless another shard has moved the cursor since {@code from} was read.
     */
    void move(long from, Candidate worker, int index) {
        if (word.compareAndSet(from, worker.position())) {
            hint = index;
        }
    }
}
