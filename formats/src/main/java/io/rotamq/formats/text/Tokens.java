package io.rotamq.formats.text;

import java.util.Locale;
import java.util.Optional;

/** Normalises keywords and other short values, so that their usual spellings compare equal. */
public final class Tokens {
    private static final String QUOTES = "\"'‘’“”„";
    private static final int MAX_SHOWN = 100;

    private Tokens() {}

    /** Like {@link String#strip}, but also removes no-break and zero-width spaces. */
    public static String strip(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isSpace(text.charAt(start))) {
            start++;
        }
        while (start < end && isSpace(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    /** Strips spaces and a pair of quotes, which an env file or a word processor leaves in. */
    public static String unquote(String text) {
        String token = strip(text);
        int last = token.length() - 1;
        boolean quoted = last > 0 && isQuote(token.charAt(0)) && isQuote(token.charAt(last));
        return quoted ? strip(token.substring(1, last)) : token;
    }

    /** One form for {@code Round-Robin}, {@code round_robin} and {@code roundRobin}. */
    public static String fold(String keyword) {
        StringBuilder folded = new StringBuilder();
        unquote(keyword)
                .toLowerCase(Locale.ROOT)
                .chars()
                .filter(c -> !isSeparator((char) c))
                .forEach(c -> folded.append((char) c));
        return folded.toString();
    }

    /** Reads true/false, yes/no, on/off or 1/0, in any case. */
    public static Optional<Boolean> bool(String text) {
        return switch (unquote(text).toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "1" -> Optional.of(true);
            case "false", "no", "off", "0" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    /** Shortens input for an error message. */
    public static String abbreviate(String text) {
        return text.length() <= MAX_SHOWN ? text : text.substring(0, MAX_SHOWN) + "...";
    }

    private static boolean isQuote(char c) {
        return QUOTES.indexOf(c) >= 0;
    }

    private static boolean isSeparator(char c) {
        return c == '_' || Character.getType(c) == Character.DASH_PUNCTUATION || isSpace(c);
    }

    private static boolean isSpace(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == 0x200B || c == 0xFEFF;
    }
}
