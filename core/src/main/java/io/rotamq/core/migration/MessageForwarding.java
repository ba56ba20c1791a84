package io.rotamq.core.migration;

import io.rotamq.core.cluster.ClusterShard;
import io.rotamq.core.cluster.transfer.TransferLedger;
import io.rotamq.core.durable.SessionRecord.MigrationState;
import io.rotamq.core.durable.SessionSnapshot;
import io.rotamq.core.durable.SessionSnapshot.Forwarding;
import io.rotamq.core.durable.TransferRecord;
import io.rotamq.core.durable.TransferRecord.Stage;
import io.rotamq.core.lifecycle.SessionEntry;
import io.rotamq.core.lifecycle.SessionLifecycle;
import io.rotamq.core.link.Frame;
import io.rotamq.core.loop.Timers.Timer;
import io.rotamq.core.migration.request.Request;
import io.rotamq.core.migration.snapshot.Deduplicator;
import io.rotamq.core.paging.PageForwarding;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.session.SessionTransfer;
import io.rotamq.core.share.MessageStore;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes the messages that are left here to the current owner of their session, and keeps them until
 * it has committed them. A moved session stays subscribed until every node routes to the new owner.
 * Owned by one shard.
 */
final class MessageForwarding {
    private static final long INTERVAL_MILLIS = 100;

    /** Keeps the new owner waiting and deduplicating, well within {@link Deduplicator#MEMORY}. */
    private static final long HEARTBEAT_MILLIS = 3_000;

    private static final long TIMEOUT_MILLIS = 30_000;

    /** In place of a count of the registry's wipes. */
    private static final int NEVER = -1;

    private final MigrationRouter router;
    private final MigrationLoop loop;
    private final SessionLifecycle sessions;
    private final SessionSnapshots snapshots;
    private final ReliableSender sender;
    private final ClusterShard clusterShard;
    private final TransferLedger ledger;
    private int active;
    private int onlyInMemory;

    MessageForwarding(
            MigrationRouter router,
            MigrationLoop loop,
            SessionLifecycle sessions,
            SessionSnapshots snapshots,
            ReliableSender sender,
            ClusterShard clusterShard) {
        this.router = router;
        this.loop = loop;
        this.sessions = sessions;
        this.snapshots = snapshots;
        this.sender = sender;
        this.clusterShard = clusterShard;
        this.ledger = router.cluster.transfers();
        PageForwarding pages = loop.pages();
        if (pages != null) {
            pages.connect(this::sendPage);
        }
    }

    boolean isIdle() {
        PageForwarding pages = loop.pages();
        return active == 0 && onlyInMemory == 0 && (pages == null || pages.isIdle());
    }

    /** The unconfirmed messages of a node without a store. */
    int inFlight() {
        return onlyInMemory;
    }

    /** Whether the ledger decides on this session's transfers, and not the registry. */
    boolean isRecorded(SessionEntry entry) {
        return entry.session().isDurable() && !router.cluster.settings().replicated();
    }

    List<TransferRecord> transfers(SessionEntry entry) {
        return ledger.sent(entry.clientId(), entry.session().storeId());
    }

    /** Records that a snapshot, which was just taken, goes to another node. */
    void recordTransfer(SessionEntry entry, Request request) {
        MessageStore store = loop.store();
        if (store != null && isRecorded(entry)) {
            record(
                    new TransferRecord(
                            store.ids().next(),
                            ledger.keepsReceipts(request.node()) ? Stage.SENT : Stage.UNVERIFIABLE,
                            entry.clientId(),
                            request.node(),
                            request.id(),
                            entry.session().storeId(),
                            entry.session().transfer().lastSequence()));
        }
    }

    void record(TransferRecord transfer) {
        MessageStore store = loop.store();
        if (store != null) {
            ledger.add(transfer);
            transfer.put(store.journal().record());
        }
    }

    /** Ends these transfers, once what was decided about them is committed. */
    void finish(List<TransferRecord> transfers) {
        MessageStore store = loop.store();
        if (store != null && !transfers.isEmpty()) {
            store.journal()
                    .afterCommit(
                            () -> transfers.forEach(each -> ledger.finish(each, store.journal())));
        }
    }

    /**
     * Another node has committed this evicted session.
     *
     * @param revision at which it registered the subscriptions
     */
    void accepted(SessionEntry entry, Request request, long revision) {
        begin(entry, request, router.owners.wipes()).awaitRoutes(revision);
    }

