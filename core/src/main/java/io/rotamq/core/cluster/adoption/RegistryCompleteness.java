package io.rotamq.core.cluster.adoption;

import io.rotamq.core.cluster.registry.RecordFields;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.RegistryKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether the registry describes every store. After it has lost its data, a missing route or
 * owner record proves nothing until the store's node, or its adopter, has written them all back. So
 * each then writes a marker, which stays for as long as the registry keeps its data. Which nodes
 * have stores is known from the disks. Any thread; internal.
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
    private final Supplier<Set<String>> knownNodes;
    private final Map<String, Level> markers = new HashMap<>();

    private Supplier<Set<String>> replicatedNodes = Set::of;
    private boolean writing;

    /**
     * @param knownNodes those that this node's own store names
     */
    public RegistryCompleteness(String self, Registry registry, Supplier<Set<String>> knownNodes) {
        this.knownNodes = knownNodes;
        this.self = self;
        this.registry = registry;
    }

    /** Sets the nodes whose replicated stores may hold sessions; before the node joins. */
    public synchronized void expect(Supplier<Set<String>> nodes) {
        replicatedNodes = nodes;
    }

    /** Replaces all that was known; true if this node's marker has disappeared. */
    public synchronized boolean snapshot(List<Registry.Entry> entries) {
        boolean marked = markers.containsKey(self);
        markers.clear();

        entries.forEach(this::written);
        return marked && !markers.containsKey(self);
    }

    public synchronized void changed(Registry.Change change) {
        if (change instanceof Registry.Change.Written(Registry.Entry entry)) {
            written(entry);
        }
    }

    private void written(Registry.Entry entry) {
        if (RegistryKey.parse(entry.key()) instanceof RegistryKey.OfMarker(String node)) {
            boolean complete = RecordFields.parse(entry.value()).number("in-doubt", 0) == 0;
            markers.put(node, complete ? Level.COMPLETE : Level.IN_DOUBT);
        }
    }

    /** The other nodes whose stores are described less completely than this, sorted. */
    public synchronized List<String> below(Level level) {
        return Stream.concat(replicatedNodes.get().stream(), knownNodes.get().stream())
                .filter(node -> !node.equals(self) && levelOf(node).compareTo(level) < 0)
                .distinct()
                .sorted()
                .toList();
    }

    /** The nodes whose records are all in the registry. */
    public synchronized Set<String> described() {
        return markers.keySet().stream()
                .filter(node -> levelOf(node) == Level.COMPLETE)
                .collect(Collectors.toSet());
    }

    /** The write that sets a node's marker. */
    static Registry.Write marker(String node, Level level) {
        String value =
                new RecordFields().with("in-doubt", level == Level.IN_DOUBT ? 1 : 0).toString();
        return Registry.Write.put(new RegistryKey.OfMarker(node).text(), value, false);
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
        registry.write(
                marker(self, level),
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
