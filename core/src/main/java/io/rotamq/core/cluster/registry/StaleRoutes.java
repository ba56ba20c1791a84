package io.rotamq.core.cluster.registry;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Non-shared routes that vanished from the registry although their node did not remove them. They
 * stay in use for a grace period, so that messages are queued as for an unreachable peer: delivered
 * if the node has only lost its lease, and otherwise counted. Guarded by its user.
 */
public final class StaleRoutes {
    private static final long NOT_STARTED = Long.MAX_VALUE;

    private final long grace;
    private final Map<RegistryKey.OfRoute, Long> deadlines = new LinkedHashMap<>();

    public StaleRoutes(long grace) {
        this.grace = grace;
    }

    public boolean isEmpty() {
        return deadlines.isEmpty();
    }

    public void add(RegistryKey.OfRoute route) {
        deadlines.putIfAbsent(route, NOT_STARTED);
    }

    public void remove(RegistryKey.OfRoute route) {
        deadlines.remove(route);
    }

    public List<RegistryKey.OfRoute> removeAll() {
        List<RegistryKey.OfRoute> all = List.copyOf(deadlines.keySet());
        deadlines.clear();
        return all;
    }

    /** A grace period starts at the first call after {@link #add}, whose thread has no clock. */
    public List<RegistryKey.OfRoute> removeExpired(long now) {
        deadlines.replaceAll(
                (_, deadline) -> deadline == NOT_STARTED ? Long.valueOf(now + grace) : deadline);
        List<RegistryKey.OfRoute> expired =
                deadlines.entrySet().stream()
                        .filter(each -> each.getValue() <= now)
                        .map(Map.Entry::getKey)
                        .toList();
        expired.forEach(deadlines::remove);
        return expired;
    }
}
