package io.rotamq.server.api.resource;

import io.rotamq.core.client.Refusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an operator can do about a refusal. Clients are not told, since it names the broker's
 * settings. A remedy is chosen by the reason and the start of the detail, which is never a client's
 * text.
 */
final class Remedies {
    private static final String ALLOW = "To allow it, add an access rule with rotamq acl add.";

    private static final String SUBSCRIBE_AGAIN =
            " Then restart the client. If it does not subscribe, run rotamq clients delete.";

    private static final String NO_ALIASES =
            "Set mqtt.topic-alias-maximum: 0, so that clients use no aliases.";

    private static final String CONNECT_TIMEOUT =
            "Raise limits.connect-timeout, unless the client or the login service is at fault.";

    /** The first that matches applies. */
    private static final List<Remedy> ALL =
            List.of(
                    new Remedy("not_authorized", "no rule allows it", ALLOW),
                    new Remedy(
                            "not_authorized",
                            "denied by access rule",
                            "To allow it, change that rule. rotamq acl list shows it."),
                    new Remedy("not_authorized", "the access rules no longer allow", ALLOW),
                    new Remedy("subscription_revoked", "", ALLOW + SUBSCRIBE_AGAIN),
                    new Remedy(
                            "implementation_specific_error",
                            "the group's filter has changed",
                            "Give the client the new filter." + SUBSCRIBE_AGAIN),
                    new Remedy(
                            "topic_filter_invalid",
                            "the group's filter has changed",
                            "Give the client the new filter." + SUBSCRIBE_AGAIN),
                    new Remedy(
                            "implementation_specific_error",
                            "the group is no longer durable",
                            "Create the group again with rotamq groups create, or stop its"
                                    + " workers."),
                    new Remedy(
                            "implementation_specific_error",
                            "the group has been deleted",
                            "Create the group again with rotamq groups create, or stop its"
                                    + " workers."),
                    new Remedy(
                            "protocol_error",
                            "topic alias was never set",
                            "The client resends with an alias of an earlier connection, as Paho"
                                    + " Java 1.2.5 does. "
                                    + NO_ALIASES
                                    + " Then restart it without its stored messages."),
                    new Remedy(
                            "topic_alias_invalid",
                            "",
                            "Raise mqtt.topic-alias-maximum. If you have lowered it, restart the"
                                    + " client without its stored messages instead."),
                    new Remedy("quota_exceeded", "too many long topics", NO_ALIASES),
                    new Remedy(
                            "packet_too_large",
                            "CONNECT is larger",
                            "Raise limits.max-connect-size, and limits.max-packet-size if that is"
                                    + " lower."),
                    new Remedy(
                            "packet_too_large",
                            "packet is larger",
                            "Raise limits.max-packet-size, or send smaller messages."),
                    new Remedy(
                            "packet_too_large", "in a cluster", "Give the client a smaller will."),
                    new Remedy("packet_too_large", "", "Raise the client's Maximum Packet Size."),
                    new Remedy(
                            "receive_maximum_exceeded",
                            "more unfinished publishes",
                            "Set mqtt.receive-maximum-overrun: slow, or raise"
                                    + " mqtt.receive-maximum."),
                    new Remedy("qos_not_supported", "", "Raise mqtt.max-qos, or use a lower QoS."),
                    new Remedy("retain_not_supported", "", "Set mqtt.retain-available: true."),
                    new Remedy(
                            "wildcard_subscriptions_not_supported",
                            "",
                            "Set mqtt.wildcard-subscription-available: true."),
                    new Remedy(
                            "subscription_identifiers_not_supported",
                            "",
                            "Set mqtt.subscription-identifiers-available: true."),
                    new Remedy(
                            "shared_subscriptions_not_supported",
                            "",
                            "Set sharing.enabled: true, or enabled in the group's sharing rule."),
                    new Remedy(
                            "client_identifier_not_valid",
                            "client identifiers may have",
                            "Raise limits.max-client-id-length, or shorten the identifier."),
                    new Remedy(
                            "client_identifier_not_valid",
                            "client identifiers have to match",
                            "Change the identifier, or mqtt.client-id-pattern."),
                    new Remedy(
                            "quota_exceeded",
                            "no acknowledgement within",
                            "If its jobs take that long, raise the group's ack-timeout with rotamq"
                                    + " groups set."),
                    new Remedy(
                            "quota_exceeded",
                            "the session has its maximum",
                            "Raise limits.max-subscriptions-per-session."),
                    new Remedy(
                            "quota_exceeded",
                            "the group has as many workers",
                            "Raise the group's max-members, unless its type is exclusive."),
                    new Remedy("quota_exceeded", "the sessions take", "Raise session.memory."),
                    new Remedy(
                            "quota_exceeded",
                            "too many long filters",
                            "Raise session.memory, or use shorter filters."),
                    new Remedy(
                            "quota_exceeded",
                            "the broker holds as many messages",
                            "Raise limits.memory, or add workers."),
                    new Remedy(
                            "quota_exceeded",
                            "the backlog of a group is full",
                            "Add workers, or make the group durable with rotamq groups create."),
                    new Remedy(
                            "quota_exceeded",
                            "the disk is nearly full",
                            "Free space on the disk, or lower storage.reserve."),
                    new Remedy(
                            "quota_exceeded",
                            "the rest of a packet took too long",
                            "Raise Java's -XX:MaxDirectMemorySize, or lower"
                                    + " limits.max-packet-size."),
                    new Remedy("connect_timeout", "", CONNECT_TIMEOUT),
                    new Remedy("server_unavailable", "the login was not checked", CONNECT_TIMEOUT),
                    new Remedy("banned", "", "To lift the ban, run rotamq clients unban."),
                    new Remedy(
                            "maximum_connect_time",
                            "",
                            "Give the client a new token or certificate before the old one"
                                    + " expires."),
                    new Remedy(
                            "session_taken_over",
                            "",
                            "If this repeats, two clients share the identifier. Give each its"
                                    + " own."),
                    new Remedy(
                            "keep_alive_timeout",
                            "",
                            "If the client was busy and not gone, raise its keep alive, or set"
                                    + " mqtt.server-keep-alive for MQTT 5."),
                    new Remedy(
                            "protocol_error",
                            "",
                            "The fault is the client's. Correct or update it."),
                    new Remedy(
                            "malformed_packet",
                            "",
                            "The fault is the client's. Correct or update it."));

    private record Remedy(String reason, String detailStart, String text) {}

    private Remedies() {}

    /** Null if there is nothing to add to its detail. */
    static @Nullable String of(Refusal refusal) {
        return ALL.stream()
                .filter(each -> each.reason().equals(refusal.reason()))
                .filter(each -> refusal.detail().startsWith(each.detailStart()))
                .map(Remedy::text)
                .findFirst()
                .orElse(null);
    }
}
