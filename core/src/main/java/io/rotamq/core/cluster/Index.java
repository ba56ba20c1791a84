package io.rotamq.core.cluster;

import io.rotamq.core.registry.Announcements;
import io.rotamq.core.registry.Keys;
import io.rotamq.core.registry.MemberRecord;
import io.rotamq.core.registry.NodeRecord;
import io.rotamq.core.registry.Registry.Change;
import io.rotamq.core.registry.Registry.Entry;
import io.rotamq.core.registry.StaleRoutes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The registry records of the other nodes: their registrations, routes and group members. Applies
 * each change to this node's routes and groups. Updated by the registry's thread. All state is
 * guarded by the monitor, and nothing blocks while it is held.
 *
 * <p>A subscription ends immediately only if its node removed it. One that is lost with a lease, a
 * process or the registry's data stays for a grace period in {@link PlaceholderMembers} or {@link
 * StaleRoutes}.
 */
final class Index {
    private static final Comparator<Entry> BY_AGE =
            Comparator.comparingLong(Entry::created).thenComparing(Entry::key);

    private final String self;
    private final Peers peers;
    private final Neighbours neighbours;
    private final Map<String, Entry> entries = new HashMap<>();
    private final PlaceholderMembers placeholders;
    private final StaleRoutes staleRoutes;

    /** Whether a grace period is running; if not, {@link #tick} skips the monitor. */
    private volatile boolean lingering;

    Index(ClusterPorts ports, Peers peers, Neighbours neighbours, PlaceholderMembers placeholders) {
        this.self = ports.node();
        this.placeholders = placeholders;
        this.staleRoutes = new StaleRoutes(ports.settings().peerWait());
        this.peers = peers;
        this.neighbours = neighbours;
    }

    /** The node that a key belongs to; null for an unknown or cluster-wide key. */
    static @Nullable String node(@Nullable Keys key) {
        return switch (key) {
            case Keys.OfNode(String node) -> node;
            case Keys.OfStore(String node) -> node;
            case Keys.OfRoute(String node, String _) -> node;
            case Keys.OfMember(String node, String _, String _) -> node;
            case null, default -> null;
        };
    }

    synchronized int size() {
        return entries.size();
    }

