package io.rotamq.durability;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * What publishers were told is safe, how often who received what, and what came in a wrong order.
 * Safe for all threads.
 */
final class Ledger {
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Map<String, Map<String, Integer>> received = new ConcurrentHashMap<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();

    void acknowledged(String message) {
        acknowledged.add(message);
    }

    /**
     * Somebody received it.
     *
     * @param receiver a session, or a group as a whole
     */
    void received(String receiver, String message) {
        received.computeIfAbsent(receiver, name -> new ConcurrentHashMap<>())
                .merge(message, 1, Integer::sum);
    }

    /** Something that must not be. */
    void fault(String what) {
        faults.add(what);
    }

    List<String> faults() {
        return List.copyOf(faults);
    }

    int acknowledged() {
        return acknowledged.size();
    }

    /** Whether all that was acknowledged came. */
    boolean isComplete(String receiver) {
        return received.getOrDefault(receiver, Map.of()).keySet().containsAll(acknowledged);
    }

    /** What was acknowledged and did not come. */
    Set<String> missing(String receiver) {
        Set<String> missing = new TreeSet<>(acknowledged);
        missing.removeAll(received.getOrDefault(receiver, Map.of()).keySet());
        return missing;
    }

    /** QoS 2 messages that came more than once. */
    Map<String, Integer> doubled(String receiver) {
        Map<String, Integer> doubled = new HashMap<>(received.getOrDefault(receiver, Map.of()));
        doubled.entrySet().removeIf(each -> !each.getKey().startsWith("2/") || each.getValue() < 2);
        return doubled;
    }

    /** QoS 1 messages that came more than once, as they may. */
    long repeated(String receiver) {
        return received.getOrDefault(receiver, Map.of()).entrySet().stream()
                .filter(each -> each.getKey().startsWith("1/") && each.getValue() > 1)
                .count();
    }
}
