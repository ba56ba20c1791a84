package io.rotamq.core.connection;

import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.Operation;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.mqtt.Auth;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ConnectProperties;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.ReasonCode;
import org.jspecify.annotations.Nullable;

/**
 * Lets a client replace its token before it expires, so that a job can outlast one. The client asks
 * for this in CONNECT, and then sends each new password in an AUTH. That is checked as in a
 * CONNECT, and must give the same user the same rules. A refusal leaves the old expiry in force.
 * Owned by the connection's shard.
 */
final class LoginRenewal {
    private static final String METHOD = Auth.RENEW_LOGIN.name();

    private final ClientConnection client;
    private final EventLoop loop;
    private final Authenticator authenticator;
    private final @Nullable String username;
    private final int keepAlive;

    /** One check runs at a time, and only the latest password waits for it. */
    private boolean checking;

    private byte @Nullable [] waiting;

    LoginRenewal(
            ClientConnection client, EventLoop loop, Authenticator authenticator, Connect connect) {
        this.client = client;
        this.loop = loop;
        this.authenticator = authenticator;
        username = connect.username();
        keepAlive = connect.keepAlive();
    }

    /** Whether the client has asked, and has a login that expires. */
    static boolean isAgreed(Connect connect, Identity identity) {
        return (identity.token() != null || identity.grant().expiresAt() > 0)
                && connect.properties().userProperties().contains(Auth.RENEW_LOGIN);
    }

    /** False if the packet is no renewal. */
    boolean receive(Auth auth, ConnectionState peer) {
        if (!METHOD.equals(auth.method()) || auth.data() == null) {
            return false;
        }
        waiting = auth.data();
        checkWaiting(peer);
        return true;
    }

    private void checkWaiting(ConnectionState peer) {
        if (checking || waiting == null) {
            return;
        }
        Connect connect =
                new Connect(
                        ProtocolVersion.MQTT_5,
                        peer.identity.clientId(),
                        false,
                        keepAlive,
                        ConnectProperties.defaults(0),
                        null,
                        username,
                        waiting);
        waiting = null;
        checking = true;
        client.transport()
                .checkLogin(
                        connect,
                        result ->
                                loop.execute(() -> {
                                    checking = false;
                                    if (!client.isClosed()) {
                                        answer(renew(connect, result, peer), peer);
                                        checkWaiting(peer);
                                    }
                                }));
    }

    /** Returns why the login stays as it is; null if it was renewed. */
    private @Nullable String renew(
            Connect connect, Authenticator.@Nullable Result checked, ConnectionState peer) {
        ConnectionInfo info = peer.identity.connection();
        Authenticator.Result result =
                checked == null ? authenticator.authenticate(connect, info) : checked;
        if (result instanceof Authenticator.Result.Refused refused) {
            return refused.reason();
        }
        Identity renewed =
                authenticator.resolveRules(
                        ((Authenticator.Result.Accepted) result)
                                .identify(connect.clientId(), username, info));
        if (!renewed.principal().equals(peer.identity.principal())
                || renewed.grant().method() != peer.identity.grant().method()) {
            return "it is for another user or other rules, which takes a new connection";
        }
        Authenticator.Result.Refused restriction = authenticator.restriction(renewed);
        if (restriction != null) {
            return restriction.reason();
        }
        peer.session().identify(renewed);
        client.startExpiry(renewed);
        return null;
    }

    private void answer(@Nullable String refusal, ConnectionState peer) {
        if (refusal == null) {
            client.send(new Auth(ReasonCode.SUCCESS, METHOD, null, Details.NONE));
        } else {
            loop.meter()
                    .refuse(
                            Operation.CONNECT,
                            ReasonCode.NOT_AUTHORIZED,
                            peer.identity,
                            "the renewal of its login: " + refusal);
            client.send(
                    new Auth(
                            ReasonCode.CONTINUE_AUTHENTICATION,
                            METHOD,
                            null,
                            Details.reason(refusal)));
        }
    }
}
