package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.migration.request.Request;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.core.store.SessionSnapshot;
import io.rotamq.core.store.SnapshotItems;
import io.rotamq.core.store.SubscriptionRecord;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** Receives sessions and forwarded messages from other nodes. Owned by one shard. */
final class InboundTransfers {

    private final MigrationRouter router;
    private final MigrationLoop loop;
    private final SessionLifecycle sessions;
    private final SessionSnapshots snapshots;
    private final ReliableSender sender;
    private final OwnedSessions owned;
    private final Map<Request, List<SnapshotItems.Item>> incomplete = new HashMap<>();
    private boolean closed;

    InboundTransfers(
            MigrationRouter router,
            MigrationLoop loop,
            SessionLifecycle sessions,
            SessionSnapshots snapshots,
            ReliableSender sender,
            OwnedSessions owned) {
        this.router = router;
        this.loop = loop;
        this.sessions = sessions;
        this.snapshots = snapshots;
        this.sender = sender;
        this.owned = owned;
    }

    /** This node is stopping, and accepts no more offers. */
    void close() {
        closed = true;
    }

    void dead(String peer) {
        incomplete.keySet().removeIf(request -> request.node().equals(peer));
    }

    /** One chunk of an unsolicited transfer. If any is lost, the sender repeats them all. */
    void receive(String from, Frame.Handover chunk) {
        Request request = new Request(from, chunk.id());
        if (router.replies.repeat(request, chunk.last(), sender)) {
            return;
        }
        incomplete.computeIfAbsent(request, _ -> new ArrayList<>()).addAll(chunk.items());
        SessionSnapshot received =
                chunk.last()
                        ? SessionSnapshot.read(Objects.requireNonNull(incomplete.remove(request)))
                        : null;
        if (received == null) {
            return;
        }
        router.replies.begin(request);
        if (!received.isMessagesOnly()) {
            // A session comes only on request.
            reply(request, Frame.Verdict.NOT_OWNER);
        } else if (!router.onShardOf(
                chunk.clientId(), shard -> shard.inbound.deliverForwarded(request, received))) {
            reply(
                    request,
                    router.hasEnded(chunk.clientId())
                            ? Frame.Verdict.UNSTORABLE
                            : Frame.Verdict.NOT_OWNER);
        }
    }

    void reply(Request request, Frame.Verdict verdict) {
        router.replies.give(request.node(), new Frame.Moved(request.id(), verdict, 0), sender);
    }

    private void deliverForwarded(Request request, SessionSnapshot messages) {
        deliverForwarded(request.node(), messages, verdict -> reply(request, verdict));
    }

    /** Queues forwarded messages for a session of this shard, and replies after the commit. */
    void deliverForwarded(String from, SessionSnapshot messages, Consumer<Frame.Verdict> reply) {
        SessionEntry entry = sessions.find(messages.session().clientId());
        if (entry == null
                || entry.isSuperseded()
                || entry.registration() == null
                || (messages.pages() != null && entry.migrationState() != MigrationState.LOCAL)
                || (isOfStaleCopy(messages) && snapshots.isSubscribing(entry))) {
            reply.accept(Frame.Verdict.NOT_OWNER);
            return;
        }
        Frame.Verdict verdict =
                snapshots.loadQueued(entry, messages, from)
                        ? Frame.Verdict.ACCEPTED
                        : Frame.Verdict.UNSTORABLE;
        loop.afterCommit(() -> reply.accept(verdict), () -> reply.accept(Frame.Verdict.NOT_OWNER));
    }

    private static boolean isOfStaleCopy(SessionSnapshot messages) {
        return messages.session().migrationState() == MigrationState.LOCAL
                && !messages.deliveries().isEmpty();
    }

    /**
     * Loads a frozen copy, and continues once it is committed and its subscriptions are registered.
     */
    void loadFrozen(String from, SessionSnapshot snapshot, Runnable then, Runnable failed) {
        String clientId = snapshots.loadFrozen(snapshot, from).clientId();
        List<SubscriptionFilter> filters =
                snapshot.subscriptions().stream().map(SubscriptionRecord::filter).toList();
        loop.afterCommit(
                () -> {
                    if (!router.cluster.await(clientId, filters, () -> loop.execute(then))) {
                        then.run();
                    }
                },
                failed);
    }

    /** A stopping node asks this one to fetch a session; it asks another if in vain. */
    void fetchRequested(String from, String clientId) {
        if (!closed
                && sessions.hasRoom()
                && !owned.isAcquiring(clientId)
                && router.directory.claim(clientId, loop.index()) == loop.index()) {
            long process = router.peers.process(from);
            owned.acquisitions.fetchOffline(
                    clientId,
                    present ->
                            present.node().equals(from)
                                    && (present.incarnation() == process
                                            || router.cluster
                                                    .replicated()
                                                    .adopters()
                                                    .containsKey(from)));
        }
    }
}
