package io.rotamq.core.migration;

import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.cluster.ClusterShard;
import io.rotamq.core.durable.SessionRecord.MigrationState;
import io.rotamq.core.durable.SessionSnapshot;
import io.rotamq.core.durable.SessionSnapshot.Forwarding;
import io.rotamq.core.lifecycle.SessionEntry;
import io.rotamq.core.link.Frame;
import io.rotamq.core.migration.snapshot.Deduplicator;
import io.rotamq.core.paging.PageForwarding;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.session.SessionTransfer;
import java.util.function.Consumer;

/**
 * {@link MessageForwarding} for a replicated node: a moved session and its messages stay stored
 * until the new owner has confirmed them, however long that takes. Paged messages travel this way
 * on every node. Owned by one shard.
 */
final class StoredForwarding {
    private static final long INTERVAL_MILLIS = 100;

    /** Keeps the new owner's deduplication of QoS 1 alive. */
    private static final long HEARTBEAT_MILLIS = 3_000;

    private final MigrationRouter router;
    private final MigrationLoop loop;
    private final SessionSnapshots snapshots;
    private final ReliableSender sender;
    private final ClusterShard clusterShard;
    private int active;

    StoredForwarding(
            MigrationRouter router,
            MigrationLoop loop,
            SessionSnapshots snapshots,
            ReliableSender sender,
            ClusterShard clusterShard) {
        this.router = router;
        this.loop = loop;
        this.snapshots = snapshots;
        this.sender = sender;
        this.clusterShard = clusterShard;
        PageForwarding pages = loop.pages();
        if (pages != null) {
            // Only replicated nodes know which others to expect.
            ClusterSettings settings = router.cluster.settings();
            pages.connect(this::sendPage, settings.replicated() ? 0 : settings.peerWait());
        }
    }

    boolean isIdle() {
        PageForwarding pages = loop.pages();
        return active == 0 && (pages == null || pages.isIdle());
    }

    /** The registry names another copy of this evicted session. */
    void start(SessionEntry entry) {
        active++;
        SessionTransfer transfer = entry.session().transfer();
        if (entry.snapshots() != SessionEntry.Snapshots.LATEST) {
            transfer.keepPlainMessages();
        }
        entry.migrationState(MigrationState.TRANSFERRED);
        transfer.snapshotAccepted();
        // A later session of the client may be stored by another shard.
        loop.flush();
        Forwarder forwarder = new Forwarder(entry);
        router.owners.afterSnapshot(() -> loop.execute(forwarder::begin));
    }

    /**
     * Sends messages to the current owner of their session, and reports the verdict on this shard.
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
                            || router.peers.isReplicated(owner)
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
        return owner.holder().equals(router.peers.self())
                && router.onShardOf(
                        messages.session().clientId(),
                        shard ->
                                shard.inbound.deliverForwarded(
                                        router.peers.self(), messages, reply));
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

    private final class Forwarder {
        private final SessionEntry entry;
        private final boolean endAwaited;
        private boolean flushed;
        private long lastSent = loop.now();

        Forwarder(SessionEntry entry) {
            this.entry = entry;
            this.endAwaited = entry.session().transfer().forwardsPlain();
        }

        /** The new owner registered the subscriptions before it wrote its record. */
        void begin() {
            SessionOwners.Known owner = router.owners.owner(entry.clientId());
            clusterShard.flush(
                    Math.max(
                            router.cluster.membership().revision(),
                            owner == null ? 0 : owner.epoch()),
                    this::routesUpdated);
            next();
        }

        /** Under steady traffic the queue would never drain if the session stayed subscribed. */
        private void routesUpdated() {
            flushed = true;
            entry.session().transfer().unsubscribePlain();
        }

        private void next() {
            boolean empty = entry.session().queued() == 0;
            if (empty && flushed) {
                finish();
            } else if (empty && loop.now() - lastSent < HEARTBEAT_MILLIS) {
                loop.schedule(INTERVAL_MILLIS, this::next);
            } else {
                lastSent = loop.now();
                SessionTransfer.QueuedMessages rest = snapshots.copyQueued(entry);
                loop.afterCommit(
                        entry, () -> send(rest.messages(), verdict -> answered(rest, verdict)));
            }
        }

        private void finish() {
            SessionSnapshot last = snapshots.copyQueued(entry).messages();
            snapshots.deleteMoved(entry);
            if (endAwaited) {
                reportEnd(last.withForwarding(Forwarding.ENDED), loop.now() + Deduplicator.MEMORY);
            } else {
                active--;
            }
        }

        /** By the deadline, the new owner has stopped waiting by itself. */
        private void reportEnd(SessionSnapshot last, long deadline) {
            send(
                    last,
                    verdict -> {
                        if (verdict == Frame.Verdict.NOT_OWNER && loop.now() < deadline) {
                            loop.schedule(INTERVAL_MILLIS, () -> reportEnd(last, deadline));
                        } else {
                            active--;
                        }
                    });
        }

        /** {@code UNSTORABLE} means that the session exists nowhere. */
        private void answered(SessionTransfer.QueuedMessages rest, Frame.Verdict verdict) {
            if (verdict == Frame.Verdict.UNSTORABLE) {
                loop.meter()
                        .drop(
                                DropReason.SESSION_ENDED,
                                rest.messages().deliveries().size(),
                                entry.session(),
                                "its session ended at another node");
            }
            if (verdict == Frame.Verdict.UNSTORABLE || verdict == Frame.Verdict.ACCEPTED) {
                rest.remove().run();
            }
            loop.schedule(INTERVAL_MILLIS, this::next);
        }
    }
}
