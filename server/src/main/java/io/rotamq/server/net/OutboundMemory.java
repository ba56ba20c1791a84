package io.rotamq.server.net;

import io.netty.util.internal.PlatformDependent;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The bytes that wait for peers to read them, on all loops together. Each connection has its own
 * bound; when very many peers do not read, those bounds together are more than there is, and each
 * gets only a little. Touched only when a socket did not take all that it was given.
 */
final class OutboundMemory {
    /** What one connection may have waiting while memory is short. */
    private static final int REDUCED_BOUND = 16 * 1024;

    private final long softLimit;
    private final AtomicLong used = new AtomicLong();

    OutboundMemory(long softLimit) {
        this.softLimit = softLimit;
    }

    /** A quarter of what there is for buffers outside of the heap. */
    static OutboundMemory ofThisProcess() {
        return new OutboundMemory(PlatformDependent.maxDirectMemory() / 4);
    }

    void add(long difference) {
        used.addAndGet(difference);
    }

    /** What is left of a connection's bound. */
    int bound(int configured) {
        return used.get() <= softLimit ? configured : Math.min(configured, REDUCED_BOUND);
    }

    long used() {
        return used.get();
    }

    /** Bursts take at most half, so that they never shrink the bounds of other connections. */
    boolean hasRoomForBursts() {
        return used.get() <= softLimit / 2;
    }
}
