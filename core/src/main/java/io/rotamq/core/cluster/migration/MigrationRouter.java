package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.ClusterPorts;
import io.rotamq.core.cluster.ClusterShard;
import io.rotamq.core.cluster.adoption.RegistryCompleteness;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.migration.request.FetchRequests;
import io.rotamq.core.cluster.migration.request.Request;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.session.lifecycle.SessionDirectory;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Routes session frames and ownership changes to their shards, and holds the migration state that
 * the shards share. Called by the threads of the link and the registry.
 */
public final class MigrationRouter {
    /** The high bits of a request identifier tell successive processes of a node apart. */
    private static final int INCARNATION_SHIFT = 40;

    private static final long INCARNATION_MASK = 0xFFFF;

    final Cluster cluster;
    final SessionDirectory directory;
    final PeerView peers;
    final SessionOwners owners;
    final TransferReplies replies = new TransferReplies();
    final FetchRequests fetchRequests = new FetchRequests();
    final OrphanedSessions orphans;
    private final List<SessionMigration> shards = new ArrayList<>();

    /** Confined to the registry's thread. */
    private @Nullable RecordRestoration restoration;

    /** The parts of one shard that migration works with. */
    public record Participant(
            EventLoop loop,
            SessionLifecycle sessions,
            SessionSnapshots snapshots,
            ClusterShard clusterShard) {}

    /** Before the shards run. */
    public MigrationRouter(
            Cluster cluster, SessionDirectory directory, List<Participant> participants) {
        ClusterPorts ports = cluster.ports();
        this.cluster = cluster;
        this.directory = directory;
        this.peers = new PeerView(cluster);
        this.owners = new SessionOwners(ports.node(), ports.incarnation(), ports.registry());
        AtomicLong requests =
                new AtomicLong((ports.incarnation() & INCARNATION_MASK) << INCARNATION_SHIFT);
        List<MigrationLoop> loops =
                participants.stream()
                        .map(each ->
                                new MigrationLoop(each.loop(), each.sessions().wills(), requests))
                        .toList();
        this.orphans =
                new OrphanedSessions(
                        loops.getFirst(), owners, peers, id -> directory.shardOf(id) >= 0);
        for (int i = 0; i < loops.size(); i++) {
            shards.add(new SessionMigration(this, loops.get(i), participants.get(i)));
        }
        Events events = new Events();
        cluster.ownerListener(owners);
        cluster.sessionListener(events);
        owners.listen(events);
        cluster.replicated()
                .onTransferSignal((from, answer) ->
                        onEveryShard(shard -> shard.interrupted.answered(from, answer)));
        cluster.replicated()
                .onFetchRequest((from, clientId) ->
                        onShard(
                                clientId.hashCode(),
                                shard -> shard.inbound.fetchRequested(from, clientId)));
    }

    public SessionMigration shard(int index) {
        return shards.get(index);
    }

    /** The number of sessions in the cluster whose owner is known. */
    public int knownOwners() {
        return owners.size();
    }

    /**
     * Why acquiring this client's session would wait for another node; null if it would not, also
     * if it would be refused at once. Any thread.
     */
    public @Nullable String connectBlocker(String clientId) {
        SessionOwners.Known owner = owners.owner(clientId);
        if (owner == null || (owner.move() == null && owner.node().equals(peers.self()))) {
            return null;
        }
        String blocker = peers.claimBlocker(owner);
        return blocker == null
                        || owners.writeBlocker() != null
                        || cluster.replicated().admissionObstacle() != null
                ? null
                : blocker;
    }

    /**
     * Whether a session without a known owner has ended. In a registry that is being refilled, its
     * record may be yet to come. Call it before looking the owner up.
     */
    boolean knowsAllOwners() {
        return cluster.isViewComplete()
                && cluster.replicated().completeness().own() == RegistryCompleteness.Level.COMPLETE;
    }

    /** Whether the registry names this node for a session that it does not have. */
    boolean hasEnded(String clientId) {
        SessionOwners.Known owner = owners.owner(clientId);
        return owner != null
                && owner.holder().equals(peers.self())
                && directory.shardOf(clientId) < 0
                && owner.equals(owners.owner(clientId));
    }

    /**
     * Whether an adopted node hands the session over under its dead process's record. Claiming them
     * all would queue reconnecting clients behind a registry write per session. Only a will needs
     * it.
     */
    boolean needsNoClaim(SessionEntry entry) {
        SessionOwners.Known owner = owners.owner(entry.clientId());
        return !cluster.ports().adopter().isEmpty()
                && owner != null
                && owner.epoch() != Registry.ABSENT
                && owner.node().equals(peers.self())
                && owner.move() == null
                && owner.persistent()
                && !owner.hasWill()
                && entry.will() == null
                && !entry.isSuperseded();
    }

