package io.rotamq.core.cluster.membership;

import io.rotamq.core.cluster.registry.NodeRecord;
import io.rotamq.core.cluster.registry.Registry.Change;
import io.rotamq.core.cluster.registry.Registry.Entry;
import io.rotamq.core.cluster.registry.RegistryAnnouncer;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.cluster.registry.StaleRoutes;
import io.rotamq.core.cluster.registry.WorkerRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The registry records of the other nodes: their registrations, routes and workers. Applies each
 * change to this node's routes and groups. Updated by the registry's thread. All state is guarded
 * by the monitor, and nothing blocks while it is held.
 *
 * <p>A subscription ends immediately only if its node removed it. One that is lost with a lease, a
 * process or the registry's data stays for a grace period in {@link PlaceholderWorkers} or {@link
 * StaleRoutes}. That period is extended for as long as a stored session is away with its node.
 */
public final class MembershipIndex {
    private static final Comparator<Entry> BY_AGE =
            Comparator.comparingLong(Entry::created).thenComparing(Entry::key);

    private final String self;
    private final Peers peers;
    private final RemoteRoutes remoteRoutes;
    private final Map<String, Entry> entries = new HashMap<>();
    private final PlaceholderWorkers placeholders;
    private final StaleRoutes staleRoutes;
    private final Consumer<Entry> lostRoutes;

    /** Whether a grace period is running; if not, {@link #tick} skips the monitor. */
    private volatile boolean inGracePeriod;

    public MembershipIndex(
            String self,
            long grace,
            Peers peers,
            RemoteRoutes remoteRoutes,
            PlaceholderWorkers placeholders,
            Consumer<Entry> lostRoutes) {
        this.lostRoutes = lostRoutes;
        this.self = self;
        this.placeholders = placeholders;
        this.staleRoutes = new StaleRoutes(grace);
        this.peers = peers;
        this.remoteRoutes = remoteRoutes;
    }

    /** The node that a key belongs to; null for an unknown or cluster-wide key. */
    public static @Nullable String node(@Nullable RegistryKey key) {
        return switch (key) {
            case RegistryKey.OfNode(String node) -> node;
            case RegistryKey.OfStore(String node) -> node;
            case RegistryKey.OfRoute(String node, String _) -> node;
            case RegistryKey.OfWorker(String node, String _, String _) -> node;
            case null, default -> null;
        };
    }

    public synchronized int size() {
        return entries.size();
    }

