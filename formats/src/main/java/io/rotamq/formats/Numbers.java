package io.rotamq.formats;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses counts, sizes, durations and rates. Results are unbounded, so that callers check their
 * range without overflow.
 *
 * <p>There is one grammar. {@link #millis} and {@link #bytes} refuse what a person may have meant
 * in two ways; {@link #duration} and {@link #siBytes} also read what programs print, and round.
 */
public final class Numbers {
    /** Parsing takes quadratic time in the number of digits. */
    private static final int MAX_LENGTH = 64;

    /** Also the most that is read of a duration with many terms. */
    private static final int MAX_SHOWN = 100;

    private static final BigDecimal NANOS_PER_SECOND = BigDecimal.valueOf(1_000_000_000);

    private static final String SIZE = "a size";
    private static final String DURATION = "a duration";

    /** Templating tools such as Helm write a million as {@code 1e+06}. */
    private static final Pattern DECIMAL =
            Pattern.compile("[+-]?(\\d+([.,]\\d+)?|\\.\\d+)([eE][+-]?\\d{1,2})?");

    private static final Pattern GROUPED =
            Pattern.compile("[+-]?[1-9]\\d{0,2}([_,.'\\h])\\d{3}(\\1\\d{3})*");

    /** Means thousands in some locales and a fraction in others. */
    private static final Pattern ONE_SEPARATOR = Pattern.compile("[+-]?[1-9]\\d{0,2}[.,]\\d{3}");

    private static final Pattern TERM =
            Pattern.compile(
                    "\\G([+-]?\\.?\\d+(?:[_,.'\\h]\\d+)*(?:[eE][+-]?\\d+)?)\\h*([A-Za-z%]*)\\h*");

    private static final Pattern SPACES = Pattern.compile("\\h+");
    private static final Pattern SIZE_UNIT = Pattern.compile("([kmgt])i?b?|b|bytes?|");
    private static final Pattern ISO_DURATION = Pattern.compile("(?i)P(\\d+[DW])?(?:T(.+))?");

    private Numbers() {}

    /** The text is not the number that was expected; the message is for the user. Stackless. */
    public static final class Malformed extends Exception {
        private static final long serialVersionUID = 1L;

        private Malformed(String text, String problem) {
            super('"' + abbreviate(text) + "\" " + problem, null, false, false);
        }

        private static String abbreviate(String text) {
            return text.length() <= MAX_SHOWN ? text : text.substring(0, MAX_SHOWN) + "...";
        }
    }

    /** An amount per period, of which the first is still to be read as a count or a size. */
    public record Rate(String amount, BigInteger periodMillis) {}

    /** Whether the text is a number without a unit. */
    public static boolean isBare(String text) {
        String token = text.strip();
        return !token.isEmpty() && Character.isDigit(token.charAt(token.length() - 1));
    }

    /** Reads {@code 1000}, {@code 1_000}, {@code 1,000}, {@code 1000.0} or {@code 1e3}. */
    public static BigInteger whole(String text) throws Malformed {
        return whole(token(text), text, "a whole number");
    }

    private static BigInteger whole(String number, String text, String expected) throws Malformed {
        if (ONE_SEPARATOR.matcher(number).matches()) {
            if (number.contains(".")) {
                throw ambiguousSeparator(text);
            }
            return new BigInteger(number.replace(",", ""));
        }
        BigDecimal value = decimal(number, text, expected);
        if (hasFraction(value)) {
            throw new Malformed(text, "is not " + expected);
        }
        return value.toBigInteger();
    }

    /**
     * Reads a size in bytes: {@code 512}, {@code 64k}, {@code 10MB}, {@code 1.5MiB}. All units are
     * powers of 1024, as in the JVM's options.
     */
    public static BigInteger bytes(String text) throws Malformed {
        Matcher term = sizeTerm(text);
        int power = power(term.group(2), text);
        if (power == 0) {
            return whole(term.group(1), text, SIZE);
        }
        return decimal(term.group(1), text, SIZE)
                .multiply(BigDecimal.valueOf(1024).pow(power))
                .setScale(0, RoundingMode.UP)
                .toBigInteger();
    }

    /** As {@link #bytes}, but rounded, and {@code kB}, {@code MB} and so on are powers of 1000. */
    public static BigInteger siBytes(String text) throws Malformed {
        Matcher term = sizeTerm(text);
        int base = term.group(2).matches("(?i).b") ? 1000 : 1024;
        return printed(term.group(1), text, SIZE)
                .multiply(BigDecimal.valueOf(base).pow(power(term.group(2), text)))
                .setScale(0, RoundingMode.HALF_UP)
                .toBigInteger();
    }

    private static Matcher sizeTerm(String text) throws Malformed {
        Matcher term = TERM.matcher(token(text));
        if (!term.matches()) {
            throw new Malformed(text, "is not " + SIZE);
        }
        return term;
    }

    private static int power(String name, String text) throws Malformed {
        Matcher unit = SIZE_UNIT.matcher(name.toLowerCase(Locale.ROOT));
        if (!unit.matches()) {
            throw new Malformed(text, "is not " + SIZE + ": unknown unit");
        }
        return unit.group(1) == null ? 0 : "kmgt".indexOf(unit.group(1)) + 1;
    }

    /** Splits {@code 100/s}, {@code 1MiB/10s} or {@code 5/min}. */
    public static Rate rate(String text) throws Malformed {
        String[] parts = text.split("/", -1);
        if (parts.length != 2 || parts[1].isBlank()) {
            throw new Malformed(text, "is not an amount per period");
        }
        String period = parts[1].strip();
        return new Rate(
                parts[0], millis(Character.isLetter(period.charAt(0)) ? "1" + period : period));
    }

    /** Reads the number in {@code 40%} or {@code 12.5 %}. */
    public static BigDecimal percent(String text) throws Malformed {
        Matcher term = TERM.matcher(token(text));
        if (!term.matches() || !term.group(2).equals("%")) {
            throw new Malformed(text, "is not a percentage");
        }
        return decimal(term.group(1), text, "a percentage");
    }

    /**
     * Reads a duration in milliseconds: {@code 90s}, {@code 1.5h}, {@code 1h30m}, {@code 5 min},
     * {@code PT30S}. Only 0 needs no unit: whoever types 14 may mean seconds or days.
     */
    public static BigInteger millis(String text) throws Malformed {
        BigDecimal total = sumOfTerms(token(text), text, true);
        if (hasFraction(total)) {
            throw new Malformed(text, "is not a whole number of milliseconds");
        }
        return total.toBigInteger();
    }

    /**
     * As {@link #millis}, but to the nanosecond and never negative. A point is always a decimal
     * point, and terms may come in any order.
     */
    public static Duration duration(String text) throws Malformed {
        BigDecimal nanos = sumOfTerms(token(text, MAX_SHOWN), text, false).movePointRight(6);
        BigDecimal[] parts =
                nanos.setScale(0, RoundingMode.HALF_UP).divideAndRemainder(NANOS_PER_SECOND);
        if (nanos.signum() < 0 || parts[0].doubleValue() >= Long.MAX_VALUE / 1e3) {
            throw new Malformed(text, "is out of range");
        }
        return Duration.ofSeconds(parts[0].longValue(), parts[1].longValue());
    }

    /** In milliseconds. */
    private static BigDecimal sumOfTerms(String token, String text, boolean strict)
            throws Malformed {
        Matcher iso = ISO_DURATION.matcher(token);
        String terms = iso.matches() ? iso.replaceFirst("$1$2").toLowerCase(Locale.ROOT) : token;
        Matcher term = TERM.matcher(terms);
        BigDecimal total = BigDecimal.ZERO;
        long previousUnit = Long.MAX_VALUE;
        int end = 0;
        while (term.find()) {
            long unit = timeUnit(term.group(2), end == 0, text);
            if ((strict && unit >= previousUnit) || (end > 0 && terms.contains("-"))) {
                throw new Malformed(text, "is not " + DURATION);
            }
            BigDecimal count =
                    strict
                            ? decimal(term.group(1), text, DURATION)
                            : printed(term.group(1), text, DURATION);
            total = total.add(count.multiply(BigDecimal.valueOf(unit)));
            previousUnit = unit;
            end = term.end();
        }
        if (end == 0 || end < terms.length()) {
            throw new Malformed(text, "is not " + DURATION);
        }
        if (isBare(terms) && total.signum() != 0) {
            throw new Malformed(
                    text, "has no unit: write %1$ss, %1$sm, %1$sh or %1$sd".formatted(terms));
        }
        return total;
    }

    /** For a field that MQTT defines as a number of seconds, such as a keep alive. */
    public static String inSeconds(String text) {
        return isBare(text) && text.chars().noneMatch(Character::isLetter) ? text + "s" : text;
    }

    private static long timeUnit(String name, boolean first, String text) throws Malformed {
        if (first && name.equals("M")) {
            throw new Malformed(text, "is ambiguous: write m for minutes, and months in days");
        }
        if (!first && name.isEmpty()) {
            throw new Malformed(text, "is ambiguous: the last number has no unit");
        }
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "ms", "msec", "millis", "millisecond", "milliseconds" -> 1;
            case "", "s", "sec", "secs", "second", "seconds" -> 1_000;
            case "m", "min", "mins", "minute", "minutes" -> 60_000;
            case "h", "hr", "hrs", "hour", "hours" -> 3_600_000;
            case "d", "day", "days" -> 86_400_000;
            case "w", "week", "weeks" -> 604_800_000;
            default -> throw new Malformed(text, "is not " + DURATION + ": unknown unit");
        };
    }

    /** A program's {@code 1.500} is not ambiguous. */
    private static BigDecimal printed(String number, String text, String expected)
            throws Malformed {
        return DECIMAL.matcher(number).matches() && !number.contains(",")
                ? new BigDecimal(number)
                : decimal(number, text, expected);
    }

    private static BigDecimal decimal(String number, String text, String expected)
            throws Malformed {
        if (ONE_SEPARATOR.matcher(number).matches()
                && (number.contains(",") || number.endsWith("0"))) {
            throw ambiguousSeparator(text); // 1.125 needs its three decimals; 3.600 does not
        }
        if (DECIMAL.matcher(number).matches()) {
            return new BigDecimal(number.replace(',', '.'));
        }
        Matcher grouped = GROUPED.matcher(number);
        if (grouped.matches()) {
            return new BigDecimal(number.replace(grouped.group(1), ""));
        }
        throw new Malformed(text, "is not " + expected);
    }

    private static Malformed ambiguousSeparator(String text) {
        return new Malformed(
                text, "is ambiguous: write thousands as in 1500, and a fraction as in 1.5");
    }

    private static boolean hasFraction(BigDecimal value) {
        return value.stripTrailingZeros().scale() > 0;
    }

    private static String token(String text) throws Malformed {
        return token(text, MAX_LENGTH);
    }

    private static String token(String text, int limit) throws Malformed {
        String token = SPACES.matcher(text).replaceAll(" ").strip();
        if (token.length() > limit) {
            throw new Malformed(text, "exceeds the limit of " + limit + " characters for a number");
        }
        return token;
    }
}
