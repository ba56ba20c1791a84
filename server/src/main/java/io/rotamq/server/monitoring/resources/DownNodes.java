package io.rotamq.server.monitoring.resources;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Remembers when each other node was last reachable, since etcd forgets a dead node within seconds.
 * Thread-safe.
 */
public final class DownNodes {
    /** How long a crashed node is missed although nothing says that it should run. */
    static final Duration REMEMBERED = Duration.ofHours(1);

    private final Map<String, Seen> nodes = new HashMap<>();
    private final Predicate<String> hasLeft;

    /** {@code since} is null if the node has not been reachable since this one started. */
    public record Down(String node, @Nullable String since) {}

    private static final class Seen {
        @Nullable Instant reachable;
        Instant registered = Instant.EPOCH;
    }

    /**
     * @param hasLeft whether a node announced its stop. The link cannot tell, since a silent node
     *     may lose its lease before its link is down
     */
    DownNodes(Predicate<String> hasLeft) {
        this.hasLeft = hasLeft;
    }

    /** Takes whether each node in etcd is reachable. */
    synchronized void sample(Map<String, Boolean> registered, Instant now) {
        registered.forEach((name, reachable) -> {
            Seen seen = nodes.computeIfAbsent(name, _ -> new Seen());
            seen.registered = now;
            seen.reachable = reachable ? now : seen.reachable;
        });
    }

    /**
     * The nodes that should run and are not reachable, by name.
     *
     * @param expected those that are listed as peers or hold replicas
     * @param removed those that an operator has removed
     */
    synchronized List<Down> find(
            Map<String, Boolean> registered,
            Collection<String> expected,
            Collection<String> removed,
            Instant now) {
        Set<String> names = new TreeSet<>(expected);
        names.addAll(registered.keySet());
        nodes.entrySet()
                .removeIf(each ->
                        !names.contains(each.getKey())
                                && each.getValue().registered.plus(REMEMBERED).isBefore(now));
        nodes.keySet().stream().filter(hasLeft.negate()).forEach(names::add);
        return names.stream()
                .filter(name -> !registered.getOrDefault(name, false) && !removed.contains(name))
                .map(name -> new Down(name, since(nodes.get(name))))
                .toList();
    }

    private static @Nullable String since(@Nullable Seen seen) {
        return seen == null || seen.reachable == null
                ? null
                : Instant.ofEpochSecond(seen.reachable.getEpochSecond()).toString();
    }
}
