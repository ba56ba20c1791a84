package io.rotamq.server.config;

import static io.rotamq.server.config.Kinds.quoted;

import io.rotamq.server.config.Kind.BadValue;
import io.rotamq.server.text.Numbers;
import io.rotamq.server.text.Tokens;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** The types of value that are numbers with a range: counts, ports, sizes, durations, shares. */
final class Quantities {
    static final long KIB = 1024;
    static final long MIB = 1024 * KIB;
    static final long GIB = 1024 * MIB;

    private static final Map<String, Long> SIZE_UNITS = sizeUnits();
    private static final Map<String, Long> TIME_UNITS = timeUnits();

    private Quantities() {}

    static Kind<Integer> whole(int min, int max) {
        return new Whole(min, max);
    }

    /** A port to listen on; 0 lets the system pick a free one. */
    static Kind<Integer> port() {
        return new Whole(0, 65_535);
    }

    /** A size in bytes: {@code 65536}, {@code 64KiB}. */
    static Kind<Long> size(long min, long max) {
        return new Size(min, max, false);
    }

    /** A size in bytes, or a percentage of the heap: {@code 40%}. */
    static Kind<Long> sizeOrShareOfHeap(long min, long max) {
        return new Size(min, max, true);
    }

    /** A duration of whole milliseconds; a plain number counts seconds. */
    static Kind<Duration> span(Duration min, Duration max) {
        return new Span(min, max);
    }

    /**
     * A whole number of seconds, which may also be written as a duration: {@code 60}, {@code 1m}.
     */
    static Kind<Integer> seconds(int min, int max) {
        return new Seconds(min, max);
    }

    private record Seconds(int min, int max) implements Kind<Integer> {
        @Override
        public Integer parse(String text, Path base) throws BadValue {
            long millis = inRange(text, read(Numbers::millis, text), min * 1000L, max * 1000L);
            if (millis % 1000 != 0) {
                throw new BadValue(quoted(text) + " is not a whole number of seconds");
            }
            return (int) (millis / 1000);
        }

        @Override
        public String allowed() {
            return "seconds from " + min + " to " + max;
        }
    }

    private record Whole(int min, int max) implements Kind<Integer> {
        @Override
        public Integer parse(String text, Path base) throws BadValue {
            return (int) inRange(text, read(Numbers::whole, text), min, max);
        }

        @Override
        public String allowed() {
            return "a whole number from " + min + " to " + max;
        }
    }

    private record Size(long min, long max, boolean ofHeap) implements Kind<Long> {
        @Override
        public Long parse(String text, Path base) throws BadValue {
            if (ofHeap && text.contains("%")) {
                return shareOfHeap(text, read(Numbers::percent, text).doubleValue());
            }
            return inRange(text, read(Numbers::bytes, text), min, max);
        }

        /** The heap is that of this process, so the default follows the machine it runs on. */
        private long shareOfHeap(String text, double percent) throws BadValue {
            if (percent < 1 || percent > 90) {
                throw new BadValue(text + " is out of range");
            }
            long onePercent = Runtime.getRuntime().maxMemory() / 100;
            return Math.clamp((long) (onePercent * percent), min, max);
        }

        @Override
        public String allowed() {
            String range =
                    "a size from "
                            + show(min)
                            + " to "
                            + show(max)
                            + " (plain number: bytes; KiB, MiB, GiB)";
            return ofHeap ? range + ", or 1% to 90% of the heap" : range;
        }

        @Override
        public String show(Long value) {
            return withUnit(value, SIZE_UNITS);
        }
    }

    private record Span(Duration min, Duration max) implements Kind<Duration> {
        @Override
        public Duration parse(String text, Path base) throws BadValue {
            BigInteger millis = read(Numbers::millis, text);
            return Duration.ofMillis(inRange(text, millis, min.toMillis(), max.toMillis()));
        }

        @Override
        public String allowed() {
            return "a duration from "
                    + show(min)
                    + " to "
                    + show(max)
                    + " (plain number: seconds; ms, s, m, h, d)";
        }

        @Override
        public String show(Duration value) {
            return value.isZero() ? "0s" : withUnit(value.toMillis(), TIME_UNITS);
        }
    }

    private interface Parser<T> {
        T parse(String text) throws Numbers.Malformed;
    }

    private static <T> T read(Parser<T> parser, String text) throws BadValue {
        try {
            return parser.parse(text);
        } catch (Numbers.Malformed e) {
            throw new BadValue(String.valueOf(e.getMessage()));
        }
    }

    private static long inRange(String text, BigInteger value, long min, long max) throws BadValue {
        if (value.bitLength() >= Long.SIZE || value.longValue() < min || value.longValue() > max) {
            throw new BadValue(Tokens.strip(text) + " is out of range");
        }
        return value.longValue();
    }

    /** The value in the largest unit that divides it; the units are in descending order. */
    private static String withUnit(long value, Map<String, Long> units) {
        for (Map.Entry<String, Long> unit : units.entrySet()) {
            if (value >= unit.getValue() && value % unit.getValue() == 0) {
                return value / unit.getValue() + unit.getKey();
            }
        }
        return Long.toString(value);
    }

    private static Map<String, Long> sizeUnits() {
        Map<String, Long> units = new LinkedHashMap<>();
        units.put("GiB", GIB);
        units.put("MiB", MIB);
        units.put("KiB", KIB);
        units.put("", 1L);
        return units;
    }

    private static Map<String, Long> timeUnits() {
        Map<String, Long> units = new LinkedHashMap<>();
        units.put("d", 86_400_000L);
        units.put("h", 3_600_000L);
        units.put("m", 60_000L);
        units.put("s", 1_000L);
        units.put("ms", 1L);
        return units;
    }
}
