package io.rotamq.core.connection;

import io.rotamq.core.connection.access.BridgeSessions;
import io.rotamq.core.plaingroup.strategy.WorkerCapacity;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.publish.ControlCharacterPolicy;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.session.ClientLimits;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.lifecycle.ClusterSessions;
import io.rotamq.core.session.lifecycle.ReplaceableSessions;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.core.worker.ConnectionJobs;
import io.rotamq.core.worker.ConnectionLease;
import io.rotamq.core.worker.progress.PartitionProgress;
import io.rotamq.mqtt.Auth;
import io.rotamq.mqtt.Connack;
import io.rotamq.mqtt.ConnackProperties;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ConnectProperties;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.UserProperty;
import io.rotamq.mqtt.Will;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks a CONNECT against the settings, and derives the values that the CONNACK announces. */
final class ConnectPolicy {

    /** In CONNACK, offers explicit settlement; in CONNECT, asks for it on all groups. */
    private static final UserProperty EXPLICIT =
            new UserProperty(ConnectionJobs.PROPERTY, "explicit");

    /** In CONNACK, grants that request. */
    private static final UserProperty ALL_GROUPS = new UserProperty("rotamq-settle-groups", "all");

    private static final Details FEATURES = new Details(null, List.of(EXPLICIT));

    /** Bytes of a successful MQTT 5 CONNACK with only the properties that are always sent. */
    private static final int SMALLEST_CONNACK = 16;

    private final CoreSettings settings;
    private final Routes routes;
    private final BooleanSupplier offersLeases;

    ConnectPolicy(CoreSettings settings, Routes routes, BooleanSupplier offersLeases) {
        this.offersLeases = offersLeases;
        this.routes = routes;
        this.settings = settings;
    }

    record Refusal(ReasonCode reasonCode, String reason) {}

    /** The granted Session Expiry Interval, in seconds. */
    long expiry(Connect connect) {
        if (BridgeSessions.isBridge(connect.clientId())) {
            return Session.NEVER;
        }
        long cap = settings.sessions().maximumExpiry();
        long requested = connect.properties().sessionExpiry();
        boolean offered = requested == 0 && ReplaceableSessions.isWanted(connect, routes);
        return Math.min(offered ? ReplaceableSessions.EXPIRY : requested, cap);
    }

    @Nullable Refusal check(Connect connect, boolean clustered) {
        CoreSettings.Protocol protocol = settings.protocol();
        if (connect.properties().authenticationMethod() != null) {
            return new Refusal(
                    ReasonCode.BAD_AUTHENTICATION_METHOD,
                    "enhanced authentication is not supported: connect without a method");
        }
        if (connect.clientId().isEmpty() && !connect.version().isV5() && !connect.cleanStart()) {
            return new Refusal(
                    ReasonCode.CLIENT_IDENTIFIER_NOT_VALID,
                    "an empty client identifier needs a clean session");
        }
        if (connect.properties().maximumPacketSize() < SMALLEST_CONNACK) {
            return new Refusal(
                    ReasonCode.PACKET_TOO_LARGE,
                    "CONNACK exceeds the client's Maximum Packet Size");
        }
        ReasonCode ofCharacters = checkCharacters(connect);
        if (ofCharacters != null) {
            return new Refusal(ofCharacters, ControlCharacterPolicy.REASON);
        }
        Refusal ofName =
                BridgeSessions.isBridge(connect.clientId())
                        ? null
                        : checkName(connect.clientId(), protocol);
        if (ofName != null) {
            return ofName;
        }
        String ofToken = ConnectionLease.checkToken(connect);
        if (ofToken != null) {
            return new Refusal(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, ofToken);
        }
        Will will = connect.will();
        if (clustered && will != null && !ClusterSessions.isRecordable(will)) {
            return new Refusal(
                    ReasonCode.PACKET_TOO_LARGE,
                    "in a cluster, the payload and properties of a will may have up to "
                            + ClusterSessions.MAXIMUM_WILL_BYTES
                            + " bytes");
        }
        return will == null ? null : check(will, protocol);
    }

    private @Nullable ReasonCode checkCharacters(Connect connect) {
        if (ControlCharacterPolicy.refuses(settings, connect.clientId())) {
            return ReasonCode.CLIENT_IDENTIFIER_NOT_VALID;
        }
        if (ControlCharacterPolicy.refuses(settings, connect.username())) {
            return ReasonCode.BAD_USER_NAME_OR_PASSWORD;
        }
        Will will = connect.will();
        return will == null
                ? null
                : ControlCharacterPolicy.refusal(settings, will.topic(), will.properties());
    }

