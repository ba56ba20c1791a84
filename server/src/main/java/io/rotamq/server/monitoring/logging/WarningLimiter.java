package io.rotamq.server.monitoring.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the warnings and errors of one kind, also those of libraries, so that nobody can fill the
 * disk by causing one again and again. Events have their own limit. Thread-safe.
 */
final class WarningLimiter extends Filter<ILoggingEvent> {
    static final int LINES_PER_INTERVAL = 100;
    static final long INTERVAL_MILLIS = 60_000;

    private final Map<String, Integer> lines = new HashMap<>();
    private long intervalBegan;

    @Override
    public FilterReply decide(ILoggingEvent event) {
        boolean limited =
                event.getLevel().isGreaterOrEqual(Level.WARN)
                        && !event.getLoggerName().equals(RateLimitedEventLog.LOGGER);
        return limited && count(event) > LINES_PER_INTERVAL
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }

    private synchronized int count(ILoggingEvent event) {
        if (Math.abs(event.getTimeStamp() - intervalBegan) >= INTERVAL_MILLIS) {
            intervalBegan = event.getTimeStamp();
            lines.clear();
        }
        // Without arguments the text may differ in every line, and only the logger tells the kind.
        String pattern = event.getArgumentArray() == null ? "" : event.getMessage();
        return lines.merge(event.getLoggerName() + pattern, 1, Integer::sum);
    }
}
