package io.rotamq.core.connection;

import io.rotamq.core.connection.access.AccessRequest;
import io.rotamq.core.connection.access.BridgeSessions;
import io.rotamq.core.connection.access.LoginMethod;
import io.rotamq.core.connection.ratelimit.SpentRates;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Authorizer.Decision;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.PublishResult;
import io.rotamq.core.publish.TopicPermissions;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.session.AckHandler;
import io.rotamq.core.session.lifecycle.ClusterSessions;
import io.rotamq.core.session.lifecycle.ClusterSessions.AcquireCallback;
import io.rotamq.core.session.lifecycle.Login;
import io.rotamq.core.session.lifecycle.SessionDirectory;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.core.session.lifecycle.SessionUser;
import io.rotamq.core.session.presence.ConnectionEvent;
import io.rotamq.core.session.presence.ShardPresence;
import io.rotamq.core.store.Journal;
import io.rotamq.core.worker.PackedProperties;
import io.rotamq.mqtt.Connack;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ConnectProperties;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.UserProperty;
import io.rotamq.mqtt.Will;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes a CONNECT to its CONNACK: validate, authenticate, locate the session, open it, commit.
 * Owned by one shard.
 */
public final class ConnectHandler {
    private static final String MIGRATING =
            "the session is on its way from another node: connect again";

    private final EventLoop loop;
    private final SessionDirectory directory;
    private final SessionLifecycle sessions;
    private final Authenticator authenticator;
    private final Authorizer authorizer;
    private final ConnectPolicy policy;
    final ConnectRefusals refusals;

    public ConnectHandler(
            EventLoop loop,
            SessionDirectory directory,
            SessionLifecycle sessions,
            Authenticator authenticator,
            Authorizer authorizer,
            Routes routes,
            BooleanSupplier offersLeases) {
        this.loop = loop;
        this.directory = directory;
        this.sessions = sessions;
        this.authenticator = authenticator;
        this.authorizer = authorizer;
        this.refusals = new ConnectRefusals(loop);
        this.policy = new ConnectPolicy(loop.settings(), routes, offersLeases);
    }

    SpentRates spentRates() {
        return directory.spentRates();
    }

    void connect(Connect connect, ClientConnection client) {
        ConnectPolicy.Refusal refusal = policy.check(connect, sessions.cluster() != null);
        if (refusal != null) {
            refusals.refuse(connect, client, refusal.reasonCode(), refusal.reason());
            return;
        }
        ConnectionInfo info = client.transport().info();
        // Read first, so that a password change in between invalidates the login.
        long version =
                connect.username() == null
                        ? 0
                        : authenticator.credentialVersion(connect.username());
        Authenticator.Result result = client.transport().login();
        if (result == null) {
            result = authenticator.authenticate(connect, info);
        }
        if (result instanceof Authenticator.Result.Refused refused) {
            if (refused.reasonCode() == ReasonCode.SERVER_UNAVAILABLE) {
                loop.meter().count(Counter.LOGINS_UNAVAILABLE);
                refusals.refuseForNow(connect, client, refused.reason());
            } else {
                refusals.refuse(connect, client, refused);
            }
            return;
        }
        Identity identity =
                authenticator.resolveRules(
                        identify(connect, (Authenticator.Result.Accepted) result, info));
        Authenticator.Result.Refused restriction = restriction(identity);
        if (restriction != null) {
            refusals.refuse(connect, client, identity, restriction);
            return;
        }
        if (directory.isDraining() && !identity.isInternal()) {
            refusals.refuseWhileDraining(connect, client);
            return;
        }
        Login login = new Login(identity, version);
        Will will = connect.will();
        Decision decision =
                will == null
                        ? Decision.ALLOWED
                        : TopicPermissions.decide(
                                authorizer,
                                identity,
                                TopicPermissions.judged(will.topic()),
                                will.qos(),
                                will.retain());
        if (will != null && decision.equals(Decision.ASK)) {
            askAboutWill(connect, will, login, client);
        } else {
            locate(connect, login, decision, client, true);
        }
    }

