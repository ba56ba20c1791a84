package io.rotamq.storage.integrity;

import io.rotamq.core.port.StoreException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets a backup pause the thread that writes a database. A pause ends by itself, so that no writer
 * waits for a node that has died. Thread-safe.
 */
public final class WriteGate {
    private volatile @Nullable Pause pause;

    /** Comes before each write, and blocks while a pause holds back that position. */
    public void pass(long position) {
        for (Pause current = pause; current != null; current = pause) {
            if (current.await(position)) {
                return;
            }
        }
    }

    /**
     * Holds back all writes that have not passed yet.
     *
     * @throws StoreException if another pause is in force
     */
    public synchronized Pause pause(Duration limit) {
        if (pause != null && pause.isInForce()) {
            throw new StoreException("another backup is being taken");
        }
        pause = new Pause(limit);
        return pause;
    }

    public boolean isPaused() {
        Pause current = pause;
        return current != null && current.isInForce();
    }

    /** Once it has ended it stays so: while it is in force, no later write has passed. */
    public final class Pause implements AutoCloseable {
        private long allowed = Long.MIN_VALUE;
        private long deadline;
        private boolean ended;

        private Pause(Duration limit) {
            deadline = System.nanoTime() + limit.toNanos();
        }

        public synchronized boolean isInForce() {
            return !ended && deadline - System.nanoTime() > 0;
        }

        /** Lets writes up to a position pass, and sets a new limit; false if it has ended. */
        public synchronized boolean extend(long position, Duration limit) {
            if (!isInForce()) {
                return false;
            }
            allowed = position;
            deadline = System.nanoTime() + limit.toNanos();
            notifyAll();
            return true;
        }

        /** False if the pause has ended, and another may have begun. */
        private boolean await(long position) {
            synchronized (this) {
                try {
                    while (isInForce()) {
                        if (position <= allowed) {
                            return true;
                        }
                        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
                    }
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
            close();
            return false;
        }

        @Override
        public void close() {
            synchronized (this) {
                ended = true;
                notifyAll();
            }
            synchronized (WriteGate.this) {
                if (equals(pause)) {
                    pause = null;
                }
            }
        }
    }
}