    /** The same, if only its receipt or the registry says so. */
    void resume(SessionEntry entry, @Nullable Request request) {
        if (request == null && entry.snapshots() != SessionEntry.Snapshots.LATEST) {
            entry.session().transfer().keepNonSharedMessages();
        }
        Forwarder forwarder = begin(entry, request, NEVER);
        // It may have unsubscribed while it was in doubt, or before a restart.
        forwarder.endAwaited |= request != null;
        withCurrentRevision(entry, forwarder::awaitRoutes);
    }

    /** Runs an action once no message that older routes have sent here is still on its way. */
    void afterCurrentRoutes(SessionEntry entry, Runnable action) {
        withCurrentRevision(entry, revision -> clusterShard.flush(revision, action));
    }

    /** The new owner registered the subscriptions before the registry or its receipt told of it. */
    private void withCurrentRevision(SessionEntry entry, LongConsumer action) {
        Runnable run =
                () -> {
                    SessionOwners.Known owner = router.owners.owner(entry.clientId());
                    long epoch = owner == null ? 0 : owner.epoch();
                    action.accept(Math.max(router.cluster.membership().revision(), epoch));
                };
        router.owners.afterSnapshot(() -> loop.execute(run));
    }

    private Forwarder begin(SessionEntry entry, @Nullable Request request, int ownerSeen) {
        active++;
        for (TransferRecord each : transfers(entry)) {
            if (new Request(each.node(), each.request()).equals(request)) {
                entry.session().transfer().markSnapshotSent(each.lastSequence());
                record(each.with(Stage.ACCEPTED));
            }
        }
        entry.migrationState(MigrationState.TRANSFERRED);
        entry.session().transfer().snapshotAccepted();
        // A later session of the client may be stored by another shard.
        loop.flush();
        return new Forwarder(entry, ownerSeen);
    }

    /**
     * Keeps the owner waiting while it is unknown whether a transfer has arrived. The session may
     * have moved on to a node that hears this one, and would take its silence for the end.
     */
    void beatWhile(SessionEntry entry, BooleanSupplier unanswered) {
        loop.schedule(
                HEARTBEAT_MILLIS,
                () -> {
                    if (unanswered.getAsBoolean()) {
                        sendHeartbeat(entry);
                        beatWhile(entry, unanswered);
                    }
                });
    }

    /** A node without the registry does not know where the session is, so it tells all. */
    private void sendHeartbeat(SessionEntry entry) {
        SessionSnapshot heartbeat = snapshots.heartbeat(entry);
        send(heartbeat, NEVER, _ -> {});
        if (router.cluster.isOutdated()) {
            router.peers.live().stream()
                    .filter(
                            node ->
                                    !node.equals(router.peers.self())
                                            && router.peers.isReachable(node))
                    .forEach(
                            node -> sender.push(loop.unsolicitedRequest(node), heartbeat, _ -> {}));
        }
    }

    /** Ends an evicted session that no other node has, and forwards its non-shared messages. */
    void endAndForward(SessionEntry entry) {
        SessionSnapshot unstored = snapshots.drainQueued(entry);
        sessions.endEvicted(entry);
        finish(transfers(entry));
        forward(entry, unstored);
    }

    /** Forwards the non-shared messages of an evicted session that stays in its groups. */
    void unsubscribeAndForward(SessionEntry entry) {
        SessionSnapshot unstored = snapshots.drainQueued(entry);
        entry.session().transfer().unsubscribeNonShared();
        forward(entry, unstored);
    }

    private void forward(SessionEntry entry, SessionSnapshot unstored) {
        if (!unstored.deliveries().isEmpty()) {
            onlyInMemory += unstored.deliveries().size();
            Runnable forward = () -> forwardUnstored(unstored, loop.now() + TIMEOUT_MILLIS);
            if (router.isReplicated(entry)) {
                // If this node is fenced, its adopter has handed them over already.
                loop.afterCommit(forward);
            } else {
                forward.run();
            }
        }
    }