    /** Replaces all records; {@code wiped} if the registry has lost data. */
    synchronized void snapshot(Collection<Entry> all, boolean wiped) {
        if (wiped) {
            // This is no retirement: the node rewrites its store record, or is adopted.
            entries.keySet().removeIf(key -> Keys.parse(key) instanceof Keys.OfStore);
        }
        Map<String, Entry> now = new HashMap<>();
        for (Entry entry : all) {
            if (isOfOthers(entry.key())) {
                now.put(entry.key(), entry);
            }
        }
        for (String key : List.copyOf(entries.keySet())) {
            if (!now.containsKey(key)) {
                removed(key, true);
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

    /** Applies changes in order, by key within a revision, so that all nodes agree. */
    synchronized void changed(List<Change> changes) {
        // Registrations first: keys removed in the same revision expired with the lease.
        for (Change change : changes) {
            if (change instanceof Change.Removed(String key)
                    && Keys.parse(key) instanceof Keys.OfNode) {
                removed(key, true);
            }
        }
        List<Entry> written = new ArrayList<>();
        for (Change change : changes) {
            if (!isOfOthers(change.key())) {
                continue;
            }
            switch (change) {
                case Change.Written(Entry entry) -> written.add(entry);
                case Change.Removed(String key) -> {
                    apply(written);
                    removed(key, isLeftOver(key));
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
            peer.registered = entry.created();
            if (neighbours.comes(peer, NodeRecord.parse(entry.value()))) {
                applyAll(peer);
            }
        } else if (key instanceof Keys.OfStore) {
            if (!peer.replicated) {
                peer.replicated = true;
                applyAll(peer);
            }
        } else {
            apply(entry);
        }
    }

    private void apply(Entry entry) {
        switch (Keys.parse(entry.key())) {
            case Keys.OfRoute route
                    when peers.get(route.node()).isLive() || isPersistent(route, entry) -> {
                staleRoutes.remove(route);
                neighbours.route(
                        peers.get(route.node()), route.filter(), isPersistent(route, entry));
            }
            case Keys.OfMember member when peers.get(member.node()).isLive() -> {
                MemberRecord record = MemberRecord.parse(entry.value());
                neighbours.member(
                        peers.get(member.node()), member.group(), member.clientId(), entry, record);
                placeholders.remove(member);
            }
            case Keys.OfMember _ -> linger(entry);
            case null, default -> {}
        }
    }

    private boolean isPersistent(Keys.OfRoute route, Entry entry) {
        return peers.get(route.node()).replicated
                && entry.value().equals(Announcements.PERSISTENT_ROUTE)
                && entries.containsKey(entry.key());
    }

    /** Whether a lost node's records were wiped. Its subscriptions must stay until adoption. */
    private boolean isUnrecorded(Peer peer) {
        return peer.replicated
                && !peer.isLive()
                && !entries.containsKey(new Keys.OfStore(peer.name()).text());
    }

    private void retired(Peer peer) {
        peer.replicated = false;
        if (!peer.isLive()) {
            entriesOf(peer).forEach(this::linger);
        }
    }

    private void applyAll(Peer peer) {
        entriesOf(peer).forEach(this::apply);
    }

    private Stream<Entry> entriesOf(Peer peer) {
        return entries.values().stream()
                .filter(entry -> peer.name().equals(node(Keys.parse(entry.key()))))
                .sorted(BY_AGE);
    }

    /** Whether a record predates its node's registration, or the node has none. */
    private boolean isLeftOver(String key) {
        Entry record = entries.get(key);
        if (record != null && record.value().equals(Announcements.PERSISTENT_ROUTE)) {
            return false;
        }
        Entry registration =
                entries.get(new Keys.OfNode(Objects.requireNonNull(node(Keys.parse(key)))).text());
        return record == null
                || registration == null
                || record.revision() < registration.revision();
    }

    /** Removes a record; {@code lost} unless its node is known to have ended the subscription. */
    private void removed(String text, boolean lost) {
        Entry entry = entries.remove(text);
        if (entry == null) {
            return;
        }
        if (lost) {
            linger(entry);
        }
        switch (Keys.parse(text)) {
            case Keys.OfNode(String node) -> {
                entriesOf(peers.get(node)).forEach(this::linger);
                neighbours.goes(peers.get(node));
                reclaimSlots();
            }
            case Keys.OfStore(String node) -> retired(peers.get(node));
            case Keys.OfRoute route when !lost -> removeRoute(route);
            case Keys.OfMember(String node, String group, String clientId) ->
                    neighbours.noMember(peers.get(node), group, clientId);
            case null, default -> {}
        }
    }

    private void linger(Entry entry) {
        lingering = true;
        switch (Keys.parse(entry.key())) {
            case Keys.OfRoute route when !isPersistent(route, entry) -> staleRoutes.add(route);
            case Keys.OfMember member ->
                    placeholders.add(member, MemberRecord.parse(entry.value()));
            case null, default -> {}
        }
    }

    private void removeRoute(Keys.OfRoute route) {
        neighbours.noRoute(peers.get(route.node()), route.filter());
    }

    /** A registered node needs a route slot more than a lost one does. */
    private void reclaimSlots() {
        if (peers.ranked().stream().anyMatch(Peer::isBeyond)) {
            staleRoutes.removeAll().forEach(this::removeRoute);
            peers.ranked().stream().filter(neighbours::seat).forEach(this::applyAll);
        }
    }

    /** Ends grace periods, unless the view of the registry is {@code outdated}. */
    void tick(long now, boolean outdated) {
        if (lingering) {
            expire(now, outdated);
        }
    }

    private synchronized void expire(long now, boolean outdated) {
        if (outdated || peers.all().stream().anyMatch(this::isUnrecorded)) {
            placeholders.postpone();
            return;
        }
        placeholders.expire(now, entries);
        staleRoutes.removeExpired(now).forEach(this::removeRoute);
        reclaimSlots();
        lingering = !placeholders.isEmpty() || !staleRoutes.isEmpty();
    }

    /** Records a new link stream to the peer, and returns the stream's generation. */
    synchronized long stream(Peer peer, long incarnation) {
        if (peer.isReachable()) {
            neighbours.reachable(peer, false);
        }
        peer.incarnation(incarnation);
        return peer.stream.incrementAndGet();
    }

    /** Marks the peer reachable once all shards are ready, unless the stream has changed. */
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
