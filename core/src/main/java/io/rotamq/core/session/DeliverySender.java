package io.rotamq.core.session;

import io.rotamq.core.admin.latency.Latency;
import io.rotamq.core.admin.latency.LatencyRecorder;
import io.rotamq.core.admin.trace.TraceEvent;
import io.rotamq.core.admin.trace.Tracer;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.session.InflightDelivery.Stage;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.session.SessionChange.Disposition;
import io.rotamq.core.session.flow.SendQuota;
import io.rotamq.core.session.flow.Window;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.store.StoredMessage;
import io.rotamq.core.worker.ExplicitDeliveries;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.Pubrel;
import io.rotamq.mqtt.ReasonCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes a session's deliveries to its current connection. It drops those that have expired or are
 * too large, holds back those that must wait for a commit, and blocks the window while the socket
 * is full. Owned by the session's shard.
 */
final class DeliverySender {
    private static final long MINIMUM_INFLIGHT_BYTES = 512 * 1024;

    /** Shared by all sessions that have waited for no commit, and never added to. */
    private static final Deque<Uncommitted> NONE = new ArrayDeque<>(0);

    private final Session session;
    private final SessionPort port;
    private final SessionState state;
    private final InflightTable inflight;
    private final SendQuota quota;
    private final Window window;

    /** The deliveries that wait for a commit, and those that must stay behind them. */
    private Deque<Uncommitted> awaitingCommit = NONE;

    /** A delivery, and the journal position that must be committed before it is sent. */
    private record Uncommitted(InflightDelivery delivery, long position) {}

    private @Nullable Connection connection;
    private boolean blocked;

    /** Null unless the current connection settles all its jobs explicitly. */
    @Nullable ExplicitDeliveries explicit;

    DeliverySender(Session session, SessionPort port, SessionState state, SendQuota quota) {
        this.session = session;
        this.port = port;
        this.state = state;
        this.inflight = state.inflight;
        this.quota = quota;
        this.window = quota.window();
    }

    /** Null while the client is offline. */
    @Nullable Connection connection() {
        return connection;
    }

    void attach(Connection to) {
        awaitingCommit = NONE;
        connection = to;
        if (explicit != null) {
            session.outbox.failures().numberAttempts();
        }
        traceConnection(TraceEvent.Step.CONNECT);
    }

    void detach() {
        connection = null;
        explicit = null;
        awaitingCommit = NONE;
        traceConnection(TraceEvent.Step.DISCONNECT);
    }

    private void traceConnection(TraceEvent.Step type) {
        Tracer tracer = port.meter().tracer();
        if (tracer.isOn()) {
            List<String> groups =
                    session.subscriptions().stream()
                            .filter(each -> each.worker() != null)
                            .map(each -> each.filter().toString())
                            .toList();
            tracer.event(type)
                    .client(session.clientId())
                    .inGroups(groups)
                    .with(TraceEvent.Field.COUNT, inflight.size())
                    .record();
        }
    }

    /** Call after opening the window, which clears its blocked flag. */
    void windowOpened(Connection to) {
        blocked = false;
        blockIfFull(to);
    }

    /** Unblocks the window if the socket and the limit on unacknowledged bytes allow it. */
    void unblock() {
        blocked = false;
        window.block(false);
        Connection to = connection;
        if (to != null) {
            blockIfFull(to);
        }
    }

    /** Whether the window is still blocked although there is room again. */
    boolean isWronglyBlocked() {
        Connection to = connection;
        return blocked && to != null && hasRoom(to);
    }

    /**
     * Sends a new delivery, or the head of the queue, for the first time. At QoS 1 and 2 the caller
     * has taken its credit.
     *
     * @param replayed whether it is a retained message for a new subscription
     */
    void send(Connection to, QueuedDelivery next, boolean replayed) {
        int qos = next.qos();
        Worker worker = next.worker();
        DropReason reason = dropReason(to, next.message(), next.grant());
        if (reason != null) {
            drop(reason, worker, next.message());
            if (qos > 0) {
                quota.addSpare();
            }
            end(next);
            return;
        }
        if (worker != null) {
            worker.counters().countDelivered();
        }
        if (!replayed) {
            recordLatency(next.message());
        }
        if (qos == 0) {
            transmit(to, new InflightDelivery(next, null, 0, replayed), false);
            end(next);
        } else {
            SessionChange.Sent sent =
                    SessionCommands.send(state, next, inflight.nextId(), replayed);
            state.execute(sent);
            transmitWhenCommitted(to, sent.delivery());
        }
    }