    private void forwardUnstored(SessionSnapshot messages, long deadline) {
        send(
                messages,
                router.owners.wipes(),
                verdict -> {
                    if (verdict == Frame.Verdict.NOT_OWNER && loop.now() < deadline) {
                        loop.schedule(INTERVAL_MILLIS, () -> forwardUnstored(messages, deadline));
                        return;
                    }
                    onlyInMemory -= messages.deliveries().size();
                    if (verdict != Frame.Verdict.ACCEPTED) {
                        drop(
                                messages,
                                verdict == Frame.Verdict.GONE
                                        ? DropReason.PEER_LOST
                                        : DropReason.SESSION_ENDED);
                    }
                });
    }

    private void drop(SessionSnapshot messages, DropReason reason) {
        if (!messages.deliveries().isEmpty()) {
            loop.meter()
                    .drop(
                            reason,
                            messages.deliveries().size(),
                            LogSubject.of("client", messages.session().clientId()),
                            "its session moved to another node, and ended or was lost there");
        }
    }

    /**
     * Sends messages to the current owner of their session, and reports the verdict on this shard.
     * {@code UNSTORABLE} means that the session exists nowhere.
     *
     * @param ownerSeen the registry's wipes when the session last had an owner
     */
    private void send(SessionSnapshot messages, int ownerSeen, Consumer<Frame.Verdict> answered) {
        String clientId = messages.session().clientId();
        boolean complete = router.knowsAllOwners();
        SessionOwners.Known owner = router.owners.owner(clientId);
        complete &= ownerSeen == router.owners.wipes() || !router.awaitsOwners();
        Consumer<Frame.Verdict> reply = verdict -> loop.execute(() -> answered.accept(verdict));
        if (owner == null && !complete) {
            reply.accept(Frame.Verdict.NOT_OWNER);
        } else if (owner == null || router.hasEnded(clientId)) {
            reply.accept(Frame.Verdict.UNSTORABLE);
        } else if (!send(owner, messages, reply)) {
            boolean awaited =
                    router.peers.isLive(owner.holder())
                            || router.peers.isReplicated(owner)
                            || !router.peers.hasApplied(owner.epoch())
                            || (owner.persistent() && router.isStoredUnreplicated());
            reply.accept(awaited ? Frame.Verdict.NOT_OWNER : Frame.Verdict.UNSTORABLE);
        }
    }

    /** False if the owner cannot be reached; otherwise any shard may call {@code reply}. */
    private boolean send(
            SessionOwners.Known owner, SessionSnapshot messages, Consumer<Frame.Verdict> reply) {
        if (router.peers.isReachable(owner.holder())) {
            sender.push(
                    loop.unsolicitedRequest(owner.holder()),
                    messages,
                    answer -> reply.accept(answer.verdict()));
            return true;
        }
        String self = router.peers.self();
        return owner.holder().equals(self)
                && router.onShardOf(
                        messages.session().clientId(),
                        shard -> shard.inbound.deliverForwarded(self, messages, reply));
    }

    /**
     * The owner's wait does not run out while it cannot hear this node, however long that takes.
     */
    private void repeatEnd(SessionSnapshot last, int ownerSeen, Frame.Verdict verdict) {
        if (verdict == Frame.Verdict.NOT_OWNER || verdict == Frame.Verdict.GONE) {
            loop.schedule(
                    HEARTBEAT_MILLIS,
                    () -> send(last, ownerSeen, next -> repeatEnd(last, ownerSeen, next)));
        }
    }

    /** Pages wait for as long as the registry names an owner, since its node may return. */
    private void sendPage(SessionSnapshot page, Consumer<PageForwarding.Outcome> outcome) {
        String clientId = page.session().clientId();
        boolean complete = router.knowsAllOwners();
        SessionOwners.Known owner = router.owners.owner(clientId);
        Runnable retry =
                () ->
                        loop.schedule(
                                INTERVAL_MILLIS,
                                () -> outcome.accept(PageForwarding.Outcome.RETRY));
        Consumer<Frame.Verdict> answered =
                verdict -> {
                    switch (verdict) {
                        case ACCEPTED -> outcome.accept(PageForwarding.Outcome.ACCEPTED);
                        case UNSTORABLE -> outcome.accept(PageForwarding.Outcome.REFUSED);
                        default -> retry.run();
                    }
                };
        if ((owner == null && !complete) || router.cluster.isOutdated()) {
            retry.run();
        } else if (owner == null && router.awaitsOwners()) {
            loop.execute(() -> outcome.accept(PageForwarding.Outcome.UNKNOWN));
        } else if (owner == null || router.hasEnded(clientId)) {
            loop.execute(() -> outcome.accept(PageForwarding.Outcome.GONE));
        } else if (!send(owner, page, verdict -> loop.execute(() -> answered.accept(verdict)))) {
            retry.run();
        }
    }

