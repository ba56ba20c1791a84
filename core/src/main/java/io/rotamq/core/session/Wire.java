package io.rotamq.core.session;

import io.rotamq.core.durable.Keep;
import io.rotamq.core.latency.Latency;
import io.rotamq.core.latency.LatencyRecorder;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.session.Change.Fate;
import io.rotamq.core.session.Outbound.Stage;
import io.rotamq.core.session.SendQueue.Waiting;
import io.rotamq.core.share.Archive;
import io.rotamq.core.share.Hold;
import io.rotamq.core.share.Member;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.strategy.Window;
import io.rotamq.core.trace.TraceEvent;
import io.rotamq.core.trace.Tracer;
import io.rotamq.mqtt.Details;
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
final class Wire {
    private static final long HELD_WHEN_SHORT = 512 * 1024;

    private final Session session;
    private final SessionPort port;
    private final SessionState state;
    private final Inflight inflight;
    private final Credit credit;
    private final Window window;

    /** The deliveries that wait for a commit, and those that must stay behind them. */
    private final Deque<Gated> gate = new ArrayDeque<>(0);

    /** A delivery, and the journal position that must be committed before it is sent. */
    private record Gated(Outbound outbound, long position) {}

    private @Nullable Connection connection;
    private boolean blocked;

    Wire(Session session, SessionPort port, SessionState state, Credit credit) {
        this.session = session;
        this.port = port;
        this.state = state;
        this.inflight = state.inflight;
        this.credit = credit;
        this.window = credit.window();
    }

    /** Null while the client is offline. */
    @Nullable Connection connection() {
        return connection;
    }

    void attach(Connection to) {
        connection = to;
        traceConnection(TraceEvent.Step.CONNECT);
    }

    void detach() {
        connection = null;
        gate.clear();
        traceConnection(TraceEvent.Step.DISCONNECT);
    }

    private void traceConnection(TraceEvent.Step type) {
        Tracer tracer = port.meter().tracer();
        if (tracer.isOn()) {
            List<String> groups =
                    session.subscriptions().stream()
                            .filter(each -> each.member() != null)
                            .map(each -> each.filter().toString())
                            .toList();
            tracer.event(type)
                    .client(session.clientId())
                    .inGroups(groups)
                    .with(TraceEvent.Field.COUNT, inflight.size())
                    .record();
        }
    }

    /** Measures and traces the acknowledgement that ends a delivery. */
    void acknowledged(Outbound outbound, ReasonCode code) {
        if (outbound.sentAt != 0) { // 0 if it was sent before a restart or a migration
            LatencyRecorder latencies = port.meter().latencies();
            latencies.record(Latency.ACK, (int) latencies.now() - outbound.sentAt);
        }
        if (state.isTraced(outbound.message)) {
            String qos2 = code.isError() ? "PUBREC" : "PUBCOMP";
            state.trace(outbound)
                    .acknowledged(outbound.qos == 1 ? "PUBACK" : qos2, outbound.packetId, code);
        }
    }

    /** Call after opening the window, which clears its blocked flag. */
    void opened(Connection to) {
        blocked = false;
        block(to);
    }

