package io.rotamq.server.backup;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Interrupts the thread that made it once a transfer has made no progress for some time. The HTTP
 * client has no such limit for a body, and an interrupt ends its wait.
 */
public final class IdleTimeout implements AutoCloseable {
    private final Thread owner = Thread.currentThread();
    private final Thread timer;
    private final long limitNanos;
    private volatile long progressedAt = System.nanoTime();
    private volatile boolean closed;
    private volatile boolean expired;

    public IdleTimeout(Duration limit) {
        limitNanos = limit.toNanos();
        timer = Thread.ofVirtual().name("idle-timeout").unstarted(this::watch);
        timer.start();
    }

    public void progressed() {
        progressedAt = System.nanoTime();
    }

    public boolean hasExpired() {
        return expired;
    }

    private void watch() {
        for (long left = limitNanos; left > 0 && !closed; ) {
            LockSupport.parkNanos(left);
            left = progressedAt + limitNanos - System.nanoTime();
        }
        synchronized (this) {
            if (!closed) {
                expired = true;
                owner.interrupt();
            }
        }
    }

    /** On the thread that made it, whose interrupt it takes back. */
    @Override
    public synchronized void close() {
        closed = true;
        LockSupport.unpark(timer);
        if (expired) {
            var _ = Thread.interrupted();
        }
    }
}