    private Authenticator.Result.@Nullable Refused restriction(Identity identity) {
        if (BridgeSessions.isBridge(identity.clientId())
                && identity.grant().method() != LoginMethod.BRIDGE) {
            return new Authenticator.Result.Refused(
                    ReasonCode.CLIENT_IDENTIFIER_NOT_VALID,
                    "client identifiers that begin with "
                            + BridgeSessions.ID_PREFIX
                            + " are reserved");
        }
        return identity.isInternal() ? null : authenticator.restriction(identity);
    }

    /** Asks on the session's shard, since a connection cannot move later. */
    private void askAboutWill(Connect connect, Will will, Login login, ClientConnection client) {
        int shard = directory.shardOf(login.identity().clientId());
        if (shard >= 0 && shard != loop.index()) {
            move(connect, client, shard);
            return;
        }
        client.bufferInput();
        authorizer.ask(
                login.identity(),
                new AccessRequest.Publishing(
                        TopicPermissions.judged(will.topic()), will.qos(), will.retain()),
                answer -> loop.execute(() -> willAnswered(connect, login, answer, client)));
    }

    private void willAnswered(
            Connect connect, Login login, Authorizer.Answer answer, ClientConnection client) {
        if (answer.failed()) {
            loop.meter().count(Counter.AUTHORIZATION_FAILURES);
        }
        if (client.isClosed()) {
            return;
        }
        Authenticator.Result.Refused revocation = login.revocation(authenticator);
        if (revocation != null) {
            refusals.refuse(connect, client, login.identity(), revocation);
        } else if (answer.failed() && answer.decision() instanceof Decision.Denied(var reason)) {
            refusals.refuseForNow(connect, client, login.identity(), "the will: " + reason);
        } else {
            locate(connect, login, answer.decision(), client, false);
        }
    }

    private static void move(Connect connect, ClientConnection client, int shard) {
        client.closed();
        client.transport().moveTo(shard, connect);
    }

    /** Goes on where the client's session is, or is to be. */
    private void locate(
            Connect connect,
            Login login,
            Decision onWill,
            ClientConnection client,
            boolean mayMove) {
        Identity identity = login.identity();
        String clientId = identity.clientId();
        Will will = connect.will();
        String denial = onWill instanceof Decision.Denied(var reason) ? reason : null;
        // A bridge sets this will unasked; an ACL that omits it must not lock the bridge out.
        if (will != null
                && denial != null
                && !TopicPermissions.isBridgeState(identity, will.topic())) {
            refusals.refuseWill(connect, client, identity, denial);
            return;
        }
        Connect admitted = withWill(connect, identity, denial == null ? will : null);
        if (!identity.isInternal() && sessions.wills().cannotRetain(admitted.will(), clientId)) {
            String reason = "the will: " + PublishResult.Refused.RETAINED_FULL.reason();
            refusals.refuse(connect, client, identity, noRoom(connect), reason);
            return;
        }
        int shard = directory.claim(clientId, loop.index());
        ClusterSessions cluster = sessions.cluster();
        if (shard != loop.index() && mayMove) {
            move(connect, client, shard);
        } else if (shard != loop.index()) {
            refusals.refuse(
                    connect,
                    client,
                    identity,
                    ReasonCode.SERVER_UNAVAILABLE,
                    "the same client identifier is connecting: connect again");
        } else if (cluster == null || cluster.owns(clientId)) {
            open(admitted, login, client, false);
        } else {
            acquire(cluster, admitted, login, client);
        }
    }

    private Identity identify(
            Connect connect, Authenticator.Result.Accepted accepted, ConnectionInfo info) {
        String clientId =
                connect.clientId().isEmpty() ? directory.newClientId() : connect.clientId();
        Identity identity = accepted.identify(clientId, connect.username(), info);
        String user = identity.username();
        return user != null
                        && !user.isEmpty()
                        && authenticator.usesUsernameAsClientId()
                        && identity.grant().method() != LoginMethod.BRIDGE
                ? accepted.identify(user, user, info)
                : identity;
    }

