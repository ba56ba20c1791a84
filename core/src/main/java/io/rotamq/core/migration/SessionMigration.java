package io.rotamq.core.migration;

import io.rotamq.core.adoption.Signal;
import io.rotamq.core.durable.SessionRecord.MigrationState;
import io.rotamq.core.lifecycle.SessionEntry;
import io.rotamq.core.lifecycle.SessionLifecycle;
import io.rotamq.core.link.Frame;
import io.rotamq.core.migration.PendingAcquisitions.FetchMode;
import io.rotamq.core.migration.request.Request;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Composes session migration for one shard. Owned by the shard.
 *
 * <p>The registry decides which node owns a session; the revision of the owner record is the epoch.
 * A CONNECT waits until its node is the owner and, if the previous owner is reachable, has fetched
 * the session. A copy from before another node's ownership is never resumed.
 */
public final class SessionMigration {
    private static final long RETRY_MILLIS = 100;

    final MigrationLoop loop;
    final OwnedSessions owned;
    final SessionFetcher fetcher;
    final InboundTransfers inbound;
    final OutboundTransfers outbound;
    final ShutdownHandover handover;
    final OwnershipReconciler reconciler;
    final SupersededCopies copies;
    final MessageForwarding forwarding;
    private final MigrationRouter router;
    private final SessionLifecycle sessions;
    private final ReliableSender sender;
    private final SessionAcquirer acquirer;
    private final ReplicatedTransfers replicated;

    SessionMigration(
            MigrationRouter router, MigrationLoop loop, MigrationRouter.Participant shard) {
        SessionSnapshots snapshots = shard.snapshots();
        this.router = router;
        this.loop = loop;
        this.sessions = shard.sessions();
        this.sender = new ReliableSender(loop, router.peers);

        this.replicated = new ReplicatedTransfers(router, loop, sessions, snapshots, sender);
        this.owned =
                new OwnedSessions(
                        router,
                        new PendingAcquisitions(
                                loop, router.owners, router.peers, new AcquisitionResults()),
                        this::resumeTransfer);
        this.fetcher =
                new SessionFetcher(
                        loop,
                        router.peers,
                        sender,
                        router.replies,
                        router.cluster.settings().takeoverWait());
        this.forwarding =
                new MessageForwarding(
                        router, loop, sessions, snapshots, sender, shard.clusterShard());
        this.copies = new SupersededCopies(router, loop, sessions, owned, sender, forwarding);
        this.handover =
                new ShutdownHandover(
                        router.cluster, loop, shard, sender, forwarding, owned, copies);
        this.outbound =
                new OutboundTransfers(router, loop, shard, sender, forwarding, handover, copies);
        this.inbound = new InboundTransfers(router, loop, sessions, snapshots, sender, owned);
        this.reconciler = new OwnershipReconciler(router, loop, sessions, owned, copies);
        this.acquirer = new SessionAcquirer(router, sessions, this);
        sessions.joinCluster(owned);
    }

    /** An earlier process had sent this copy to another node. */
    private void resumeTransfer(SessionEntry entry) {
        if (forwarding.isRecorded(entry)) {
            copies.doubt(entry, true);
        } else {
            forwarding.resume(entry, null);
        }
    }

    /**
     * A node asks what became of a transfer. While a request for it is open, nothing is decided.
     */
    void answerQuery(String from, Signal query) {
        if (!fetcher.isOpen(new Request(from, query.number()))) {
            inbound.answerQuery(from, query);
        }
    }

    /** Another node has become a session's owner and asks for its state. */
    void take(String from, Frame.Take take) {
        String clientId = take.clientId();
        Ownership ownership = owned.get(clientId);
        boolean newer = ownership != null && ownership.epoch() > take.epoch();
        if (owned.isAcquiring(clientId) && !newer && !owned.acquisitions.isWaiting(clientId)) {
            acquirer.defer(clientId, () -> take(from, take));
            return;
        }
        SessionEntry entry = sessions.find(clientId);
        if (outbound.takeInDoubt(entry, from, take, () -> take(from, take))) {
            return;
        }
        if (entry != null && router.isReplicated(entry) && takeReplicated(entry, from, take)) {
            return;
        }
        if (newer && (entry == null || Objects.equals(entry.registration(), ownership))) {
            outbound.deny(from, take);
            return;
        }
        if (!newer) {
            owned.remove(clientId);
        }
        // With a newer epoch here, the requester owned it in between: this node fetches it back.
        outbound.take(from, take);
    }

