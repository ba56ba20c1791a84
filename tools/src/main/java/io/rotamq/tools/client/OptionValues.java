package io.rotamq.tools.client;

import io.rotamq.worker.annotation.Internal;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and bounds option values. Failures are IllegalArgumentExceptions that name the option. */
@Internal
public final class OptionValues {
    public static final Duration MAX_TIME = Duration.ofDays(1);
    private static final int MAX_COUNT = 1_000_000;
    private static final Pattern QUANTITY =
            Pattern.compile("(\\d{1,12}(?:\\.\\d{1,9})?) *([a-z]*)");
    private static final Map<String, Double> NANOS =
            Map.of("ms", 1e6, "", 1e9, "s", 1e9, "m", 60e9, "h", 3600e9);
    private static final Map<String, Double> BYTES =
            Map.of(
                    "", 1.0, "b", 1.0, "kb", 1e3, "mb", 1e6, "k", 0x1p10, "kib", 0x1p10, "m",
                    0x1p20, "mib", 0x1p20);

    private OptionValues() {}

    public static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    public static int within(String option, long value, int min, int max) {
        require(
                value >= min && value <= max,
                option + " must be from " + min + " to " + max + ", not " + value);
        return (int) value;
    }

    public static int count(String option, long value) {
        return within(option, value, 1, MAX_COUNT);
    }

    public static Duration time(String option, String text) {
        long nanos = quantity(text, NANOS, option + " must be a time such as 500ms, 10s or 5m");
        require(nanos <= MAX_TIME.toNanos(), option + " must be at most 24h");
        return Duration.ofNanos(nanos);
    }

    public static Duration positiveTime(String option, String text) {
        Duration time = time(option, text);
        require(time.isPositive(), option + " must be more than 0");
        return time;
    }

    public static long bytes(String option, String text) {
        return quantity(text, BYTES, option + " must be a size such as 128 or 16KiB");
    }

    private static long quantity(String text, Map<String, Double> units, String expectation) {
        Matcher parts = QUANTITY.matcher(text.strip().toLowerCase(Locale.ROOT));
        Double unit = parts.matches() ? units.get(parts.group(2)) : null;
        if (unit == null) {
            throw new IllegalArgumentException(expectation + ", not '" + text + "'");
        }
        return Math.round(Double.parseDouble(parts.group(1)) * unit);
    }
}
