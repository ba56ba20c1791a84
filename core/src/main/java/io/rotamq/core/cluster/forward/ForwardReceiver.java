package io.rotamq.core.cluster.forward;

import io.rotamq.core.admin.trace.TraceEvent;
import io.rotamq.core.cluster.forward.CreditUpdates.PeerCredit;
import io.rotamq.core.cluster.link.ForwardedMessage;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Frame.Verdict;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.link.RequestIds;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.plaingroup.Generations;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.DispatchAttempt;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.Counter;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.Subscription;
import io.rotamq.core.session.flow.Window;
import io.rotamq.core.store.ForwardKey;
import io.rotamq.core.store.Journal;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.store.Receipts;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Delivers messages that peers forward to this shard, and answers each frame. For a group the
 * sender has already chosen the worker, so no other worker is tried here. Owned by the shard.
 */
public final class ForwardReceiver {
    /** Size limit of the caches of publishers and parsed filters, which avoid allocation. */
    private static final int CACHE_SIZE = 4_096;

    private final LocalShard shard;
    private final Link link;
    private final CreditUpdates credits;
    private final Receipts receipts;

    /**
     * Non-shared messages that wait for disk space or memory; their senders' windows bound them.
     */
    private final Deque<Runnable> unstorable = new ArrayDeque<>(0);

    /** Later messages of these topics wait too, whatever the store's state is by then. */
    private final Set<TopicName> unstorableTopics = new HashSet<>();

    private final Map<String, Publisher> publishers = new HashMap<>();
    private final Map<String, Publisher> tracedPublishers = new HashMap<>();
    private final Map<String, SubscriptionFilter> groups = new HashMap<>();

    public ForwardReceiver(LocalShard shard, Link link, CreditUpdates credits, Receipts receipts) {
        this.receipts = receipts;
        this.shard = shard;
        this.link = link;
        this.credits = credits;
    }

    /** Delivers a message to the non-shared subscribers of this node. */
    public void receiveNonShared(Peer peer, Frame.NonShared frame) {
        shard.meter().count(Counter.CLUSTER_ARRIVED);
        retryUnstorable();
        deliver(peer, frame);
    }

    public void retryUnstorable() {
        if (unstorable.isEmpty() || !shard.canStore()) {
            return;
        }
        unstorableTopics.clear();
        for (int left = unstorable.size(); left > 0; left--) {
            unstorable.remove().run();
        }
    }

    private void awaitSpace(Peer peer, Frame.NonShared frame) {
        unstorableTopics.add(frame.message().publish().topic());
        unstorable.add(() -> deliver(peer, frame));
    }

    private void deliver(Peer peer, Frame.NonShared frame) {
        if (!unstorableTopics.isEmpty()
                && frame.id() != Frame.UNANSWERED
                && unstorableTopics.contains(frame.message().publish().topic())) {
            awaitSpace(peer, frame);
            return;
        }
        Message message =
                shard.meter().tracer().isOn()
                        ? traced(frame.message(), peer)
                        : message(frame.message());
        shard.meter().tracer().hop(TraceEvent.Step.RECEIVE, message, peer.name(), null, null);
        shard.deliverNonShared(
                message,
                new LocalShard.NonSharedCallback() {
                    @Override
                    public void committed() {
                        answer(peer, frame.id(), Verdict.ACCEPTED, 0);
                    }

                    @Override
                    public void failed() {
                        // The sender keeps its copy, and refuses publishes once it has too many.
                        awaitSpace(peer, frame);
                    }
                });
    }

    /** Applies a peer's change of a retained message; true if the change was new here. */
    public boolean receiveRetained(Frame.Retained frame) {
        return shard.retain(message(frame.message()), frame.version());
    }

    private Message message(ForwardedMessage forwarded) {
        return message(forwarded, shard.nextArrival());
    }

    public Message message(ForwardedMessage forwarded, long arrival) {
        return message(forwarded, publisher(forwarded.publisher()), arrival);
    }

    private Message message(ForwardedMessage forwarded, Publisher publisher, long arrival) {
        return Message.forwarded(
                forwarded.publish(),
                publisher,
                arrival,
                forwarded.identity(),
                forwarded.remaining(),
                shard.now());
    }

    /**
     * The publisher carries the peer's name, so that a non-shared subscriber's trace shows the hop.
     */
    private Message traced(ForwardedMessage forwarded, Peer peer) {
        Publisher publisher = tracedPublishers.get(forwarded.publisher());
        if (publisher == null || !peer.name().equals(publisher.node())) {
            if (tracedPublishers.size() >= CACHE_SIZE) {
                tracedPublishers.clear();
            }
            publisher = new Publisher(forwarded.publisher(), peer.name());
            tracedPublishers.put(forwarded.publisher(), publisher);
        }
        return message(forwarded, publisher, shard.nextArrival());
    }

    private Publisher publisher(String clientId) {
        if (publishers.size() >= CACHE_SIZE) {
            publishers.clear();
        }
        return publishers.computeIfAbsent(clientId, Publisher::new);
    }

