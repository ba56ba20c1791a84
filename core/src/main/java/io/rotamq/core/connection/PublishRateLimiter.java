package io.rotamq.core.connection;

import io.rotamq.core.connection.ratelimit.Rate;
import io.rotamq.core.connection.ratelimit.RateLimit;
import io.rotamq.core.connection.ratelimit.RateStatus;
import io.rotamq.core.connection.ratelimit.SpentRates;
import io.rotamq.core.connection.ratelimit.TokenBucket;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.port.loop.Timers.Timer;
import io.rotamq.mqtt.Publish;
import org.jspecify.annotations.Nullable;

/** Tells when a connection that publishes over its rate may go on. Owned by its shard. */
final class PublishRateLimiter {
    private static final EventType SLOWED = EventType.warning("client_rate_limited");
    private static final long SHOWN_MILLIS = 10_000;

    /** What a broken connection had waiting must not lock its client out for hours. */
    private static final long MAX_CARRIED_MILLIS = 60_000;

    private final EventLoop loop;
    private final Identity identity;
    private final RateLimit limit;
    private final Runnable resume;
    private final SpentRates spentRates;
    private final @Nullable TokenBucket messages;
    private final @Nullable TokenBucket bytes;

    private @Nullable Timer timer;
    private long resumesAt = -SHOWN_MILLIS;
    private long delayedMillis;
    private boolean lifted;

    /** Goes on with what the client's previous connection to this node has left. */
    PublishRateLimiter(
            EventLoop loop,
            Identity identity,
            RateLimit limit,
            SpentRates spentRates,
            Runnable resume) {
        this.loop = loop;
        this.identity = identity;
        this.limit = limit;
        this.resume = resume;
        this.spentRates = spentRates;
        SpentRates.Spent spent = spentRates.take(identity.clientId(), limit);
        this.messages = spent == null ? bucket(limit.messages()) : spent.messages();
        this.bytes = spent == null ? bucket(limit.bytes()) : spent.bytes();
    }

    private static @Nullable TokenBucket bucket(@Nullable Rate rate) {
        return rate == null ? null : new TokenBucket(rate);
    }

    /** How long it takes until the client is within its rate again. */
    long debtMillis() {
        return Math.max(
                messages == null ? 0 : messages.take(0, loop.now()),
                bytes == null ? 0 : bytes.take(0, loop.now()));
    }

    /** From now on publishes are counted, but never wait. */
    void lift() {
        cancel();
        lifted = true;
    }

    /** Leaves the buckets to the client's next connection. */
    void close() {
        cancel();
        long untilFull = Math.max(limitDebt(messages), limitDebt(bytes));
        if (untilFull > 0) {
            spentRates.keep(
                    identity.clientId(),
                    new SpentRates.Spent(limit, messages, bytes, loop.now() + untilFull),
                    loop.now());
        }
    }

    private long limitDebt(@Nullable TokenBucket bucket) {
        return bucket == null ? 0 : bucket.limitDebt(MAX_CARRIED_MILLIS, loop.now());
    }

    RateLimit limit() {
        return limit;
    }

    /** Counts a publish; true if the next one must wait until {@code resume} runs. */
    boolean exceeds(Publish publish) {
        long now = loop.now();
        long forMessages = messages == null ? 0 : messages.take(1, now);
        long forBytes = bytes == null ? 0 : bytes.take(size(publish), now);
        if ((forMessages == 0 && forBytes == 0) || lifted) {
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
