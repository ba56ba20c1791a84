package io.rotamq.core.session.flow;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts one worker's unacknowledged deliveries, and bounds them where the group allows fewer than
 * the session's window. Any shard reserves a place; the session's shard does the rest. Without a
 * limit nothing is reserved and no locked instruction runs.
 */
public final class InflightLimit {
    private static final long VERSION = 1L << Integer.SIZE;

    /**
     * Low half: reservations whose messages have not reached the session. High half: a version, so
     * that a reservation fails if another has turned into a delivery meanwhile.
     */
    private final AtomicLong reserved = new AtomicLong();

    private final AtomicInteger inflight = new AtomicInteger();
    private volatile int limit;

    /**
     * Sets the limit, or 0 for none; true if that is a change. Deliveries beyond a lowered limit
     * stay in flight.
     */
    public boolean set(int maximum) {
        int before = limit;
        limit = maximum;
        return before != maximum;
    }

    public boolean isSet() {
        return limit > 0;
    }

    /** The smaller of the limit and the session's window. */
    public int within(int window) {
        int maximum = limit;
        return maximum == 0 ? window : Math.min(maximum, window);
    }

    public int inflight() {
        return inflight.get();
    }

    /** How many more deliveries can be reserved. */
    public int credit() {
        int maximum = limit;
        return maximum == 0
                ? Integer.MAX_VALUE
                : Math.max(0, maximum - (int) reserved.get() - inflight.get());
    }

    /** Whether the limit allows a message that has reached the session to be sent. */
    public boolean allowsSending() {
        int maximum = limit;
        return maximum == 0 || inflight.get() < maximum;
    }

    /** Reserves a place for one delivery; false if there is none. */
    public boolean reserve() {
        while (true) {
            long before = reserved.get();
            if ((int) before + inflight.get() >= within(Integer.MAX_VALUE)) {
                return false;
            }
            if (reserved.compareAndSet(before, before + VERSION + 1)) {
                return true;
            }
        }
    }

    /**
     * Ends a reservation, after its message was sent or given back.
     *
     * @return false if there was none, because the message was dispatched without a limit
     */
    public boolean endReservation() {
        for (long before = reserved.get(); (int) before > 0; before = reserved.get()) {
            if (reserved.compareAndSet(before, before + VERSION - 1)) {
                return true;
            }
        }
        return false;
    }

    /** Counts a delivery that has entered (1) or left (-1) the session's in-flight table. */
    public void add(int change) {
        int next = inflight.getPlain() + change;
        assert next >= 0 : "a delivery ended twice";
        if (isSet()) {
            // A full fence: either a dispatching shard sees the room, or the session its backlog.
            inflight.set(next);
        } else {
            inflight.setRelease(next);
        }
    }
}