    /** Delivers a message to the worker that the peer chose, or refuses it. */
    public void receiveDirected(Peer peer, Frame.Directed frame) {
        Session session = shard.session(frame.worker());
        Worker worker = session == null ? null : worker(session, frame.group());
        if (session == null || worker == null || frame.joined() < worker.joined()) {
            answer(peer, frame.id(), Verdict.GONE, 0);
            return;
        }
        if (frame.held() && !peer.name().equals(worker.group().keyOwnerNode())) {
            // Another node owns the key queues now, and it must know of every locked key.
            answer(peer, frame.id(), Verdict.NOT_OWNER, 0);
            return;
        }
        PeerCredit credit = credits.credit(peer, session, worker);
        credit.resetIfChanged(RequestIds.process(frame.id()), frame.joined());
        if (frame.view() <= credit.refusedEpoch) {
            answer(peer, frame.id(), Verdict.BUSY, 0);
            return;
        }
        long arrival = frame.held() ? Generations.dispatched(0) : shard.nextArrival();
        Message message = message(frame.message(), arrival);
        Grant grant = worker.grant();
        long claim = claim(session, worker, grant, message);
        if (claim < 0 && claim != DispatchAttempt.QUEUED_OFFLINE) {
            credit.refusedEpoch = frame.view();
            credit.reported = 0;
            session.markCreditUpdateDue();
            boolean offline = claim == Window.OFFLINE;
            answer(peer, frame.id(), offline ? Verdict.GONE : Verdict.BUSY, 0);
            return;
        }
        Verdict refusal = refusal(session, worker, grant, message);
        if (refusal != null) {
            if (claim >= 0 && grant.qosOf(message) > 0) {
                worker.limit().endReservation();
                session.unclaim(claim);
            }
            answer(peer, frame.id(), refusal, reportCredit(credit));
            return;
        }
        accept(credit, frame, message, grant, claim);
    }

    private @Nullable Worker worker(Session session, String group) {
        SubscriptionFilter cached = groups.get(group);
        SubscriptionFilter filter = cached == null ? SubscriptionFilter.parse(group) : cached;
        if (filter == null) {
            return null;
        }
        if (cached == null) {
            if (groups.size() >= CACHE_SIZE) {
                groups.clear();
            }
            groups.put(group, filter);
        }
        Subscription subscription = session.subscription(filter);
        return subscription == null ? null : subscription.worker();
    }

    /**
     * Claims a credit as a local group would. A negative result other than {@link
     * DispatchAttempt#QUEUED_OFFLINE} means that the worker cannot take the message.
     */
    private static long claim(Session session, Worker worker, Grant grant, Message message) {
        boolean counted = grant.qosOf(message) > 0;
        long claim = counted ? worker.claim() : session.window().peek();
        return claim == Window.OFFLINE && counted && worker.queuesWhileOffline()
                ? DispatchAttempt.QUEUED_OFFLINE
                : claim;
    }

    private @Nullable Verdict refusal(
            Session session, Worker worker, Grant grant, Message message) {
        if (!session.fits(message, grant)) {
            return Verdict.TOO_LARGE;
        }
        boolean stores = grant.qosOf(message) > 0 && worker.group().isDurable();
        boolean full = !session.isOnline() && !session.hasOfflineRoom();
        return stores && (full || !shard.canStore()) ? Verdict.UNSTORABLE : null;
    }

    /** Takes responsibility for the message, and answers once its records are committed. */
    private void accept(
            PeerCredit credit, Frame.Directed frame, Message message, Grant grant, long claim) {
        shard.meter().count(Counter.CLUSTER_ARRIVED);
        shard.meter()
                .tracer()
                .hop(
                        TraceEvent.Step.RECEIVE,
                        message,
                        credit.peer.name(),
                        frame.group(),
                        frame.worker());
        Worker worker = credit.worker;

        long since = shard.written();
        MessageRef ref =
                grant.qosOf(message) > 0 && (frame.stored() || worker.group().isDurable())
                        ? shard.store().storeForGroup(message, worker.group())
                        : null;
        if (frame.stored()) {
            storeReceipt(credit.peer, frame.id(), message);
        }
        KeyLock lock = frame.held() ? shard.adoptLock(worker.group(), message) : null;
        credit.session.deliver(worker, grant, message, claim, lock, ref);
        reportCredit(credit);
        shard.afterCommit(
                since,
                new Journal.Action() {
                    @Override
                    public void committed() {
                        // Reads the window again: a credit update may have been sent meanwhile.
                        answer(credit.peer, frame.id(), Verdict.ACCEPTED, reportCredit(credit));
                    }

                    @Override
                    public void failed() {
                        answer(credit.peer, frame.id(), Verdict.UNSTORABLE, reportCredit(credit));
                    }
                });
    }

    /**
     * Stores a QoS 2 receipt in the same batch as the message, so that after any crash the sender
     * can ask whether the message arrived.
     */
    public void storeReceipt(Peer peer, long frameId, Message message) {

        if (message.qos() == 2) {
            long scope = Receipts.scope(peer.name());
            long receipt = ForwardKey.receiptOf(frameId, message.identity());
            receipts.add(scope, receipt, 0);
            receipts.put(shard.store().journal().record(), scope, receipt, 0);
        }
    }

    private static int reportCredit(PeerCredit credit) {
        int free = credit.free();
        credit.reported = free;
        if (free == 0) {
            credit.session.markCreditUpdateDue();
        }
        return free;
    }

    /** Answers a frame, and records the verdict so that a resent copy gets the same answer. */
    public void answer(Peer peer, long id, Verdict verdict, int free) {
        if (id == Frame.UNANSWERED) {
            return;
        }
        peer.duplicates().answered(id, verdict);
        peer.answer(link, new Frame.Answer(id, verdict, free));
    }
}
