package io.rotamq.core.stream.delay;

import io.rotamq.core.stream.log.RowTable;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The identifier of a delayed message, which is also the key of its row.
 *
 * @param due by the {@link QueueClock}
 * @param sequence the order of arrival
 */
public record DelayedId(long due, long sequence) implements Comparable<DelayedId> {
    public static final DelayedId FIRST = new DelayedId(0, 0);

    private static final Pattern TEXT = Pattern.compile("([0-9a-z]{1,12})-([0-9a-z]{1,12})");

    public static Optional<DelayedId> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? Optional.of(
                        new DelayedId(
                                Long.parseLong(parts.group(1), Character.MAX_RADIX),
                                Long.parseLong(parts.group(2), Character.MAX_RADIX)))
                : Optional.empty();
    }

    static DelayedId of(byte[] key) {
        ByteBuffer fields = ByteBuffer.wrap(key).position(1);
        return new DelayedId(fields.getLong(), fields.getLong());
    }

    byte[] key() {
        return RowTable.DELAYED.key(2 * Long.BYTES).putLong(due).putLong(sequence).array();
    }

    /** The lowest identifier above this one. */
    DelayedId next() {
        return new DelayedId(due, sequence + 1);
    }

    @Override
    public int compareTo(DelayedId other) {
        return due == other.due
                ? Long.compare(sequence, other.sequence)
                : Long.compare(due, other.due);
    }

    @Override
    public String toString() {
        return Long.toString(due, Character.MAX_RADIX)
                + "-"
                + Long.toString(sequence, Character.MAX_RADIX);
    }
}