    /** Sends a group's QoS 1 or 2 message that is not stored; false if it needs {@link #send}. */
    boolean trySend(Worker worker, Grant grant, Message message, @Nullable KeyLock keyLock) {
        Connection to = connection;
        if (to == null
                || state.writer.isDurable()
                || grant.qosOf(message) == 0
                || dropReason(to, message, grant) != null) {
            return false;
        }
        worker.counters().countDelivered();
        recordLatency(message);
        InflightDelivery delivery =
                new InflightDelivery(
                        message, grant, worker, keyLock, null, inflight.nextId(), false);
        state.apply(SessionChange.Unstored.SENT, delivery);
        transmitWhenCommitted(to, delivery);
        return true;
    }

    private void recordLatency(Message message) {
        LatencyRecorder latencies = port.meter().latencies();
        latencies.record(Latency.DELIVERY, message.age(latencies.now()));
    }

    /** Answers a PUBREC with PUBREL, once the PUBREC is committed if the delivery is stored. */
    void sendPubrel(Connection to, InflightDelivery delivery) {

        if (state.isTraced(delivery.message)) {
            state.trace(delivery).acknowledged("PUBREC", delivery.packetId, ReasonCode.SUCCESS);
        }
        Pubrel pubrel = new Pubrel(delivery.packetId, ReasonCode.SUCCESS, Details.NONE);
        MessageStore messageStore = port.messageStore();
        if (messageStore == null || !session.isDurable() || delivery.ref == null) {
            to.send(pubrel);
            return;
        }
        messageStore
                .journal()
                .afterCommit(() -> {
                    if (isCurrent(to)) {
                        to.send(pubrel);
                    }
                });
    }

    @SuppressWarnings("ReferenceEquality") // compares by identity
    private boolean isCurrent(Connection to) {
        return connection == to;
    }

    /**
     * Ends a delivery that was never in flight: the head of the queue, or one that was never
     * queued.
     */
    void end(QueuedDelivery next) {
        if (state.queue.isFirst(next)) {
            state.execute(new SessionChange.Dequeued(List.of(next), Disposition.DONE));
        } else {
            port.drop(next.ref());
        }
        end(next.keyLock());
    }

    /** Releases the key lock of an ended delivery, if it has one. */
    void end(@Nullable KeyLock keyLock) {
        if (keyLock != null) {
            port.unlock(keyLock);
        }
    }

    /**
     * A stored QoS 2 delivery is sent only after its record and its message are committed;
     * otherwise a crash could duplicate it. A group's waits for its publish even if it is not
     * stored: the publisher would repeat that after a crash, and another worker would get it. Later
     * QoS 1 and 2 deliveries wait behind it, to keep their order.
     */
    private void transmitWhenCommitted(Connection to, InflightDelivery delivery) {
        MessageStore messageStore = port.messageStore();
        boolean needsCommit =
                delivery.qos == 2 && (delivery.ref != null || awaitedMessage(delivery) != null);
        if (messageStore == null || (awaitingCommit.isEmpty() && !needsCommit)) {
            transmitUnlessHeld(to, delivery);
            return;
        }
        if (delivery.ref == null) {
            // It has written nothing, and must not depend on the records of others.
            awaitCommit(new Uncommitted(delivery, 0));
            sendCommitted();
            return;
        }
        awaitCommit(new Uncommitted(delivery, messageStore.journal().written()));
        messageStore.journal().afterCommit(this::sendCommitted);
    }

    /** The message whose commit a QoS 2 delivery still waits for; null if there is none. */
    private static @Nullable StoredMessage awaitedMessage(InflightDelivery delivery) {
        MessageRef ref = delivery.ref;
        if (ref != null) {
            return ref.stored().isConfirmed() ? null : ref.stored();
        }
        StoredMessage stored = delivery.worker == null ? null : delivery.message.stored();
        return stored == null || stored.isConfirmed() || stored.hasFailed() ? null : stored;
    }

    @SuppressWarnings("ReferenceEquality") // the shared instance
    private void awaitCommit(Uncommitted delivery) {
        if (awaitingCommit == NONE) {
            awaitingCommit = new ArrayDeque<>(0);
        }
        awaitingCommit.add(delivery);
    }

    /** Sends the held-back deliveries whose records are now committed. */
    void sendCommitted() {
        Connection to = connection;
        MessageStore messageStore = port.messageStore();
        if (to == null || messageStore == null) {
            return;
        }
        for (Uncommitted next = awaitingCommit.peek(); next != null; next = awaitingCommit.peek()) {
            InflightDelivery first = next.delivery();
            if (next.position() > messageStore.journal().committed()) {
                return;
            }
            StoredMessage awaited = first.qos == 2 ? awaitedMessage(first) : null;
            if (awaited != null) {
                port.awaitCommit(session, awaited);
                // A commit that has failed meanwhile, on another shard, notifies nobody any more.
                if (awaitedMessage(first) != null) {
                    return;
                }
            }
            awaitingCommit.remove();
            // The client may have acknowledged it before this resend.
            if (inflight.get(first.packetId) == first && first.stage == Stage.PUBLISHED) {
                transmitUnlessHeld(to, first);
            }
        }
    }

