package io.rotamq.core.migration;

import io.rotamq.core.adoption.Signal;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.durable.Luggage;
import io.rotamq.core.durable.SessionRecord.MigrationState;
import io.rotamq.core.durable.SessionSnapshot;
import io.rotamq.core.durable.SubscriptionRecord;
import io.rotamq.core.durable.TransferRecord;
import io.rotamq.core.lifecycle.ClusterSessions.AcquireCallback;
import io.rotamq.core.lifecycle.SessionEntry;
import io.rotamq.core.lifecycle.SessionLifecycle;
import io.rotamq.core.lifecycle.SessionUser;
import io.rotamq.core.link.Frame;
import io.rotamq.core.loop.Timers.Timer;
import io.rotamq.core.migration.request.Request;
import io.rotamq.core.port.Identity;
import io.rotamq.core.share.MessageStore;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Receives sessions and forwarded messages from other nodes. Owned by one shard. */
final class InboundTransfers {
    private static final int CLAIM_ATTEMPTS = 60;
    private static final long RETRY_MILLIS = 500;

    private final MigrationRouter router;
    private final MigrationLoop loop;
    private final SessionLifecycle sessions;
    private final SessionSnapshots snapshots;
    private final ReliableSender sender;
    private final OwnedSessions owned;
    private final Map<Request, List<Luggage.Item>> incomplete = new HashMap<>();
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
        if (router.cluster.transfers().hasReceipt(chunk.clientId(), from, chunk.id())) {
            // An earlier process has committed it.
            accept(request, router.cluster.announcedRevision());
        } else if (!received.isMessagesOnly()) {
            new Offer(request, router.peers.process(from), received).claim();
        } else if (!router.onShardOf(
                chunk.clientId(), shard -> shard.inbound.deliverForwarded(request, received))) {
            reply(
                    request,
                    router.hasEnded(chunk.clientId())
                            ? Frame.Verdict.UNSTORABLE
                            : Frame.Verdict.NOT_OWNER,
                    0);
        }
    }

    void reply(Request request, Frame.Verdict verdict, long revision) {
        router.replies.give(
                request.node(), new Frame.Moved(request.id(), verdict, revision), sender);
    }

    private void deliverForwarded(Request request, SessionSnapshot messages) {
        deliverForwarded(request.node(), messages, verdict -> reply(request, verdict, 0));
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

    /** Tells a node that has missed the reply whether its transfer is committed here. */
    void answerQuery(String from, Signal query) {
        Request request = new Request(from, query.number());
        IntConsumer answer = type -> query.reply(type).send(router.cluster.channels(), from);
        if (router.replies.isOpen(request)) {
            return;
        }
        if (loop.store() == null) {
            answer.accept(Signal.TRANSFER_UNKNOWN);
        } else if (router.cluster.transfers().hasReceipt(query.text(), from, query.number())) {
            loop.afterCommit(() -> answer.accept(Signal.TRANSFER_COMMITTED), () -> {});
        } else {
            incomplete.remove(request);
            router.replies.remember(request, Frame.Verdict.NOT_OWNER);
            answer.accept(Signal.TRANSFER_REFUSED);
        }
    }

    /** Makes the client's session keep receipts, until the node says that no stale copy is left. */
    void skipped(String clientId, Request request) {
        MessageStore store = loop.store();
        if (store != null) {
            TransferRecord record =
                    new TransferRecord(
                            store.ids().next(),
                            TransferRecord.Stage.SKIPPED,
                            clientId,
                            request.node(),
                            request.id(),
                            0,
                            0);
            router.cluster.transfers().add(record);
            record.put(store.journal().record());
        }
    }

    /** The receipt shares the batch of the session's record, which is written last. */
    private SessionEntry loadWithReceipt(Request request, SessionSnapshot snapshot) {
        MessageStore store = loop.store();
        if (store == null) {
            return snapshots.load(snapshot, request.node());
        }
        TransferRecord receipt =
                new TransferRecord(
                        store.ids().next(),
                        TransferRecord.Stage.RECEIVED,
                        snapshot.session().clientId(),
                        request.node(),
                        request.id(),
                        0,
                        0);
        if (snapshot.history().complete()) {
            skipped(receipt.clientId(), request);
        }
        router.cluster.transfers().add(receipt);
        SessionEntry entry = snapshots.load(snapshot, request.node());
        receipt.put(store.journal().record());
        return entry;
    }

    /**
     * Loads a session that this node now owns, and replies once it is committed and its
     * subscriptions are registered.
     */
    void load(Request request, SessionSnapshot snapshot, boolean willPublished) {
        Cluster cluster = router.cluster;
        SessionEntry entry = loadWithReceipt(request, snapshot);
        List<SubscriptionFilter> filters =
                snapshot.subscriptions().stream().map(SubscriptionRecord::filter).toList();
        Timer timeout =
                loop.schedule(
                        cluster.settings().agreementWait(),
                        () -> accept(request, Frame.Moved.UNANNOUNCED));
        Runnable registered =
                () -> {
                    timeout.cancel();
                    accept(request, cluster.announcedRevision());
                };
        if (!cluster.await(entry.clientId(), filters, () -> loop.execute(registered))) {
            registered.run();
        }
        if (willPublished) {
            owned.discardPublishedWill(entry);
        }
        entry.registration(owned.get(entry.clientId()));
    }

    /**
     * Loads a frozen copy, and continues once it is committed and its subscriptions are registered.
     */
    void loadFrozen(String from, SessionSnapshot snapshot, Runnable then) {
        String clientId = snapshots.loadFrozen(snapshot, from).clientId();
        List<SubscriptionFilter> filters =
                snapshot.subscriptions().stream().map(SubscriptionRecord::filter).toList();
        loop.afterCommit(
                () -> {
                    if (!router.cluster.await(clientId, filters, () -> loop.execute(then))) {
                        then.run();
                    }
                });
    }

    /** A stopping replicated node asks this one to fetch a session; it asks another if in vain. */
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

    private void accept(Request request, long revision) {
        loop.afterCommit(
                () -> reply(request, Frame.Verdict.ACCEPTED, revision),
                () -> reply(request, Frame.Verdict.GONE, 0));
    }

    /** A stopping node's session. An unanswered claim is retried, even after that node has gone. */
    private final class Offer implements AcquireCallback {
        private final Request request;
        private final long incarnation;
        private final SessionSnapshot snapshot;
        private int attemptsLeft = CLAIM_ATTEMPTS;
        private boolean claimable = true;
        private boolean willPublished;

        Offer(Request request, long incarnation, SessionSnapshot snapshot) {
            this.request = request;
            this.incarnation = incarnation;
            this.snapshot = snapshot;
        }

        void claim() {
            String clientId = snapshot.session().clientId();
            if (closed
                    || !sessions.hasRoom()
                    || owned.isAcquiring(clientId)
                    || router.directory.claim(clientId, loop.index()) != loop.index()) {
                // If its client is connecting here it is fetched; otherwise it is offered again.
                reply(request, Frame.Verdict.NOT_OWNER, 0);
                return;
            }
            String user = SessionUser.of(Identity.offline(clientId, snapshot.session().username()));
            owned.acquisitions.claim(
                    clientId, user, snapshot.session().expiry(), this::isClaimable, this);
        }

        private boolean isClaimable(@Nullable OwnerRecord present) {
            claimable =
                    present != null
                            && present.node().equals(request.node())
                            && present.incarnation() == incarnation;
            willPublished = present != null && present.isWillPublished();
            return claimable;
        }

        @Override
        public void acquired() {
            load(request, snapshot, willPublished);
        }

        @Override
        public void refused(String reason) {
            if (claimable && attemptsLeft-- > 0) {
                loop.schedule(RETRY_MILLIS, this::claim);
            } else {
                reply(request, Frame.Verdict.NOT_OWNER, 0);
            }
        }
    }
}
