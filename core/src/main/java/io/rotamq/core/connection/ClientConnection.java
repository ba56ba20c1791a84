package io.rotamq.core.connection;

import io.rotamq.core.connection.InboundQueue.Finish;
import io.rotamq.core.connection.access.BridgeSessions;
import io.rotamq.core.connection.client.DisconnectReason;
import io.rotamq.core.connection.client.Disconnection;
import io.rotamq.core.connection.client.Traffic;
import io.rotamq.core.connection.ratelimit.RateStatus;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.Operation;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.session.AckHandler;
import io.rotamq.core.session.ClientLimits;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.lifecycle.AttachedClient;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.core.session.presence.ConnectionEvent;
import io.rotamq.core.session.presence.ShardPresence;
import io.rotamq.core.store.Journal;
import io.rotamq.mqtt.Connack;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Disconnect;
import io.rotamq.mqtt.MqttException;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.Puback;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Will;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one connection: awaiting CONNECT, awaiting its session, connected, closed.
 * Owned by the shard whose loop has the socket.
 */
public final class ClientConnection implements AttachedClient {
    private final Connection transport;
    private final EventLoop loop;
    private final Connections connections;
    private final SessionLifecycle sessions;
    private final ConnectHandler connects;
    private final ConnectionTimer timer;
    private final InboundQueue inbound;

    /** Set while a session is attached. */
    private @Nullable ConnectionState state;

    /** Set from then on. */
    private @Nullable PacketHandler packets;

    /** Set from its arrival until a session is attached. */
    private @Nullable Connect unanswered;

    /** Set while the session is being acquired. */
    private @Nullable Runnable afterAcquisition;

    private DisconnectReason closeReason = DisconnectReason.TCP_CLOSED;

    private boolean accepted;
    private boolean closed;
    private boolean removed;

    ClientConnection(
            Connection transport,
            EventLoop loop,
            Connections connections,
            SessionLifecycle sessions,
            ConnectHandler connects,
            HeldPackets.Budget budget) {
        this.transport = transport;
        this.loop = loop;
        this.connections = connections;
        this.sessions = sessions;
        this.connects = connects;
        this.timer = new ConnectionTimer(loop, transport);
        this.inbound =
                new InboundQueue(
                        this,
                        loop,
                        new ReadControl(transport, timer),
                        budget,
                        connects.spentRates());
    }

    public void receive(Packet packet) {
        if (closed) {
            return;
        }
        timer.received();
        if (state != null || inbound.isHolding()) {
            inbound.receive(packet);
        } else if (packet instanceof Connect connect) {
            unanswered = connect;
            connects.connect(connect, this);
        } else {
            close();
        }
    }

    public void receivePuback(int packetId) {
        if (closed || inbound.isHolding() || state == null) {
            receive(new Puback(packetId, ReasonCode.SUCCESS, Details.NONE));
        } else {
            timer.received();
            AckHandler.puback(state.session(), packetId, ReasonCode.SUCCESS, Details.NONE);
        }
    }

    /** Whether the session's window, or that of one of its workers, is used up. */
    public boolean isSendWindowFull() {
        return state != null && state.isSendWindowFull();
    }

    boolean isBridge() {
        return state != null && BridgeSessions.isBridge(state.session().clientId());
    }

    void sendPuback(int packetId) {
        if (!closed) {
            transport.sendPuback(packetId);
        }
    }

    /** The client has sent DISCONNECT. */
    void disconnected(ReasonCode reasonCode) {
        closeReason = DisconnectReason.ofClient(reasonCode);
        close();
    }

    /** Undecodable input: answers with its reason code and closes [MQTT-4.13.1-1]. */
    public void failed(MqttException e) {
        if (closed) {
            return;
        }
        if (state == null) {
            connects.refusals.malformed(e, this);
            return;
        }
        finishInput();
        if (!closed) {
            violation(e.reasonCode(), e.getMessage());
        }
    }

    /** Whether packets wait for the rate limit. */
    public boolean isSlowed() {
        return inbound.isSlowed();
    }

    /** The peer sends no more. */
    public void inputEnded() {
        inbound.inputEnded();
    }

    /** Handles at once what waits for the rate limit; that may close the connection. */
    public void finishInput() {
        inbound.finish(Finish.EVERYTHING);
    }

    /** The outbound buffer has room again. */
    public void writable() {
        if (state != null && !closed) {
            state.session().writable();
        }
    }

