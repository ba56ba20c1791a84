package io.rotamq.server.admin.resource;

import io.rotamq.core.connection.client.Refusal;
import io.rotamq.core.port.LoginRemedy;
import io.rotamq.core.port.Operation;
import io.rotamq.mqtt.ReasonCode;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What an operator can do about a refusal. Clients are not told, since it names the broker's
 * settings. A remedy is the one that the cause has brought along, or else that of the operation and
 * the reason. The words of the detail never choose one.
 */
final class Remedies {
    private static final String ALLOW =
            "To allow it, add an access rule with rotamq acl add. If a rule denies it, change that"
                    + " one; rotamq acl list shows it.";
    private static final String SUBSCRIBE_AGAIN =
            " Then restart the client. If it does not subscribe, run rotamq clients delete.";
    private static final String FAULT = "The fault is the client's. Correct or update it.";
    private static final String ROOM =
            "If memory is short, raise limits.memory. If the disk is, free space or lower"
                    + " storage.reserve.";
    private static final String CONNECT_TIMEOUT =
            "Raise limits.connect-timeout, unless the client or the login service is at fault.";
    private static final String CONNECT_AGAIN = "Have the client connect again, to any node.";

    /** For the refusals that have no reason code, by their logged event. */
    private static final Map<String, String> OF_EVENTS =
            Map.of(
                    "subscription_revoked",
                    ALLOW + SUBSCRIBE_AGAIN,
                    "connect_timeout",
                    CONNECT_TIMEOUT,
                    "too_many_connections",
                    "Raise the limit, or add a node.",
                    "tls_handshake_failed",
                    "Check that the client uses TLS on this port and trusts the broker's"
                            + " certificate, and that tls.client-ca has the issuer of its own.",
                    "proxy_header_refused",
                    "Connect through the proxy, and have that send the PROXY header.",
                    "websocket_upgrade_refused",
                    "Correct the client's URL, or the settings under websocket.",
                    "websocket_frame_refused",
                    FAULT);

    private Remedies() {}

    /** Null if there is nothing to do, as after an operator's own disconnect. */
    static @Nullable String of(Refusal refusal) {
        if (refusal.remedy() != null) {
            return refusal.remedy();
        }
        ReasonCode code = codeOf(refusal);
        return code == null
                ? OF_EVENTS.get(refusal.reason())
                : of(Operation.valueOf(refusal.operation().toUpperCase(Locale.ROOT)), code);
    }

    static @Nullable ReasonCode codeOf(Refusal refusal) {
        return Arrays.stream(ReasonCode.values())
                .filter(each -> each.name().equalsIgnoreCase(refusal.reason()))
                .findFirst()
                .orElse(null);
    }