    /** Forwards what a moved session has queued since its snapshot, one batch at a time. */
    private final class Forwarder {
        private final SessionEntry entry;
        private boolean endAwaited;
        private int ownerSeen;
        private boolean flushed;
        private Timer heartbeat = loop.schedule(HEARTBEAT_MILLIS, this::beat);

        /** Null while a batch is on its way. */
        private @Nullable Timer pause;

        Forwarder(SessionEntry entry, int ownerSeen) {
            this.entry = entry;
            this.ownerSeen = ownerSeen;
            this.endAwaited = entry.session().transfer().forwardsNonShared();
        }

        void awaitRoutes(long revision) {
            flush(revision);
            next();
        }

        private void flush(long revision) {
            if (revision == Frame.Moved.UNANNOUNCED) {
                // Until the registry is back, other nodes know only the route to this one.
                loop.schedule(
                        TIMEOUT_MILLIS, () -> flush(router.cluster.isOutdated() ? revision : 0));
            } else {
                clusterShard.flush(revision, this::routesUpdated);
            }
        }

        /**
         * The route must outlast the stored subscriptions. Otherwise a restart would subscribe
         * again, and forward newer messages without those that were published in between. So if the
         * store has failed, the session stays subscribed until that restart.
         */
        private void routesUpdated() {
            entry.session().transfer().eraseNonSharedSubscriptions();
            loop.afterCommit(this::unsubscribe, () -> {});
        }

        /** Under steady traffic the queue would never drain if the session stayed subscribed. */
        private void unsubscribe() {
            flushed = true;
            entry.session().transfer().unsubscribeNonShared();
            if (pause != null) {
                pause.cancel();
                next();
            }
        }

        private void next() {
            pause = null;
            boolean empty = entry.session().queued() == 0;
            if (empty && flushed) {
                finishForwarding();
            } else if (empty) {
                pause = loop.schedule(INTERVAL_MILLIS, this::next);
            } else {

                noteOwner();
                SessionTransfer.QueuedMessages rest = snapshots.copyQueued(entry);
                loop.afterCommit(
                        entry,
                        () -> send(rest.messages(), ownerSeen, verdict -> answered(rest, verdict)));
            }
        }

        private void noteOwner() {
            int wipes = router.owners.wipes();
            ownerSeen = router.owners.owner(entry.clientId()) == null ? ownerSeen : wipes;
        }

        /**
         * Not part of {@link #next}: a batch may wait long for the disk, or for a former owner's
         * answer.
         */
        private void beat() {
            heartbeat = loop.schedule(HEARTBEAT_MILLIS, this::beat);
            noteOwner();
            sendHeartbeat(entry);
        }

        private void answered(SessionTransfer.QueuedMessages rest, Frame.Verdict verdict) {
            if (verdict == Frame.Verdict.UNSTORABLE) {
                drop(rest.messages(), DropReason.SESSION_ENDED);
            }
            boolean settled =
                    verdict == Frame.Verdict.UNSTORABLE || verdict == Frame.Verdict.ACCEPTED;
            if (settled) {
                rest.remove().run();
            }
            if (settled && flushed) {
                next();
            } else {
                pause = loop.schedule(INTERVAL_MILLIS, this::next);
            }
        }

        private void finishForwarding() {
            heartbeat.cancel();
            SessionSnapshot last = snapshots.copyQueued(entry).messages();
            snapshots.deleteMoved(entry);
            finish(transfers(entry));
            if (endAwaited) {
                reportEnd(last.withForwarding(Forwarding.ENDED), loop.now() + Deduplicator.MEMORY);
            } else {
                loop.afterCommit(() -> active--);
            }
        }

        /** Until the deadline, a stop of this node waits for the answer. */
        private void reportEnd(SessionSnapshot last, long deadline) {
            send(
                    last,
                    ownerSeen,
                    verdict -> {
                        if (verdict == Frame.Verdict.NOT_OWNER && loop.now() < deadline) {
                            loop.schedule(INTERVAL_MILLIS, () -> reportEnd(last, deadline));
                        } else {
                            loop.afterCommit(() -> active--);
                            repeatEnd(last, ownerSeen, verdict);
                        }
                    });
        }
    }
}
