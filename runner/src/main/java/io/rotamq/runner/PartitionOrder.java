package io.rotamq.runner;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Keeps jobs from overtaking one that the broker retries, in groups that send several jobs of a
 * partition at a time. Its successors go back to the broker too, also those that are still on their
 * way. Belongs to one connection, and is used on the event loop only.
 *
 * <p>The broker does not say when it gives a job up. But it sends the lowest offset first, so a job
 * that comes again shows that those which went back before it, and have not come, are finished.
 */
final class PartitionOrder {
    /** The broker sends nothing new during a delay, so the returns catch up with its deliveries. */
    static final Duration RETURN_DELAY = Duration.ofMillis(100);

    /** By partition and offset, the jobs that have gone back, with their place in that order. */
    private final Map<Integer, NavigableMap<Long, Long>> returned = new HashMap<>();

    private long returns;

    void returned(int partition, long offset) {
        returned.computeIfAbsent(partition, _ -> new TreeMap<>()).put(offset, ++returns);
    }

    /** Whether a delivery may run; if not, it must go back. */
    boolean admits(int partition, long offset) {
        NavigableMap<Long, Long> awaited = returned.isEmpty() ? null : returned.get(partition);
        if (awaited == null) {
            return true;
        }
        Long place = awaited.remove(offset);
        Map<Long, Long> earlier = awaited.headMap(offset);
        if (place != null) {
            earlier.values().removeIf(each -> each < place);
        }
        if (awaited.isEmpty()) {
            returned.remove(partition);
        }
        return earlier.isEmpty();
    }
}
