package io.rotamq.core.job.deadletter.queue;

import java.util.Locale;
import java.util.Set;

/**
 * The dead letters whose errors differ only in numbers. Times are in milliseconds since 1970.
 *
 * @param example the error of one of them
 */
public record DeadLetterCause(String cause, String example, long count, long first, long last) {
    /** The number after such a word tells errors apart, as in "exit status 2" and "HTTP 503". */
    private static final Set<String> BEFORE_CODE = Set.of("status", "http", "code", "sqlstate");

    /** The error with {@code #} for each word that has a digit, such as an id or a time. */
    public static String of(String error) {
        StringBuilder cause = new StringBuilder(error.length());
        int previous = 0;
        int previousEnd = 0;
        for (int start = 0; start < error.length(); ) {
            int end = start;
            boolean digit = false;
            for (; end < error.length() && continuesWord(error, start, end); end++) {
                digit |= error.charAt(end) >= '0' && error.charAt(end) <= '9';
            }
            if (end == start) {
                cause.append(error.charAt(start++));
                continue;
            }
            if (digit
                    && !BEFORE_CODE.contains(
                            error.substring(previous, previousEnd).toLowerCase(Locale.ROOT))) {
                cause.append('#');
            } else {
                cause.append(error, start, end);
            }
            previous = start;
            previousEnd = end;
            start = end;
        }
        return cause.toString();
    }

    /** A hyphen joins the parts of a UUID, some of which may have no digit. */
    private static boolean continuesWord(String text, int start, int at) {
        char next = text.charAt(at);
        return (next < 0x80 && Character.isLetterOrDigit(next)) || (next == '-' && at > start);
    }

    public DeadLetterCause plus(DeadLetterCause other) {
        return new DeadLetterCause(
                cause,
                other.last > last ? other.example : example,
                count + other.count,
                Math.min(first, other.first),
                Math.max(last, other.last));
    }
}
