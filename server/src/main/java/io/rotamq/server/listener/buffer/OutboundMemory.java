package io.rotamq.server.listener.buffer;

import io.netty.util.internal.PlatformDependent;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the unsent bytes of all connections. Each connection has its own bound, but with many slow
 * readers the bounds add up to more than the available memory, so above a soft limit they are all
 * reduced. Updated only when a socket did not accept a whole write. Thread-safe.
 */
public final class OutboundMemory {
    /** A connection's bound while the total is above the soft limit. */
    private static final int REDUCED_BOUND = 16 * 1024;

    private final long softLimit;
    private final AtomicLong used = new AtomicLong();

    public OutboundMemory(long softLimit) {
        this.softLimit = softLimit;
    }

    /** A soft limit of a quarter of the direct memory. */
    public static OutboundMemory ofThisProcess() {
        return new OutboundMemory(PlatformDependent.maxDirectMemory() / 4);
    }

    public void add(long difference) {
        used.addAndGet(difference);
    }

    /** The bound that currently applies to a connection. */
    public int bound(int configured) {
        return used.get() <= softLimit ? configured : Math.min(configured, REDUCED_BOUND);
    }

    public long used() {
        return used.get();
    }

    /** Bursts take at most half, so that they never shrink the bounds of other connections. */
    public boolean hasRoomForBursts() {
        return used.get() <= softLimit / 2;
    }
}
