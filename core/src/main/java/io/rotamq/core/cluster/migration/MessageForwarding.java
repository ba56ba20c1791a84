package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.ClusterShard;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.migration.snapshot.Deduplicator;
import io.rotamq.core.memory.paging.PageForwarding;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.Timers.Timer;
import io.rotamq.core.session.SessionTransfer;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.core.store.SessionSnapshot;
import io.rotamq.core.store.SessionSnapshot.Forwarding;
import java.util.function.Consumer;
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

    private final MigrationRouter router;
    private final MigrationLoop loop;
    private final SessionLifecycle sessions;
    private final SessionSnapshots snapshots;
    private final ReliableSender sender;
    private final ClusterShard clusterShard;
    private int active;

    /** The forwardings whose end their owner has not heard yet. */
    private int unreported;

    /** Until then, a stop of this node waits for those. */
    private long reportDeadline;

    private boolean stopping;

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

        loop.pages().connect(this::sendPage);
    }

    boolean isIdle() {
        return active == 0
                && (unreported == 0 || loop.now() >= reportDeadline)
                && loop.pages().isIdle();
    }

    /** The next process would not repeat an end, so the owner's wait would have to run out. */
    void beginStop() {
        if (!stopping) {
            stopping = true;
            reportDeadline = loop.now() + Deduplicator.MEMORY;
        }
    }

    /** The registry says that another node has committed this evicted session. */
    void resume(SessionEntry entry) {
        active++;
        if (entry.snapshots() != SessionEntry.Snapshots.LATEST) {
            entry.session().transfer().keepNonSharedMessages();
        }
        entry.migrationState(MigrationState.TRANSFERRED);
        entry.session().transfer().snapshotAccepted();
        // A later session of the client may be stored by another shard.
        loop.flush();
        Forwarder forwarder = new Forwarder(entry);
        router.owners.afterSnapshot(() -> loop.execute(forwarder::awaitRoutes));
    }

    /**
     * A frozen copy has been sent. Without the registry this node cannot see that the move is
     * committed, while the new owner already waits for its heartbeats.
     */
    void awaitCommit(SessionEntry entry) {
        loop.schedule(
                HEARTBEAT_MILLIS,
                () -> {
                    if (entry.migrationState() == MigrationState.OFFERED
                            && entry.equals(sessions.find(entry.clientId()))) {
                        if (router.cluster.isOutdated()) {
                            sendHeartbeat(entry);
                        }
                        awaitCommit(entry);
                    }
                });
    }

    /** A node without the registry does not know where the session is, so it tells all. */
    private void sendHeartbeat(SessionEntry entry) {
        SessionSnapshot heartbeat = snapshots.heartbeat(entry);
        send(heartbeat, _ -> {});
        if (router.cluster.isOutdated()) {
            router.peers.live().stream()
                    .filter(node ->
                            !node.equals(router.peers.self()) && router.peers.isReachable(node))
                    .forEach(
                            node -> sender.push(loop.unsolicitedRequest(node), heartbeat, _ -> {}));
        }
    }

    /** Ends an evicted session that no other node has, and forwards its non-shared messages. */
    void endAndForward(SessionEntry entry) {
        entry.session().transfer().pageNonShared();
        sessions.endEvicted(entry);
    }

    private void drop(SessionSnapshot messages) {
        if (!messages.deliveries().isEmpty()) {
            loop.meter()
                    .drop(
                            DropReason.SESSION_ENDED,
                            messages.deliveries().size(),
                            LogSubject.of("client", messages.session().clientId()),
                            "its session moved to another node, and ended or was lost there");
        }
    }

    /**
     * Sends messages to the current owner of their session, and reports the verdict on this shard.
     * {@code UNSTORABLE} means that the session exists nowhere.
     */
    private void send(SessionSnapshot messages, Consumer<Frame.Verdict> answered) {
        String clientId = messages.session().clientId();
        boolean complete = router.knowsAllOwners();
        SessionOwners.Known owner = router.owners.owner(clientId);

        Consumer<Frame.Verdict> reply = verdict -> loop.execute(() -> answered.accept(verdict));
        if (owner == null && !complete) {
            reply.accept(Frame.Verdict.NOT_OWNER);
        } else if (owner == null || router.hasEnded(clientId)) {
            reply.accept(Frame.Verdict.UNSTORABLE);
        } else if (!send(owner, messages, reply)) {
            boolean awaited =
                    router.peers.isLive(owner.holder())
                            || router.peers.isStored(owner)
                            || !router.peers.hasApplied(owner.epoch());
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
    private void reportEnd(SessionSnapshot last, long slowFrom) {
        send(
                last,
                verdict -> {
                    if (verdict == Frame.Verdict.NOT_OWNER || verdict == Frame.Verdict.GONE) {
                        loop.schedule(
                                loop.now() < slowFrom ? INTERVAL_MILLIS : HEARTBEAT_MILLIS,
                                () -> reportEnd(last, slowFrom));
                    } else {
                        unreported--;
                    }
                });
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

        } else if (owner == null || router.hasEnded(clientId)) {
            loop.execute(() -> outcome.accept(PageForwarding.Outcome.GONE));
        } else if (!send(owner, page, verdict -> loop.execute(() -> answered.accept(verdict)))) {
            retry.run();
        }
    }

    /** Forwards what a moved session has queued since its snapshot, one batch at a time. */
    private final class Forwarder {
        private final SessionEntry entry;
        private final boolean endAwaited;
        private boolean flushed;
        private Timer heartbeat = loop.schedule(HEARTBEAT_MILLIS, this::beat);

        /** Null while a batch is on its way. */
        private @Nullable Timer pause;

        Forwarder(SessionEntry entry) {
            this.entry = entry;

            this.endAwaited = entry.session().transfer().forwardsNonShared();
        }

        /** The new owner has registered the subscriptions before it committed the move. */
        void awaitRoutes() {
            SessionOwners.Known owner = router.owners.owner(entry.clientId());
            long epoch = owner == null ? 0 : owner.epoch();
            clusterShard.flush(
                    Math.max(router.cluster.membership().revision(), epoch), this::routesUpdated);
            next();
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

                SessionTransfer.QueuedMessages rest = snapshots.copyQueued(entry);
                loop.afterCommit(
                        entry, () -> send(rest.messages(), verdict -> answered(rest, verdict)));
            }
        }

        /**
         * Not part of {@link #next}: a batch may wait long for the disk, or for a former owner's
         * answer.
         */
        private void beat() {
            heartbeat = loop.schedule(HEARTBEAT_MILLIS, this::beat);

            sendHeartbeat(entry);
        }

        private void answered(SessionTransfer.QueuedMessages rest, Frame.Verdict verdict) {
            if (verdict == Frame.Verdict.UNSTORABLE) {
                drop(rest.messages());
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

            if (endAwaited) {
                unreported++;
                reportDeadline = loop.now() + Deduplicator.MEMORY;
                reportEnd(last.withForwarding(Forwarding.ENDED), reportDeadline);
            }
            loop.afterCommit(() -> active--);
        }
    }
}