    /** The will records its user, to be authorised again when it is due. */
    private static Connect withWill(Connect connect, Identity client, @Nullable Will will) {

        return new Connect(
                connect.version(),
                connect.clientId(),
                connect.cleanStart(),
                connect.keepAlive(),
                connect.properties(),
                will == null ? null : will.withUsername(client.principal()),
                connect.username(),
                connect.password());
    }

    private void acquire(
            ClusterSessions cluster, Connect connect, Login login, ClientConnection client) {
        AcquireCallback callback =
                new AcquireCallback() {
                    @Override
                    public void acquired() {
                        client.acquisitionEnded();
                        if (client.isClosed()) {
                            return;
                        }
                        Authenticator.Result.Refused revocation = login.revocation(authenticator);
                        if (revocation == null) {
                            open(connect, login, client, true);
                        } else {
                            refusals.refuse(connect, client, revocation);
                        }
                    }

                    @Override
                    public void refused(String reason) {
                        client.acquisitionEnded();
                        if (!client.isClosed()) {
                            refusals.refuseForNow(connect, client, reason);
                        }
                    }

                    @Override
                    public void denied() {
                        client.acquisitionEnded();
                        if (!client.isClosed()) {
                            refuseOtherUser(connect, login, client);
                        }
                    }

                    @Override
                    public boolean isConnected() {
                        return !client.isClosed();
                    }
                };
        client.bufferInput();
        client.acquisitionBegan();
        client.startConnectTimeout(() -> callback.refused(MIGRATING));
        cluster.acquire(
                login.identity(),
                policy.expiry(connect),
                connect.will(),
                connect.cleanStart(),
                callback);
    }

    /** With {@code acquired}, the session may just have arrived, and be uncommitted. */
    private void open(Connect connect, Login login, ClientConnection client, boolean acquired) {
        String clientId = login.identity().clientId();
        SessionEntry previous = sessions.find(clientId);
        if (previous != null
                && SessionUser.excludes(previous.user(), SessionUser.of(login.identity()))) {
            refuseOtherUser(connect, login, client);
        } else {
            open(connect, login, client, acquired, connect.cleanStart() || previous == null);
        }
    }

    private void refuseOtherUser(Connect connect, Login login, ClientConnection client) {
        refusals.refuse(
                connect,
                client,
                login.identity(),
                ReasonCode.CLIENT_IDENTIFIER_NOT_VALID,
                SessionUser.REFUSAL);
    }

    private void open(
            Connect connect,
            Login login,
            ClientConnection client,
            boolean acquired,
            boolean isNew) {
        String clientId = login.identity().clientId();
        long since = loop.storage().written();
        long expiry = expiry(connect, clientId, isNew);
        ReasonCode noRoom = noRoom(connect);
        if (expiry > 0 && loop.storage().isUnavailable()) {
            sessions.release(clientId);
            refusals.refuse(
                    connect,
                    client,
                    ReasonCode.SERVER_UNAVAILABLE,
                    PublishResult.Refused.NO_QUORUM.reason());
            return;
        }
        if (expiry > 0 && isNew && !loop.storage().canStore()) {
            sessions.release(clientId);
            refusals.refuse(
                    connect, client, noRoom, PublishResult.Refused.by(loop.storage()).reason());
            return;
        }
        SessionLifecycle.Opened opened =
                sessions.open(login, connect.cleanStart(), connect.will(), client);
        if (opened == null) {
            refusals.refuse(
                    connect, client, noRoom, "the sessions take as much memory as they may");
            return;
        }
        configureTransport(connect, client);
        sessions.connected(opened.entry(), expiry, connect);
        sessions.wills().store(opened.entry(), connect.will());
        AckHandler.settleExplicitly(
                opened.entry().session(), policy.settlesAll(connect), loop.clock().wallMillis());
        client.attach(connect, opened.entry(), login.identity());
        if (LoginRenewal.isAgreed(connect, login.identity())) {
            client.allow(new LoginRenewal(client, loop, authenticator, connect));
        }
        Connack connack = policy.connack(connect, opened);
        PreviousWillWait.begin(
                opened.entry(),
                client,
                () -> {
                    if (acquired
                            || loop.storage().written() != since
                            || sessions.isEnding(clientId)) {
                        acceptAfterCommit(connect, connack, client);
                    } else {
                        accept(connect, connack, client);
                    }
                });
    }

