package io.rotamq.core.session;

import io.rotamq.core.index.Replay;
import io.rotamq.core.migration.snapshot.SnapshotBuilder;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.retry.FailureCounts;
import io.rotamq.core.session.InflightDelivery.Stage;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.session.SessionChange.Disposition;
import io.rotamq.core.share.DispatchFence;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.KeyLock;
import io.rotamq.core.share.Member;
import io.rotamq.core.share.RedeliveryOffer;
import io.rotamq.core.source.DeliveryListener;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.strategy.Window;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Pubrel;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a session sends next: resends first, then queued messages, then retained messages
 * for new subscriptions. A returned credit serves these before it goes back to the {@link Window},
 * where groups on any shard can claim it. Owned by the session's shard.
 */
final class Outbox {
    private final Session session;
    private final SessionPort port;
    private final SessionState state;
    private final SendQuota quota;
    private final InflightTable inflight;
    private final DeliverySender sender;
    private final Deque<InflightDelivery> resends = new ArrayDeque<>(0);
    private final RetainedReplayQueue replays;
    private final SendQueue queue;
    private final UnfinishedDeliveries unfinished;
    private final QueueLimits limits;
    private final DeliveryFailureDetector failures;

    /** Whether the shard calls {@link #purge} periodically. */
    private boolean purgeScheduled;

    /** The fences of closed connections whose claimed messages have not all arrived. */
    private final List<DispatchFence> fences = new ArrayList<>(0);

    Outbox(Session session, SessionPort port, SessionState state, FailureCounts counts) {
        this.state = state;
        this.session = session;
        this.port = port;
        this.quota = new SendQuota(session);
        this.inflight = state.inflight;
        this.queue = state.queue;
        this.sender = new DeliverySender(session, port, state, quota);
        this.replays = new RetainedReplayQueue(state, port, quota, sender);
        this.unfinished = new UnfinishedDeliveries(session, port, state);
        this.limits = new QueueLimits(session, port, state, sender);
        this.failures = new DeliveryFailureDetector(session, port, inflight, counts);
    }

    SourceDeliveries sourceDeliveries() {
        return new SourceDeliveries(session, port, this, sender);
    }

    Window window() {
        return quota.window();
    }

    void attach(Connection to, int receiveMaximum) {
        sender.attach(to);
        quota.begin(receiveMaximum);
        prepareResends(to);
        sendQueued();
        quota.open();
        sender.windowOpened(to);
        if (inflight.size() > 0) {
            schedulePurge();
        }
    }