    /** Replaces all records; {@code wiped} if the registry has lost data. */
    public synchronized void snapshot(Collection<Entry> all, boolean wiped) {
        if (wiped) {
            // This is no retirement: the node rewrites its store record, or is adopted.
            entries.keySet().removeIf(key -> RegistryKey.parse(key) instanceof RegistryKey.OfStore);
        }
        Map<String, Entry> now = new HashMap<>();
        for (Entry entry : all) {
            if (belongsToPeer(entry.key())) {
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

    private boolean belongsToPeer(String key) {
        String node = node(RegistryKey.parse(key));
        return node != null && !node.equals(self);
    }

    /** Applies changes in order, by key within a revision, so that all nodes agree. */
    public synchronized void changed(List<Change> changes) {
        // Registrations first: keys removed in the same revision expired with the lease.
        for (Change change : changes) {
            if (change instanceof Change.Removed(String key)
                    && RegistryKey.parse(key) instanceof RegistryKey.OfNode) {
                removed(key, true);
            }
        }
        List<Entry> written = new ArrayList<>();
        for (Change change : changes) {
            if (!belongsToPeer(change.key())) {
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
        RegistryKey key = Objects.requireNonNull(RegistryKey.parse(entry.key()));
        Peer peer = peers.get(Objects.requireNonNull(node(key)));
        if (key instanceof RegistryKey.OfNode) {
            peer.registered = entry.created();
            if (remoteRoutes.registered(peer, NodeRecord.parse(entry.value()))) {
                applyAll(peer);
            }
        } else if (key instanceof RegistryKey.OfStore) {
            if (!peer.hasStore) {
                peer.hasStore = true;
                applyAll(peer);
            }
        } else {
            apply(entry);
        }
    }

    private void apply(Entry entry) {
        switch (RegistryKey.parse(entry.key())) {
            case RegistryKey.OfRoute route
                    when peers.get(route.node()).isLive() || isPersistent(route, entry) -> {
                staleRoutes.remove(route);
                remoteRoutes.addRoute(
                        peers.get(route.node()), route.filter(), isPersistent(route, entry));
                if (!peers.get(route.node()).isLive()) {
                    startGracePeriod(entry);
                }
            }
            case RegistryKey.OfWorker worker when peers.get(worker.node()).isLive() -> {
                WorkerRecord record = WorkerRecord.parse(entry.value());
                remoteRoutes.putWorker(
                        peers.get(worker.node()), worker.group(), worker.clientId(), entry, record);
                placeholders.remove(worker);
            }
            case RegistryKey.OfWorker _ -> startGracePeriod(entry);
            case null, default -> {}
        }
    }

    private boolean isPersistent(RegistryKey.OfRoute route, Entry entry) {
        return peers.get(route.node()).hasStore
                && entry.value().equals(RegistryAnnouncer.PERSISTENT_ROUTE)
                && entries.containsKey(entry.key());
    }

    /**
     * Whether a lost node's records were wiped. Its subscriptions must stay until it is recovered.
     */
    private boolean isUnrecorded(Peer peer) {
        return peer.hasStore
                && !peer.isLive()
                && !entries.containsKey(new RegistryKey.OfStore(peer.name()).text());
    }

    private void retired(Peer peer) {
        peer.hasStore = false;
        if (!peer.isLive()) {
            entriesOf(peer).forEach(this::startGracePeriod);
        }
    }

    private void applyAll(Peer peer) {
        entriesOf(peer).forEach(this::apply);
    }

    private Stream<Entry> entriesOf(Peer peer) {
        return entries.values().stream()
                .filter(entry -> peer.name().equals(node(RegistryKey.parse(entry.key()))))
                .sorted(BY_AGE);
    }

    /** Whether a record predates its node's registration, or the node has none. */
    private boolean isLeftOver(String key) {
        Entry record = entries.get(key);
        if (record != null && record.value().equals(RegistryAnnouncer.PERSISTENT_ROUTE)) {
            return false;
        }
        Entry registration =
                entries.get(
                        new RegistryKey.OfNode(Objects.requireNonNull(node(RegistryKey.parse(key))))
                                .text());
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
            startGracePeriod(entry);
        }
        switch (RegistryKey.parse(text)) {
            case RegistryKey.OfNode(String node) -> {
                entriesOf(peers.get(node)).forEach(this::startGracePeriod);
                remoteRoutes.unregistered(peers.get(node));
                reclaimSlots();
            }
            case RegistryKey.OfStore(String node) -> retired(peers.get(node));
            case RegistryKey.OfRoute route when !lost -> {
                staleRoutes.remove(route);
                removeRoute(route);
            }
            case RegistryKey.OfWorker(String node, String group, String clientId) ->
                    remoteRoutes.removeWorker(peers.get(node), group, clientId);
            case null, default -> {}
        }
    }

    private void startGracePeriod(Entry entry) {
        inGracePeriod = true;
        switch (RegistryKey.parse(entry.key())) {
            case RegistryKey.OfRoute route when !isPersistent(route, entry) ->
                    staleRoutes.add(route);
            case RegistryKey.OfWorker worker ->
                    placeholders.add(worker, WorkerRecord.parse(entry.value()));
            case null, default -> {}
        }
    }

    private void removeRoute(RegistryKey.OfRoute route) {
        remoteRoutes.removeRoute(peers.get(route.node()), route.filter());
    }

    /** A registered node needs a route slot more than a lost one does. */
    private void reclaimSlots() {
        if (peers.ranked().stream().anyMatch(Peer::lacksSlot)) {
            staleRoutes.removeAll().forEach(this::removeRoute);
            peers.ranked().stream().filter(remoteRoutes::assignSlot).forEach(this::applyAll);
        }
    }

    /** Ends grace periods, unless the view of the registry is {@code outdated}. */
    public void tick(long now, boolean outdated) {
        if (inGracePeriod) {
            expire(now, outdated);
        }
    }

    private synchronized void expire(long now, boolean outdated) {
        if (outdated || peers.all().stream().anyMatch(this::isUnrecorded)) {
            placeholders.postpone();
            return;
        }
        placeholders.expire(now, entries);
        for (RegistryKey.OfRoute route : staleRoutes.removeExpired(now)) {
            removeRoute(route);
            Entry record = entries.get(route.text());
            if (record != null && !peers.get(route.node()).isLive()) {
                lostRoutes.accept(record);
            }
        }
        reclaimSlots();
        inGracePeriod = !placeholders.isEmpty() || !staleRoutes.isEmpty();
    }

    /** Records a new link stream to the peer, and returns the stream's generation. */
    public synchronized long streamStarted(Peer peer, long incarnation) {
        if (peer.isReachable()) {
            remoteRoutes.setReachable(peer, false);
        }
        peer.incarnation(incarnation);
        return peer.stream.incrementAndGet();
    }

    /** Marks the peer reachable once all shards are ready, unless the stream has changed. */
    public synchronized void streamReady(Peer peer, long stream) {
        if (peer.stream.get() == stream) {
            remoteRoutes.setReachable(peer, true);
        }
    }

    public synchronized void streamClosed(Peer peer) {
        peer.stream.incrementAndGet();
        if (peer.isReachable()) {
            remoteRoutes.setReachable(peer, false);
        }
    }
}
