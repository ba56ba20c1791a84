package io.rotamq.server.monitoring.logging;

import io.rotamq.core.port.EventLog;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event log of a node. Lines are written on a thread of its own, so a blocked standard error
 * stalls no event loop. That thread also ends the rate limits' intervals, which bounds its queue.
 */
public final class RateLimitedEventLog implements EventLog, AutoCloseable {
    static final String LOGGER = "io.rotamq.events";

    private static final Logger LOG = LoggerFactory.getLogger(LOGGER);
    private static final long INTERVAL_SECONDS = 10;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final Map<EventType, EventLimiter> limiters = new ConcurrentHashMap<>();
    private final ScheduledExecutorService writer =
            new ScheduledThreadPoolExecutor(
                    1,
                    Thread.ofPlatform().name("rotamq-event-log").daemon().factory(),
                    new ThreadPoolExecutor.DiscardPolicy());

    private RateLimitedEventLog() {}

    public static RateLimitedEventLog start() {
        RateLimitedEventLog log = new RateLimitedEventLog();
        var _ =
                log.writer.scheduleWithFixedDelay(
                        log::endInterval, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
        return log;
    }

    @Override
    public void report(EventType type, LogSubject subject, long count, @Nullable Object detail) {
        EventLimiter limiter = limiters.get(type);
        if (limiter == null) {
            limiter = limiters.computeIfAbsent(type, this::newLimiter);
        }
        limiter.report(subject, count, detail);
    }

    /** Writes the pending lines and summaries. */
    @Override
    public void close() {
        endInterval();
        writer.shutdown();
        try {
            writer.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private EventLimiter newLimiter(EventType type) {
        return new EventLimiter(type, line -> writer.execute(() -> write(type, line)));
    }

    private void endInterval() {
        limiters.values().forEach(EventLimiter::endInterval);
    }

    private static void write(EventType type, String line) {
        if (type.warning()) {
            LOG.warn(line);
        } else {
            LOG.info(line);
        }
    }
}
