package io.rotamq.server.text;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses counts, sizes and durations. Results are unbounded, so that callers check their range
 * without overflow.
 */
public final class Numbers {
    /** Parsing takes quadratic time in the number of digits. */
    private static final int MAX_LENGTH = 64;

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

    private static final Pattern SIZE_UNIT = Pattern.compile("([kmgt])i?b?|b|bytes?|");
    private static final Pattern ISO_DURATION = Pattern.compile("P(\\d+[DW])?(?:T(.+))?");

    private Numbers() {}

    /** The text is not the number that was expected; the message is for the user. Stackless. */
    public static final class Malformed extends Exception {
        private static final long serialVersionUID = 1L;

        private Malformed(String text, String problem) {
            super('"' + Tokens.abbreviate(text) + "\" " + problem, null, false, false);
        }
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
        Matcher term = TERM.matcher(token(text));
        if (!term.matches()) {
            throw new Malformed(text, "is not " + SIZE);
        }
        Matcher unit = SIZE_UNIT.matcher(term.group(2).toLowerCase(Locale.ROOT));
        if (!unit.matches()) {
            throw new Malformed(text, "is not " + SIZE + ": unknown unit");
        }
        if (unit.group(1) == null) {
            return whole(term.group(1), text, SIZE);
        }
        BigDecimal factor = BigDecimal.valueOf(1024).pow("kmgt".indexOf(unit.group(1)) + 1);
        BigDecimal bytes = decimal(term.group(1), text, SIZE).multiply(factor);
        return bytes.setScale(0, RoundingMode.UP).toBigInteger();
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
     * Reads a duration in milliseconds: {@code 90} (seconds), {@code 1.5h}, {@code 1h30m}, {@code 5
     * min}, {@code PT30S}.
     */
    public static BigInteger millis(String text) throws Malformed {
        String token = token(text);
        Matcher iso = ISO_DURATION.matcher(token);
        String terms = iso.matches() ? iso.replaceFirst("$1$2").toLowerCase(Locale.ROOT) : token;
        Matcher term = TERM.matcher(terms);
        BigDecimal total = BigDecimal.ZERO;
        long previousUnit = Long.MAX_VALUE;
        int end = 0;
        while (term.find()) {
            long unit = timeUnit(term.group(2), end == 0, text);
            if (unit >= previousUnit || (end > 0 && terms.contains("-"))) {
                throw new Malformed(text, "is not " + DURATION);
            }
            BigDecimal count = decimal(term.group(1), text, DURATION);
            total = total.add(count.multiply(BigDecimal.valueOf(unit)));
            previousUnit = unit;
            end = term.end();
        }
        if (end == 0 || end < terms.length()) {
            throw new Malformed(text, "is not " + DURATION);
        }
        if (hasFraction(total)) {
            throw new Malformed(text, "is not a whole number of milliseconds");
        }
        return total.toBigInteger();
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
        String token = Tokens.unquote(text);
        if (token.length() > MAX_LENGTH) {
            throw new Malformed(
                    text, "exceeds the limit of " + MAX_LENGTH + " characters for a number");
        }
        return token;
    }
}
