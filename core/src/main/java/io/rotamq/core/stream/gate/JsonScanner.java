package io.rotamq.core.stream.gate;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.stream.model.FieldSource;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * Finds one member of a JSON object in a single pass, without recursion. It reads no further than
 * that member, and does not validate the values that it skips. Of equal names, the first counts.
 */
final class JsonScanner {
    /** The member must end within so many bytes of the payload's start. */
    static final int MAX_BYTES = 256 << 10;

    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

    private final byte[][] path;
    private byte[] in = new byte[0];
    private int at;
    private int limit;
    private int valueStart;
    private int valueEnd;

    JsonScanner(List<String> path) {
        this.path = path.stream().map(name -> name.getBytes(UTF_8)).toArray(byte[][]::new);
    }

    /** Whether the payload, which ends with the array, has the member as a string or a number. */
    boolean find(byte[] bytes, int from) {
        in = bytes;
        limit = (int) Math.min(bytes.length, (long) from + MAX_BYTES);
        int mark = Math.min(limit, from + BYTE_ORDER_MARK.length);
        at =
                Arrays.equals(in, from, mark, BYTE_ORDER_MARK, 0, BYTE_ORDER_MARK.length)
                        ? mark
                        : from;
        for (int depth = 0; depth < path.length; depth++) {
            if (!enter(path[depth], depth + 1)) {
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
    int start() {
        return valueStart;
    }

    int end() {
        return valueEnd;
    }

    /** Moves from the start of an object to the value of its member. */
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
                return Arrays.equals(unescaped(new String(in, valueStart, length, UTF_8)), name);
            }
        }
        return false;
    }

    /** A name has no control characters, so their escapes need not be told apart. */
    private static byte[] unescaped(String text) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next != '\\') {
                out.append(next);
            } else if ("\"\\/".indexOf(text.charAt(++i)) >= 0) {
                out.append(text.charAt(i));
            } else if (text.substring(i, Math.min(text.length(), i + 5))
                    .matches("u\\p{XDigit}{4}")) {
                out.append((char) HexFormat.fromHexDigits(text, i + 1, i + 5));
                i += 4;
            } else {
                out.append('\0');
            }
        }
        return out.toString().getBytes(UTF_8);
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
        } while (depth > outerDepth && depth <= FieldSource.MAX_JSON_DEPTH && at < limit);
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
