package io.rotamq.tools.work.handler;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;

/** Reads the header Retry-After (RFC 9110 §10.2.3). */
final class RetryAfter {
    private static final Duration MAX = Duration.ofDays(1);

    private RetryAfter() {}

    /** The delay, of at most a day; null if the value is neither seconds nor a date. */
    static @Nullable Duration parse(String value, Instant now) {
        String text = value.strip();
        if (text.matches("\\d+(\\.\\d+)?")) {
            return Duration.ofMillis(
                    (long) Math.min(Double.parseDouble(text) * 1000, (double) MAX.toMillis()));
        }
        try {
            Duration delay =
                    Duration.between(
                            now, DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from));
            return Duration.ofMillis(Math.clamp(delay.toMillis(), 0, MAX.toMillis()));
        } catch (DateTimeParseException e) {
            return null;
        }
    }
}
