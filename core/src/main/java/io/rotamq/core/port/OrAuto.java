package io.rotamq.core.port;

/**
 * A queue's limit or overflow policy, which is either a value or {@code auto}. A value always
 * holds, also if it equals the one that {@code auto} starts from.
 */
public record OrAuto<T>(T value, boolean isAuto) {
    public static final String AUTO = "auto";

    public static <T> OrAuto<T> auto(T value) {
        return new OrAuto<>(value, true);
    }

    public static <T> OrAuto<T> fixed(T value) {
        return new OrAuto<>(value, false);
    }

    /** Whether this limit holds although the queue has room to grow. */
    public boolean holdsUnder(OrAuto<?> overflowPolicy) {
        return !isAuto || !overflowPolicy.isAuto;
    }
}
