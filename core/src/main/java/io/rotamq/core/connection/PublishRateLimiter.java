package io.rotamq.core.connection;

import io.rotamq.core.client.Rate;
import io.rotamq.core.client.RateLimit;
import io.rotamq.core.client.RateStatus;
import io.rotamq.core.client.TokenBucket;
import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.loop.Timers.Timer;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.Publish;
import org.jspecify.annotations.Nullable;

/** Tells when a connection that publishes over its rate may go on. Owned by its shard. */
final class PublishRateLimiter {
    private static final EventType SLOWED = EventType.warning("client_rate_limited");
    private static final long SHOWN_MILLIS = 10_000;

    private final EventLoop loop;
    private final Identity identity;
    private final RateLimit limit;
    private final Runnable resume;
    private final @Nullable TokenBucket messages;
    private final @Nullable TokenBucket bytes;

    private @Nullable Timer timer;
    private long resumesAt = -SHOWN_MILLIS;
    private long delayedMillis;

    PublishRateLimiter(EventLoop loop, Identity identity, RateLimit limit, Runnable resume) {
        this.loop = loop;
        this.identity = identity;
        this.limit = limit;
        this.resume = resume;
        this.messages = limit.messages() == null ? null : new TokenBucket(limit.messages());
        this.bytes = limit.bytes() == null ? null : new TokenBucket(limit.bytes());
    }

    RateLimit limit() {
        return limit;
    }

    /** Counts a publish; true if the next one must wait until {@code resume} runs. */
    boolean exceeds(Publish publish) {
        long now = loop.now();
        long forMessages = messages == null ? 0 : messages.take(1, now);
        long forBytes = bytes == null ? 0 : bytes.take(size(publish), now);
        if (forMessages == 0 && forBytes == 0) {
            return false;
        }
        pause(now, forMessages, forBytes);
        return true;
    }

    /** Apart from {@link #exceeds}, which stays small enough to be inlined. */
    private void pause(long now, long forMessages, long forBytes) {
        cancel();
        resumesAt = now + Math.max(forMessages, forBytes);
        loop.meter().count(Counter.RATE_LIMIT_PAUSES);
        timer =
                loop.schedule(
                        resumesAt,
                        () -> {
                            delayedMillis += loop.now() - now;
                            resume.run();
                        });
        loop.meter()
                .event(
                        SLOWED,
                        identity,
                        forMessages >= forBytes ? "over its message rate" : "over its byte rate");
    }

    static long size(Publish publish) {
        return (long) publish.topic().length()
                + publish.properties().length
                + publish.payload().length;
    }

    void cancel() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    RateStatus status() {
        return new RateStatus(
                perSecond(limit.messages()),
                perSecond(limit.bytes()),
                delayedMillis,
                loop.now() - resumesAt < SHOWN_MILLIS);
    }

    private static @Nullable Double perSecond(@Nullable Rate rate) {
        return rate == null ? null : rate.perSecond();
    }
}
