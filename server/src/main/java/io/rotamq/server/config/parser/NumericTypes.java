package io.rotamq.server.config.parser;

import static io.rotamq.server.config.parser.ValueTypes.quoted;

import io.rotamq.formats.Numbers;
import io.rotamq.server.config.parser.ValueType.InvalidValue;
import io.rotamq.server.text.Tokens;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** The numeric value types, each with a range: counts, ports, sizes and durations. */
public final class NumericTypes {
    public static final long KIB = 1024;
    public static final long MIB = 1024 * KIB;
    public static final long GIB = 1024 * MIB;

    private static final Map<String, Long> SIZE_UNITS = sizeUnits();
    private static final Map<String, Long> TIME_UNITS = timeUnits();

    private NumericTypes() {}

    public static ValueType<Integer> integer(int min, int max) {
        return new IntegerType(min, max);
    }

    /** A port to listen on; 0 lets the system pick a free one. */
    public static ValueType<Integer> port() {
        return new IntegerType(0, 65_535);
    }

    /** A size in bytes: {@code 65536}, {@code 64KiB}. */
    public static ValueType<Long> size(long min, long max) {
        return new Size(min, max, false);
    }

    /** A size in bytes, or a percentage of the heap: {@code 40%}. */
    public static ValueType<Long> sizeOrShareOfHeap(long min, long max) {
        return new Size(min, max, true);
    }

    /** A duration in whole milliseconds; a plain number means seconds. */
    public static ValueType<Duration> duration(Duration min, Duration max) {
        return new DurationType(min, max);
    }

    /**
     * A whole number of seconds, which may also be written as a duration: {@code 60}, {@code 1m}.
     */
    public static ValueType<Integer> seconds(int min, int max) {
        return new Seconds(min, max);
    }

    private record Seconds(int min, int max) implements ValueType<Integer> {
        @Override
        public Integer parse(String text, Path base) throws InvalidValue {
            long millis = inRange(text, read(Numbers::millis, text), min * 1000L, max * 1000L);
            if (millis % 1000 != 0) {
                throw new InvalidValue(quoted(text) + " is not a whole number of seconds");
            }
            return (int) (millis / 1000);
        }

        @Override
        public String allowed() {
            return "seconds from " + min + " to " + max;
        }
    }

    private record IntegerType(int min, int max) implements ValueType<Integer> {
        @Override
        public Integer parse(String text, Path base) throws InvalidValue {
            return (int) inRange(text, read(Numbers::whole, text), min, max);
        }

        @Override
        public String allowed() {
            return "a whole number from " + min + " to " + max;
        }
    }

    private record Size(long min, long max, boolean ofHeap) implements ValueType<Long> {
        @Override
        public Long parse(String text, Path base) throws InvalidValue {
            if (ofHeap && text.contains("%")) {
                return shareOfHeap(text, read(Numbers::percent, text).doubleValue());
            }
            return inRange(text, read(Numbers::bytes, text), min, max);
        }

        /** The heap is that of this process, so the default follows the machine it runs on. */
        private long shareOfHeap(String text, double percent) throws InvalidValue {
            if (percent < 1 || percent > 90) {
                throw new InvalidValue(text + " is out of range");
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

    private record DurationType(Duration min, Duration max) implements ValueType<Duration> {
        @Override
        public Duration parse(String text, Path base) throws InvalidValue {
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

    interface Parser<T> {
        T parse(String text) throws Numbers.Malformed;
    }

    static <T> T read(Parser<T> parser, String text) throws InvalidValue {
        try {
            return parser.parse(Tokens.unquote(text));
        } catch (Numbers.Malformed e) {
            throw new InvalidValue(String.valueOf(e.getMessage()));
        }
    }

    static long inRange(String text, BigInteger value, long min, long max) throws InvalidValue {
        if (value.bitLength() >= Long.SIZE || value.longValue() < min || value.longValue() > max) {
            throw new InvalidValue(Tokens.strip(text) + " is out of range");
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
