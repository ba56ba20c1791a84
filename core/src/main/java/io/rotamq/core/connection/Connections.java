package io.rotamq.core.connection;

import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.PublishPipeline;
import io.rotamq.core.publish.ThrottledPublishers;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.mqtt.ReasonCode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The open connections of one shard, and the handlers that they share. Owned by the shard. */
public final class Connections {
    private final EventLoop loop;
    private final SessionLifecycle sessions;
    private final ConnectHandler connects;
    private final SubscribeHandler subscribes;
    private final PublishPipeline pipeline;
    private final ThrottledPublishers throttled;
    private final Authorizer authorizer;
    private final HeldPackets.Budget heldPackets = new HeldPackets.Budget();
    private final Set<ClientConnection> open = new LinkedHashSet<>();

    public Connections(
            EventLoop loop,
            SessionLifecycle sessions,
            ConnectHandler connects,
            SubscribeHandler subscribes,
            PublishPipeline pipeline,
            ThrottledPublishers throttled,
            Authorizer authorizer) {
        this.loop = loop;
        this.sessions = sessions;
        this.connects = connects;
        this.subscribes = subscribes;
        this.pipeline = pipeline;
        this.throttled = throttled;
        this.authorizer = authorizer;
    }

    /** Takes a new connection, which has a limited time for its CONNECT. */
    public ClientConnection accept(Connection transport) {
        ClientConnection client =
                new ClientConnection(transport, loop, this, sessions, connects, heldPackets);
        open.add(client);
        count(client, Counter.CONNECTIONS_OPENED);
        client.awaitConnect();
        return client;
    }

    PacketHandler packetHandler(ClientConnection client, ConnectionState state) {
        return new PacketHandler(client, state, loop, this, subscribes);
    }

    PublishHandler publishHandler(ClientConnection client, ConnectionState state) {
        return new PublishHandler(client, state, loop, pipeline, throttled);
    }

    ClientAccess access(Identity client) {
        return new ClientAccess(
                loop,
                client.isUnrestricted() ? Authorizer.ALLOW_ALL : authorizer,
                client,
                pipeline::isMatched,
                subscribes::joinsDurable);
    }

    void remove(ClientConnection client) {
        open.remove(client);
        count(client, Counter.CONNECTIONS_CLOSED);
    }

    private void count(ClientConnection client, Counter counter) {
        if (!client.transport().isInternal()) {
            loop.meter().count(counter);
        }
    }

    /** At shutdown, handles what waits for a rate limit while it can still be delivered. */
    public void finishInput() {
        List.copyOf(open).forEach(ClientConnection::finishInput);
    }

    /**
     * At shutdown, publishes the undelayed wills while their subscribers are still connected. In a
     * cluster a will is claimed in the registry when its connection closes, as at any time.
     */
    public void publishWills() {
        if (sessions.cluster() == null) {
            List.copyOf(open).forEach(ClientConnection::publishUndelayedWill);
        }
    }

    /** Spares the connections of this broker's own bridges. */
    public void disconnectClients(ReasonCode reasonCode, String reason) {
        List.copyOf(open).stream()
                .filter(client -> !client.isBridge())
                .forEach(client -> client.disconnect(reasonCode, reason));
    }

    public void disconnectAll(ReasonCode reasonCode, String reason) {
        List.copyOf(open).forEach(client -> client.disconnect(reasonCode, reason));
    }

    public int size() {
        return open.size();
    }
}
