package io.rotamq.core.cluster;

import io.rotamq.core.registry.Keys;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Plain routes that vanished from the registry although their node did not remove them. They stay
 * in use for a grace period, so that messages are queued as for an unreachable peer: delivered if
 * the node has only lost its lease, and otherwise counted. Guarded by the monitor of {@link Index}.
 */
final class StaleRoutes {
    private static final long NOT_STARTED = Long.MAX_VALUE;

    private final long grace;
    private final Map<Keys.OfRoute, Long> deadlines = new LinkedHashMap<>();

    StaleRoutes(long grace) {
        this.grace = grace;
    }

    boolean isEmpty() {
        return deadlines.isEmpty();
    }

    void add(Keys.OfRoute route) {
        deadlines.putIfAbsent(route, NOT_STARTED);
    }

    void remove(Keys.OfRoute route) {
        deadlines.remove(route);
    }

    List<Keys.OfRoute> removeAll() {
        List<Keys.OfRoute> all = List.copyOf(deadlines.keySet());
        deadlines.clear();
        return all;
    }

    /** A grace period starts at the first call after {@link #add}, whose thread has no clock. */
    List<Keys.OfRoute> removeExpired(long now) {
        deadlines.replaceAll(
                (_, deadline) -> deadline == NOT_STARTED ? Long.valueOf(now + grace) : deadline);
        List<Keys.OfRoute> expired =
                deadlines.entrySet().stream()
                        .filter(each -> each.getValue() <= now)
                        .map(Map.Entry::getKey)
                        .toList();
        expired.forEach(deadlines::remove);
        return expired;
    }
}
