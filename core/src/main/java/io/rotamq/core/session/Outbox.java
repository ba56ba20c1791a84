package io.rotamq.core.session;

import io.rotamq.core.cluster.migration.snapshot.HeldMessages;
import io.rotamq.core.plaingroup.DispatchFence;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.RedeliveryOffer;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.publish.index.Replay;
import io.rotamq.core.session.InflightDelivery.Stage;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.session.flow.SendQuota;
import io.rotamq.core.session.flow.Window;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.core.worker.ConnectionJobs;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Pubrel;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a session sends next: resends first, then queued messages, then retained messages
 * for new subscriptions. A returned credit serves these before it goes back to the {@link Window},
 * where groups on any shard can claim it. Owned by the session's shard.
 *
 * <p>If groups came first, a busy one would starve the session's non-shared subscriptions.
 */
final class Outbox {
    /** Shared by all sessions that have resent nothing, and never added to. */
    private static final Deque<InflightDelivery> NO_RESENDS = new ArrayDeque<>(0);

    final DeliverySender sender;
    final QueueLimits limits;

    private final Session session;
    private final SessionPort port;
    private final SessionState state;
    private final SendQuota quota;
    private final InflightTable inflight;
    private Deque<InflightDelivery> resends = NO_RESENDS;
    private final SendQueue queue;

    /** Whether the shard calls {@link #purge} periodically. */
    private boolean purgeScheduled;

    /** The fences of closed connections whose claimed messages have not all arrived. */
    private List<DispatchFence> fences = List.of();

    // Created on first use, since most offline sessions need neither.
    private @Nullable RetainedReplayQueue replays;
    private @Nullable DeliveryFailureDetector failures;

    /**
     * The queued deliveries in the latest migration snapshot; null unless another node may have it.
     */
    @Nullable Set<QueuedDelivery> snapshotted;

    /** The gap in the history of the latest migration snapshot, which forwarded messages repeat. */
    long snapshotGap;

    /** Null unless the session's previous owner is still forwarding. */
    @Nullable HeldMessages held;

    /** Null until the current connection gets a job of a durable group. */
    @Nullable ConnectionJobs jobs;

    Outbox(Session session, SessionPort port, SessionState state) {
        this.state = state;
        this.session = session;
        this.port = port;
        this.quota = new SendQuota(session);
        this.inflight = state.inflight;
        this.queue = state.queue;
        this.sender = new DeliverySender(session, port, state, quota);

        this.limits = new QueueLimits(session, port, state, sender);
    }

    UnfinishedDeliveries unfinished() {
        return new UnfinishedDeliveries(session, port, state);
    }

    DeliveryFailureDetector failures() {
        if (failures == null) {
            failures =
                    new DeliveryFailureDetector(session, port, inflight, session.failureCounts());
        }
        return failures;
    }

    boolean hasSuspects() {
        return failures != null && failures.hasSuspects();
    }

    /** Sends the deliveries that were held back for one that has ended. */
    void deliveryEnded() {
        if (failures != null) {
            failures.deliveryEnded();
        }
    }

    /** See {@link DeliveryFailureDetector#wasWithdrawn}. */
    boolean wasWithdrawn(long epoch) {
        return failures != null && failures.wasWithdrawn(epoch);
    }

    RetainedReplayQueue replays() {
        if (replays == null) {
            replays = new RetainedReplayQueue(state, port, quota, sender);
        }
        return replays;
    }

    boolean hasReplays() {
        return replays != null && !replays.isEmpty();
    }

    void stopReplay(SubscriptionFilter filter) {
        if (replays != null) {
            replays.stop(filter);
        }
    }

    Window window() {
        return quota.window();
    }

    void attach(Connection to, int receiveMaximum) {
        sender.attach(to);
        quota.begin(receiveMaximum);
        resends = NO_RESENDS;
        prepareResends(to);
        sendQueued();
        quota.open();
        sender.windowOpened(to);
        if (inflight.size() > 0) {
            schedulePurge();
        }
    }

