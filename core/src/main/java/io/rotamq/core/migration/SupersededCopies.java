package io.rotamq.core.migration;

import io.rotamq.core.adoption.Signal;
import io.rotamq.core.durable.SessionRecord.MigrationState;
import io.rotamq.core.durable.TransferRecord;
import io.rotamq.core.durable.TransferRecord.Stage;
import io.rotamq.core.lifecycle.ClusterSessions.AcquireCallback;
import io.rotamq.core.lifecycle.SessionEntry;
import io.rotamq.core.lifecycle.SessionLifecycle;
import io.rotamq.core.link.Frame;
import io.rotamq.core.migration.request.Request;
import io.rotamq.core.paging.PageForwarding;
import io.rotamq.core.port.Counter;
import io.rotamq.core.session.SessionTransfer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides what becomes of a local copy whose owner record names another node. Without replicas, a
 * stored copy is given up only on that node's word, however long it takes. Owned by one shard.
 *
 * <p>A copy that was sent and not answered is <em>in doubt</em> until its receiver says whether it
 * has a receipt. A copy that no other node has committed is <em>unclaimed</em>. It resumes if the
 * owner has crashed without a session, and otherwise its messages go to the owner's session.
 */
final class SupersededCopies {
    private static final long QUERY_MILLIS = 100;
    private static final long RETRY_MILLIS = 1_000;

    private final MigrationRouter router;
    private final MigrationLoop loop;
    private final SessionLifecycle sessions;
    private final OwnedSessions owned;
    private final ReliableSender sender;
    private final MessageForwarding forwarding;
    private final Map<SessionEntry, Doubt> doubts = new HashMap<>();
    private final Map<Request, Doubt> queries = new HashMap<>();

    /** Copies that wait for a node that does not answer. */
    private final Set<SessionEntry> stranded = new HashSet<>();

    private final Set<SessionEntry> reclaiming = new HashSet<>();

    SupersededCopies(
            MigrationRouter router,
            MigrationLoop loop,
            SessionLifecycle sessions,
            OwnedSessions owned,
            ReliableSender sender,
            MessageForwarding forwarding) {
        this.router = router;
        this.loop = loop;
        this.sessions = sessions;
        this.owned = owned;
        this.sender = sender;
        this.forwarding = forwarding;
    }

    /** Whether no copy expects an answer soon. */
    boolean isIdle() {
        return stranded.containsAll(doubts.keySet());
    }

    /**
     * Whether messages of an earlier session of the client may yet be forwarded from this shard.
     */
    boolean hasCopy(String clientId) {
        SessionEntry entry = sessions.find(clientId);
        PageForwarding pages = loop.pages();
        return (entry != null && (entry.isSuperseded() || !owned.owns(clientId)))
                || (pages != null && pages.hasStale(clientId))
                || doubts.keySet().stream().anyMatch(each -> each.clientId().equals(clientId));
    }

    boolean isStranded(SessionEntry entry) {
        return stranded.contains(entry);
    }

    boolean isReclaiming(SessionEntry entry) {
        return reclaiming.contains(entry);
    }

    /** Whether the copy is in doubt, and its receiver is expected to answer soon. */
    boolean isUndecided(SessionEntry entry) {
        Doubt doubt = doubts.get(entry);
        return doubt != null && doubt.expectsAnswer();
    }

    private boolean isCurrent(SessionEntry entry) {
        return entry.equals(sessions.find(entry.clientId()));
    }

    /** The new owner may still fetch it, perhaps over a link that is not up yet. */
    void supersede(SessionEntry entry) {
        entry.superseded(true);
        sessions.takeOver(entry);
        loop.schedule(patience(), () -> askOwner(entry));
    }

    private long patience() {
        return 2 * router.cluster.settings().takeoverWait();
    }

    /** No other node has committed this copy, which may be evicted. */
    void retain(SessionEntry entry) {
        if (!forwarding.isRecorded(entry) || !sessions.reinstate(entry)) {
            forwarding.endAndForward(entry);
            return;
        }
        entry.superseded(true);
        discardWill(entry);
        entry.migrationState(MigrationState.LOCAL);
        forwarding.finish(forwarding.transfers(entry));
        // Restarts its expiry, which bounds the wait.
        sessions.suspend(entry);
        sessions.resumeOffline(entry, () -> {});
        askOwner(entry);
    }

