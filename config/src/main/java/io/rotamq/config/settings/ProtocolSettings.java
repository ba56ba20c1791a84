package io.rotamq.config.settings;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The MQTT capabilities and limits that the broker announces in CONNACK and enforces.
 *
 * @param maxQos 0 to 2
 * @param receiveMaximum how many QoS 1 and 2 publishes a client may have unacknowledged
 * @param topicAliasMaximum how many aliases a client may define
 * @param topicAliasMaximumOutbound how many aliases the broker defines for a client that allows it
 * @param serverKeepAlive in seconds; 0: the client's own
 * @param maxKeepAlive in seconds; 0: no limit
 * @param responseInformation empty: none is given; {@code %c} stands for the client identifier
 * @param clientIdPattern must match the whole client identifier; null for any
 * @param receiveMaximumOverrun what happens to an MQTT 5 client that exceeds the Receive Maximum
 * @param controlCharacters whether topics and names may contain control characters
 */
public record ProtocolSettings(
        int maxQos,
        boolean retainAvailable,
        boolean wildcardSubscriptionAvailable,
        boolean subscriptionIdentifiersAvailable,
        int receiveMaximum,
        int topicAliasMaximum,
        int topicAliasMaximumOutbound,
        int serverKeepAlive,
        int maxKeepAlive,
        String responseInformation,
        @Nullable Pattern clientIdPattern,
        ReceiveMaximumOverrun receiveMaximumOverrun,
        ControlCharacters controlCharacters) {
    private static final int MAX_UINT16 = 65_535;

    /** Values of {@code mqtt.receive-maximum-overrun}. */
    public enum ReceiveMaximumOverrun {
        DISCONNECT,
        SLOW
    }

    /** Values of {@code mqtt.control-characters}. */
    public enum ControlCharacters {
        ALLOW,
        REFUSE
    }

    static final Setting<Integer> MAX_QOS =
            Setting.of(
                    "mqtt.max-qos",
                    NumericTypes.integer(0, 2),
                    "2",
                    "The highest QoS that is accepted in publishes and granted to subscriptions.");
    static final Setting<Boolean> RETAIN_AVAILABLE =
            Setting.of(
                    "mqtt.retain-available",
                    ValueTypes.flag(),
                    "true",
                    "Whether publishes and wills may be retained.");
    static final Setting<Boolean> WILDCARD_SUBSCRIPTION_AVAILABLE =
            Setting.of(
                    "mqtt.wildcard-subscription-available",
                    ValueTypes.flag(),
                    "true",
                    "Whether filters may have wildcards.");
    static final Setting<Boolean> SUBSCRIPTION_IDENTIFIERS_AVAILABLE =
            Setting.of(
                    "mqtt.subscription-identifiers-available",
                    ValueTypes.flag(),
                    "true",
                    "Whether subscriptions may have identifiers.");
    static final Setting<Integer> RECEIVE_MAXIMUM =
            Setting.of(
                    "mqtt.receive-maximum",
                    NumericTypes.integer(1, MAX_UINT16),
                    "100",
                    "How many QoS 1 and 2 publishes of one client may be unacknowledged. An MQTT 5"
                        + " client that sends more is disconnected (0x93); reading from an MQTT 3"
                        + " client pauses.");
    static final Setting<ReceiveMaximumOverrun> RECEIVE_MAXIMUM_OVERRUN =
            Setting.of(
                    "mqtt.receive-maximum-overrun",
                    ValueTypes.choice(ReceiveMaximumOverrun.class),
                    "disconnect",
                    "What happens to an MQTT 5 client that ignores `mqtt.receive-maximum`, as"
                            + " MQTT.js does. `disconnect`: 0x93, as the standard says. `slow`: its"
                            + " publishes are accepted, and it is slowed like an MQTT 3 client.");
    static final Setting<Integer> TOPIC_ALIAS_MAXIMUM =
            Setting.of(
                    "mqtt.topic-alias-maximum",
                    NumericTypes.integer(0, MAX_UINT16),
                    "32",
                    "How many topic aliases a client may define.");
    static final Setting<Integer> TOPIC_ALIAS_MAXIMUM_OUTBOUND =
            Setting.of(
                    "mqtt.topic-alias-maximum-outbound",
                    NumericTypes.integer(0, MAX_UINT16),
                    "16",
                    "How many topic aliases the broker defines for a client that allows them.");
    static final Setting<Integer> SERVER_KEEP_ALIVE =
            Setting.of(
                    "mqtt.server-keep-alive",
                    NumericTypes.seconds(0, MAX_UINT16),
                    "0",
                    "In seconds: overrides the keep alive of every MQTT 5 client. 0: no override.");
    static final Setting<Integer> MAX_KEEP_ALIVE =
            Setting.of(
                            "mqtt.max-keep-alive",
                            NumericTypes.seconds(0, MAX_UINT16),
                            "0",
                            "In seconds: the keep alive of MQTT 5 clients that request a longer"
                                    + " one, or none. 0: no limit.")
                    .with(Caveat.needs("mqtt.server-keep-alive: 0"));
    static final Setting<String> RESPONSE_INFORMATION =
            Setting.of(
                    "mqtt.response-information",
                    ValueTypes.text(),
                    "",
                    "The Response Information for clients that request it, usually a prefix for"
                        + " response topics. `%c` stands for the client identifier. Empty: none is"
                        + " sent.");
    static final Setting<Optional<Pattern>> CLIENT_ID_PATTERN =
            Setting.of(
                    "mqtt.client-id-pattern",
                    ValueTypes.regex(),
                    "",
                    "The pattern that the whole client identifier must match; others are refused"
                            + " (0x85). Empty: any identifier.");
    static final Setting<ControlCharacters> CONTROL_CHARACTERS =
            Setting.of(
                    "mqtt.control-characters",
                    ValueTypes.choice(ControlCharacters.class),
                    "refuse",
                    "Whether topics, filters, client identifiers, user names and message properties"
                            + " may contain control characters or Unicode non-characters. Some"
                            + " clients disconnect when they receive one (MQTT 5 §5.4.9), so one"
                            + " publisher could stop them. `refuse` rejects the request; `allow`"
                            + " logs the publisher of such a topic.");

    static final Section SECTION =
            new Section(
                    "Protocol",
                    "",
                    List.of(
                            MAX_QOS,
                            RETAIN_AVAILABLE,
                            WILDCARD_SUBSCRIPTION_AVAILABLE,
                            SUBSCRIPTION_IDENTIFIERS_AVAILABLE,
                            RECEIVE_MAXIMUM,
                            RECEIVE_MAXIMUM_OVERRUN,
                            TOPIC_ALIAS_MAXIMUM,
                            TOPIC_ALIAS_MAXIMUM_OUTBOUND,
                            SERVER_KEEP_ALIVE,
                            MAX_KEEP_ALIVE,
                            RESPONSE_INFORMATION,
                            CLIENT_ID_PATTERN,
                            CONTROL_CHARACTERS));

    static ProtocolSettings of(Values values) {
        return new ProtocolSettings(
                values.get(MAX_QOS),
                values.get(RETAIN_AVAILABLE),
                values.get(WILDCARD_SUBSCRIPTION_AVAILABLE),
                values.get(SUBSCRIPTION_IDENTIFIERS_AVAILABLE),
                values.get(RECEIVE_MAXIMUM),
                values.get(TOPIC_ALIAS_MAXIMUM),
                values.get(TOPIC_ALIAS_MAXIMUM_OUTBOUND),
                values.get(SERVER_KEEP_ALIVE),
                values.get(MAX_KEEP_ALIVE),
                values.get(RESPONSE_INFORMATION),
                values.get(CLIENT_ID_PATTERN).orElse(null),
                values.get(RECEIVE_MAXIMUM_OVERRUN),
                values.get(CONTROL_CHARACTERS));
    }
}
