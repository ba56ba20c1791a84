package io.rotamq.core.session;

import io.rotamq.core.index.Replay;
import io.rotamq.core.migration.snapshot.SnapshotBuilder;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.retry.FailureCounts;
import io.rotamq.core.session.Change.Fate;
import io.rotamq.core.session.Outbound.Stage;
import io.rotamq.core.session.SendQueue.Waiting;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.Hold;
import io.rotamq.core.share.Member;
import io.rotamq.core.share.Offer;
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
    private final Credit credit;
    private final Inflight inflight;
    private final Wire wire;
    private final Deque<Outbound> resends = new ArrayDeque<>(0);
    private final Replays replays;
    private final SendQueue queue;
    private final Leftovers leftovers;
    private final QueueLimits limits;
    private final FailedDeliveries failures;

    /** Whether the shard calls {@link #purge} periodically. */
    private boolean polled;

    /** The fences of closed connections whose claimed messages have not all arrived. */
    private final List<Fence> fences = new ArrayList<>(0);

    Outbox(Session session, SessionPort port, SessionState state, FailureCounts counts) {
        this.state = state;
        this.session = session;
        this.port = port;
        this.credit = new Credit(session);
        this.inflight = state.inflight;
        this.queue = state.queue;
        this.wire = new Wire(session, port, state, credit);
        this.replays = new Replays(state, port, credit, wire);
        this.leftovers = new Leftovers(session, port, state);
        this.limits = new QueueLimits(session, port, state, wire);
        this.failures = new FailedDeliveries(session, port, inflight, counts);
    }

    SourceDeliveries sourceDeliveries() {
        return new SourceDeliveries(session, port, this, wire);
    }

    Window window() {
        return credit.window();
    }

    void attach(Connection to, int allowed) {
        wire.attach(to);
        credit.begin(allowed);
        prepareResends(to);
        pump();
        credit.open();
        wire.opened(to);
        if (inflight.size() > 0) {
            poll();
        }
    }

    /**
     * The connection has closed; a takeover may attach another at once.
     *
     * @param groups those that must get their messages back before they dispatch to a successor
     */
    void suspend(List<Group> groups) {
        if (wire.connection() == null) {
            return;
        }
        wire.detach();
        resends.clear();
        int used = 0;
        for (Outbound o = inflight.first(); o != null; o = o.next) {
            used += o.credited ? 1 : 0;
        }
        int underWay = credit.suspend(used);
        if (underWay > 0 && !groups.isEmpty()) {
            fences.add(new Fence(port, groups, window().epoch(), underWay));
        }
        failures.connectionEnded(leftovers);
        SourceDeliveries.connectionEnded(state);
    }

    /**
     * Pauses the groups if there is anything to return. Lift the fence after returning the messages
     * and updating the rotation.
     */
    Fence announce(List<Group> groups) {
        boolean nothing = inflight.size() == 0 && queue.isEmpty();
        return new Fence(port, nothing ? List.of() : groups, Fence.NO_EPOCH, 0);
    }

    /** A message claimed under that epoch has arrived and was handled. */
    private void arrived(long epoch) {
        if (!fences.isEmpty()) {
            fences.removeIf(fence -> fence.arrived(epoch));
        }
    }

    /**
     * Marks the window offline, so that groups choose other members. Call after returning messages.
     */
    void close() {
        credit.close();
    }

    /** Sends, queues or drops a message for the session's plain subscriptions. */
    void plain(Message message, Grant grant) {
        if (state.isTraced(message)) {
            state.trace(message, grant, null).matched();
        }
        Connection to = wire.connection();
        if (grant.qosOf(message) == 0) {
            plainAtMostOnce(to, message, grant);
        } else if (to != null && !isWaiting() && window().claim() >= 0) {
            wire.send(to, owed(message, grant), false);
            pump();
        } else if (to != null || session.isPersistent() || session.expiryInterval() > 0) {
            await(owed(message, grant));
        } else {
            wire.drop(DropReason.OFFLINE, null, message);
        }
    }

    private static Waiting owed(Message message, Grant grant) {
        return new Waiting(message, grant, null, null, null);
    }

    private void await(Waiting waiting) {
        limits.add(waiting);
        watch();
    }

    QueueLimits limits() {
        return limits;
    }

    private void plainAtMostOnce(@Nullable Connection to, Message message, Grant grant) {
        if (to == null) {
            wire.drop(DropReason.OFFLINE, null, message);
        } else if (!to.isWritable() && !to.absorbsBurst()) {
            wire.drop(DropReason.SLOW_READER, null, message);
        } else {
            wire.send(to, owed(message, grant), false);
        }
    }

    /**
     * Handles a message that a group dispatched to this member; its grant may have been replaced
     * since.
     */
    void shared(Member member, long epoch, Waiting next) {
        receive(next, member, epoch);
        if (next.qos() > 0) {
            arrived(epoch);
        }
    }

    /**
     * The fast path of {@link #shared}, which allocates no queue entry; false if it does not apply.
     */
    boolean trySend(Member member, Grant grant, Message message, long epoch, @Nullable Hold hold) {
        boolean current =
                epoch == window().epoch() && !member.hasLeft() && !failures.wasWithdrawn(epoch);
        if (current
                && !isWaiting()
                && replays.isEmpty()
                && wire.trySend(member, grant, message, hold)) {
            poll();
            return true;
        }
        return false;
    }

    private void receive(Waiting next, Member member, long epoch) {
        Connection to = wire.connection();
        boolean counted = next.qos() > 0;
        if (member.hasLeft() || (failures.wasWithdrawn(epoch) && member.group().hasSuccession())) {
            leftovers.giveBack(member, next);
            if (counted) {
                regain(epoch);
            }
        } else if (to != null && epoch == window().epoch()) {
            sendShared(to, next);
        } else if (counted && (to != null ? member.mayBeKeptFor() : member.keepsTurn())) {
            // The client is offline or has just reconnected, possibly with a session expiry of 0.
            await(next);
            pump();
        } else {
            leftovers.giveBack(member, next);
        }
    }

    private void sendShared(Connection to, Waiting next) {
        Member member = Objects.requireNonNull(next.member());
        // QoS 0 is sent even if the socket has filled meanwhile: that keeps the order of dispatch,
        // and the mailbox bounds the number of such messages.
        boolean keeps = member.mayBeKeptFor() || queue.hasShares();
        if (next.qos() > 0 && keeps && isWaiting()) {
            // It queues behind this member's earlier messages, and its credit sends the first of
            // them.
            await(next);
            credit();
        } else {
            sendFirst(to, next);
            pump();
        }
    }

    void unclaim(long epoch) {
        regain(epoch);
        arrived(epoch);
    }

    private void regain(long epoch) {
        if (wire.connection() != null && epoch == window().epoch()) {
            credit();
        }
    }

    void taken(Offer offer) {
        Outbound outbound = inflight.get(offer.packetId());
        if (outbound != null && outbound.offer == offer) {
            removeTaken(outbound);
        }
    }

    private void removeTaken(Outbound outbound) {
        state.execute(new Change.Finished(outbound, Fate.TAKEN));
        if (outbound.member != null) {
            outbound.member.tally().countRedispatched();
        }
    }

    void puback(int packetId, ReasonCode reasonCode) {
        Change.Finished finished = Handlers.puback(state, packetId);
        if (finished == null) {
            unmatched("PUBACK", packetId);
        } else {
            finish(finished, reasonCode);
        }
    }

    void pubrec(int packetId, ReasonCode reasonCode) {
        Connection to = wire.connection();
        if (to == null) {
            return;
        }
        switch (Handlers.pubrec(state, packetId, reasonCode)) {
            case Change.Received received -> {
                state.execute(received);
                wire.release(to, received.outbound());
            }
            case Change.Finished refused -> finish(refused, reasonCode);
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
        Change.Finished finished = Handlers.pubcomp(state, packetId);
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
        Outbound outbound = inflight.get(packetId);
        if (outbound == null) {
            port.meter().count(Counter.LATE_ACKS);
            return;
        }
        port.meter().count(Counter.PROTOCOL_ERRORS);
        port.disconnect(
                session,
                ReasonCode.PROTOCOL_ERROR,
                "unexpected " + packet + " for the QoS " + outbound.qos + " delivery " + packetId);
    }

    private void finish(Change.Finished finished, ReasonCode reasonCode) {
        state.execute(finished);
        Outbound outbound = finished.outbound();
        wire.acknowledged(outbound, reasonCode);
        if (outbound.listener == null) {
            wire.countAck(outbound, reasonCode);
        } else {
            outbound.listener.settled(
                    reasonCode.isError()
                            ? DeliveryListener.Outcome.REJECTED
                            : DeliveryListener.Outcome.ACKNOWLEDGED);
        }
        if (wire.isWronglyBlocked()) {
            session.writable();
        }
        if (outbound.credited) {
            credit();
        }
        wire.over(outbound.hold);
    }

    void writable() {
        wire.unblock();
        pump();
    }

    /** Starts sending retained messages to a new subscription. */
    void replay(SubscriptionFilter filter, Replay<Message> retained, Grant grant) {
        replays.add(filter, retained, grant);
        pump();
        replays.record();
    }

    /** Stops sending retained messages to a removed subscription. */
    void stopReplay(SubscriptionFilter filter) {
        replays.stop(filter);
    }

    /** After the connection broke: what other members of its groups may deliver. */
    void offerToGroups() {
        leftovers.offerToGroups();
    }

    /** A member's client is away, and its group does not keep anything for it any more. */
    void reconsider(Member member) {
        leftovers.reconsider(member);
    }

    /** The member unsubscribed. */
    void leave(Member member) {
        leftovers.leave(member);
    }

    /** The session is over. */
    void end() {
        leftovers.end();
        replays.clear();
    }

    private boolean isWaiting() {
        return !resends.isEmpty() || !queue.isEmpty();
    }

    private void credit() {
        if (wire.connection() == null) {
            return;
        }
        if (isWaiting() || !replays.isEmpty()) {
            credit.addSpare();
            pump();
        } else {
            credit.release();
        }
    }

    /**
     * Sends queued messages as far as credit and the socket allow, and returns spare credit to the
     * window.
     */
    private void pump() {
        Connection to = wire.connection();
        if (to == null) {
            return;
        }
        while (!resends.isEmpty() && credit.take()) {
            wire.resend(to, resends.remove());
        }
        while (resends.isEmpty() && hasNext() && credit.take()) {
            sendFirst(to, queue.first());
        }
        boolean replaying = true;
        while (replaying && !isWaiting() && !replays.isEmpty()) {
            replaying = replays.sendNext(to);
        }
        credit.releaseSpare();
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
        polled = limits.purge(now) || awaitsAck || trimLater;
        return polled;
    }

    /** Starts the periodic purge if a queued message can expire. */
    void watch() {
        if (queue.asksForPurges()) {
            poll();
        }
    }

    private void poll() {
        if (!polled) {
            polled = true;
            port.purges(session);
        }
    }

    private void sendFirst(Connection to, Waiting next) {
        if (next.member() != null) {
            poll();
        }
        wire.send(to, next, false);
    }

    /**
     * Adds all deliveries to the snapshot, in order. Those that other members have taken are
     * removed instead, and open offers are cancelled.
     */
    void pack(SnapshotBuilder builder) {
        for (Outbound o = inflight.first(); o != null; o = o.next) {
            Offer offer = o.offer;
            o.offer = null;
            if (offer == null || offer.reclaim()) {
                SessionTransfer.addInFlight(builder, o);
            } else {
                removeTaken(o);
            }
            if (offer != null && o.member != null) {
                port.wantsWork(o.member.group());
            }
        }
        queue.forEach(each -> SessionTransfer.addQueued(builder, each));
        leftovers.packed();
    }

    /** What becomes of deliveries that the session does not finish here. */
    Leftovers leftovers() {
        return leftovers;
    }

    /** What puts deliveries here that were stored or packed. */
    Restoration restoration() {
        return new Restoration(port, state, replays);
    }

    /** Sends the deliveries that were waiting for a commit. */
    void proceed() {
        wire.proceed();
    }

    private void prepareResends(Connection to) {
        for (Outbound o = inflight.first(); o != null; o = o.next) {
            Offer offer = o.offer;
            o.offer = null;
            if (offer != null && !offer.reclaim()) {
                removeTaken(o);
            } else if (o.stage == Stage.RELEASED) {
                // PUBREL needs no credit, but takes one if it can. Otherwise a client that never
                // sends PUBCOMP would occupy more packet identifiers with each connection.
                o.credited = credit.takeSpare();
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
