package io.rotamq.core.stream.failure;

import io.rotamq.core.stream.log.OffsetSet;
import java.util.TreeMap;

/** The failing jobs whose first failure was less than a minute ago, to the second. */
final class RecentFailures {
    private static final long SECONDS = 60;

    final OffsetSet offsets = new OffsetSet();

    private final TreeMap<Long, OffsetSet> bySecond = new TreeMap<>();

    /** The offset must not have been added before. */
    void add(long offset, long since, long now) {
        if (since / 1_000 > now / 1_000 - SECONDS) {
            offsets.add(offset);
            bySecond.computeIfAbsent(Math.min(since, now) / 1_000, _ -> new OffsetSet())
                    .add(offset);
        }
    }

    void removeOld(long now) {
        while (!bySecond.isEmpty() && bySecond.firstKey() <= now / 1_000 - SECONDS) {
            OffsetSet old = bySecond.pollFirstEntry().getValue();
            for (long each = old.ceiling(0, -1); each >= 0; each = old.ceiling(each + 1, -1)) {
                offsets.remove(each);
            }
        }
    }
}