    /** The socket is closed, by either side, or has moved to another shard. */
    public void closed() {
        if (removed) {
            return;
        }
        removed = true;
        finishInput();
        closed = true;
        detach(false);
        if (packets != null) {
            packets.closed();
        }
        connections.remove(this);
    }

    public boolean isClosed() {
        return closed;
    }

    Connection transport() {
        return transport;
    }

    /** Starts the time within which the CONNECT must arrive and be checked. */
    public void awaitConnect() {
        timer.startConnectTimeout(() -> connects.refusals.timedOut(unanswered, this));
    }

    public void awaitLogin(Connect connect) {
        unanswered = connect;
    }

    /** The caller closes the connection. */
    public void rejected(EventType event, @Nullable String reason) {
        if (state == null) {
            loop.meter()
                    .reject(Operation.CONNECT, event, ConnectRefusals.unidentified(this), reason);
        } else {
            loop.meter().reject(Operation.CONNECTION, event, state.identity, reason);
        }
    }

    public void awaitAdmission() {
        timer.cancel();
    }

    public void refuseAsBusy(Connect connect, String reason) {
        connects.refusals.refuse(connect, this, ReasonCode.SERVER_BUSY, reason);
    }

    public void refuseForNow(Connect connect, String cause) {
        connects.refusals.refuseForNow(connect, this, cause);
    }

    /** An acquisition goes on when its client has left. */
    public void afterAcquisition(Runnable action) {
        if (afterAcquisition == null) {
            action.run();
        } else {
            afterAcquisition = action;
        }
    }

    void acquisitionBegan() {
        afterAcquisition = () -> {};
    }

    void acquisitionEnded() {
        Runnable action = afterAcquisition;
        afterAcquisition = null;
        if (action != null) {
            action.run();
        }
    }

    void startConnectTimeout(Runnable expired) {
        timer.startConnectTimeout(expired);
    }

    /** The timer ends with the connection. */
    void delayConnack(long millis, Runnable then) {
        bufferInput();
        timer.startDelay(millis, then);
    }

    long rateDebtMillis() {
        return inbound.rateDebtMillis();
    }

    /** Holds back further packets until {@link #accept}. */
    void bufferInput() {
        inbound.awaitConnack();
    }

    /** From now on the session sees this connection's end. */
    void attach(Connect connect, SessionEntry entry, Identity identity) {
        ConnectionState opened =
                new ConnectionState(connect, entry, identity, connections.access(identity));
        timer.cancel();
        unanswered = null;
        state = opened;
        packets = connections.packetHandler(this, opened);
        inbound.attach(packets, opened);
        startExpiry(identity);
    }

    /** After {@link #attach}. */
    void allow(LoginRenewal renewal) {
        Objects.requireNonNull(packets).renewal = renewal;
    }

    void startExpiry(Identity identity) {
        timer.startExpiry(identity, reason -> disconnect(ReasonCode.MAXIMUM_CONNECT_TIME, reason));
    }

    /** Publishes the {@code connected} event; packets are held back until {@link #accept}. */
    void announce(ShardPresence presence, ConnectionEvent.Request request, Consumer<Boolean> then) {
        ConnectionState peer = Objects.requireNonNull(state);
        bufferInput();
        peer.presence = presence.create(peer.identity, request, peer.publisher);
        peer.presence.open(then);
    }

    /** After {@link #attach}. */
    @Nullable String username() {
        return Objects.requireNonNull(state).identity.username();
    }

    /** Sends the CONNACK, starts deliveries and handles the packets that were held back. */
    void accept(Connack connack, ClientLimits limits, int keepAliveSeconds) {
        Session session = Objects.requireNonNull(state).session();
        timer.received();
        accepted = true;
        transport.send(connack);
        session.attach(transport, limits);
        if (keepAliveSeconds > 0 && !closed) {
            timer.startKeepAlive(keepAliveSeconds * 1_500L, this::keepAliveExpired);
        }
        inbound.accepted(keepAliveSeconds);
    }

    private void keepAliveExpired() {
        loop.meter().count(Counter.KEEP_ALIVE_TIMEOUTS);
        disconnect(ReasonCode.KEEP_ALIVE_TIMEOUT, "nothing received for 1.5 times the keep alive");
    }

    void send(Packet packet) {
        if (!closed) {
            transport.send(packet);
        }
    }

    /** Replies once any record written after the journal position {@code since} is committed. */
    void send(Packet packet, long since) {
        if (loop.storage().written() == since) {
            send(packet);
        } else {
            sendAfterCommit(packet);
        }
    }