    /** False if the requester did not know the session to be replicated, and owns it outright. */
    private boolean takeReplicated(SessionEntry entry, String from, Frame.Take take) {
        SessionOwners.Known owner = router.owners.owner(take.clientId());
        if (owner == null ? !router.peers.hasApplied(take.epoch()) : owner.epoch() < take.epoch()) {
            awaitWatch(from, take);
        } else if (replicated.isCurrent(from, take)) {
            owned.remove(take.clientId());
            if (take.discard()) {
                outbound.take(from, take);
            } else {
                replicated.send(entry, from, take);
                reconciler.reviewLater(take.clientId());
            }
        } else if (entry.migrationState() != MigrationState.LOCAL
                || (owner != null && owner.holder().equals(router.peers.self()))) {
            outbound.deny(from, take);
        } else {
            return false;
        }
        return true;
    }

    /**
     * A request has overtaken the registry's watch: retries at the next change, or after a pause.
     */
    private void awaitWatch(String from, Frame.Take take) {
        AtomicBoolean retried = new AtomicBoolean();
        int wipes = router.owners.wipes();
        Runnable retry =
                () -> {
                    if (retried.getAndSet(true)) {
                        return;
                    }
                    if (wipes == router.owners.wipes()) {
                        take(from, take);
                    } else {
                        router.fetchRequests.abandon(new Request(from, take.id()));
                    }
                };
        acquirer.defer(take.clientId(), retry);
        loop.schedule(
                RETRY_MILLIS,
                () -> {
                    if (!retried.get()) {
                        acquirer.runDeferred(take.clientId());
                    }
                });
    }

    /**
     * At shutdown, after the clients are disconnected, moves persistent sessions to other nodes.
     *
     * @return whether that is complete; call again until it is
     */
    public boolean handOver() {
        inbound.close();
        if (router.cluster.settings().replicated() && !router.cluster.membership().isLast()) {
            return replicated.handOver(this::isReady)
                    && isIdle()
                    && (loop.index() > 0 || router.orphans.isIdle());
        }
        return (router.cluster.membership().isLast() || handover.proceed()) && isIdle();
    }

    private boolean isReady(SessionEntry entry) {
        return handover.isReady(entry)
                || (router.needsNoClaim(entry) && !owned.isAcquiring(entry.clientId()));
    }

    /** Whether no acquisition, transfer or registry write is in progress. */
    public boolean isIdle() {
        return owned.acquisitions.isEmpty()
                && handover.isIdle()
                && outbound.isIdle()
                && forwarding.isIdle()
                && copies.isIdle()
                && router.owners.isSettled();
    }

    /** The number of forwarded messages that are unacknowledged, and only in memory. */
    public int forwardedInFlight() {
        return forwarding.inFlight();
    }

    void ownerChanged(String clientId) {
        acquirer.runDeferred(clientId);
        reconciler.review(clientId);
    }

    void dead(String peer, long revision) {
        fetcher.peerLost(peer, revision);
        inbound.dead(peer);
        outbound.dead(peer);
        sender.peerLost(peer);
    }

    private final class AcquisitionResults implements PendingAcquisitions.Outcome {
        @Override
        public void owned(
                String clientId,
                Ownership ownership,
                @Nullable OwnerRecord before,
                FetchMode mode) {
            acquirer.owned(clientId, ownership, before, mode);
        }

        @Override
        public void refused(String clientId) {
            acquirer.refused(clientId);
        }

        @Override
        public void waiting(String clientId) {
            acquirer.runDeferred(clientId);
        }
    }
}
