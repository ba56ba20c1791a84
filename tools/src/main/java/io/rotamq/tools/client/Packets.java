package io.rotamq.tools.client;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttConnAckVariableHeader;
import io.netty.handler.codec.mqtt.MqttConnectVariableHeader;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageIdAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringPair;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttReasonCodes;
import io.netty.handler.codec.mqtt.MqttSubAckPayload;
import io.netty.handler.codec.mqtt.MqttUnsubAckPayload;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the MQTT 5 packets that a client sends, and reads fields that Netty nests deeply. */
public final class Packets {
    /** The Keep Alive that {@link #connect} requests. */
    public static final int KEEP_ALIVE_SECONDS = 60;

    /** Reason codes from this value up report a failure. */
    public static final int FAILURE = 0x80;

    private Packets() {}

    /** A CONNECT with the endpoint's login. */
    public static MqttMessage connect(
            Endpoint endpoint,
            String clientId,
            boolean cleanStart,
            int sessionExpirySeconds,
            int receiveMaximum) {
        return connect(
                endpoint,
                clientId,
                cleanStart,
                sessionExpirySeconds,
                receiveMaximum,
                KEEP_ALIVE_SECONDS);
    }

    /** The same with another Keep Alive. */
    public static MqttMessage connect(
            Endpoint endpoint,
            String clientId,
            boolean cleanStart,
            int sessionExpirySeconds,
            int receiveMaximum,
            int keepAliveSeconds) {
        MqttProperties properties =
                optional(MqttProperties.SESSION_EXPIRY_INTERVAL, sessionExpirySeconds);
        properties.add(new IntegerProperty(MqttProperties.RECEIVE_MAXIMUM, receiveMaximum));
        return MqttMessageBuilders.connect()
                .protocolVersion(MqttVersion.MQTT_5)
                .clientId(clientId)
                .cleanSession(cleanStart)
                .keepAlive(keepAliveSeconds)
                .properties(properties)
                .username(endpoint.username())
                .password(endpoint.password())
                .build();
    }

    /** A SUBSCRIBE for one filter; an identifier of 0 means none. */
    public static MqttMessage subscribe(int packetId, String filter, int qos, int identifier) {
        return MqttMessageBuilders.subscribe()
                .messageId(packetId)
                .addSubscription(MqttQoS.valueOf(qos), filter)
                .properties(optional(MqttProperties.SUBSCRIPTION_IDENTIFIER, identifier))
                .build();
    }

    /** An UNSUBSCRIBE for one filter. */
    public static MqttMessage unsubscribe(int packetId, String filter) {
        return MqttMessageBuilders.unsubscribe().messageId(packetId).addTopicFilter(filter).build();
    }

    /** A PUBLISH with a text payload; an expiry of 0 means none. */
    public static MqttMessage publish(
            int packetId,
            String topic,
            String payload,
            int qos,
            boolean retain,
            int expirySeconds) {
        return MqttMessageBuilders.publish()
                .messageId(packetId)
                .topicName(topic)
                .qos(MqttQoS.valueOf(qos))
                .retained(retain)
                .properties(optional(MqttProperties.PUBLICATION_EXPIRY_INTERVAL, expirySeconds))
                .payload(Unpooled.wrappedBuffer(payload.getBytes(StandardCharsets.UTF_8)))
                .build();
    }

    /** A PUBACK, PUBREC, PUBREL or PUBCOMP. */
    public static MqttMessage acknowledgement(MqttMessageType type, int packetId, int reasonCode) {
        MqttQoS flags =
                type == MqttMessageType.PUBREL ? MqttQoS.AT_LEAST_ONCE : MqttQoS.AT_MOST_ONCE;
        return new MqttMessage(
                new MqttFixedHeader(type, false, flags, false, 0),
                new MqttPubReplyMessageVariableHeader(
                        packetId, (byte) reasonCode, MqttProperties.NO_PROPERTIES));
    }

    /** The packet identifier, or 0 if the packet has none. */
    public static int packetId(MqttMessage packet) {
        return switch (packet.variableHeader()) {
            case MqttMessageIdVariableHeader header -> header.messageId();
            case MqttPublishVariableHeader header -> Math.max(0, header.packetId());
            case null, default -> 0;
        };
    }