    private void transmitUnlessHeld(Connection to, InflightDelivery delivery) {
        Worker worker = delivery.worker;
        // Until some message has failed, no delivery is a suspect or a later attempt.
        if (worker != null
                && (session.outbox.hasSuspects() || !session.failureCounts().isEmpty())) {
            session.outbox.failures().send(to, delivery, worker);
        } else {
            transmit(to, delivery, delivery.sent);
        }
    }

    /**
     * Resends with the original packet identifier and DUP 1 [MQTT-3.3.1-1], even if the message has
     * expired.
     */
    void resend(Connection to, InflightDelivery delivery) {
        boolean done = inflight.get(delivery.packetId) != delivery;
        if (done || delivery.stage == Stage.RELEASED) {
            // It was acknowledged on this connection before it could be resent.
            quota.addSpare();
            return;
        }
        delivery.credited = true;
        Message message = delivery.message;
        long expiry = remainingExpiry(message);
        if (!to.fits(message.publish(), expiry, delivery.grant.identifiers())) {
            state.execute(new SessionChange.Finished(delivery, Disposition.DONE));
            drop(DropReason.TOO_LARGE, delivery.worker, message);
            quota.addSpare();
            end(delivery.keyLock);
            return;
        }
        port.meter().count(Counter.PUBLISHES_RESENT);
        transmitWhenCommitted(to, delivery);
    }

    /** Blocks the window if the client can take no more, whatever its credit. */
    void blockIfFull(Connection to) {
        if (!blocked && !hasRoom(to)) {
            blocked = true;
            window.block(true);
        }
    }

    /** Counts a message as dropped. */
    void drop(DropReason reason, @Nullable Worker worker, Message message) {
        if (worker == null) {
            port.meter().dropMessage(reason, session, message, session.clientId());
        } else {
            worker.drop(reason, port.meter(), message);
        }
    }

    private @Nullable DropReason dropReason(Connection to, Message message, Grant grant) {
        if (message.expires() && message.isExpired(port.now())) {
            return DropReason.EXPIRED;
        }
        boolean fits =
                to.fits(
                        message.publish(),
                        grant.qosOf(message),
                        remainingExpiry(message),
                        grant.identifiers());
        return fits ? null : DropReason.TOO_LARGE;
    }

    /** Most messages never expire, and then the clock is not read. */
    private long remainingExpiry(Message message) {
        return message.expires() ? message.remainingExpiry(port.now()) : -1;
    }

    void transmit(Connection to, InflightDelivery delivery, boolean dup) {
        transmit(to, delivery, delivery.message.publish(), dup);
    }

    /**
     * @param publish the delivery's message, possibly with further properties
     */
    void transmit(Connection to, InflightDelivery delivery, Publish publish, boolean dup) {
        delivery.sent = true;
        Message message = delivery.message;
        delivery.sentAt = (int) port.meter().latencies().now();
        if (state.isTraced(message)) {
            state.trace(message, delivery.grant, delivery.worker)
                    .sent(delivery.packetId, dup, delivery.retain());
        }
        Worker worker = delivery.worker;
        to.publish(
                explicit == null || worker == null
                        ? publish
                        : explicit.register(
                                to,
                                delivery.packetId,
                                delivery.qos,
                                delivery.grant,
                                worker,
                                publish),
                delivery.packetId,
                delivery.qos,
                dup,
                delivery.retain(),
                remainingExpiry(message),
                delivery.grant.identifiers());
        port.meter().count(Counter.PUBLISHES_SENT);
        port.meter().add(Counter.BYTES_SENT, message.publish().payload().length);
        blockIfFull(to);
    }

    /**
     * Whether the socket is writable and the unacknowledged bytes are within bounds. A client that
     * never acknowledges large messages may hold no more than an offline one, and very little when
     * memory is short. Deliveries in flight cannot be evicted, so they get only half of the quota.
     */
    private boolean hasRoom(Connection to) {
        long held = inflight.bytes();
        long limit = port.settings().sessions().maximumQueuedBytes();
        return to.isWritable()
                && (held <= MINIMUM_INFLIGHT_BYTES
                        || (held <= limit && held <= port.memory().quota(held, true) / 2));
    }
}
