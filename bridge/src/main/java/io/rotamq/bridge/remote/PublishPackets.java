package io.rotamq.bridge.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.BinaryProperty;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringPair;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.codec.ForwardedProperties;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.tools.client.Packets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Measures the broker's PUBLISH, and makes one of the client library's. */
public final class PublishPackets {

    private static final int EXPIRY_BYTES = 5;

    private PublishPackets() {}

    public static Publish withoutRetain(Publish message) {
        return new Publish(
                message.topic(),
                message.payload(),
                message.qos(),
                false,
                false,
                0,
                message.messageExpiry(),
                message.properties());
    }

    /** The size of its MQTT 5 packet. */
    static long size(Publish message) {
        long properties =
                message.properties().length + (message.messageExpiry() < 0 ? 0L : EXPIRY_BYTES);
        long remaining =
                Short.BYTES * (message.qos() == 0 ? 1L : 2L)
                        + message.topic().length()
                        + withLength(properties)
                        + message.payload().length;
        return 1 + withLength(remaining);
    }

    private static long withLength(long bytes) {
        return bytes + (Long.SIZE - Long.numberOfLeadingZeros(bytes | 1) + 6) / 7;
    }

    /** Null if its topic is not a topic name. */
    static @Nullable Publish decode(MqttPublishMessage packet) {
        TopicName topic = topic(packet.variableHeader().topicName());
        if (topic == null) {
            return null;
        }
        MqttProperties properties = packet.variableHeader().properties();
        ByteBuf payload = packet.payload();
        return new Publish(
                topic,
                ByteBufUtil.getBytes(
                        payload, payload.readerIndex(), payload.readableBytes(), false),
                packet.fixedHeader().qosLevel().value(),
                packet.fixedHeader().isRetain(),
                false,
                Packets.packetId(packet),
                properties.getProperty(MqttProperties.PUBLICATION_EXPIRY_INTERVAL)
                                instanceof IntegerProperty expiry
                        ? Integer.toUnsignedLong(expiry.value())
                        : -1,
                properties.isEmpty() ? Publish.NO_PROPERTIES : forwarded(properties));
    }

    /** Leaves out what local subscribers would have to treat as a protocol error. */
    private static byte[] forwarded(MqttProperties properties) {
        ForwardedProperties out = new ForwardedProperties();
        if (properties.getProperty(MqttProperties.PAYLOAD_FORMAT_INDICATOR)
                instanceof IntegerProperty format) {
            out.payloadIsText(format.value() == 1);
        }
        if (properties.getProperty(MqttProperties.CONTENT_TYPE) instanceof StringProperty type) {
            out.contentType(type.value());
        }
        if (properties.getProperty(MqttProperties.RESPONSE_TOPIC)
                instanceof StringProperty response) {
            Optional.ofNullable(topic(response.value())).ifPresent(out::responseTopic);
        }
        if (properties.getProperty(MqttProperties.CORRELATION_DATA)
                instanceof BinaryProperty data) {
            out.correlationData(data.value());
        }
        for (MqttProperties.MqttProperty<?> property :
                properties.getProperties(MqttProperties.USER_PROPERTY)) {
            StringPair pair = (StringPair) property.value();
            out.user(pair.key, pair.value);
        }
        return out.encoded();
    }

    private static @Nullable TopicName topic(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        return bytes.length > 0xFFFF ? null : TopicName.parse(bytes);
    }
}
