package io.rotamq.tools.client;

import io.rotamq.formats.Numbers;
import io.rotamq.formats.text.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;

/** Parses and bounds option values. Failures are IllegalArgumentExceptions that name the option. */
public final class OptionValues {
    public static final Duration MAX_TIME = Duration.ofDays(1);
    private static final int MAX_COUNT = 1_000_000;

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
        try {
            Duration time = Numbers.duration(text.toLowerCase(Locale.ROOT));
            require(time.compareTo(MAX_TIME) <= 0, option + " must be at most 24h");
            return time;
        } catch (Numbers.Malformed e) {
            throw malformed(
                    option,
                    Numbers.isBare(text)
                            ? "a time with a unit, such as 500ms, 10s or 5m"
                            : "a time such as 500ms, 10s or 5m",
                    text);
        }
    }

    /** In seconds, which is how MQTT defines it, so it needs no unit. */
    public static long keepAlive(String text) {
        return time("--keep-alive", Numbers.inSeconds(text)).toSeconds();
    }

    public static Duration positiveTime(String option, String text) {
        Duration time = time(option, text);
        require(time.isPositive(), option + " must be more than 0");
        return time;
    }

    public static long bytes(String option, String text) {
        try {
            return Numbers.siBytes(text).longValueExact();
        } catch (Numbers.Malformed | ArithmeticException e) {
            throw malformed(option, "a size such as 128 or 16KiB", text);
        }
    }

    /** Reads a number per second, or a rate such as {@code 500/min}. */
    public static double perSecond(String option, String text) {
        try {
            if (!text.contains("/")) {
                return Double.parseDouble(text);
            }
            Numbers.Rate rate = Numbers.rate(text);
            return Numbers.whole(rate.amount()).doubleValue()
                    * 1e3
                    / rate.periodMillis().doubleValue();
        } catch (Numbers.Malformed | NumberFormatException e) {
            throw malformed(option, "a rate such as 100 or 500/min", text);
        }
    }

    private static IllegalArgumentException malformed(String option, String expected, String text) {
        return new IllegalArgumentException(
                option + " must be " + expected + ", not '" + text + "'");
    }

    /** The text of the file that an option names. */
    public static String text(String option, Path file) {
        try {
            return TextFile.read(file, 1);
        } catch (IOException e) {
            throw new IllegalArgumentException(option + ": " + e.getMessage(), e);
        }
    }
}
