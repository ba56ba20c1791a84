package io.rotamq.core.link;

import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Of some series of {@link Identities}, all messages up to one. Owned by one thread. */
final class Horizon {
    /**
     * No message is under way while so many of its series follow; and two series hardly ever come
     * so near.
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

    private static boolean reaches(long mark, long identity) {
        return Long.compareUnsigned(mark - identity, REACH) < 0;
    }

    /** The last message of each series. */
    List<Long> marks() {
        return List.copyOf(marks);
    }

    void clear() {
        marks.clear();
    }
}