    private @Nullable Refusal checkName(String clientId, CoreSettings.Protocol protocol) {
        int longest = settings.limits().maximumClientIdLength();
        if (clientId.length() > longest
                || clientId.getBytes(StandardCharsets.UTF_8).length > longest) {
            return new Refusal(
                    ReasonCode.CLIENT_IDENTIFIER_NOT_VALID,
                    "client identifiers may have up to " + longest + " bytes");
        }
        Pattern allowed = protocol.clientIdPattern();
        return allowed == null || clientId.isEmpty() || allowed.matcher(clientId).matches()
                ? null
                : new Refusal(
                        ReasonCode.CLIENT_IDENTIFIER_NOT_VALID,
                        "client identifiers have to match " + allowed.pattern());
    }

    private static @Nullable Refusal check(Will will, CoreSettings.Protocol protocol) {
        if (will.qos() > protocol.maximumQos()) {
            return new Refusal(
                    ReasonCode.QOS_NOT_SUPPORTED,
                    "the highest QoS of a will is " + protocol.maximumQos());
        }
        if (will.retain() && !protocol.retainAvailable()) {
            return new Refusal(
                    ReasonCode.RETAIN_NOT_SUPPORTED, "retained messages are not available");
        }
        return null;
    }

    /** The granted keep alive, in seconds. */
    int keepAlive(Connect connect) {
        CoreSettings.Protocol protocol = settings.protocol();
        if (!connect.version().isV5()) {
            return connect.keepAlive();
        }
        if (protocol.serverKeepAlive() > 0) {
            return protocol.serverKeepAlive();
        }
        int longest = protocol.maximumKeepAlive();
        boolean tooLong =
                longest > 0 && (connect.keepAlive() == 0 || connect.keepAlive() > longest);
        return tooLong ? longest : connect.keepAlive();
    }

    Connack connack(Connect connect, SessionLifecycle.Opened opened) {
        if (!connect.version().isV5()) {
            return new Connack(opened.present(), ReasonCode.SUCCESS, ConnackProperties.NONE);
        }
        CoreSettings.Protocol protocol = settings.protocol();
        ConnackProperties.Builder properties =
                ConnackProperties.builder()
                        .receiveMaximum(protocol.receiveMaximum())
                        .maximumPacketSize(protocol.maximumPacketSize())
                        .topicAliasMaximum(protocol.topicAliasMaximum())
                        .details(features(connect, opened.entry().session()));
        Session session = opened.entry().session();
        if (connect.clientId().isEmpty()) {
            properties.assignedClientId(session.clientId());
        }
        if (session.expiryInterval() != connect.properties().sessionExpiry()) {
            properties.sessionExpiry(session.expiryInterval());
        }
        int keepAlive = keepAlive(connect);
        if (keepAlive != connect.keepAlive()) {
            properties.serverKeepAlive(keepAlive);
        }
        announceLimits(properties, protocol);
        String response = protocol.responseInformation();
        if (response != null && connect.properties().requestResponseInformation()) {
            properties.responseInformation(response.replace("%c", session.clientId()));
        }
        return new Connack(opened.present(), ReasonCode.SUCCESS, properties.build());
    }

    /** Whether the connection settles explicitly on every group, plain or durable. */
    boolean settlesAll(Connect connect) {
        return connect.properties().userProperties().contains(EXPLICIT);
    }

    /** What the client has asked for, and has been granted by that CONNACK. */
    static ClientLimits limits(Connect connect, Connack connack, @Nullable String username) {
        ConnectProperties requested = connect.properties();
        boolean leased =
                connack.properties().details().userProperties().contains(ConnectionLease.GRANTED);
        return new ClientLimits(
                requested.receiveMaximum(),
                requested.maximumPacketSize(),
                connect.version().isV5(),
                WorkerCapacity.stated(requested.userProperties())
                        .withLease(leased ? ConnectionLease.worker(connect, username) : 0),
                PartitionProgress.requested(requested.userProperties()));
    }

    private Details features(Connect connect, Session session) {
        if (connect.properties().userProperties().isEmpty()) {
            return FEATURES;
        }
        List<UserProperty> features = new ArrayList<>(FEATURES.userProperties());
        if (settlesAll(connect)) {
            features.add(ALL_GROUPS);
        }
        if (ConnectionLease.isRequested(connect) && offersLeases.getAsBoolean()) {
            features.add(ConnectionLease.GRANTED);
        }
        if (LoginRenewal.isAgreed(connect, session.identity())) {
            features.add(Auth.RENEW_LOGIN);
        }
        return new Details(null, features);
    }

    private void announceLimits(
            ConnackProperties.Builder properties, CoreSettings.Protocol protocol) {
        if (protocol.maximumQos() < 2) {
            properties.maximumQos(protocol.maximumQos());
        }
        if (!protocol.retainAvailable()) {
            properties.retainAvailable(false);
        }
        if (!protocol.wildcardsAvailable()) {
            properties.wildcardSubscriptionAvailable(false);
        }
        if (!protocol.identifiersAvailable()) {
            properties.subscriptionIdsAvailable(false);
        }
        if (!routes.permission().available()) {
            properties.sharedSubscriptionAvailable(false);
        }
    }
}