    static @Nullable String of(Operation operation, ReasonCode code) {
        return switch (code) {
            case NOT_AUTHORIZED ->
                    operation == Operation.CONNECT
                            ? "Give each user client identifiers of its own, or remove the other's"
                                    + " session with rotamq clients delete."
                            : ALLOW;
            case QUOTA_EXCEEDED -> ofQuota(operation);
            case PACKET_TOO_LARGE ->
                    operation == Operation.CONNECT
                            ? "Raise limits.max-connect-size and limits.max-packet-size, or give"
                                    + " the client a smaller will. If it is the CONNACK, raise the"
                                    + " client's Maximum Packet Size."
                            : "Raise limits.max-packet-size, or send smaller messages.";
            case BAD_USER_NAME_OR_PASSWORD -> "Correct the client's user name or password.";
            case BANNED -> LoginRemedy.BAN.text();
            case CLIENT_IDENTIFIER_NOT_VALID ->
                    "Change the identifier, or else limits.max-client-id-length or"
                            + " mqtt.client-id-pattern.";
            case BAD_AUTHENTICATION_METHOD ->
                    "Have the client log in by a password, a token or a certificate.";
            case UNSUPPORTED_PROTOCOL_VERSION -> "Have the client use MQTT 3.1.1 or 5.";
            case MAXIMUM_CONNECT_TIME ->
                    "Give the client a new token or certificate before the old one expires.";
            case SESSION_TAKEN_OVER ->
                    "If this repeats, two clients share the identifier. Give each its own.";
            case KEEP_ALIVE_TIMEOUT ->
                    "If the client was busy and not gone, raise its keep alive, or set"
                            + " mqtt.server-keep-alive for MQTT 5.";
            case SERVER_UNAVAILABLE, UNSPECIFIED_ERROR ->
                    "Have the client try again, and see rotamq status. Raise limits.connect-timeout"
                            + " if logins take that long.";
            case SERVER_BUSY, SERVER_SHUTTING_DOWN, USE_ANOTHER_SERVER, SERVER_MOVED ->
                    CONNECT_AGAIN;
            case MESSAGE_RATE_TOO_HIGH, CONNECTION_RATE_EXCEEDED ->
                    "Slow the client down, or raise its rate limit.";
            case IMPLEMENTATION_SPECIFIC_ERROR, TOPIC_FILTER_INVALID ->
                    operation == Operation.PUBLISH
                            ? "Correct what the client publishes."
                            : "Correct the client's subscription; rotamq groups list shows each"
                                    + " group's present filter. If its group is gone, run rotamq"
                                    + " groups create."
                                    + SUBSCRIBE_AGAIN;
            case PROTOCOL_ERROR ->
                    FAULT
                            + " If it resends with a topic alias of an earlier connection, as Paho"
                            + " Java 1.2.5 does, set mqtt.topic-alias-maximum: 0, and restart it"
                            + " without its stored messages.";
            case MALFORMED_PACKET,
                    TOPIC_NAME_INVALID,
                    PAYLOAD_FORMAT_INVALID,
                    PACKET_IDENTIFIER_IN_USE,
                    PACKET_IDENTIFIER_NOT_FOUND ->
                    FAULT;
            default -> ofFeature(code);
        };
    }

    private static @Nullable String ofFeature(ReasonCode code) {
        return switch (code) {
            case TOPIC_ALIAS_INVALID ->
                    "Raise mqtt.topic-alias-maximum. If you have lowered it, restart the client"
                            + " without its stored messages instead.";
            case RECEIVE_MAXIMUM_EXCEEDED ->
                    "Set mqtt.receive-maximum-overrun: slow, or raise mqtt.receive-maximum.";
            case QOS_NOT_SUPPORTED -> "Raise mqtt.max-qos, or use a lower QoS.";
            case RETAIN_NOT_SUPPORTED -> "Set mqtt.retain-available: true.";
            case WILDCARD_SUBSCRIPTIONS_NOT_SUPPORTED ->
                    "Set mqtt.wildcard-subscription-available: true.";
            case SUBSCRIPTION_IDENTIFIERS_NOT_SUPPORTED ->
                    "Set mqtt.subscription-identifiers-available: true.";
            case SHARED_SUBSCRIPTIONS_NOT_SUPPORTED ->
                    "Set sharing.enabled: true, or enabled in the group's sharing rule.";
            default -> null;
        };
    }

    private static String ofQuota(Operation operation) {
        return switch (operation) {
            case CONNECT ->
                    "Raise session.memory, or retained.max-messages for a retained will. " + ROOM;
            case SUBSCRIBE ->
                    "Raise the limit that it has reached: limits.max-subscriptions-per-session, the"
                            + " group's max-members, or session.memory. If the disk is full, free"
                            + " space.";
            case PUBLISH ->
                    "If a backlog is full, add workers, or make the group durable with rotamq"
                            + " groups create. "
                            + ROOM;
            case CONNECTION ->
                    "If its jobs take that long, raise the group's ack-timeout with rotamq groups"
                        + " set. If it has too many long topics, set mqtt.topic-alias-maximum: 0."
                        + " If a packet took too long, raise Java's -XX:MaxDirectMemorySize. "
                            + ROOM;
        };
    }
}
