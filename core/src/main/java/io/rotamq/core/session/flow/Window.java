package io.rotamq.core.session.flow;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A session's free delivery credit, in one atomic word from which every shard can claim.
 *
 * <p>The word holds the credit (24 bits), a flag for a full socket, a flag for an offline session,
 * and an epoch that increases when the connection changes. A claim carries its epoch, so a message
 * that was in transit when a connection closed does not use the next one's credit. Only the
 * session's own shard opens, closes, blocks and releases [MQTT-4.9.0-1].
 */
public final class Window {
    /** With {@link #BLOCKED} and {@link #OFFLINE}, the negative results of {@link #claim()}. */
    public static final long FULL = -1;

    public static final long BLOCKED = -2;
    public static final long OFFLINE = -3;

    private static final long CREDIT = (1L << 24) - 1;
    private static final long BLOCKED_FLAG = 1L << 24;
    private static final long OFFLINE_FLAG = 1L << 25;
    private static final int EPOCH_SHIFT = 26;

    private final AtomicLong word = new AtomicLong(OFFLINE_FLAG);

    /** Takes one credit. Returns the epoch, or a negative reason for the refusal. */
    public long claim() {
        while (true) {
            long w = word.get();
            long refusal = refusal(w);
            if (refusal < 0) {
                return refusal;
            }
            if (word.compareAndSet(w, w - 1)) {
                return w >>> EPOCH_SHIFT;
            }
        }
    }

    /** Like {@link #claim()}, but takes no credit; for QoS 0 deliveries. */
    public long peek() {
        long w = word.get();
        long refusal = refusal(w);
        return refusal < 0 ? refusal : w >>> EPOCH_SHIFT;
    }

    /** The unclaimed credit, even if the socket is full; 0 while offline. */
    public int free() {
        return (int) (word.get() & CREDIT);
    }

    /** The credit that can be claimed now; 0 while the socket is full or the session is offline. */
    public int credit() {
        long w = word.get();
        return refusal(w) < 0 ? 0 : (int) (w & CREDIT);
    }

    public long epoch() {
        return word.get() >>> EPOCH_SHIFT;
    }

    /**
     * Returns one credit; true if there was none before, so that a backlog may be waiting for it.
     */
    public boolean release() {
        long before = word.getAndIncrement() & CREDIT;
        assert before < CREDIT : "the credit overflowed into the flags";
        return before == 0;
    }

    /**
     * Adds credit, or removes unclaimed credit. Only for the open window of a session on another
     * node, of which this node has an estimate.
     *
     * @return the change that was actually made
     */
    public int adjust(int more) {
        while (true) {
            long w = word.get();
            long credit = w & CREDIT;
            long next = Math.clamp(credit + more, 0, CREDIT);
            if (next == credit || word.compareAndSet(w, w - credit + next)) {
                return (int) (next - credit);
            }
        }
    }

    /** Starts a new epoch for a connection with that much credit. */
    public void open(int credit) {
        assert credit >= 0 && credit <= CREDIT : credit;
        word.set((epoch() + 1) << EPOCH_SHIFT | credit);
    }

    /**
     * Removes all credit after a disconnection. Until {@link #close} or {@link #open} the session
     * looks full rather than offline, so that no message overtakes those it is about to return.
     *
     * @return the credit that was unclaimed
     */
    public int suspend() {
        return (int) (word.getAndUpdate(w -> w & ~CREDIT) & CREDIT);
    }

    /** Marks the session offline and starts a new epoch, which invalidates outstanding claims. */
    public void close() {
        word.set((epoch() + 1) << EPOCH_SHIFT | OFFLINE_FLAG);
    }

    /** Sets whether the socket is full. */
    public void block(boolean blocked) {
        if (blocked) {
            word.getAndUpdate(w -> w | BLOCKED_FLAG);
        } else {
            word.getAndUpdate(w -> w & ~BLOCKED_FLAG);
        }
    }

    private static long refusal(long w) {
        if ((w & OFFLINE_FLAG) != 0) {
            return OFFLINE;
        }
        if ((w & BLOCKED_FLAG) != 0) {
            return BLOCKED;
        }
        return (w & CREDIT) == 0 ? FULL : 0;
    }
}
