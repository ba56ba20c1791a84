package io.rotamq.server.node.tuning;

import java.time.Duration;

/**
 * Decides whether an event loop waits between polls, as interrupt coalescing does for a network
 * card. With thousands of slow clients the loop would otherwise sleep and wake for every packet,
 * which costs more than processing it.
 *
 * <p>The loop waits only while several clients that had been silent send within each interval, and
 * not while any client's rate depends on the round-trip time. Times are in nanoseconds. Owned by
 * one loop.
 */
public final class ReadCoalescer {
    /** With fewer reads in an interval, waiting saves too few wake-ups. */
    private static final int MINIMUM_READS = 3;

    /** A read within this many intervals of the connection's last read or write is a response. */
    private static final int RESPONSE_INTERVALS = 4;

    /** So many responses in a row are no coincidence. */
    private static final int STREAK = 8;

    private long interval;
    private long periodStart;
    private int slowReads;
    private boolean suspended;
    private boolean active;

    /** The recent traffic of one connection. */
    public static final class Activity {
        private long last;
        private int responses;
        private boolean seen;

        /** Records output to the connection. */
        public void wrote(long now) {
            last = now;
        }
    }

    /** Sets the time from one poll to the next while coalescing; zero turns it off. */
    public void setInterval(Duration pollInterval) {
        interval = pollInterval.toNanos();
        active = false;
    }

    /**
     * Records input from a connection.
     *
     * @return true if it ends a streak of responses, so that the caller must {@link #suspend} if
     *     they are limited by the round-trip time
     */
    public boolean read(Activity connection, long now) {
        boolean response = now - connection.last < RESPONSE_INTERVALS * interval;
        connection.last = now;
        if (!connection.seen) {
            connection.seen = true; // a client that connects in a loop is not a slow one
            return false;
        }
        if (!response) {
            connection.responses = 0;
            slowReads++;
            return false;
        }
        connection.responses = (connection.responses + 1) % STREAK;
        return connection.responses == 0 && !suspended;
    }

    /** Stops waiting at once, and until a whole period has passed without another call. */
    public void suspend() {
        suspended = true;
        active = false;
    }

    /** Ends a period, whose traffic decides on the next. */
    public void endPeriod(long now) {
        active =
                interval > 0
                        && !suspended
                        && slowReads * interval >= MINIMUM_READS * (now - periodStart);
        periodStart = now;
        slowReads = 0;
        suspended = false;
    }

    /** The time from the start of a turn to the next poll; 0 while the loop must not wait. */
    public long pollInterval() {
        return active ? interval : 0;
    }
}
