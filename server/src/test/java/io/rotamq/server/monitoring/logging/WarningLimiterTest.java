package io.rotamq.server.monitoring.logging;

import static io.rotamq.server.monitoring.logging.WarningLimiter.INTERVAL_MILLIS;
import static io.rotamq.server.monitoring.logging.WarningLimiter.LINES_PER_INTERVAL;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WarningLimiterTest {
    private final WarningLimiter limiter = new WarningLimiter();
    private long now = 1_000_000;

    private long logged(String logger, Level level, String pattern) {
        return IntStream.range(0, 1_000)
                .filter(i -> {
                    LoggingEvent event = new LoggingEvent();
                    event.setLoggerName(logger);
                    event.setLevel(level);
                    event.setMessage(pattern);
                    event.setArgumentArray(new Object[] {i});
                    event.setTimeStamp(now);
                    return limiter.decide(event) != FilterReply.DENY;
                })
                .count();
    }

    @Test
    void aWarningThatRepeatsIsLeftOutUntilTheNextIntervalAndHidesNoOther() {
        assertThat(logged("link", Level.WARN, "refused {}")).isEqualTo(LINES_PER_INTERVAL);
        assertThat(logged("link", Level.WARN, "refused {}")).isZero();
        assertThat(logged("link", Level.ERROR, "lost {}")).isEqualTo(LINES_PER_INTERVAL);

        now += INTERVAL_MILLIS;

        assertThat(logged("link", Level.WARN, "refused {}")).isEqualTo(LINES_PER_INTERVAL);
    }

    @Test
    void eventsAndTheAuditLogAreNotLimitedHere() {
        assertThat(logged(RateLimitedEventLog.LOGGER, Level.WARN, "{}")).isEqualTo(1_000);
        assertThat(logged(AuditLog.class.getName(), Level.INFO, "{}")).isEqualTo(1_000);
    }
}