    /**
     * The connection has closed; a takeover may attach another at once.
     *
     * @param groups those that must get their messages back before they dispatch to a successor
     */
    void suspend(List<Group> groups) {
        if (sender.connection() == null) {
            return;
        }
        sender.detach();
        resends.clear();
        int used = 0;
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            used += o.credited ? 1 : 0;
        }
        int inTransit = quota.suspend(used);
        if (inTransit > 0 && !groups.isEmpty()) {
            fences.add(new DispatchFence(port, groups, window().epoch(), inTransit));
        }
        failures.connectionEnded(unfinished);
        SourceDeliveries.connectionEnded(state);
    }

    /**
     * Pauses the groups if there is anything to return. Lift the fence after returning the messages
     * and updating the rotation.
     */
    DispatchFence fence(List<Group> groups) {
        boolean nothing = inflight.size() == 0 && queue.isEmpty();
        return new DispatchFence(port, nothing ? List.of() : groups, DispatchFence.NO_EPOCH, 0);
    }

    /** A message claimed under that epoch has arrived and was handled. */
    private void claimArrived(long epoch) {
        if (!fences.isEmpty()) {
            fences.removeIf(fence -> fence.claimArrived(epoch));
        }
    }

    /**
     * Marks the window offline, so that groups choose other members. Call after returning messages.
     */
    void close() {
        quota.close();
    }

    /** Sends, queues or drops a message for the session's plain subscriptions. */
    void deliverPlain(Message message, Grant grant) {
        if (state.isTraced(message)) {
            state.trace(message, grant, null).matched();
        }
        Connection to = sender.connection();
        if (grant.qosOf(message) == 0) {
            deliverPlainQos0(to, message, grant);
        } else if (to != null && !hasQueued() && window().claim() >= 0) {
            sender.send(to, plainDelivery(message, grant), false);
            sendQueued();
        } else if (to != null || session.isPersistent() || session.expiryInterval() > 0) {
            enqueue(plainDelivery(message, grant));
        } else {
            sender.drop(DropReason.OFFLINE, null, message);
        }
    }

    private static QueuedDelivery plainDelivery(Message message, Grant grant) {
        return new QueuedDelivery(message, grant, null, null, null);
    }

    private void enqueue(QueuedDelivery delivery) {
        limits.add(delivery);
        schedulePurgeIfNeeded();
    }

    QueueLimits limits() {
        return limits;
    }

    private void deliverPlainQos0(@Nullable Connection to, Message message, Grant grant) {
        if (to == null) {
            sender.drop(DropReason.OFFLINE, null, message);
        } else if (!to.isWritable() && !to.absorbsBurst()) {
            sender.drop(DropReason.SLOW_READER, null, message);
        } else {
            sender.send(to, plainDelivery(message, grant), false);
        }
    }

    /**
     * Handles a message that a group dispatched to this member; its grant may have been replaced
     * since.
     */
    void deliverShared(Member member, long epoch, QueuedDelivery next) {
        receive(next, member, epoch);
        if (next.qos() > 0) {
            claimArrived(epoch);
        }
    }

    /**
     * The fast path of {@link #deliverShared}, which allocates no queue entry; false if it does not
     * apply.
     */
    boolean trySend(
            Member member, Grant grant, Message message, long epoch, @Nullable KeyLock keyLock) {
        boolean current =
                epoch == window().epoch() && !member.hasLeft() && !failures.wasWithdrawn(epoch);
        if (current
                && !hasQueued()
                && replays.isEmpty()
                && sender.trySend(member, grant, message, keyLock)) {
            schedulePurge();
            return true;
        }
        return false;
    }

    private void receive(QueuedDelivery next, Member member, long epoch) {
        Connection to = sender.connection();
        boolean usesCredit = next.qos() > 0;
        if (member.hasLeft()
                || (failures.wasWithdrawn(epoch) && member.group().ordersAcrossMembers())) {
            unfinished.returnToGroup(member, next);
            if (usesCredit) {
                regainCredit(epoch);
            }
        } else if (to != null && epoch == window().epoch()) {
            sendShared(to, next);
        } else if (usesCredit
                && (to != null ? member.groupQueuesOffline() : member.queuesWhileOffline())) {
            // The client is offline or has just reconnected, possibly with a session expiry of 0.
            enqueue(next);
            sendQueued();
        } else {
            unfinished.returnToGroup(member, next);
        }
    }

    private void sendShared(Connection to, QueuedDelivery next) {
        Member member = Objects.requireNonNull(next.member());
        // QoS 0 is sent even if the socket has filled meanwhile: that keeps the order of dispatch,
        // and the mailbox bounds the number of such messages.
        boolean mayQueue = member.groupQueuesOffline() || queue.hasShared();
        if (next.qos() > 0 && mayQueue && hasQueued()) {
            // It queues behind this member's earlier messages, and its credit sends the first of
            // them.
            enqueue(next);
            quota();
        } else {
            sendFirst(to, next);
            sendQueued();
        }
    }

    void unclaim(long epoch) {
        regainCredit(epoch);
        claimArrived(epoch);
    }

    private void regainCredit(long epoch) {
        if (sender.connection() != null && epoch == window().epoch()) {
            quota();
        }
    }

    void offerTaken(RedeliveryOffer offer) {
        InflightDelivery delivery = inflight.get(offer.packetId());
        if (delivery != null && delivery.offer == offer) {
            removeTaken(delivery);
        }
    }

    private void removeTaken(InflightDelivery delivery) {
        state.execute(new SessionChange.Finished(delivery, Disposition.REASSIGNED));
        if (delivery.member != null) {
            delivery.member.tally().countRedispatched();
        }
    }

    void puback(int packetId, ReasonCode reasonCode) {
        SessionChange.Finished finished = SessionCommands.puback(state, packetId);
        if (finished == null) {
            unmatched("PUBACK", packetId);
        } else {
            finish(finished, reasonCode);
        }
    }

    void pubrec(int packetId, ReasonCode reasonCode) {
        Connection to = sender.connection();
        if (to == null) {
            return;
        }
        switch (SessionCommands.pubrec(state, packetId, reasonCode)) {
            case SessionChange.PubrecReceived received -> {
                state.execute(received);
                sender.sendPubrel(to, received.delivery());
            }
            case SessionChange.Finished refused -> finish(refused, reasonCode);
            case null, default -> {
                port.meter().count(Counter.LATE_ACKS);
                // A negative PUBREC ends the exchange [MQTT-4.3.3-4].
                if (!reasonCode.isError()) {
                    to.send(
                            new Pubrel(
                                    packetId,
                                    ReasonCode.PACKET_IDENTIFIER_NOT_FOUND,
                                    Details.NONE));
                }
            }
        }
    }

    void pubcomp(int packetId) {
        SessionChange.Finished finished = SessionCommands.pubcomp(state, packetId);
        if (finished == null) {
            unmatched("PUBCOMP", packetId);
        } else {
            finish(finished, ReasonCode.SUCCESS);
        }
    }

    /**
     * An acknowledgement that completes nothing is late, or has the wrong type for its delivery,
     * which would then never complete.
     */
    private void unmatched(String packet, int packetId) {
        InflightDelivery delivery = inflight.get(packetId);
        if (delivery == null) {
            port.meter().count(Counter.LATE_ACKS);
            return;
        }
        port.meter().count(Counter.PROTOCOL_ERRORS);
        port.disconnect(
                session,
                ReasonCode.PROTOCOL_ERROR,
                "unexpected " + packet + " for the QoS " + delivery.qos + " delivery " + packetId);
    }

    private void finish(SessionChange.Finished finished, ReasonCode reasonCode) {
        state.execute(finished);
        InflightDelivery delivery = finished.delivery();
        sender.acknowledged(delivery, reasonCode);
        if (delivery.listener == null) {
            sender.countAck(delivery, reasonCode);
        } else {
            delivery.listener.settled(
                    reasonCode.isError()
                            ? DeliveryListener.Outcome.REJECTED
                            : DeliveryListener.Outcome.ACKNOWLEDGED);
        }
        if (sender.isWronglyBlocked()) {
            session.writable();
        }
        if (delivery.credited) {
            quota();
        }
        sender.end(delivery.keyLock);
    }

    void writable() {
        sender.unblock();
        sendQueued();
    }

    /** Starts sending retained messages to a new subscription. */
    void replay(SubscriptionFilter filter, Replay<Message> retained, Grant grant) {
        replays.add(filter, retained, grant);
        sendQueued();
        replays.record();
    }

    /** Stops sending retained messages to a removed subscription. */
    void stopReplay(SubscriptionFilter filter) {
        replays.stop(filter);
    }

    /** After the connection broke: what other members of its groups may deliver. */
    void offerToGroups() {
        unfinished.offerToGroups();
    }

    /** A member's client is away, and its group does not keep anything for it any more. */
    void reconsider(Member member) {
        unfinished.returnOffline(member);
    }

    /** The member unsubscribed. */
    void leave(Member member) {
        unfinished.returnUnsubscribed(member);
    }

    /** The session is over. */
    void end() {
        unfinished.end();
        replays.clear();
    }

    private boolean hasQueued() {
        return !resends.isEmpty() || !queue.isEmpty();
    }

    private void quota() {
        if (sender.connection() == null) {
            return;
        }
        if (hasQueued() || !replays.isEmpty()) {
            quota.addSpare();
            sendQueued();
        } else {
            quota.release();
        }
    }

    /**
     * Sends queued messages as far as credit and the socket allow, and returns spare credit to the
     * window.
     */
    private void sendQueued() {
        Connection to = sender.connection();
        if (to == null) {
            return;
        }
        while (!resends.isEmpty() && quota.take()) {
            sender.resend(to, resends.remove());
        }
        while (resends.isEmpty() && hasNext() && quota.take()) {
            sendFirst(to, queue.first());
        }
        boolean replaying = true;
        while (replaying && !hasQueued() && !replays.isEmpty()) {
            replaying = replays.sendNext(to);
        }
        quota.releaseSpare();
    }

    private boolean hasNext() {
        limits.dropTooOld();
        return !queue.isEmpty();
    }

    /**
     * Drops expired messages and checks the acknowledgement timeout; true if it must be called
     * again.
     */
    boolean purge(long now) {
        boolean awaitsAck = failures.checkAckTimeout(now);
        boolean trimLater = inflight.trim();
        purgeScheduled = limits.purge(now) || awaitsAck || trimLater;
        return purgeScheduled;
    }

    /** Starts the periodic purge if a queued message can expire. */
    void schedulePurgeIfNeeded() {
        if (queue.startsNeedingPurges()) {
            schedulePurge();
        }
    }

    private void schedulePurge() {
        if (!purgeScheduled) {
            purgeScheduled = true;
            port.schedulePurges(session);
        }
    }

    private void sendFirst(Connection to, QueuedDelivery next) {
        if (next.member() != null) {
            schedulePurge();
        }
        sender.send(to, next, false);
    }

    /**
     * Adds all deliveries to the snapshot, in order. Those that other members have taken are
     * removed instead, and open offers are cancelled.
     */
    void pack(SnapshotBuilder builder) {
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            RedeliveryOffer offer = o.offer;
            o.offer = null;
            if (offer == null || offer.reclaim()) {
                SessionTransfer.addInFlight(builder, o);
            } else {
                removeTaken(o);
            }
            if (offer != null && o.member != null) {
                port.requestDispatch(o.member.group());
            }
        }
        queue.forEach(each -> SessionTransfer.addQueued(builder, each));
        unfinished.snapshotted();
    }

    /** What becomes of deliveries that the session does not finish here. */
    UnfinishedDeliveries unfinished() {
        return unfinished;
    }

    /** What puts deliveries here that were stored or packed. */
    SessionRestorer restorer() {
        return new SessionRestorer(port, state, replays);
    }

    /** Sends the deliveries that were waiting for a commit. */
    void sendCommitted() {
        sender.sendCommitted();
    }

    private void prepareResends(Connection to) {
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            RedeliveryOffer offer = o.offer;
            o.offer = null;
            if (offer != null && !offer.reclaim()) {
                removeTaken(o);
            } else if (o.stage == Stage.RELEASED) {
                // PUBREL needs no credit, but takes one if it can. Otherwise a client that never
                // sends PUBCOMP would occupy more packet identifiers with each connection.
                o.credited = quota.takeSpare();
                to.send(new Pubrel(o.packetId, ReasonCode.SUCCESS, Details.NONE));
            } else {
                if (offer != null) {
                    port.meter().count(Counter.SHARED_RECLAIMED);
                }
                o.credited = false;
                resends.add(o);
            }
        }
    }
}
