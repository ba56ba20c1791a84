package io.rotamq.commands.terminal;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** Sizes and times for people. The exact values are in the output of {@code --json}. */
public final class Figures {
    private static final List<String> SIZE_UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB");

    /** The API's fields in seconds whose name does not say so. */
    private static final Set<String> TIMES = Set.of("session-expiry", "expires-in");

    private static final long NEVER_EXPIRES = 0xFFFF_FFFFL;

    private Figures() {}

    /** Such as "510 B" or "19.3 GiB". */
    public static String size(long bytes) {
        double value = bytes;
        int unit = 0;
        for (; value >= 1023.5 && unit < SIZE_UNITS.size() - 1; unit++) {
            value /= 1024;
        }
        return rounded(value) + " " + SIZE_UNITS.get(unit);
    }

    /** A dash unless it is a number. */
    public static String size(JsonNode bytes) {
        return bytes.isNumber() ? size(Math.round(bytes.asDouble())) : "-";
    }

    /** A dash unless it is a number. */
    public static String time(JsonNode seconds) {
        return seconds.isNumber() ? time(seconds.asDouble()) : "-";
    }

    /** Such as "572ms", "3.14s", "2m 5s" or "3d 4h". */
    static String time(double seconds) {
        if (seconds < 60) {
            return seconds > 0 && seconds < 1
                    ? rounded(seconds * 1e3) + "ms"
                    : rounded(seconds) + "s";
        }
        Duration time = Duration.ofSeconds(Math.round(seconds));
        if (time.toDays() > 0) {
            return twoUnits(time.toDays(), "d", time.toHoursPart(), "h");
        }
        return time.toHours() > 0
                ? twoUnits(time.toHours(), "h", time.toMinutesPart(), "m")
                : twoUnits(time.toMinutes(), "m", time.toSecondsPart(), "s");
    }

    private static String twoUnits(long large, String largeUnit, int small, String smallUnit) {
        return large + largeUnit + (small == 0 ? "" : " " + small + smallUnit);
    }

    /** A number of the API, in the unit that its field's name implies. */
    static String of(String field, JsonNode number) {
        if (field.contains("bytes") || field.equals("quota")) {
            return size(number);
        }
        if (field.equals("session-expiry") && number.asLong() == NEVER_EXPIRES) {
            return "never";
        }
        if (field.endsWith("-seconds") || TIMES.contains(field)) {
            return time(number);
        }
        return number.isFloatingPointNumber() ? rounded(number.asDouble()) : number.asString();
    }

    /** A field's name without the unit, which its figure has. */
    static String label(String field) {
        return field.equals("bytes") ? "size" : field.replaceFirst("-seconds$", "");
    }

    /** To three significant digits, or to a whole number if it has more before the point. */
    private static String rounded(double number) {
        if (Math.abs(number) >= 100 || !Double.isFinite(number)) {
            return String.format(Locale.ROOT, "%.0f", number);
        }
        return BigDecimal.valueOf(number)
                .round(new MathContext(3))
                .stripTrailingZeros()
                .toPlainString();
    }
}
