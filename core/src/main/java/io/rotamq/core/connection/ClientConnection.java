package io.rotamq.core.connection;

import io.rotamq.core.client.AccessRequest;
import io.rotamq.core.client.DisconnectReason;
import io.rotamq.core.client.Disconnection;
import io.rotamq.core.client.RateStatus;
import io.rotamq.core.client.Traffic;
import io.rotamq.core.durable.Journal;
import io.rotamq.core.lifecycle.AttachedClient;
import io.rotamq.core.lifecycle.SessionEntry;
import io.rotamq.core.lifecycle.SessionLifecycle;
import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.port.AccessToken;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.Operation;
import io.rotamq.core.presence.ConnectionEvent;
import io.rotamq.core.presence.ShardPresence;
import io.rotamq.core.session.AckHandler;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.Subscription;
import io.rotamq.core.share.Backpressure;
import io.rotamq.core.share.Member;
import io.rotamq.core.strategy.Publisher;
import io.rotamq.mqtt.Auth;
import io.rotamq.mqtt.Connack;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Disconnect;
import io.rotamq.mqtt.MqttException;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.Pingreq;
import io.rotamq.mqtt.Pingresp;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.Puback;
import io.rotamq.mqtt.Pubcomp;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.Pubrec;
import io.rotamq.mqtt.Pubrel;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Subscribe;
import io.rotamq.mqtt.Unsubscribe;
import io.rotamq.mqtt.Will;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one connection: awaiting CONNECT, awaiting its session, connected, closed.
 * It passes each packet to its handler. Owned by the shard whose loop has the socket.
 */
public final class ClientConnection implements AttachedClient {
    private static final String SECOND_CONNECT = "a second CONNECT on the same connection";
    private static final String NOT_FOR_SERVERS = "a packet that only servers send";
    private static final String NO_AUTHENTICATION = "AUTH without an authentication method";

    private final Connection transport;
    private final EventLoop loop;
    private final Connections connections;
    private final SessionLifecycle sessions;
    private final ConnectHandler connects;
    private final SubscribeHandler subscribes;
    private final ConnectionTimer timer;
    private final ReadControl reads;

    /** Set while a session is attached. */
    private @Nullable ConnectionState state;

    /** Created with the first publish. */
    private @Nullable PublishHandler publishes;