    /** Enlarges the window of the current connection. */
    void widen(int size) {
        quota.widen(size);
        sendQueued();
    }

    /** See {@link SendQuota#withhold}. */
    void withholdCredit(boolean on) {
        quota.withhold(on);
        sendQueued();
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
        resends = NO_RESENDS;
        int used = 0;
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            used += o.credited ? 1 : 0;
        }
        int inTransit = quota.suspend(used);
        if (inTransit > 0 && !groups.isEmpty()) {
            fences = new ArrayList<>(fences);
            fences.add(
                    new DispatchFence(port::resumeDispatch, groups, window().epoch(), inTransit));
        }
        if (failures != null || inflight.size() > 0) {
            failures().connectionEnded(unfinished());
        }

        SourceDeliveries.connectionEnded(state, this);
        replays = hasReplays() ? replays : null;
        queue.compact();
        inflight.compact();
    }

    /**
     * Pauses the groups if there is anything to return. Lift the fence after returning the messages
     * and updating the rotation.
     */
    DispatchFence fence(List<Group> groups) {
        boolean nothing = inflight.size() == 0 && queue.isEmpty();
        return new DispatchFence(
                port::resumeDispatch, nothing ? List.of() : groups, DispatchFence.NO_EPOCH, 0);
    }

    /** A message claimed under that epoch has arrived and was handled. */
    void claimArrived(long epoch) {
        if (!fences.isEmpty()) {
            fences.removeIf(fence -> fence.claimArrived(epoch));
        }
    }

    /**
     * Marks the window offline, so that groups choose other workers. Call after returning messages.
     */
    void close() {
        quota.close();
    }

    /** Like {@link #deliverNonShared}, for a message that must not overtake forwarded ones. */
    void deliverDirect(Message message, Grant grant) {
        if (held != null && grant.qosOf(message) > 0) {
            stopHoldingWithoutMemory();
            if (held != null) {
                held.add(message);
                schedulePurge();
            }
        }
        deliverNonShared(message, grant);
    }

    /** Held messages are not paged, and their order is not worth their loss. */
    private void stopHoldingWithoutMemory() {
        if (held != null && queue.pages() != null && port.memory().isExhausted()) {
            held = null;
            port.meter().count(Counter.CLUSTER_MOVES_UNHEARD);
            releaseHeld();
        }
    }

    /** Stops waiting for previous owners that could be heard, and have nothing to say. */
    private void reviewHeld(long now) {
        if (held == null) {
            return;
        }
        // A frozen copy takes no forwarded batches, so it cannot hear any previous owner.
        boolean frozen = state.record().migrationState() == MigrationState.OFFERED;
        if (held.postponeAway(node -> frozen || port.isAway(each -> each == node), now)
                && session.deduplicator != null) {
            session.deduplicator.heard(now);
        }
        SessionPages pages = queue.pages();
        if (held.isOverdue(now) && (pages == null || !pages.awaitsSenders())) {
            held.endOverdue(now);
            port.meter().count(Counter.CLUSTER_MOVES_UNHEARD);
            releaseHeld();
        }
    }

    /** Sends or pages the messages that no longer wait for a previous owner. */
    void releaseHeld() {
        if (held != null && held.isOver()) {
            held = null;
        }
        new MigratingDeliveries(session).storeWait();
        sendQueued();
        SessionPages pages = queue.pages();
        if (pages != null) {
            pages.paged.schedule();
        }
    }

    boolean isHeld(Message message) {
        return held != null && held.contains(message);
    }

    /** Sends, queues or drops a message for the session's non-shared subscriptions. */
    void deliverNonShared(Message message, Grant grant) {
        if (state.isTraced(message)) {
            state.trace(message, grant, null).matched();
        }
        if (replays != null && message.publish().retain()) {
            replays.deliveredLive(message);
        }
        Connection to = sender.connection();
        if (grant.qosOf(message) == 0) {
            deliverNonSharedQos0(to, message, grant);
        } else if (to != null && !hasQueued() && !isHeld(message) && window().claim() >= 0) {
            sender.send(to, nonSharedDelivery(message, grant), false);
            sendQueued();
        } else if (to != null || session.isPersistent() || session.expiryInterval() > 0) {
            enqueue(nonSharedDelivery(message, grant));
            if (quota.isWithheld()) {
                sendQueued(); // a running job may wait for this message
            }
        } else {
            sender.drop(DropReason.OFFLINE, null, message);
        }
    }

    private static QueuedDelivery nonSharedDelivery(Message message, Grant grant) {
        return new QueuedDelivery(message, grant, null, null, null);
    }

    void enqueue(QueuedDelivery delivery) {
        limits.add(delivery);
        schedulePurgeIfNeeded();
    }

    private void deliverNonSharedQos0(@Nullable Connection to, Message message, Grant grant) {
        if (to == null) {
            sender.drop(DropReason.OFFLINE, null, message);
        } else if (!to.isWritable() && !to.absorbsBurst()) {
            sender.drop(DropReason.SLOW_READER, null, message);
        } else {
            sender.send(to, nonSharedDelivery(message, grant), false);
        }
    }

    void writable() {
        sender.unblock();
        sendQueued();
    }

    /** Starts sending retained messages to a new subscription. */
    void replay(SubscriptionFilter filter, Replay<Message> retained, Grant grant) {
        replays().add(filter, retained, grant);
        sendQueued();
        replays().record();
    }

    /** Returns or drops everything that an ended session still has. */
    void end() {
        SessionPages pages = queue.pages();
        if (pages != null) {
            pages.end();
        }
        unfinished().end();
        if (held != null) {
            held = null;
            new MigratingDeliveries(session).storeWait();
        }
        replays = null; // their records are deleted with the session's
    }

    boolean hasQueued() {
        return !resends.isEmpty() || !queue.isEmpty() || queue.pages() != null;
    }

    /** Uses a returned credit for a queued message, or else puts it back in the window. */
    void returnCredit() {
        if (sender.connection() == null) {
            return;
        }
        if (hasQueued() || hasReplays()) {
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
    void sendQueued() {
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
        while (replaying && !hasQueued() && hasReplays()) {
            replaying = replays().sendNext(to);
        }
        quota.releaseSpare();
        limits.checkRoomForShared();
        SessionPages pages = queue.pages();
        if (pages != null) {
            pages.paged.schedule();
        }
    }

    private boolean hasNext() {
        limits.dropTooOld();
        if (queue.isEmpty()) {
            return false;
        }
        Worker worker = queue.first().worker();
        return worker == null ? !isHeld(queue.first().message()) : worker.limit().allowsSending();
    }

    /**
     * Drops expired messages and checks the acknowledgement timeout; true if it must be called
     * again.
     */
    boolean purge(long now) {
        reviewHeld(now);
        stopHoldingWithoutMemory();
        boolean awaitsAck = failures().checkAckTimeout(now);
        boolean trimLater = inflight.trim();
        purgeScheduled = limits.purge(now) || awaitsAck || trimLater || held != null;
        return purgeScheduled;
    }

    /** Starts the periodic purge if a queued message can expire. */
    void schedulePurgeIfNeeded() {
        if (queue.startsNeedingPurges()) {
            schedulePurge();
        }
    }

    void schedulePurge() {
        if (!purgeScheduled) {
            purgeScheduled = true;
            port.schedulePurges(session);
        }
    }

    void sendFirst(Connection to, QueuedDelivery next) {
        if (next.worker() != null) {
            schedulePurge();
        }
        sender.send(to, next, false);
    }

    private void prepareResends(Connection to) {
        for (InflightDelivery o = inflight.first(); o != null; o = o.next) {
            RedeliveryOffer offer = o.offer;
            o.offer = null;
            if (offer != null && !offer.reclaim()) {
                unfinished().removeTaken(o);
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
                if (resends.isEmpty()) {
                    resends = new ArrayDeque<>();
                }
                resends.add(o);
            }
        }
    }
}
