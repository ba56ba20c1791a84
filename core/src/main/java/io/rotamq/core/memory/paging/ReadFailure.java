package io.rotamq.core.memory.paging;

/**
 * Narrows a failing read down to the messages that cannot be read, and decides when to give them
 * up. Owned by the segment's shard.
 */
final class ReadFailure {
    /** One attempt a second: time for a disk to recover, or a replica to be repaired. */
    private static final int ATTEMPTS = 10;

    /** Given up without further waiting: a few of the store's blocks. */
    private static final long DAMAGE_BYTES = 64 << 10;

    private long span = Long.MAX_VALUE;
    private int attempts;
    private long skipped;
    private boolean waiting;

    /** The most bytes to read next. */
    long span() {
        return span;
    }

    boolean isWaiting() {
        return waiting;
    }

    /** No read is tried until {@link #resume}. */
    void pause() {
        waiting = true;
    }

    void resume() {
        waiting = false;
    }

    /** A read of so many bytes has failed; true if they are to be given up. */
    boolean failed(long bytes, long messageSize) {
        if (bytes > messageSize) {
            span = Math.max(messageSize, bytes / 2);
            return false;
        }
        span = bytes;
        if (attempts < ATTEMPTS) {
            attempts++;
            waiting = true;
            return false;
        }
        skipped += bytes;
        if (skipped >= DAMAGE_BYTES) {
            skipped = 0;
            attempts = 0;
        }
        return true;
    }
}
