package io.rotamq.core.connection;

import io.rotamq.core.client.RateLimit;
import io.rotamq.core.client.RateStatus;
import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.Publish;
import org.jspecify.annotations.Nullable;

/**
 * Stops reading a connection while any reason for that holds, and suspends its keep alive
 * meanwhile. Owned by its shard.
 */
final class ReadControl {
    static final int BACKPRESSURE = 1;

    /** The CONNACK or an authorization is pending. */
    static final int BUFFERING = 2;

    private static final int RATE_LIMIT = 4;
    private static final int CLOSED = 8;

    private final Connection transport;
    private final ConnectionTimer timer;
    private int pauses;

    /** Null unless the client has a rate limit. */
    private @Nullable PublishRateLimiter limiter;

    ReadControl(Connection transport, ConnectionTimer timer) {
        this.transport = transport;
        this.timer = timer;
    }

    void pause(int reason) {
        pauses |= reason;
        timer.pause();
        transport.setReading(false);
    }

    void resume(int reason) {
        pauses &= ~reason;
        if (pauses == 0 && timer.resume()) {
            transport.setReading(true);
        }
    }

    /** A limit that is already in force keeps its state. */
    void limit(EventLoop loop, Identity client, RateLimit limit) {
        if (limiter != null) {
            if (limiter.limit().equals(limit)) {
                return;
            }
            limiter.cancel();
            resume(RATE_LIMIT);
        }
        limiter =
                limit.equals(RateLimit.NONE)
                        ? null
                        : new PublishRateLimiter(loop, client, limit, () -> resume(RATE_LIMIT));
    }

    void count(Publish publish) {
        if (limiter != null && limiter.exceeds(publish)) {
            pause(RATE_LIMIT);
        }
    }

    @Nullable RateStatus rateStatus() {
        return limiter == null ? null : limiter.status();
    }

    /** Reading never resumes after this. */
    void close() {
        pauses |= CLOSED;
        if (limiter != null) {
            limiter.cancel();
        }
    }
}
