package io.rotamq.server.listener.buffer;

import java.util.concurrent.TimeUnit;

/**
 * Lets QoS 0 messages exceed a connection's outbound buffer for a short burst. It is bounded in
 * bytes and in time, and once spent is not granted again until the peer has caught up: a reader
 * that is always too slow must still become writable now and then. Owned by the connection's loop.
 */
public final class BurstAllowance {
    /** A burst may be this many times the outbound buffer. */
    private static final int FACTOR = 16;

    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final long limit;
    private final long startedAt;
    private long granted;
    private boolean spent;

    public BurstAllowance(int outboundBuffer, long nanos) {
        this.limit = (long) FACTOR * outboundBuffer;
        this.startedAt = nanos;
    }

    /** Whether another message may be sent while this many bytes are pending. */
    public boolean allows(long pending, long nanos) {
        spent |= pending > limit || nanos - startedAt > MAX_NANOS;
        if (!spent) {
            granted = Math.max(granted, pending);
        }
        return !spent;
    }

    /** The pending bytes due to the burst, which are no reason to stop reading from the peer. */
    public long granted() {
        return granted;
    }
}
