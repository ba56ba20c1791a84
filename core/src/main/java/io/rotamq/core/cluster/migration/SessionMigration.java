package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.migration.PendingAcquisitions.FetchMode;
import io.rotamq.core.cluster.migration.request.Request;
import io.rotamq.core.session.lifecycle.ClusterSessions.Registration;
import io.rotamq.core.session.lifecycle.LostSubscriptions;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.core.store.SessionRecord.MigrationState;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Composes session migration for one shard. Owned by the shard.
 *
 * <p>The registry decides which node owns a session; the revision of the owner record is the epoch.
 * A CONNECT waits until its node is the owner and has fetched the session. A copy from before
 * another node's ownership is never resumed.
 */
public final class SessionMigration {
    private static final long RETRY_MILLIS = 100;

    final MigrationLoop loop;
    final OwnedSessions owned;
    final SessionFetcher fetcher;
    final InboundTransfers inbound;
    final OutboundTransfers outbound;
    final OwnershipReconciler reconciler;
    final SupersededCopies copies;
    final MessageForwarding forwarding;
    final InterruptedTransfers interrupted;
    private final MigrationRouter router;
    private final SessionLifecycle sessions;
    private final ReliableSender sender;
    private final SessionAcquirer acquirer;

    SessionMigration(
            MigrationRouter router, MigrationLoop loop, MigrationRouter.Participant shard) {
        SessionSnapshots snapshots = shard.snapshots();
        this.router = router;
        this.loop = loop;
        this.sessions = shard.sessions();
        this.sender = new ReliableSender(loop, router.peers);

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
        this.outbound =
                new OutboundTransfers(router, loop, sessions, snapshots, sender, forwarding);
        this.copies = new SupersededCopies(router, loop, sessions, owned, forwarding);
        this.interrupted = new InterruptedTransfers(router, loop, sessions, sender, forwarding);

        this.inbound = new InboundTransfers(router, loop, sessions, snapshots, sender, owned);
        this.reconciler =
                new OwnershipReconciler(router, loop, sessions, owned, copies, interrupted);
        this.acquirer = new SessionAcquirer(router, sessions, this);
        sessions.joinCluster(owned);
    }

    /** An earlier process had frozen this copy, or sent it to another node. */
    private void resumeTransfer(SessionEntry entry) {
        if (!interrupted.resolve(entry) && entry.migrationState() == MigrationState.TRANSFERRED) {
            forwarding.resume(entry);
        }
    }

    /** Another node has become a session's owner and asks for its state. */
    void take(String from, Frame.SessionRequest take) {
        SessionEntry entry = sessions.find(take.clientId());
        if (entry != null
                && entry.registration() instanceof Ownership ownership
                && ownership.epoch() < take.epoch()
                && isAheadOfWatch(take)) {
            // Only the request tells which will the record had. It is gone if the move fails
            // meanwhile.
            sessions.takeOver(entry);
            ownership.superseded(take);
        }
        answer(from, take);
    }

    private boolean isAheadOfWatch(Frame.SessionRequest take) {
        SessionOwners.Known owner = router.owners.owner(take.clientId());
        return owner == null
                ? !router.peers.hasApplied(take.epoch())
                : owner.epoch() < take.epoch();
    }

    private void answer(String from, Frame.SessionRequest take) {
        String clientId = take.clientId();
        Ownership ownership = owned.get(clientId);
        boolean newer = ownership != null && ownership.epoch() > take.epoch();
        if (owned.isAcquiring(clientId) && !newer && !owned.acquisitions.isWaiting(clientId)) {
            acquirer.defer(clientId, () -> answer(from, take));
            return;
        }
        SessionEntry entry = sessions.find(clientId);

        if (entry != null && router.isStored(entry) && takeStored(entry, from, take)) {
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
        end(entry, from, take, take.discard());
    }

    /** The requester begins another session, so the local one ends, if there is any. */
    private void end(
            @Nullable SessionEntry entry, String from, Frame.SessionRequest take, boolean discard) {
        if (entry != null && discard) {
            sessions.discard(entry);
        } else if (entry != null) {
            copies.fence(entry);
        }
        if (entry != null && entry.registration() instanceof Ownership ownership) {
            ownership.superseded(take);
        }
        outbound.deny(from, take);
    }

    /** False if the requester did not know the session to be stored, and owns it outright. */
    private boolean takeStored(SessionEntry entry, String from, Frame.SessionRequest take) {
        SessionOwners.Known owner = router.owners.owner(take.clientId());
        if (isAheadOfWatch(take)) {
            awaitWatch(from, take);
        } else if (outbound.isCurrent(from, take)) {
            owned.remove(take.clientId());
            if (take.discard() || LostSubscriptions.needsNewSession(entry)) {
                end(entry, from, take, true);
            } else {
                outbound.send(entry, from, take);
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
    private void awaitWatch(String from, Frame.SessionRequest take) {
        AtomicBoolean retried = new AtomicBoolean();
        int wipes = router.owners.wipes();
        Runnable retry =
                () -> {
                    if (retried.getAndSet(true)) {
                        return;
                    }
                    if (wipes == router.owners.wipes()) {
                        answer(from, take);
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
        forwarding.beginStop();
        if (router.cluster.membership().isLast()) {
            return isIdle();
        }
        return outbound.handOver(this::isReady)
                && isIdle()
                && (loop.index() > 0 || router.orphans.isIdle());
    }

    /**
     * The registry must have the current will, and the end of an earlier session must not release
     * the record that the successor claims.
     */
    private boolean isReady(SessionEntry entry) {
        String clientId = entry.clientId();
        Registration registration = entry.registration();
        boolean recorded =
                registration != null
                        && registration.isSettled()
                        && owned.owns(clientId)
                        && entry.client() == null
                        && !sessions.isEnding(clientId);
        return recorded || (router.needsNoClaim(entry) && !owned.isAcquiring(clientId));
    }

    /** Whether no acquisition, forwarding or registry write is in progress. */
    public boolean isIdle() {
        return owned.acquisitions.isEmpty() && forwarding.isIdle() && router.owners.isSettled();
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