    /** Whether the session outlives its connection, and so moves as a frozen copy. */
    boolean isStored(SessionEntry entry) {
        return entry.session().expiryInterval() > 0;
    }

    /** Runs an action on the shard of a client's session; false if there is none. */
    boolean onShardOf(String clientId, Consumer<SessionMigration> action) {
        int index = directory.shardOf(clientId);
        if (index >= 0) {
            onShard(index, action);
        }
        return index >= 0;
    }

    private void onShard(int index, Consumer<SessionMigration> action) {
        SessionMigration shard = shards.get(Math.floorMod(index, shards.size()));
        shard.loop.execute(() -> action.accept(shard));
    }

    private void onEveryShard(Consumer<SessionMigration> action) {
        for (int i = 0; i < shards.size(); i++) {
            onShard(i, action);
        }
    }

    /** A lost node restores its records only when it is back or adopted. */
    private void forgetUnrestored(MigrationLoop loop, int wipe, boolean waited) {
        boolean whole = cluster.replicated().areAllRegistered();
        if (whole && waited) {
            owners.forgetUnrestored(wipe);
        } else {
            loop.schedule(cluster.settings().peerWait(), () -> forgetUnrestored(loop, wipe, whole));
        }
    }

    private void restoreMarker() {
        if (restoration != null) {
            restoration.cancel();
        }
        RegistryCompleteness completeness = cluster.replicated().completeness();
        if (completeness.own() != RegistryCompleteness.Level.COMPLETE) {
            RecordRestoration next =
                    new RecordRestoration(completeness, shards.size(), cluster.confirmation());
            restoration = next;
            onEveryShard(shard ->
                    next.follow(shards.indexOf(shard), shard, shard.reconciler.storedClients()));
        }
    }

    private void take(String from, Frame.SessionRequest take) {
        if (fetchRequests.isNew(new Request(from, take.id()), peers::send)
                && !onShardOf(take.clientId(), shard -> shard.take(from, take))) {
            findEnded(from, take, 0);
        }
    }

    /** A session that has ended has left the directory, so the shards are asked in turn. */
    private void findEnded(String from, Frame.SessionRequest take, int index) {
        onShard(
                index,
                shard -> {
                    shard.owned.supersedeEnded(take);
                    if (index + 1 == shards.size()) {
                        shard.take(from, take);
                    } else {
                        findEnded(from, take, index + 1);
                    }
                });
    }

    private void unclaimed(String from, Frame.Unclaimed query) {
        Frame.Verdict verdict =
                directory.shardOf(query.clientId()) < 0
                        ? Frame.Verdict.UNSTORABLE
                        : Frame.Verdict.NOT_OWNER;
        peers.send(from, new Frame.Moved(query.id(), verdict, 0));
    }

    private final class Events implements Cluster.SessionListener, SessionOwners.Listener {
        @Override
        public void received(String from, Frame frame) {
            switch (frame) {
                case Frame.SessionRequest take -> take(from, take);
                case Frame.RepeatedRequest(var take) -> take(from, take);
                case Frame.Unclaimed query -> unclaimed(from, query);
                case Frame.Session chunk ->
                        onShard(
                                MigrationLoop.shardOf(chunk.id()),
                                shard -> shard.fetcher.received(from, chunk));
                case Frame.Handover chunk ->
                        onShard(
                                chunk.clientId().hashCode(),
                                shard -> shard.inbound.receive(from, chunk));
                // The identifier may be the sender's own, which names no shard here.
                case Frame.Moved moved ->
                        onEveryShard(shard -> shard.outbound.answered(from, moved));
                default -> throw new IllegalArgumentException("not about a session: " + frame);
            }
        }

        @Override
        public void peerLost(String peer) {
            peers.lost(peer);
            long revision = cluster.membership().revision();
            onEveryShard(shard -> shard.dead(peer, revision));
            orphans.review();
        }

        @Override
        public void changed(String clientId) {
            onShardOf(clientId, shard -> shard.ownerChanged(clientId));
            orphans.review(clientId);
        }

        @Override
        public void replaced(boolean wiped) {
            if (wiped) {
                int wipe = owners.wipes();
                onShard(0, shard -> forgetUnrestored(shard.loop, wipe, false));
            }
            onEveryShard(shard -> shard.reconciler.reviewAll(wiped));
            restoreMarker();
            orphans.review();
        }
    }
}
