package io.rotamq.core.cluster.migration.snapshot;

import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** The highest message identity seen of each shard's sequence. Owned by one thread. */
final class HighWaterMarks {
    /**
     * No message stays in flight while this many of its sequence follow, and two sequences are very
     * unlikely to be this close.
     */
    private static final long REACH = 1L << 28;

    private final NavigableSet<Long> marks = new TreeSet<>();

    void extend(long latest) {
        if (!covers(latest)) {
            Long before = marks.lower(latest);
            if (before != null && reaches(latest, before)) {
                marks.remove(before);
            }
            marks.add(latest);
        }
    }

    boolean covers(long identity) {
        Long mark = marks.isEmpty() ? null : marks.ceiling(identity);
        return mark != null && reaches(mark, identity);
    }

    /** Whether a message is of the mark's sequence, and not later than it. */
    static boolean reaches(long mark, long identity) {
        return Long.compareUnsigned(mark - identity, REACH) < 0;
    }

    /** The last message of each sequence. */
    List<Long> marks() {
        return List.copyOf(marks);
    }

    void clear() {
        marks.clear();
    }
}