    private static ReasonCode noRoom(Connect connect) {
        return connect.version().isV5() ? ReasonCode.QUOTA_EXCEEDED : ReasonCode.SERVER_UNAVAILABLE;
    }

    private void configureTransport(Connect connect, ClientConnection client) {
        ConnectProperties requested = connect.properties();
        int aliases =
                Math.min(
                        requested.topicAliasMaximum(),
                        loop.settings().protocol().outboundTopicAliasMaximum());
        client.transport()
                .established(
                        connect.version(),
                        requested.maximumPacketSize(),
                        aliases,
                        requested.requestProblemInformation());
        if (requested.userProperties().contains(new UserProperty("rotamq-bom", "replace"))) {
            client.transport().rewriteProperties(UserProperties::withoutByteOrderMarks);
        }
        if (requested.userProperties().contains(PackedProperties.REQUEST)) {
            client.transport().rewriteProperties(PackedProperties::of);
        }
    }

    /** A session that is only offered must not keep a worker from emptying a full disk. */
    private long expiry(Connect connect, String clientId, boolean isNew) {
        long expiry = policy.expiry(connect);
        boolean offered = expiry > connect.properties().sessionExpiry();
        return offered
                        && (!clientId.equals(connect.clientId())
                                || isNew && !loop.storage().canStore())
                ? 0
                : expiry;
    }

    private void acceptAfterCommit(Connect connect, Connack connack, ClientConnection client) {
        client.bufferInput();
        Journal.Action reply =
                new Journal.Action() {
                    @Override
                    public void committed() {
                        if (!client.isClosed()) {
                            accept(connect, connack, client);
                        }
                    }

                    @Override
                    public void failed() {
                        if (!client.isClosed()) {
                            refusals.refuse(
                                    connect,
                                    client,
                                    ReasonCode.SERVER_UNAVAILABLE,
                                    "the broker cannot store sessions");
                        }
                    }
                };
        loop.storage().afterCommit(reply);
    }

    /** A client cannot evade its rate by reconnecting: its CONNACK waits until it is within it. */
    private void accept(Connect connect, Connack connack, ClientConnection client) {
        long debt = client.rateDebtMillis();
        if (debt == 0) {
            announce(connect, connack, client);
            return;
        }
        loop.meter().count(Counter.RATE_LIMIT_PAUSES);
        client.delayConnack(debt, () -> announce(connect, connack, client));
    }

    /** The client's first message must follow its presence event. */
    private void announce(Connect connect, Connack connack, ClientConnection client) {
        ShardPresence presence = sessions.presence();
        if (presence == null) {
            sendConnack(connect, connack, client);
            return;
        }
        client.announce(
                presence,
                new ConnectionEvent.Request(
                        connect.version().level(),
                        policy.keepAlive(connect),
                        connect.cleanStart(),
                        policy.expiry(connect)),
                announced -> {
                    if (announced) {
                        sendConnack(connect, connack, client);
                    } else {
                        refusals.refuse(
                                connect,
                                client,
                                ReasonCode.SERVER_UNAVAILABLE,
                                "the presence event cannot be recorded: connect again");
                    }
                });
    }

    private void sendConnack(Connect connect, Connack connack, ClientConnection client) {
        loop.meter().count(Counter.CONNECTS_ACCEPTED);
        client.accept(
                connack,
                ConnectPolicy.limits(connect, connack, client.username()),
                policy.keepAlive(connect));
    }
}
