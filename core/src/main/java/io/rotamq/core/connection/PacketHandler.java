package io.rotamq.core.connection;

import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.session.AckHandler;
import io.rotamq.core.session.SourceDeliveries;
import io.rotamq.core.worker.ConnectionJobs;
import io.rotamq.core.worker.JobResult;
import io.rotamq.mqtt.Auth;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.Disconnect;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.Pingreq;
import io.rotamq.mqtt.Pingresp;
import io.rotamq.mqtt.Puback;
import io.rotamq.mqtt.Pubcomp;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.Pubrec;
import io.rotamq.mqtt.Pubrel;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Subscribe;
import io.rotamq.mqtt.Unsubscribe;
import org.jspecify.annotations.Nullable;

/** Passes each packet of a connected client to its handler. Owned by the connection's shard. */
final class PacketHandler {
    private static final String SECOND_CONNECT = "a second CONNECT on the same connection";
    private static final String NOT_FOR_SERVERS = "a packet that only servers send";
    private static final String NO_AUTHENTICATION = "AUTH without an authentication method";

    private final ClientConnection client;
    private final ConnectionState peer;
    private final EventLoop loop;
    private final Connections connections;
    private final SubscribeHandler subscribes;

    /** Created with the first publish. */
    private @Nullable PublishHandler publishes;

    /** Null unless CONNECT and CONNACK have agreed on it. */
    @Nullable LoginRenewal renewal;

    PacketHandler(
            ClientConnection client,
            ConnectionState peer,
            EventLoop loop,
            Connections connections,
            SubscribeHandler subscribes) {
        this.client = client;
        this.peer = peer;
        this.loop = loop;
        this.connections = connections;
        this.subscribes = subscribes;
    }

    /** True for a publish that counts against the client's rate, as a settlement does not. */
    boolean receive(Packet packet) {
        if (packet instanceof Publish publish) {
            return !publishes().receive(publish);
        }
        receiveOther(packet);
        return false;
    }

    /** Apart from publishes, so that the compiler can inline their path. */
    private void receiveOther(Packet packet) {
        switch (packet) {
            case Puback(var id, var code, var details) ->
                    AckHandler.puback(peer.session(), id, code, details);
            case Pubrec(var id, var code, var details) ->
                    AckHandler.pubrec(peer.session(), id, code, details);
            case Pubrel pubrel -> publishes().release(pubrel);
            case Pubcomp pubcomp -> AckHandler.pubcomp(peer.session(), pubcomp.packetId());
            case Subscribe subscribe -> subscribe(subscribe);
            case Unsubscribe unsubscribe -> subscribes.unsubscribe(unsubscribe, peer, client);
            case Pingreq _ -> client.send(Pingresp.INSTANCE);
            case Disconnect disconnect -> disconnect(disconnect);
            case Connect _ -> client.violation(ReasonCode.PROTOCOL_ERROR, SECOND_CONNECT);
            case Auth auth -> {
                if (renewal == null || !renewal.receive(auth, peer)) {
                    client.violation(ReasonCode.PROTOCOL_ERROR, NO_AUTHENTICATION);
                }
            }
            default -> client.violation(ReasonCode.PROTOCOL_ERROR, NOT_FOR_SERVERS);
        }
    }

    /** Whether the packet may be handled ahead of earlier ones that wait for the rate limit. */
    boolean overtakes(Packet packet) {
        return switch (packet) {
            case Pingreq _, Puback _, Pubrec _, Pubcomp _, Auth _ -> true;
            case Pubrel pubrel -> peer.session().state().awaitsPubrel(pubrel.packetId());
            default -> false;
        };
    }

    /**
     * True if the publish has settled a job; it is {@linkplain #confirmSettlement confirmed} in
     * order.
     */
    boolean settleEarly(Publish publish) {
        return ConnectionJobs.isSettleTopic(publish.topic())
                && SourceDeliveries.settle(peer.session(), publish, loop.clock()) == null;
    }

    void confirmSettlement(Publish publish) {
        publishes().confirmSettlement(publish);
    }

    private PublishHandler publishes() {
        if (publishes == null) {
            publishes = connections.publishHandler(client, peer);
        }
        return publishes;
    }

    /** MQTT 3 has one code for every refusal, which clients take as final. */
    private void subscribe(Subscribe subscribe) {
        String outage = peer.isV5() ? null : peer.access.outage(subscribe, peer.session());
        if (outage == null) {
            subscribes.subscribe(subscribe, peer, client);
        } else {
            client.disconnect(ReasonCode.UNSPECIFIED_ERROR, outage);
        }
    }

    private void disconnect(Disconnect disconnect) {
        long expiry = disconnect.sessionExpiry();
        if (expiry > 0 && peer.requestedExpiry == 0) {
            client.violation(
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
        if (JobResult.givesBack(disconnect.details())) {
            AckHandler.returnWithoutCost(peer.session());
        }
        if (!disconnect.reasonCode().isError()) {
            peer.session().sourceDeliveries().release();
        }
        client.disconnected(disconnect.reasonCode());
    }

    void closed() {
        if (publishes != null) {
            publishes.closed();
        }
    }
}
