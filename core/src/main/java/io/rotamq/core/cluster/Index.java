package io.rotamq.core.cluster;

import io.rotamq.core.registry.Keys;
import io.rotamq.core.registry.MemberRecord;
import io.rotamq.core.registry.NodeRecord;
import io.rotamq.core.registry.Registry.Change;
import io.rotamq.core.registry.Registry.Entry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the registry says of the other nodes, and what follows from it: who is there, their routes,
 * their members. Fed by the registry's thread; everything under the monitor, in which the routes
 * and groups of the node are changed but nothing is waited for. What belongs to a node that is not
 * there is kept in mind only.
 */
final class Index {
    private static final Comparator<Entry> BY_AGE =
            Comparator.comparingLong(Entry::created).thenComparing(Entry::key);

    private final String self;
    private final Peers peers;
    private final Neighbours neighbours;
    private final Map<String, Entry> entries = new HashMap<>();

    Index(String self, Peers peers, Neighbours neighbours) {
        this.self = self;
        this.peers = peers;
        this.neighbours = neighbours;
    }

    /** The node that a key belongs to; null if it belongs to none, or to nobody's members. */
    static @Nullable String node(@Nullable Keys key) {
        return switch (key) {
            case Keys.OfNode(String node) -> node;
            case Keys.OfRoute(String node, String _) -> node;
            case Keys.OfMember(String node, String _, String _) -> node;
            case null, default -> null;
        };
    }

    synchronized int size() {
        return entries.size();
    }

    /** All there is: replaces what was known. */
    synchronized void snapshot(Collection<Entry> all) {
        Map<String, Entry> now = new HashMap<>();
        for (Entry entry : all) {
            if (isOfOthers(entry.key())) {
                now.put(entry.key(), entry);
            }
        }
        for (String key : List.copyOf(entries.keySet())) {
            if (!now.containsKey(key)) {
                removed(key);
            }
        }
        List<Entry> sorted = new ArrayList<>(now.values());
        sorted.sort(BY_AGE);
        for (Entry entry : sorted) {
            if (!entry.equals(entries.get(entry.key()))) {
                written(entry);
            }
        }
    }

    private boolean isOfOthers(String key) {
        String node = node(Keys.parse(key));
        return node != null && !node.equals(self);
    }

    /** Changes in order; those of one revision in that of their keys, so that all nodes agree. */
    synchronized void changed(List<Change> changes) {
        List<Entry> written = new ArrayList<>();
        for (Change change : changes) {
            if (!isOfOthers(change.key())) {
                continue;
            }
            switch (change) {
                case Change.Written(Entry entry) -> written.add(entry);
                case Change.Removed(String key) -> {
                    apply(written);
                    removed(key);
                }
            }
        }
        apply(written);
    }

    private void apply(List<Entry> written) {
        written.sort(Comparator.comparingLong(Entry::revision).thenComparing(Entry::key));
        written.forEach(this::written);
        written.clear();
    }

    private void written(Entry entry) {
        entries.put(entry.key(), entry);
        Keys key = Objects.requireNonNull(Keys.parse(entry.key()));
        Peer peer = peers.get(Objects.requireNonNull(node(key)));
        if (key instanceof Keys.OfNode) {
            if (neighbours.comes(peer, NodeRecord.parse(entry.value()))) {
                applyAll(peer);
            }
        } else {
            apply(entry);
        }
    }

    private void apply(Entry entry) {
        switch (Keys.parse(entry.key())) {
            case Keys.OfRoute(String node, String filter) ->
                    neighbours.route(peers.get(node), filter);
            case Keys.OfMember(String node, String group, String clientId) -> {
                MemberRecord record = MemberRecord.parse(entry.value());
                neighbours.member(peers.get(node), group, clientId, entry, record);
            }
            case null, default -> {}
        }
    }

    private void applyAll(Peer peer) {
        entries.values().stream()
                .filter(entry -> peer.name().equals(node(Keys.parse(entry.key()))))
                .sorted(BY_AGE)
                .forEach(this::apply);
    }

    private void removed(String text) {
        if (entries.remove(text) == null) {
            return;
        }
        switch (Keys.parse(text)) {
            case Keys.OfNode(String node) -> {
                neighbours.goes(peers.get(node));
                peers.ranked().stream().filter(neighbours::seat).forEach(this::applyAll);
            }
            case Keys.OfRoute(String node, String filter) ->
                    neighbours.noRoute(peers.get(node), filter);
            case Keys.OfMember(String node, String group, String clientId) ->
                    neighbours.noMember(peers.get(node), group, clientId);
            case null, default -> {}
        }
    }

    /** There is a stream to a process of the peer; returns what tells it from others. */
    synchronized long stream(Peer peer, long incarnation) {
        if (peer.isReachable()) {
            neighbours.reachable(peer, false);
        }
        peer.incarnation(incarnation);
        return peer.stream.incrementAndGet();
    }

    /** All shards may send to the peer now, if the stream is still that one. */
    synchronized void opened(Peer peer, long stream) {
        if (peer.stream.get() == stream) {
            neighbours.reachable(peer, true);
        }
    }

    synchronized void closed(Peer peer) {
        peer.stream.incrementAndGet();
        if (peer.isReachable()) {
            neighbours.reachable(peer, false);
        }
    }
}
