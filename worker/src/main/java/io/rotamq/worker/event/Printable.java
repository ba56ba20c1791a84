package io.rotamq.worker.event;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Makes a publisher's text safe for a log line or a text column. */
public final class Printable {
    private static final int MAX_LENGTH = 500;
    private static final int MAX_CAUSES = 4;

    /** Ends a cycle of causes. */
    private static final int MAX_DEPTH = 32;

    private Printable() {}

    /** The value's text, truncated, with control characters escaped. */
    public static String of(Object value) {
        return cut(value, MAX_LENGTH);
    }

    /** An error and its causes, outermost first. They share the length, so the innermost shows. */
    public static String withCauses(Throwable error) {
        List<Throwable> chain =
                new ArrayList<>(
                        Stream.iterate(error, Objects::nonNull, Throwable::getCause)
                                .limit(MAX_DEPTH)
                                .distinct()
                                .toList());
        if (chain.size() > MAX_CAUSES) {
            chain.subList(MAX_CAUSES - 1, chain.size() - 1).clear();
        }
        List<String> parts = new ArrayList<>();
        for (Throwable each : chain) {
            String part = cut(each, MAX_LENGTH / chain.size());
            // A wrapper often repeats its cause's text.
            if (parts.isEmpty() || !parts.getLast().contains(part)) {
                parts.add(part);
            }
        }
        return String.join("; caused by: ", parts);
    }

    private static String cut(Object value, int length) {
        StringBuilder text = new StringBuilder();
        value.toString()
                .codePoints()
                .limit(length)
                .forEach(c -> {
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