    /** The will has gone with the owner record. */
    private static void discardWill(SessionEntry entry) {
        entry.takeDeferredWillClaim();
        entry.takePendingWill();
        entry.session().memory().replaceWill(null);
        entry.session().state().will(null);
    }

    private boolean isUnclaimed(SessionEntry entry) {
        boolean unclaimed = isCurrent(entry) && entry.isSuperseded();
        if (!unclaimed && !doubts.containsKey(entry)) {
            stranded.remove(entry);
        }
        return unclaimed && !doubts.containsKey(entry);
    }

    /** A live owner must confirm that it will not fetch the session: its request may be delayed. */
    private void askOwner(SessionEntry entry) {
        if (!isUnclaimed(entry)) {
            return;
        }
        SessionOwners.Known owner = router.owners.owner(entry.clientId());
        if (owner == null || router.peers.isSilent(owner.node())) {
            ownerAnswered(entry, Frame.Verdict.GONE);
            return;
        }
        Request request = loop.unsolicitedRequest(owner.node());
        sender.ask(
                request,
                List.of(new Frame.Unclaimed(request.id(), entry.clientId())),
                answer -> ownerAnswered(entry, answer.verdict()));
    }

    private void ownerAnswered(SessionEntry entry, Frame.Verdict verdict) {
        String clientId = entry.clientId();
        if (!isUnclaimed(entry)) {
            return;
        }
        stranded.remove(entry);
        SessionOwners.Known owner = router.owners.owner(clientId);
        boolean mayResume =
                forwarding.isRecorded(entry)
                        && verdict != Frame.Verdict.NOT_OWNER
                        && owner != null
                        && owner.persistent()
                        && !owner.node().equals(router.peers.self());
        if (owned.isAcquiring(clientId)) {
            loop.schedule(RETRY_MILLIS, () -> askOwner(entry));
        } else if (owner == null || !mayResume) {
            owned.remove(clientId);
            fence(entry);
        } else if (entry.migrationState() == MigrationState.OFFERED) {
            doubt(entry, false);
        } else if (verdict == Frame.Verdict.UNSTORABLE) {
            reclaim(entry, owner.node());
        } else {
            stranded.add(entry);
            entry.session().transfer().returnStranded(false);
            loop.schedule(RETRY_MILLIS, () -> askOwner(entry));
        }
    }

    /** Takes the record back from a process that died before it had the session. */
    private void reclaim(SessionEntry entry, String node) {
        owned.remove(entry.clientId());
        reclaiming.add(entry);
        owned.acquisitions.claim(
                entry.clientId(),
                entry.user(),
                entry.session().expiryInterval(),
                // A will in the record is published first, as that of any dead process.
                present ->
                        present != null
                                && present.node().equals(node)
                                && present.will() == null
                                && present.source() == null
                                && router.peers.hasRestarted(present),
                new AcquireCallback() {
                    @Override
                    public void acquired() {
                        reclaiming.remove(entry);
                    }

                    @Override
                    public void refused(String reason) {
                        reclaiming.remove(entry);
                        loop.schedule(RETRY_MILLIS, () -> askOwner(entry));
                    }
                });
    }

    /** Ends a stale copy. Shared messages return to their groups; plain ones go to the owner. */
    void fence(SessionEntry entry) {
        if (entry.session().expiryInterval() == 0) {
            sessions.discard(entry);
            return;
        }
        evict(entry);
        entry.takePendingWill();
        Doubt doubt = doubts.get(entry);
        if (doubt != null) {
            doubt.replaced();
        } else if (entry.migrationState() != MigrationState.OFFERED) {
            forwarding.endAndForward(entry);
        } else if (router.isReplicated(entry)) {
            forwarding.resume(entry, null);
        } else {
            forwarding.transfers(entry).stream()
                    .filter(each -> each.stage() == Stage.SENT)
                    .forEach(each -> forwarding.record(each.with(Stage.REPLACED)));
            doubt(entry, false);
        }
    }

