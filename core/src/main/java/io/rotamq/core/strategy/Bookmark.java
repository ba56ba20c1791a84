package io.rotamq.core.strategy;

import java.util.concurrent.atomic.AtomicLong;

/**
 * One publisher's position in a group: its assigned member, or the member that got its last
 * message. It is one atomic word, because the group's owner shard also moves it when it dispatches
 * from the backlog. A strategy stores either the member's join position, which stays meaningful
 * after the member has left, or a rotation index together with the stamp of its roster.
 */
final class Bookmark {
    private static final int TURN_BITS = 24;
    private static final long TURN = (1L << TURN_BITS) - 1;

    private final Strategy strategy;
    private final AtomicLong word = new AtomicLong();

    /**
     * The member's last rotation index, where the search starts. Only a hint, so races are
     * harmless.
     */
    private int hint;

    Bookmark(Strategy strategy) {
        this.strategy = strategy;
    }

    Strategy strategy() {
        return strategy;
    }

    /** The raw value, for {@link #turn} and {@link #move}; 0 before the first choice. */
    long read() {
        return word.get();
    }

    /** The rotation index of the member in a raw value, encoded as by {@link Roster#find}. */
    int turn(long word, Roster roster) {
        return roster.find(word, hint);
    }

    /** The rotation index stored for the roster with this stamp; -1 if it is for another roster. */
    int turn(long stamp) {
        long noted = word.get();
        return noted >>> TURN_BITS == stamp ? (int) (noted & TURN) : -1;
    }

    /** Stores a rotation index for the roster with this stamp. */
    void set(long stamp, int turn) {
        word.setRelease(stamp << TURN_BITS | turn);
    }

    /**
     * Moves to the member, unless another shard has moved the cursor since {@code from} was read.
     */
    void move(long from, Candidate member, int turn) {
        if (word.compareAndSet(from, member.place())) {
            hint = turn;
        }
    }
}
