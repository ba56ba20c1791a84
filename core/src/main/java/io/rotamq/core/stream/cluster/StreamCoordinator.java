package io.rotamq.core.stream.cluster;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.ClusterPorts;
import io.rotamq.core.cluster.replica.Slots;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.catalog.CatalogVersion;
import io.rotamq.core.stream.catalog.ClusterCatalog;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.peer.PeerMessage;
import io.rotamq.core.stream.peer.PeerMessage.CatalogApplied;
import io.rotamq.core.stream.peer.PeerMessage.CatalogUpdate;
import io.rotamq.core.stream.peer.PeerSessions;
import io.rotamq.core.stream.peer.StreamPeer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects a node's streams to the catalog, the sessions with other nodes and the slots. Owned by
 * the first shard.
 */
final class StreamCoordinator implements PeerSessions.Listener {
    /** Longer than a dead node stays registered. */
    private static final long CONFIRM_MILLIS = 10_000;

    private static final long JOIN_MILLIS = 3_000;
    private static final long FLUSH_MILLIS = 2_000;
    private static final long NO_STREAM = 0;

    final EventLoop loop;
    final ClusterCatalog catalog;
    final RunningStreams running;
    final SlotLeaderships slots;
    final SlotAssignments assignments;
    private final ClusterPorts ports;
    private final Producer producer;
    private final Waits waits;
    private final RegistryView registry;
    private final PeerSessions sessions;
    private final Map<Long, ClusterStream> streams = new ConcurrentSkipListMap<>();
    private final Map<String, StreamPeer> peers = new TreeMap<>();
    private final Map<String, CatalogApplied> confirmed = new HashMap<>();
    private final AtomicBoolean purging = new AtomicBoolean();
    private boolean joined;

    StreamCoordinator(
            Streams facade,
            Cluster cluster,
            Store store,
            Slots replicated,
            Consumer<Runnable> blocking,
            long maxBytes) {
        loop = facade.host().loop(0);
        ports = cluster.ports();
        producer = new Producer(ports.incarnation(), new AtomicLong(), new AtomicLong(), maxBytes);
        waits = new Waits(loop);
        catalog = new ClusterCatalog(ports.registry(), store, loop, this::adopt);
        registry = new RegistryView(loop, catalog, waits::poll);
        slots = new SlotLeaderships(replicated, loop, streams.values());
        assignments = new SlotAssignments(replicated, catalog, registry::nodes, loop);
        running =
                new RunningStreams(
                        facade,
                        new ClusterStream.NodeContext(
                                ports.node(),
                                producer,
                                blocking,
                                streams,
                                registry::nodes,
                                () ->
                                        cluster.membership().liveOrLost().stream()
                                                .map(each -> each.name())
                                                .toList(),
                                assignments,
                                this::purge),
                        this::introduce);
        sessions =
                new PeerSessions(ports.incarnation(), ports.link(), cluster.channels(), loop, this);
        cluster.streamListener(registry);
    }

    /** Before the shards run. */
    void open() {
        adopt(catalog.current(), false);
        loop.execute(this::tick);
    }

    void join(Callback<Boolean> then) {

        BooleanSupplier registered = () -> registry.isRegistered(ports.node(), ports.incarnation());
        waits.until(
                registered,
                CONFIRM_MILLIS,
                () -> {
                    String problem = catalog.problem();
                    if (problem != null) {
                        then.failed(StreamException.conflict(problem));
                        return;
                    }
                    joined = true;
                    startSlotsIfNeeded();
                    waits.until(
                            () ->
                                    registry.nodes().stream()
                                            .allMatch(node ->
                                                    node.equals(ports.node())
                                                            || peers.containsKey(node)),
                            JOIN_MILLIS,
                            slots::serve);
                    then.done(registered.getAsBoolean());
                });
    }

    void withdrawWorkers() {
        streams.values().forEach(each -> each.post(each::withdrawWorkers));
    }

    void leave(Runnable done) {
        waits.until(() -> producer.bytes().get() == 0, FLUSH_MILLIS, () -> slots.close(done));
    }