    /** Unblocks the window if the socket and the limit on unacknowledged bytes allow it. */
    void unblock() {
        blocked = false;
        window.block(false);
        Connection to = connection;
        if (to != null) {
            block(to);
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
    void send(Connection to, Waiting next, boolean replayed) {
        int qos = next.qos();
        Member member = next.member();
        DropReason obstacle = obstacle(to, next.message(), next.grant());
        if (obstacle != null) {
            drop(obstacle, member, next.message());
            if (qos > 0) {
                credit.addSpare();
            }
            over(next);
            return;
        }
        if (member != null) {
            member.tally().countDelivered();
        }
        if (!replayed) {
            recordLatency(next.message());
        }
        if (qos == 0) {
            transmit(to, new Outbound(next, null, 0, replayed), false);
            over(next);
        } else {
            Change.Sent sent = Handlers.send(state, next, inflight.nextId(), replayed);
            state.execute(sent);
            pass(to, sent.outbound());
        }
    }

    /** Sends a group's QoS 1 or 2 message that is not stored; false if it needs {@link #send}. */
    boolean trySend(Member member, Grant grant, Message message, @Nullable Hold hold) {
        Connection to = connection;
        if (to == null
                || state.diary.isDurable()
                || grant.qosOf(message) == 0
                || obstacle(to, message, grant) != null) {
            return false;
        }
        member.tally().countDelivered();
        recordLatency(message);
        Outbound outbound =
                new Outbound(message, grant, member, hold, null, inflight.nextId(), false);
        state.execute(new Change.Sent(outbound, null, false));
        pass(to, outbound);
        return true;
    }

    private void recordLatency(Message message) {
        LatencyRecorder latencies = port.meter().latencies();
        latencies.record(Latency.DELIVERY, message.age(latencies.now()));
    }

    void countAck(Outbound outbound, ReasonCode reasonCode) {
        Member member = outbound.member;
        if (reasonCode.isError()) {
            drop(DropReason.NEGATIVE_ACK, member, outbound.message);
            if (member != null) {
                member.tally().countRefused();
            }
        } else if (member != null) {
            member.tally().countAcknowledged();
        }
    }

    /** Answers a PUBREC with PUBREL, once the PUBREC is committed if the delivery is stored. */
    void release(Connection to, Outbound outbound) {

        if (state.isTraced(outbound.message)) {
            state.trace(outbound).acknowledged("PUBREC", outbound.packetId, ReasonCode.SUCCESS);
        }
        Pubrel pubrel = new Pubrel(outbound.packetId, ReasonCode.SUCCESS, Details.NONE);
        Archive archive = port.archive();
        if (archive == null || !session.isDurable() || outbound.keep == null) {
            to.send(pubrel);
            return;
        }
        archive.journal()
                .afterCommit(
                        () -> {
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
    void over(Waiting next) {
        if (state.queue.isFirst(next)) {
            state.execute(new Change.Dequeued(List.of(next), Fate.OVER));
        } else {
            port.drop(next.keep());
        }
        over(next.hold());
    }

    /** Releases the key lock of an ended delivery, if it has one. */
    void over(@Nullable Hold hold) {
        if (hold != null) {
            port.over(hold);
        }
    }

    /**
     * A stored QoS 2 delivery is sent only after its record and its message are committed;
     * otherwise a crash could duplicate it. Later QoS 1 and 2 deliveries wait behind it, to keep
     * their order.
     */
    private void pass(Connection to, Outbound outbound) {
        Archive archive = port.archive();
        boolean waits = outbound.qos == 2 && outbound.keep != null;
        if (archive == null || (gate.isEmpty() && !waits)) {
            transmit(to, outbound, outbound.sent);
            return;
        }
        gate.add(new Gated(outbound, archive.journal().written()));
        archive.journal().afterCommit(this::proceed);
    }

    /** Sends the held-back deliveries whose records are now committed. */
    void proceed() {
        Connection to = connection;
        Archive archive = port.archive();
        if (to == null || archive == null) {
            return;
        }
        for (Gated next = gate.peek(); next != null; next = gate.peek()) {
            Outbound first = next.outbound();
            Keep keep = first.keep;
            if (next.position() > archive.journal().committed()) {
                return;
            }
            if (first.qos == 2 && keep != null && !keep.stored().isConfirmed()) {
                port.awaits(session, keep.stored());
                return;
            }
            gate.remove();
            // The client may have acknowledged it before this resend.
            if (inflight.get(first.packetId) == first && first.stage == Stage.PUBLISHED) {
                transmit(to, first, first.sent);
            }
        }
    }

    /**
     * Resends with the original packet identifier and DUP 1 [MQTT-3.3.1-1], even if the message has
     * expired.
     */
    void resend(Connection to, Outbound outbound) {
        boolean done = inflight.get(outbound.packetId) != outbound;
        if (done || outbound.stage == Stage.RELEASED) {
            // It was acknowledged on this connection before it could be resent.
            credit.addSpare();
            return;
        }
        outbound.credited = true;
        Message message = outbound.message;
        long expiry = remainingExpiry(message);
        if (!to.fits(message.publish(), expiry, outbound.grant.identifiers())) {
            state.execute(new Change.Finished(outbound, Fate.OVER));
            drop(DropReason.TOO_LARGE, outbound.member, message);
            credit.addSpare();
            over(outbound.hold);
            return;
        }
        port.meter().count(Counter.PUBLISHES_RESENT);
        pass(to, outbound);
    }

    /** Blocks the window if the client can take no more, whatever its credit. */
    void block(Connection to) {
        if (!blocked && !hasRoom(to)) {
            blocked = true;
            window.block(true);
        }
    }

    /** Counts a message as dropped. */
    void drop(DropReason reason, @Nullable Member member, Message message) {
        if (member == null) {
            port.meter().dropMessage(reason, session, message, session.clientId());
        } else {
            member.drop(reason, port.meter(), message);
        }
    }

    private @Nullable DropReason obstacle(Connection to, Message message, Grant grant) {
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

    void transmit(Connection to, Outbound outbound, boolean dup) {
        outbound.sent = true;
        Message message = outbound.message;
        outbound.sentAt = (int) port.meter().latencies().now();
        if (state.isTraced(message)) {
            state.trace(message, outbound.grant, outbound.member)
                    .sent(outbound.packetId, dup, outbound.retain());
        }
        to.publish(
                message.publish(),
                outbound.packetId,
                outbound.qos,
                dup,
                outbound.retain(),
                remainingExpiry(message),
                outbound.grant.identifiers());
        port.meter().count(Counter.PUBLISHES_SENT);
        port.meter().add(Counter.BYTES_SENT, message.publish().payload().length);
        block(to);
    }

    /**
     * Whether the socket is writable and the unacknowledged bytes are within bounds. A client that
     * never acknowledges large messages may hold no more than an offline one, and very little when
     * memory is short. Deliveries in flight cannot be evicted, so they get only half of the quota.
     */
    private boolean hasRoom(Connection to) {
        long held = inflight.bytes();
        long most = port.settings().sessions().maximumQueuedBytes();
        return to.isWritable()
                && (held <= HELD_WHEN_SHORT
                        || (held <= most && held <= port.memory().quota(held, true) / 2));
    }
}
