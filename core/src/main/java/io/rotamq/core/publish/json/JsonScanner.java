package io.rotamq.core.publish.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.HexFormat;

/**
 * Finds one value in a JSON text, without recursion. It reads no further than that value, and does
 * not validate the values that it skips. Of equal names, the first counts.
 */
public final class JsonScanner {
    /** The worker must end within so many bytes of the payload's start. */
    public static final int MAX_BYTES = 256 << 10;

    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

    private static final String ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";

    private final JsonPath path;
    private byte[] in = new byte[0];
    private int at;
    private int limit;
    private int valueStart;
    private int valueEnd;

    public JsonScanner(JsonPath path) {
        this.path = path;
    }

    /** Whether the payload, which ends with the array, has the worker as a string or a number. */
    public boolean find(byte[] bytes, int from) {
        return find(path.literal, bytes, from)
                || (path.indexed.length > 0 && find(path.indexed, bytes, from));
    }

    private boolean find(JsonPath.Step[] steps, byte[] bytes, int from) {
        in = bytes;
        limit = (int) Math.min(bytes.length, (long) from + MAX_BYTES);
        int mark = Math.min(limit, from + BYTE_ORDER_MARK.length);
        at =
                Arrays.equals(in, from, mark, BYTE_ORDER_MARK, 0, BYTE_ORDER_MARK.length)
                        ? mark
                        : from;
        for (int depth = 0; depth < steps.length; depth++) {
            JsonPath.Step step = steps[depth];
            if (!(take('[') ? enter(step.index(), depth + 1) : enter(step.name(), depth + 1))) {
                return false;
            }
        }
        int first = peek();
        if (first == '"') {
            return string();
        }
        valueStart = at;
        skipLiteral();
        valueEnd = at;
        // A number that reaches the limit may have been cut off.
        return (first == '-' || (first >= '0' && first <= '9')) && at < limit;
    }

    /** Of the value as it is written; of a string, between its quotes. */
    public int start() {
        return valueStart;
    }

    public int end() {
        return valueEnd;
    }

    /** Moves from the first element of an array to another. */
    private boolean enter(int index, int depth) {
        for (int i = 0; i < index; i++) {
            if (!skipValue(depth) || !take(',')) {
                return false;
            }
        }
        return index != JsonPath.NO_INDEX;
    }

    /** Moves from the start of an object to the value of its worker. */
    private boolean enter(byte[] name, int depth) {
        if (!take('{')) {
            return false;
        }
        while (peek() == '"' && string() && take(':')) {
            if (isName(name)) {
                return true;
            }
            if (!skipValue(depth) || !take(',')) {
                return false;
            }
        }
        return false;
    }

    private boolean isName(byte[] name) {
        if (Arrays.equals(in, valueStart, valueEnd, name, 0, name.length)) {
            return true;
        }
        // An escape only ever makes a name longer, and by less than six times.
        int length = valueEnd - valueStart;
        for (int i = 0; length > name.length && length <= 6 * name.length && i < length; i++) {
            if (in[valueStart + i] == '\\') {
                return Arrays.equals(text().getBytes(UTF_8), name);
            }
        }
        return false;
    }

    /** The value that was found, with a string's escapes resolved. */
    public String text() {
        String text = new String(in, valueStart, valueEnd - valueStart, UTF_8);
        return text.indexOf('\\') < 0 ? text : unescaped(text);
    }

    /** An invalid escape becomes U+0000, which no name has. */
    private static String unescaped(String text) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next != '\\' || i + 1 == text.length()) {
                out.append(next);
            } else if (ESCAPES.indexOf(text.charAt(++i)) >= 0) {
                out.append(ESCAPED.charAt(ESCAPES.indexOf(text.charAt(i))));
            } else if (isUnicodeEscape(text, i)) {
                out.append((char) HexFormat.fromHexDigits(text, i + 1, i + 5));
                i += 4;
            } else {
                out.append('\0');
            }
        }
        return out.toString();
    }

    private static boolean isUnicodeEscape(String text, int at) {
        return text.charAt(at) == 'u'
                && at + 5 <= text.length()
                && text.substring(at + 1, at + 5).chars().allMatch(HexFormat::isHexDigit);
    }

    private boolean skipValue(int outerDepth) {
        int depth = outerDepth;
        do {
            int next = peek();
            switch (next) {
                case '"' -> string();
                case '{', '[', '}', ']' -> {
                    depth += next == '{' || next == '[' ? 1 : -1;
                    at++;
                }
                case ',', ':' -> at++;
                default -> skipLiteral();
            }
        } while (depth > outerDepth && depth <= JsonPath.MAX_DEPTH && at < limit);
        return depth == outerDepth;
    }

    private void skipLiteral() {
        while (at < limit && !endsLiteral(in[at])) {
            at++;
        }
    }

    private static boolean endsLiteral(byte next) {
        return switch (next) {
            case ',', ':', '"', '{', '}', '[', ']', ' ', '\t', '\r', '\n' -> true;
            default -> false;
        };
    }

    /** Passes the string that begins here; false if it does not end. */
    private boolean string() {
        valueStart = at + 1;
        int i = valueStart;
        while (i < limit && in[i] != '"') {
            i += in[i] == '\\' ? 2 : 1;
        }
        valueEnd = i;
        at = i + 1;
        return i < limit;
    }

    private boolean take(char expected) {
        boolean found = peek() == expected;
        at += found ? 1 : 0;
        return found;
    }

    /** The next byte that is not white space; -1 at the limit. */
    private int peek() {
        while (at < limit
                && (in[at] == ' ' || in[at] == '\n' || in[at] == '\r' || in[at] == '\t')) {
            at++;
        }
        return at < limit ? in[at] & 0xFF : -1;
    }
}
