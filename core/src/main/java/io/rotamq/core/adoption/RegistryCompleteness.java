package io.rotamq.core.adoption;

import io.rotamq.core.registry.RecordFields;
import io.rotamq.core.registry.Registry;
import io.rotamq.core.registry.RegistryAnnouncer;
import io.rotamq.core.registry.RegistryKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether the registry describes every replicated store. After it has lost its data, a
 * missing route or owner record proves nothing until the store's node, or its adopter, has written
 * them all back. So each then writes a marker, which stays for as long as the registry keeps its
 * data. Which nodes have stores is known from the disks. Any thread; internal.
 */
public final class RegistryCompleteness {

    /** How much of a store the registry describes, in ascending order. */
    public enum Level {
        INCOMPLETE,
        /** All but the sessions whose migration was interrupted, which another node may hold. */
        IN_DOUBT,
        COMPLETE
    }

    private final String self;
    private final Registry registry;
    private final Map<String, Level> markers = new HashMap<>();

    /** Nodes of releases that write no marker. */
    private final Set<String> exempt = new HashSet<>();

    private @Nullable Supplier<Set<String>> statefulNodes;
    private boolean writing;

    public RegistryCompleteness(String self, Registry registry) {
        this.self = self;
        this.registry = registry;
    }

    /** Sets the nodes whose stores may hold sessions; before the node joins. */
    public synchronized void expect(Supplier<Set<String>> nodes) {
        statefulNodes = nodes;
    }

    /** Whether this node knows which stores to expect, and writes a marker itself. */
    public synchronized boolean isEnabled() {
        return statefulNodes != null;
    }

    /** Replaces all that was known; true if this node's marker has disappeared. */
    public synchronized boolean snapshot(List<Registry.Entry> entries) {
        boolean marked = markers.containsKey(self);
        markers.clear();
        exempt.clear();
        entries.forEach(this::written);
        return marked && !markers.containsKey(self);
    }

    public synchronized void changed(Registry.Change change) {
        if (change instanceof Registry.Change.Written(Registry.Entry entry)) {
            written(entry);
        }
    }

    private void written(Registry.Entry entry) {
        switch (statefulNodes == null ? null : RegistryKey.parse(entry.key())) {
            case RegistryKey.OfMarker(String node) ->
                    markers.put(
                            node,
                            RecordFields.parse(entry.value()).number("in-doubt", 0) == 0
                                    ? Level.COMPLETE
                                    : Level.IN_DOUBT);
            case RegistryKey.OfStore(String node)
                    when RecordFields.parse(entry.value())
                                    .number(RegistryAnnouncer.WRITES_MARKER, 0)
                            == 0 ->
                    exempt.add(node);
            case null, default -> {}
        }
    }

    /** The other nodes whose stores are described less completely than this, sorted. */
    public synchronized List<String> below(Level level) {
        return statefulNodes == null
                ? List.of()
                : statefulNodes.get().stream()
                        .filter(
                                node ->
                                        !node.equals(self)
                                                && !exempt.contains(node)
                                                && levelOf(node).compareTo(level) < 0)
                        .sorted()
                        .toList();
    }

    private Level levelOf(String node) {
        return markers.getOrDefault(node, Level.INCOMPLETE);
    }

    /** What the registry's marker says of this node. */
    public synchronized Level own() {
        return levelOf(self);
    }

    /** Tries to raise this node's marker; repeat it until {@link #own} shows the level. */
    public void mark(Level level) {
        synchronized (this) {
            if (writing || own().compareTo(level) >= 0) {
                return;
            }
            writing = true;
        }
        String value =
                new RecordFields().with("in-doubt", level == Level.IN_DOUBT ? 1 : 0).toString();
        registry.write(
                Registry.Write.put(new RegistryKey.OfMarker(self).text(), value, false),
                new Registry.Answer() {
                    @Override
                    public void written(long revision) {
                        answered();
                    }

                    @Override
                    public void conflicted(Registry.@Nullable Entry present) {
                        answered();
                    }

                    @Override
                    public void failed(String reason) {
                        answered();
                    }
                });
    }

    private synchronized void answered() {
        writing = false;
    }
}