    /** The first reason code, or 0 if the packet has none. */
    public static int reasonCode(MqttMessage packet) {
        if (packet.payload() instanceof MqttSubAckPayload codes) {
            return codes.reasonCodes().stream().findFirst().orElse(FAILURE);
        }
        if (packet.payload() instanceof MqttUnsubAckPayload codes) {
            return codes.unsubscribeReasonCodes().stream().findFirst().orElse((short) 0) & 0xFF;
        }
        return switch (packet.variableHeader()) {
            case MqttConnAckVariableHeader header -> header.connectReturnCode().byteValue() & 0xFF;
            case MqttPubReplyMessageVariableHeader header -> header.reasonCode() & 0xFF;
            case MqttReasonCodeAndPropertiesVariableHeader header -> header.reasonCode() & 0xFF;
            case null, default -> 0;
        };
    }

    /** The packet type and reason code for a message, such as "SUBACK 0x87 (not authorized)". */
    public static String describeReason(MqttMessage packet) {
        int code = reasonCode(packet);

        String name =
                packet.variableHeader() instanceof MqttConnAckVariableHeader header
                        ? header.connectReturnCode()
                                .name()
                                .replace("CONNECTION_REFUSED_", "")
                                .replace("_5", "")
                        : Stream.of(MqttReasonCodes.Disconnect.values())
                                .filter(each -> each.byteValue() == (byte) code)
                                .map(Enum::name)
                                .findFirst()
                                .orElse("unknown");
        return "%s 0x%02X (%s)"
                .formatted(
                        packet.fixedHeader().messageType(),
                        code,
                        name.replace('_', ' ').toLowerCase(Locale.ROOT));
    }

    /** The packet's properties; empty if it has none. */
    public static MqttProperties properties(MqttMessage packet) {
        return switch (packet.variableHeader()) {
            case MqttConnectVariableHeader header -> header.properties();
            case MqttConnAckVariableHeader header -> header.properties();
            case MqttPublishVariableHeader header -> header.properties();
            case MqttPubReplyMessageVariableHeader header -> header.properties();
            case MqttMessageIdAndPropertiesVariableHeader header -> header.properties();
            case MqttReasonCodeAndPropertiesVariableHeader header -> header.properties();
            case null, default -> MqttProperties.NO_PROPERTIES;
        };
    }

    /** The value of a numeric property, or {@code absent}. */
    public static int property(MqttMessage packet, int id, int absent) {
        return properties(packet).getProperty(id) instanceof IntegerProperty found
                ? found.value()
                : absent;
    }

    /** The packet's reason code, and its reason string if it has one. */
    public static String reason(MqttMessage packet) {
        String text = text(packet, MqttProperties.REASON_STRING);
        return describeReason(packet) + (text == null ? "" : ": " + text);
    }

    /** The value of a text property, or null. */
    public static @Nullable String text(MqttMessage packet, int id) {
        return properties(packet).getProperty(id) instanceof StringProperty found
                ? found.value()
                : null;
    }

    /** The last value of each user property, in the order of those last occurrences. */
    public static SequencedMap<String, String> userProperties(MqttMessage packet) {
        SequencedMap<String, String> values = new LinkedHashMap<>();
        for (MqttProperties.MqttProperty<?> property :
                properties(packet).getProperties(MqttProperties.USER_PROPERTY)) {
            StringPair pair = (StringPair) property.value();
            values.putLast(pair.key, pair.value);
        }
        return values;
    }

    /** The Subscription Identifiers in wire order, repeats included. */
    public static List<Integer> identifiers(MqttMessage packet) {
        return properties(packet).getProperties(MqttProperties.SUBSCRIPTION_IDENTIFIER).stream()
                .map(property -> (Integer) property.value())
                .toList();
    }

    private static MqttProperties optional(int id, int value) {
        MqttProperties properties = new MqttProperties();
        if (value != 0) {
            properties.add(new IntegerProperty(id, value));
        }
        return properties;
    }
}
