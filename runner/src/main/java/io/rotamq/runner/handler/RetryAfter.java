package io.rotamq.runner.handler;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;

/** Reads the header Retry-After (RFC 9110 §10.2.3). */
final class RetryAfter {
    private static final Duration MAX = Duration.ofDays(1);

    private RetryAfter() {}

    /**
     * The delay, of at most a day. Null if the value is neither seconds nor a date, or asks for no
     * delay, which would repeat a failing job at full speed.
     */
    static @Nullable Duration parse(String value, Instant now) {
        String text = value.strip();
        if (text.matches("\\d+(\\.\\d+)?")) {
            return bounded((long) (Double.parseDouble(text) * 1000));
        }
        try {
            Duration delay =
                    Duration.between(
                            now, DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from));
            return bounded(delay.toMillis());
        } catch (DateTimeParseException e) {
            return null;
        }
    }

    private static @Nullable Duration bounded(long millis) {
        return millis <= 0 ? null : Duration.ofMillis(Math.min(millis, MAX.toMillis()));
    }
}