    /**
     * Acknowledges a removal. A durable session waits for the commit even if nothing was removed,
     * since an earlier removal may be uncommitted.
     */
    void confirm(Packet packet, Session session) {
        if (session.isDurable()) {
            sendAfterCommit(packet);
        } else {
            send(packet);
        }
    }

    private void sendAfterCommit(Packet packet) {
        Journal.Action reply =
                new Journal.Action() {
                    @Override
                    public void committed() {
                        send(packet);
                    }

                    @Override
                    public void failed() {
                        disconnect(
                                ReasonCode.UNSPECIFIED_ERROR, "the broker cannot store anything");
                    }
                };
        loop.storage().afterCommit(reply);
    }

    /** Back-pressure. */
    void pauseReading() {
        inbound.applyBackpressure();
    }

    void resumeReading() {
        inbound.releaseBackpressure();
    }

    @Override
    public @Nullable Will will() {
        return state == null ? null : state.will;
    }

    @Override
    public @Nullable Publisher publisher() {
        return state == null ? null : state.publisher;
    }

    void publishUndelayedWill() {
        ConnectionState peer = state;
        Will will = will();
        if (peer != null
                && will != null
                && (will.delay() == 0 || peer.session().expiryInterval() == 0)) {
            peer.will = null;
            sessions.wills().publish(will, peer.publisher);
        }
    }

    /** Disconnects a client that broke the protocol; its will is published. */
    void violation(ReasonCode reasonCode, String reason) {
        loop.meter().count(Counter.PROTOCOL_ERRORS);
        disconnect(reasonCode, reason, Finish.NOTHING);
    }

    /** Disconnects an MQTT 3 client whose publish cannot be acknowledged. */
    void disconnectUnanswered(ReasonCode reasonCode, String reason) {
        if (inbound.isFinishing()) {
            inbound.finish(Finish.QOS_0); // the caller of that closes it
        } else {
            disconnect(reasonCode, reason, Finish.QOS_0);
        }
    }

    @Override
    public void disconnect(ReasonCode reasonCode, String reason) {
        boolean revoked = reasonCode == ReasonCode.NOT_AUTHORIZED;
        disconnect(reasonCode, reason, revoked ? Finish.NOTHING : Finish.EVERYTHING);
    }

    @Override
    public void revoked(Authenticator.Result.Refused why) {
        disconnect(why.reasonCode(), why, Finish.NOTHING);
    }

    private void disconnect(ReasonCode reasonCode, Object reason, Finish finish) {
        inbound.finish(finish);
        if (state != null && !closed && !DisconnectReason.isPlanned(reasonCode)) {
            loop.meter().refuse(Operation.CONNECTION, reasonCode, state.identity, reason);
        }
        if (state != null && reasonCode == ReasonCode.MAXIMUM_CONNECT_TIME) {
            AckHandler.returnWithoutCost(state.session());
        }
        closeReason = DisconnectReason.of(reasonCode, reason.toString());
        sendDisconnect(reasonCode, reason.toString());
        close();
    }

    @Override
    public @Nullable ProtocolVersion version() {
        return state == null ? null : state.version;
    }

    @Override
    public void accessChanged() {
        if (state != null) {
            state.access.expireIfReloaded();
            inbound.updateLimit();
        }
    }

    @Override
    public @Nullable RateStatus rateStatus() {
        return inbound.rateStatus();
    }

    @Override
    public Traffic traffic() {
        return inbound.handled(transport.traffic());
    }

    @Override
    public void takenOver() {
        finishInput();
        closeReason = DisconnectReason.TAKEN_OVER;
        sendDisconnect(ReasonCode.SESSION_TAKEN_OVER, closeReason.detail());
        if (!closed) {
            closed = true;
            transport.close();
        }
        detach(true);
    }

    /** Never before the CONNACK [MQTT-3.14.0-1]. */
    private void sendDisconnect(ReasonCode reasonCode, String reason) {
        if (state != null && state.isV5() && accepted) {
            send(new Disconnect(reasonCode, -1, Details.reason(reason), null));
        }
    }

    void close() {
        if (!closed) {
            closed = true;
            transport.close();
            detach(false);
        }
    }

    private void detach(boolean takenOver) {
        timer.cancel();
        inbound.close();
        ConnectionState peer = state;
        state = null;
        if (peer != null) {
            Disconnection how =
                    new Disconnection(loop.clock().wallMillis(), closeReason, traffic());
            sessions.disconnected(peer.entry, peer.will, takenOver, how);
            if (peer.presence != null) {
                peer.presence.close(closeReason.name());
            }
        }
    }
}
