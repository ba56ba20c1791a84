package io.rotamq.core.stream.log;

import io.rotamq.core.stream.model.RecordRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The records to remove from a stream that exceeds a limit: acknowledged ones first, then the
 * oldest, across all partitions.
 *
 * <p>Ranges are ranked by their oldest record, so the plan may overrate what comes before its last
 * range, and never underrates it. A removal that it calls certain is therefore right whatever the
 * other ranges hold, and each node of a cluster can act on its own plan. An uncertain range must be
 * split first.
 */
final class RemovalPlan {
    /** Records whose ages differ by less than one part in so many count as equally old. */
    private static final int AGE_PRECISION = 100;

    private static final Comparator<RecordRange> ORDER =
            Comparator.comparing((RecordRange range) -> !range.acknowledged())
                    .thenComparingLong(range -> range.times().min())
                    .thenComparingInt(RecordRange::partition)
                    .thenComparingLong(RecordRange::offset);

    private RemovalPlan() {}

    /**
     * What to remove of one range.
     *
     * @param offset the records before it go
     * @param position so do those that begin before this byte position
     */
    record Removal(RecordRange range, long offset, long position, boolean certain) {}

    /** In order of removal; empty if the limit is 0 or not exceeded. */
    static List<Removal> forMessages(List<RecordRange> ranges, long limit, long now) {
        return plan(
                ranges,
                RecordRange::messages,
                limit,
                now,
                (range, count, certain) -> new Removal(range, range.offset() + count, 0, certain));
    }

    static List<Removal> forBytes(List<RecordRange> ranges, long limit, long now) {
        return plan(
                ranges,
                RecordRange::bytes,
                limit,
                now,
                (range, bytes, certain) ->
                        bytes == range.bytes()
                                ? new Removal(range, range.end(), 0, certain)
                                : new Removal(
                                        range, range.offset(), range.position() + bytes, certain));
    }

    private interface Cut {
        Removal of(RecordRange range, long amount, boolean certain);
    }

    private static List<Removal> plan(
            List<RecordRange> ranges,
            ToLongFunction<RecordRange> size,
            long limit,
            long now,
            Cut cut) {
        long excess = ranges.stream().mapToLong(size).sum() - limit;
        if (limit == 0 || excess <= 0) {
            return List.of();
        }
        List<RecordRange> sorted = ranges.stream().sorted(ORDER).toList();
        int lastIndex = 0;
        while (size.applyAsLong(sorted.get(lastIndex)) < excess) {
            excess -= size.applyAsLong(sorted.get(lastIndex++));
        }
        RecordRange last = sorted.get(lastIndex);
        List<Removal> removals = new ArrayList<>();
        for (RecordRange range : sorted.subList(0, lastIndex)) {
            removals.add(
                    cut.of(
                            range,
                            size.applyAsLong(range),
                            precedes(range, last) || isOfOneAge(range, now)));
        }
        removals.add(cut.of(last, excess, isOfOneAge(last, now)));
        return List.copyOf(removals);
    }

    private static boolean precedes(RecordRange range, RecordRange later) {
        return range.acknowledged() != later.acknowledged()
                || range.times().max() <= later.times().min();
    }

    private static boolean isOfOneAge(RecordRange range, long now) {
        RecordRange.Times times = range.times();
        return times.max() - times.min() <= Math.max(0, now - times.max()) / AGE_PRECISION;
    }
}