    /** Packets received while the CONNACK or an authorization is pending; else null. */
    private @Nullable Deque<Packet> buffered;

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
            SubscribeHandler subscribes) {
        this.transport = transport;
        this.loop = loop;
        this.connections = connections;
        this.sessions = sessions;
        this.connects = connects;
        this.subscribes = subscribes;
        this.timer = new ConnectionTimer(loop);
        this.reads = new ReadControl(transport, timer);
    }

    public void receive(Packet packet) {
        if (closed) {
            return;
        }
        timer.received();
        if (buffered != null) {
            buffered.add(packet);
        } else if (state != null) {
            Deque<AccessRequest> unanswered = state.access.unanswered(packet);
            if (unanswered == null) {
                receive(packet, state);
            } else {
                authorizeFirst(packet, state, unanswered);
            }
        } else if (packet instanceof Connect connect) {
            connects.connect(connect, this);
        } else {
            close();
        }
    }

    public void receivePuback(int packetId) {
        if (closed || buffered != null || state == null) {
            receive(new Puback(packetId, ReasonCode.SUCCESS, Details.NONE));
        } else {
            timer.received();
            AckHandler.puback(state.session(), packetId, ReasonCode.SUCCESS);
        }
    }

    /** Whether the session's window, or that of one of its group members, is used up. */
    public boolean isSendWindowFull() {
        if (state == null) {
            return false;
        }
        for (Subscription subscription : state.session().subscriptions()) {
            Member member = subscription.member();
            if (member != null && member.limit().room() == 0) {
                return true;
            }
        }
        return state.session().window().free() <= 0;
    }

    void sendPuback(int packetId) {
        if (!closed) {
            transport.sendPuback(packetId);
        }
    }

    /** Holds the packet, and those behind it, until the authorization service has answered. */
    private void authorizeFirst(
            Packet packet, ConnectionState peer, Deque<AccessRequest> requests) {
        Runnable proceed =
                () -> {
                    if (!closed) {
                        Deque<Packet> later = stopBuffering();
                        receive(packet, peer);
                        receiveAll(later);
                    }
                };
        bufferInput();
        // A SUBSCRIBE drains the mailbox, so it must not run inside it.
        peer.access.ask(
                requests,
                () -> !closed,
                packet instanceof Subscribe ? () -> loop.schedule(loop.now(), proceed) : proceed);
    }

    private void receive(Packet packet, ConnectionState peer) {
        switch (packet) {
            case Publish publish -> {
                boolean settled = publishes(peer).receive(publish);
                if (!settled && !closed) {
                    reads.count(publish);
                }
            }
            case Puback(var id, var code, var _) -> AckHandler.puback(peer.session(), id, code);
            case Pubrec(var id, var code, var _) -> AckHandler.pubrec(peer.session(), id, code);
            case Pubrel pubrel -> publishes(peer).release(pubrel);
            case Pubcomp pubcomp -> AckHandler.pubcomp(peer.session(), pubcomp.packetId());
            case Subscribe subscribe -> subscribes.subscribe(subscribe, peer, this);
            case Unsubscribe unsubscribe -> subscribes.unsubscribe(unsubscribe, peer, this);
            case Pingreq _ -> transport.send(Pingresp.INSTANCE);
            case Disconnect disconnect -> receiveDisconnect(disconnect, peer);
            case Connect _ -> violation(ReasonCode.PROTOCOL_ERROR, SECOND_CONNECT);
            case Auth _ -> violation(ReasonCode.PROTOCOL_ERROR, NO_AUTHENTICATION);
            default -> violation(ReasonCode.PROTOCOL_ERROR, NOT_FOR_SERVERS);
        }
    }

    private PublishHandler publishes(ConnectionState peer) {
        if (publishes == null) {
            publishes = connections.publishHandler(this, peer);
        }
        return publishes;
    }

    private void receiveDisconnect(Disconnect disconnect, ConnectionState peer) {
        long expiry = disconnect.sessionExpiry();
        if (expiry > 0 && peer.requestedExpiry == 0) {
            violation(
                    ReasonCode.PROTOCOL_ERROR,
                    "the session expiry interval was 0 in CONNECT and cannot be raised");
            return;
        }
        if (expiry >= 0) {
            peer.session()
                    .state()
                    .expiry(Math.min(expiry, loop.settings().sessions().maximumExpiry()));
        }
        if (disconnect.reasonCode() == ReasonCode.SUCCESS) {
            peer.will = null;
        }
        closeReason = DisconnectReason.ofClient(disconnect.reasonCode());
        close();
    }

    /** Undecodable input: answers with its reason code and closes [MQTT-4.13.1-1]. */
    public void failed(MqttException e) {
        if (closed) {
            return;
        }
        if (state != null) {
            violation(e.reasonCode(), e.getMessage());
        } else {
            connects.malformed(e, this);
        }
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
        closed = true;
        detach(false);
        if (publishes != null) {
            publishes.closed();
        }
        connections.remove(this);
    }

    public boolean isClosed() {
        return closed;
    }

    Connection transport() {
        return transport;
    }

    void startConnectTimeout(Runnable expired) {
        timer.startConnectTimeout(expired);
    }

    /** Holds back further packets until {@link #accept}. */
    void bufferInput() {
        if (buffered == null) {
            buffered = new ArrayDeque<>();
            reads.pause(ReadControl.BUFFERING);
        }
    }

    private @Nullable Deque<Packet> stopBuffering() {
        Deque<Packet> packets = buffered;
        buffered = null;
        reads.resume(ReadControl.BUFFERING);
        return packets;
    }

    private void receiveAll(@Nullable Deque<Packet> packets) {
        while (packets != null && !packets.isEmpty()) {
            receive(packets.remove());
        }
    }

    /** From now on the session sees this connection's end. */
    void attach(Connect connect, SessionEntry entry, Identity identity) {
        ConnectionState opened =
                new ConnectionState(connect, entry, identity, connections.access(identity));
        timer.cancel();
        state = opened;
        reads.limit(loop, identity, opened.access.rateLimit());
        AccessToken token = opened.identity.token();
        if (token != null) {
            timer.startTokenExpiry(
                    token.expiresAt(),
                    () -> disconnect(ReasonCode.MAXIMUM_CONNECT_TIME, "the token has expired"));
        } else if (opened.identity.grant().expiresAt() > 0) {
            timer.startTokenExpiry(
                    opened.identity.grant().expiresAt(),
                    () -> disconnect(ReasonCode.MAXIMUM_CONNECT_TIME, "the login has expired"));
        }
    }

    /** Publishes the {@code connected} event; packets are held back until {@link #accept}. */
    void announce(ShardPresence presence, ConnectionEvent.Request request, Consumer<Boolean> then) {
        ConnectionState peer = Objects.requireNonNull(state);
        bufferInput();
        peer.presence = presence.create(peer.identity, request, peer.publisher);
        peer.presence.open(then);
    }

    /** Sends the CONNACK, starts deliveries and handles the packets that were held back. */
    void accept(Connack connack, Session.ClientLimits limits, int keepAliveSeconds) {
        Session session = Objects.requireNonNull(state).session();
        Deque<Packet> packets = stopBuffering();
        accepted = true;
        transport.send(connack);
        session.attach(transport, limits);
        if (keepAliveSeconds > 0 && !closed) {
            timer.startKeepAlive(keepAliveSeconds * 1_500L, this::keepAliveExpired);
        }
        receiveAll(packets);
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
        reads.pause(ReadControl.BACKPRESSURE);
    }

    /** True if the client is no longer throttled. */
    public boolean backpressureReleased(Backpressure backpressure) {
        return publishes == null || publishes.backpressureReleased(backpressure);
    }

    void resumeReading() {
        reads.resume(ReadControl.BACKPRESSURE);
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
        disconnect(reasonCode, reason);
    }

    @Override
    public void disconnect(ReasonCode reasonCode, String reason) {
        if (state != null && !closed && reasonCode != ReasonCode.SERVER_SHUTTING_DOWN) {
            loop.meter().refuse(Operation.CONNECTION, reasonCode, state.identity, reason);
        }
        closeReason = DisconnectReason.of(reasonCode, reason);
        sendDisconnect(reasonCode, reason);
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
            reads.limit(loop, state.identity, state.access.rateLimit());
        }
    }

    @Override
    public @Nullable RateStatus rateStatus() {
        return reads.rateStatus();
    }

    @Override
    public Traffic traffic() {
        return transport.traffic();
    }

    @Override
    public void takenOver() {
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
        reads.close();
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
