package io.rotamq.core.store;

import io.rotamq.core.port.StoreException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link SessionSnapshot} says about paged messages, which follow their session in batches.
 *
 * @param ahead in a manifest, how many of the snapshot's deliveries precede the segments
 * @param segments in a manifest, those to await, in order; in a batch, the one that it continues
 */
public record PageTransfer(Type type, int ahead, List<Cursor> segments) {
    /** The ordinals are sent, so the order must never change. */
    public enum Type {
        MANIFEST,
        /** Messages of a segment that a manifest announced; none ends the segment. */
        BATCH,
        /** The same, but the receiver may never have had the manifest. */
        UNANNOUNCED_BATCH
    }

    /**
     * A segment, and the ordinal of its next message.
     *
     * @param inherited see {@link SegmentRecord.Extent#inherited}
     */
    public record Cursor(long token, long ordinal, boolean inherited) {}

    @SuppressWarnings("EnumOrdinal") // its order is part of the format
    List<Long> numbers() {
        List<Long> numbers = new ArrayList<>(List.of((long) type.ordinal(), (long) ahead));
        for (Cursor segment : segments) {
            numbers.add(segment.token());
            numbers.add(segment.ordinal());
            numbers.add(segment.inherited() ? 1L : 0L);
        }
        return numbers;
    }

    /** Null if there are no numbers. */
    static @Nullable PageTransfer of(List<Long> numbers) {
        if (numbers.isEmpty()) {
            return null;
        }
        long type = numbers.getFirst();
        if (numbers.size() < 5
                || numbers.size() % 3 != 2
                || type < 0
                || type >= Type.values().length) {
            throw new StoreException("the pages of a session snapshot are damaged");
        }
        List<Cursor> segments = new ArrayList<>();
        for (int i = 2; i < numbers.size(); i += 3) {
            segments.add(new Cursor(numbers.get(i), numbers.get(i + 1), numbers.get(i + 2) != 0));
        }
        return new PageTransfer(Type.values()[(int) type], numbers.get(1).intValue(), segments);
    }
}