    /**
     * Finds out what became of a copy that was sent, and may be evicted.
     *
     * @param recovered whether an earlier process sent it, so that its receiver may be starting too
     */
    void doubt(SessionEntry entry, boolean recovered) {
        List<TransferRecord> transfers = forwarding.transfers(entry);
        for (TransferRecord each : transfers) {
            if (each.stage() == Stage.ACCEPTED) {
                forwarding.resume(entry, requestOf(each));
                return;
            }
        }
        if (transfers.isEmpty()
                || transfers.stream().anyMatch(each -> each.stage() == Stage.UNVERIFIABLE)) {
            giveUp(entry);
            return;
        }
        Doubt doubt = new Doubt(entry, transfers, recovered);
        doubts.put(entry, doubt);
        doubt.begin();
    }

    /**
     * Whether the registry names a node to which the copy was sent, and so that node may have it.
     */
    boolean isClaimedByReceiver(SessionEntry entry) {
        SessionOwners.Known owner = router.owners.owner(entry.clientId());
        return owner != null
                && forwarding.transfers(entry).stream()
                        .anyMatch(each -> each.node().equals(owner.node()));
    }

    private static Request requestOf(TransferRecord transfer) {
        return new Request(transfer.node(), transfer.request());
    }

    private void withdraw(SessionEntry entry) {
        if (isCurrent(entry)) {
            evict(entry);
        }
    }

    /** The record may name an earlier process of this node, and was left alone for this copy. */
    private void evict(SessionEntry entry) {
        sessions.evict(entry);
        router.orphans.review(entry.clientId());
    }

    /** No node can say whether the copy has arrived. */
    private void giveUp(SessionEntry entry) {
        withdraw(entry);
        SessionTransfer transfer = entry.session().transfer();
        transfer.snapshotInDoubt();
        if (entry.session().isDurable() || !transfer.hasSharedSubscriptions()) {
            forwarding.endAndForward(entry);
            return;
        }
        transfer.returnStranded(false);
        forwarding.unsubscribeAndForward(entry);
        endOnceOwnerIsKnown(entry, loop.now() + router.cluster.settings().peerWait());
    }

    /**
     * An owner without a lease may not have announced the session's members. Until it has, the copy
     * keeps their groups from ending, and so their backlogs.
     */
    private void endOnceOwnerIsKnown(SessionEntry entry, long deadline) {
        boolean wasKnown = isOwnerKnown(entry);
        loop.schedule(
                RETRY_MILLIS,
                () -> {
                    if ((wasKnown && isOwnerKnown(entry)) || loop.now() >= deadline) {
                        forwarding.endAndForward(entry);
                    } else {
                        endOnceOwnerIsKnown(entry, deadline);
                    }
                });
    }

    private boolean isOwnerKnown(SessionEntry entry) {
        SessionOwners.Known owner = router.owners.owner(entry.clientId());
        return !router.cluster.isOutdated() && (owner == null || router.peers.isLive(owner.node()));
    }

    /** An answer to {@link Signal#TRANSFER_QUERY}, which may be for another shard. */
    void answered(String from, Signal answer) {
        Request request = new Request(from, answer.number());
        Doubt doubt = queries.get(request);
        if (doubt != null) {
            doubt.answered(request, answer.type());
        }
    }

    private final class Doubt {
        private final SessionEntry entry;
        private final List<Request> open = new ArrayList<>();
        private final boolean recovered;
        private final long begun = loop.now();
        private final int wipes = router.owners.wipes();

        /** Whether it is complete, and no other session of the client is known to have followed. */
        private boolean resumable;

        private boolean unsubscribing;

        Doubt(SessionEntry entry, List<TransferRecord> transfers, boolean recovered) {
            this.entry = entry;
            this.recovered = recovered;
            this.resumable = transfers.stream().allMatch(each -> each.stage() == Stage.SENT);
            transfers.forEach(each -> open.add(requestOf(each)));
        }

        void begin() {
            open.forEach(request -> queries.put(request, this));
            entry.superseded(true);
            sessions.suspend(entry);
            discardWill(entry);
            entry.session().transfer().freeze();
            entry.migrationState(MigrationState.TRANSFERRED);
            if (!resumable || !sessions.reinstate(entry)) {
                replaced();
            }
            forwarding.beatWhile(entry, () -> equals(doubts.get(entry)));
            poll();
        }

