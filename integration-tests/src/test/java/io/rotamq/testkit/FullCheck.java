package io.rotamq.testkit;

import java.util.List;
import java.util.stream.Stream;

/** What {@code ./check --full} adds to a test that the short run runs too. */
public final class FullCheck {
    public static final boolean IS_ON = Boolean.getBoolean("rotamq.full");

    private FullCheck() {}

    /** The arguments of a test: its representative ones, and the others in the full check. */
    public static <T> List<T> widen(List<T> representative, List<T> others) {
        return IS_ON
                ? Stream.concat(representative.stream(), others.stream()).toList()
                : representative;
    }
}
