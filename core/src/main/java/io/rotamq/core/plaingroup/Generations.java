package io.rotamq.core.plaingroup;

/**
 * Orders the parts of a backlog that interrupted hand-overs have left on several nodes. A hand-over
 * takes messages from the head of the backlog, so what has moved precedes what has stayed. The
 * receiver therefore files them under a higher generation than the sender had, and higher
 * generations go first.
 *
 * <p>The generation is part of the message's arrival number, which is stored with it and sorts it.
 */
public final class Generations {
    /** Of a message that was never handed over with a generation. */
    public static final long NONE = 0;

    /** Of a message that was dispatched before, and so precedes all others of its key. */
    public static final long RETURNED = (1L << 24) - 1;

    /** Earlier releases gave handed-over messages negative numbers above this one. */
    private static final long BASE = -(1L << 60);

    private static final int SEQUENCE_BITS = 36;

    private Generations() {}

    public static long of(long arrival) {
        return arrival < BASE ? Math.min((BASE - arrival - 1) >> SEQUENCE_BITS, RETURNED) : NONE;
    }

    /**
     * The arrival number of a message that was dispatched, and whose queue is on another node.
     * Unlike the lock on its key, this survives a crash, so the message still returns to the head
     * of its queue.
     *
     * @param sequence orders several such messages of one key
     */
    public static long dispatched(long sequence) {
        return start(RETURNED) + (sequence & ((1L << SEQUENCE_BITS) - 1));
    }

    /** The lowest arrival number of a generation. */
    public static long start(long generation) {
        return BASE - ((generation + 1) << SEQUENCE_BITS);
    }

    /** The arrival number that follows a generation. */
    public static long end(long generation) {
        return start(generation - 1);
    }
}