        /** The client has another session, which gets the new messages itself. */
        void replaced() {
            resumable = false;
            withdraw(entry);
            forwarding
                    .transfers(entry)
                    .forEach(each -> forwarding.record(each.with(Stage.REPLACED)));
        }

        boolean expectsAnswer() {
            return (recovered && loop.now() - begun < patience())
                    || open.stream().noneMatch(each -> router.peers.isSilent(each.node()));
        }

        private void poll() {
            if (!equals(doubts.get(entry))) {
                return;
            }
            if (entry.session().hasEnded()) {
                end();
                forwarding.finish(forwarding.transfers(entry));
                return;
            }
            if ((loop.now() - begun) / 1_000 > entry.session().expiryInterval()
                    || open.stream()
                            .anyMatch(
                                    each ->
                                            router.cluster
                                                    .transfers()
                                                    .isOlderRelease(each.node()))) {
                end();
                giveUp(entry);
                return;
            }
            if (expectsAnswer()) {
                stranded.remove(entry);
            } else {
                strand();
            }
            for (Request each : open) {
                new Signal(Signal.TRANSFER_QUERY, each.id(), entry.clientId())
                        .send(router.cluster.channels(), each.node());
            }
            loop.schedule(isStranded(entry) ? RETRY_MILLIS : QUERY_MILLIS, this::poll);
        }

        /** Jobs of QoS 1 do not wait for a silent node, although they may then be done twice. */
        private void strand() {
            stranded.add(entry);
            loop.meter()
                    .add(
                            Counter.CLUSTER_UNCERTAIN,
                            entry.session().transfer().returnStranded(true));
            SessionOwners.Known owner = router.owners.owner(entry.clientId());
            // A lagging watch still names this node for the copy itself.
            if (owner != null
                    && !(owner.node().equals(router.peers.self()) && isCurrent(entry))
                    && !owned.isAcquiring(entry.clientId())
                    && open.stream().noneMatch(each -> each.node().equals(owner.node()))
                    && !unsubscribing
                    && (resumable || entry.session().transfer().forwardsNonShared())) {
                replaced();
                unsubscribing = true;
                // If the session has moved on, this copy is the only way for its older messages.
                forwarding.afterCurrentRoutes(entry, this::unsubscribe);
            }
        }

        private void unsubscribe() {
            if (equals(doubts.get(entry))) {
                entry.session().transfer().unsubscribeNonShared();
            }
        }

        void answered(Request request, int answer) {
            queries.remove(request);
            open.remove(request);
            if (entry.session().hasEnded()
                    || (answer == Signal.TRANSFER_REFUSED && !open.isEmpty())) {
                return;
            }
            end();
            if (answer == Signal.TRANSFER_COMMITTED) {
                withdraw(entry);
                forwarding.resume(entry, request);
            } else if (answer == Signal.TRANSFER_UNKNOWN) {
                giveUp(entry);
            } else if (!resumable) {
                forwarding.endAndForward(entry);
            } else if (router.owners.owner(entry.clientId()) == null
                    && (recovered || wipes != router.owners.wipes())
                    && !owned.isAcquiring(entry.clientId())) {
                resumeUnregistered();
            } else {
                retain(entry);
            }
        }

        /** The registry has lost the record, so the session claims it as any that is recovered. */
        private void resumeUnregistered() {
            entry.migrationState(MigrationState.LOCAL);
            forwarding.finish(forwarding.transfers(entry));
            revive(entry);
            router.shard(loop.index()).reconciler.review(entry.clientId());
        }

        private void end() {
            open.forEach(queries::remove);
            doubts.remove(entry);
            stranded.remove(entry);
        }
    }

    /** Makes an unclaimed copy the client's session again. */
    void revive(SessionEntry entry) {
        stranded.remove(entry);
        entry.superseded(false);
        entry.registration(owned.get(entry.clientId()));
        sessions.suspend(entry);
        discardWill(entry);
        entry.session().transfer().unfreeze();
        sessions.resumeOffline(entry, entry.session().disconnectRestored());
        if (!entry.session().hasEnded()) {
            entry.session().abandon();
        }
    }
}