    /** Commits a change and waits until every node has applied it. Any thread. */
    void update(ClusterCatalog.Update update, Callback<Catalog> then) {
        catalog.update(
                update,
                then.after(commit ->
                        waits.until(
                                () -> unconfirmed(commit).isEmpty(),
                                CONFIRM_MILLIS,
                                () -> conclude(commit, then))));
    }

    private void conclude(ClusterCatalog.Committed commit, Callback<Catalog> then) {
        Set<String> missing = unconfirmed(commit);
        if (missing.isEmpty()) {
            then.done(commit.version().catalog());
            return;
        }
        then.failed(
                StreamException.unavailable(
                        "the change is stored, but nodes "
                                + missing
                                + " have not confirmed it: they are unreachable, run an older"
                                + " version or have no storage, and may not capture what is"
                                + " published to them"));
    }

    private Set<String> unconfirmed(ClusterCatalog.Committed commit) {
        Set<String> nodes = new TreeSet<>(registry.nodes());
        nodes.addAll(peers.keySet());
        nodes.add(ports.node());
        nodes.removeIf(node -> hasApplied(node, commit.version()));
        if (registry.revision() < commit.revision()) {
            nodes.add(ports.node()); // It may not know all nodes yet.
        }
        return nodes;
    }

    private boolean hasApplied(String node, CatalogVersion version) {
        CatalogApplied latest = confirmed.get(node);
        return latest != null
                && latest.origin() == version.origin()
                && latest.version() >= version.number();
    }

    private void adopt(CatalogVersion version, boolean diverged) {
        if (diverged) {
            sessions.reset();
        }
        broadcast(new CatalogUpdate(version.encode()));
        assignments.adopted(version);
        Runnable applied = () -> loop.execute(() -> confirm(version));
        running.apply(version, Callback.of(_ -> applied.run(), _ -> applied.run()));
        startSlotsIfNeeded();
    }

    private void confirm(CatalogVersion version) {
        if (version.origin() == catalog.current().origin() && !hasApplied(ports.node(), version)) {
            CatalogApplied message = new CatalogApplied(version.origin(), version.number());
            confirmed.put(ports.node(), message);
            broadcast(message);
            waits.poll();
        }
    }

    private void startSlotsIfNeeded() {
        if (joined && catalog.current().number() > 0) {
            slots.start();
        }
    }

    private void broadcast(PeerMessage message) {
        peers.values().forEach(peer -> peer.send(NO_STREAM, message));
    }

    private void introduce(ClusterStream stream) {
        peers.forEach((node, peer) -> stream.post(() -> stream.sessionChanged(node, peer)));

        slots.introduce(stream);
    }

    /** Any shard; the stream asks again until it is gone. */
    private void purge(long stream) {
        if (purging.compareAndSet(false, true)) {
            catalog.update(
                    current -> current.purge(stream),
                    Callback.of(_ -> purging.set(false), _ -> purging.set(false)));
        }
    }

    @Override
    public void sessionChanged(String node, @Nullable StreamPeer next) {
        confirmed.remove(node);
        peers.remove(node);
        if (next != null) {
            peers.put(node, next);
            next.send(NO_STREAM, new CatalogUpdate(catalog.current().encode()));
            next.send(NO_STREAM, confirmed.getOrDefault(ports.node(), new CatalogApplied(0, 0)));
        }
        streams.values().forEach(each -> each.post(() -> each.sessionChanged(node, next)));
        waits.poll();
    }

    @Override
    public void received(StreamPeer from, long id, PeerMessage message) {
        ClusterStream stream = streams.get(id);
        if (stream != null) {
            stream.post(() -> stream.receive(from, message));
        } else if (message instanceof CatalogUpdate update) {
            catalog.offered(update.encoded());
        } else if (message instanceof CatalogApplied applied) {
            confirmed.put(from.node(), applied);
            waits.poll();
        }
    }

    private void tick() {
        loop.schedule(loop.now() + ClusterStream.TICK_MILLIS, this::tick);
        sessions.tick();
        catalog.tick();
        if (joined) {
            assignments.tick();
        }
        waits.poll();
    }
}
