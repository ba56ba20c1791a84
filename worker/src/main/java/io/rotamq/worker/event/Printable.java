package io.rotamq.worker.event;

/** Makes a publisher's text safe for a log line or a text column. */
public final class Printable {
    private static final int MAX_LENGTH = 500;

    private Printable() {}

    /** The value's text, truncated, with control characters escaped. */
    public static String of(Object value) {
        StringBuilder text = new StringBuilder();
        value.toString()
                .codePoints()
                .limit(MAX_LENGTH)
                .forEach(
                        c -> {
                            if (isPrintable(c)) {
                                text.appendCodePoint(c);
                            } else {
                                text.append(String.format("\\u%04x", c));
                            }
                        });
        return text.toString();
    }

    static boolean isPrintable(int codePoint) {
        return !Character.isISOControl(codePoint)
                && (codePoint < Character.MIN_SURROGATE || codePoint > Character.MAX_SURROGATE);
    }
}
