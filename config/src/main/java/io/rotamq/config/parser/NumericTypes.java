package io.rotamq.config.parser;

import static io.rotamq.config.parser.ValueTypes.quoted;

import io.rotamq.config.parser.ValueType.InvalidValue;
import io.rotamq.formats.Numbers;
import io.rotamq.formats.text.Tokens;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The numeric value types, each with a range: counts, ports, sizes and durations. */
public final class NumericTypes {
    public static final long KIB = 1024;
    public static final long MIB = 1024 * KIB;
    public static final long GIB = 1024 * MIB;

    private static final long NEVER_SECONDS = 0xFFFF_FFFFL;
    private static final List<Unit> SIZE_UNITS =
            List.of(new Unit("GiB", GIB), new Unit("MiB", MIB), new Unit("KiB", KIB));
    private static final List<Unit> TIME_UNITS =
            List.of(
                    new Unit("d", 86_400_000),
                    new Unit("h", 3_600_000),
                    new Unit("m", 60_000),
                    new Unit("s", 1_000),
                    new Unit("ms", 1));

    private record Unit(String symbol, long size) {}

    private NumericTypes() {}

    public static ValueType<Integer> integer(int min, int max) {
        return ValueType.of(
                "a whole number from " + min + " to " + max,
                (text, _) -> (int) inRange(text, read(Numbers::whole, text), min, max));
    }

    /** A count within a range, or 0 for none. */
    public static ValueType<Long> countOrZero(long min, long max) {
        return ValueType.of(
                "a whole number from " + min + " to " + max + ", or 0",
                (text, _) -> {
                    BigInteger value = read(Numbers::whole, text);
                    return value.signum() == 0 ? 0 : inRange(text, value, min, max);
                });
    }

    /** A port to listen on; 0 lets the system pick a free one. */
    public static ValueType<Integer> port() {
        return integer(0, 65_535);
    }

    /** A size in bytes: {@code 65536}, {@code 64KiB}. */
    public static ValueType<Long> size(long min, long max) {
        return new Size(min, max, false);
    }

    /** A size in bytes, or a percentage of the heap: {@code 40%}. */
    public static ValueType<Long> sizeOrShareOfHeap(long min, long max) {
        return new Size(min, max, true);
    }

    /** A duration in whole milliseconds. It needs a unit, unless it is 0. */
    public static ValueType<Duration> duration(Duration min, Duration max) {
        return ValueType.of(
                "a duration from %s to %s (ms, s, m, h, d)".formatted(show(min), show(max)),
                (text, _) -> Duration.ofMillis(millis(text, min.toMillis(), max.toMillis())),
                NumericTypes::show);
    }

    /** A session's expiry. The number that MQTT gives to "never" needs no unit. */
    public static ValueType<Duration> sessionExpiry(Duration min) {
        ValueType<Duration> time = duration(min, Duration.ofSeconds(NEVER_SECONDS));
        return ValueType.of(
                time.allowed(),
                (text, base) ->
                        Tokens.unquote(text).equals(Long.toString(NEVER_SECONDS))
                                ? Duration.ofSeconds(NEVER_SECONDS)
                                : time.parse(text, base),
                time::show);
    }

    /**
     * A whole number of seconds, which may also be written as a duration: {@code 60}, {@code 1m}.
     */
    public static ValueType<Integer> seconds(int min, int max) {
        return ValueType.of(
                "seconds from " + min + " to " + max,
                (text, _) -> {
                    BigInteger read = read(each -> Numbers.millis(Numbers.inSeconds(each)), text);
                    long millis = inRange(text, read, min * 1000L, max * 1000L);
                    if (millis % 1000 != 0) {
                        throw new InvalidValue(quoted(text) + " is not a whole number of seconds");
                    }
                    return (int) (millis / 1000);
                });
    }

    private static long millis(String text, long min, long max) throws InvalidValue {
        return inRange(text, read(Numbers::millis, text), min, max);
    }

    private static String show(Duration value) {
        return value.isZero() ? "0s" : withUnit(value.toMillis(), TIME_UNITS);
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
    private static String withUnit(long value, List<Unit> units) {
        for (Unit unit : units) {
            if (value >= unit.size() && value % unit.size() == 0) {
                return value / unit.size() + unit.symbol();
            }
        }
        return Long.toString(value);
    }
}
