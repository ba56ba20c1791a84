package io.rotamq.core.job.failure;

import io.rotamq.core.stream.log.SparseOffsets;
import java.util.TreeMap;

/** The failing jobs whose first failure was less than a minute ago, to the second. */
final class RecentFailures {
    private static final long SECONDS = 60;

    final SparseOffsets offsets = new SparseOffsets();

    private final TreeMap<Long, SparseOffsets> bySecond = new TreeMap<>();

    void add(long offset, long since, long now) {
        if (since / 1_000 > now / 1_000 - SECONDS) {
            offsets.add(offset);
            bySecond.computeIfAbsent(Math.min(since, now) / 1_000, _ -> new SparseOffsets())
                    .add(offset);
        }
    }

    /** The lowest of these offsets that is not recent; -1 if all are. */
    long firstOlder(SparseOffsets failing) {
        long at = failing.ceiling(0, -1);
        while (at >= 0) {
            long base = at & -Long.SIZE;
            long older = failing.word(base) & ~offsets.word(base);
            if (older != 0) {
                return base + Long.numberOfTrailingZeros(older);
            }
            at = failing.ceiling(base + Long.SIZE, -1);
        }
        return -1;
    }

    void removeOld(long now) {
        while (!bySecond.isEmpty() && bySecond.firstKey() <= now / 1_000 - SECONDS) {
            SparseOffsets old = bySecond.pollFirstEntry().getValue();
            for (long each = old.ceiling(0, -1); each >= 0; each = old.ceiling(each + 1, -1)) {
                offsets.remove(each);
            }
        }
    }
}
