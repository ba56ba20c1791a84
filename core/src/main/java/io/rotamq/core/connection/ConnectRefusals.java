package io.rotamq.core.connection;

import io.rotamq.core.connection.client.DisconnectReason;
import io.rotamq.core.port.Authenticator.Result.Refused;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.LoginRemedy;
import io.rotamq.core.port.Operation;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.mqtt.BadConnectException;
import io.rotamq.mqtt.Connack;
import io.rotamq.mqtt.ConnackProperties;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.MqttException;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/** Refuses connections that have no session yet, and counts and logs that. Owned by one shard. */
final class ConnectRefusals {
    private static final EventType TIMEOUT = EventType.warning("connect_timeout");

    private final EventLoop loop;

    ConnectRefusals(EventLoop loop) {
        this.loop = loop;
    }

    /** Undecodable input before a session is open; answered if the client's version allows. */
    void malformed(MqttException e, ClientConnection client) {
        loop.meter().count(Counter.PROTOCOL_ERRORS);
        loop.meter()
                .refuse(Operation.CONNECT, e.reasonCode(), unidentified(client), e.getMessage());
        ProtocolVersion version =
                switch (e) {
                    case UnsupportedVersionException unsupported -> unsupported.answerVersion();
                    case BadConnectException bad -> bad.version();
                    default -> null;
                };
        if (version != null && (version.isV5() || e instanceof UnsupportedVersionException)) {
            client.transport().established(version, Long.MAX_VALUE, 0, true);
            sendRefusal(client, e.reasonCode(), e.getMessage());
        } else {
            client.close();
        }
    }

    /**
     * @param connect null if none has arrived; otherwise its login is still being checked
     */
    void timedOut(@Nullable Connect connect, ClientConnection client) {
        if (connect == null) {
            client.rejected(TIMEOUT, "no CONNECT within limits.connect-timeout");
            client.close();
            return;
        }
        String reason = "the login was not checked within limits.connect-timeout: connect again";
        loop.meter().event(TIMEOUT, claimed(connect, client), reason);
        refuse(connect, client, ReasonCode.SERVER_UNAVAILABLE, reason);
    }

    static Identity unidentified(ClientConnection client) {
        return new Identity("", null, client.transport().info());
    }

    void refuse(Connect connect, ClientConnection client, ReasonCode code, String reason) {
        refuse(connect, client, claimed(connect, client), code, reason);
    }

    void refuse(
            Connect connect,
            ClientConnection client,
            Identity identity,
            ReasonCode code,
            String reason) {
        loop.meter().refuse(Operation.CONNECT, code, identity, reason);
        answerRefusal(connect, client, code, reason);
    }

    void refuse(Connect connect, ClientConnection client, Refused login) {
        refuse(connect, client, claimed(connect, client), login);
    }

    void refuse(Connect connect, ClientConnection client, Identity identity, Refused login) {
        loop.meter().refuse(Operation.CONNECT, login.reasonCode(), identity, login);
        answerRefusal(connect, client, login.reasonCode(), login.reason());
    }

    void refuseWill(Connect connect, ClientConnection client, Identity identity, String denial) {
        refuse(
                connect,
                client,
                identity,
                Refused.notAuthorized("the will: " + denial, LoginRemedy.WILL));
    }

    void refuseWhileDraining(Connect connect, ClientConnection client) {
        ReasonCode code =
                connect.version().isV5()
                        ? ReasonCode.USE_ANOTHER_SERVER
                        : ReasonCode.SERVER_UNAVAILABLE;
        refuse(connect, client, code, DisconnectReason.DRAINING);
    }

    private static Identity claimed(Connect connect, ClientConnection client) {
        return new Identity(connect.clientId(), connect.username(), client.transport().info());
    }

    void refuseForNow(Connect connect, ClientConnection client, String cause) {
        refuseForNow(connect, client, claimed(connect, client), cause);
    }

    /** The cause can name the addresses of etcd, nodes and services, so only operators see it. */
    void refuseForNow(Connect connect, ClientConnection client, Identity identity, String cause) {
        loop.meter().refuse(Operation.CONNECT, ReasonCode.SERVER_UNAVAILABLE, identity, cause);
        answerRefusal(
                connect,
                client,
                ReasonCode.SERVER_UNAVAILABLE,
                "not available now (the broker's log has the cause): connect again");
    }

    private void answerRefusal(
            Connect connect, ClientConnection client, ReasonCode code, String reason) {
        client.transport()
                .established(connect.version(), connect.properties().maximumPacketSize(), 0, true);
        sendRefusal(client, connect.version().isV5() ? code : nearestInV3(code), reason);
    }

    private static ReasonCode nearestInV3(ReasonCode code) {
        return switch (code) {
            case BANNED -> ReasonCode.NOT_AUTHORIZED;
            case SERVER_BUSY -> ReasonCode.SERVER_UNAVAILABLE;
            default -> code;
        };
    }

    private void sendRefusal(ClientConnection client, ReasonCode code, String reason) {
        loop.meter().count(Counter.CONNECTS_REFUSED);
        client.send(new Connack(false, code, ConnackProperties.reason(reason)));
        client.close();
    }
}
