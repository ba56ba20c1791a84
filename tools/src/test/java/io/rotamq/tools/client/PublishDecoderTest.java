package io.rotamq.tools.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Netty's decoder is the oracle. */
class PublishDecoderTest {
    private static final List<String> WORDS =
            List.of("stream", "stream-id", "key", "", "zähler/7", "\uD83D\uDE00", "x".repeat(700));

    private final Random random = new Random(1);
    private final EmbeddedChannel ours = new EmbeddedChannel(new PublishDecoder());

    @Test
    void decodesAsNettyDoesOrLeavesThePacketToIt() {
        int decoded = 0;
        for (int i = 0; i < 3_000; i++) {
            byte[] packet = randomPacket();
            if (i % 2 == 1) { // behind the length, which the framer has checked
                packet[3 + random.nextInt(packet.length - 3)] = (byte) random.nextInt();
            }
            ours.writeInbound(Unpooled.wrappedBuffer(packet));
            Object result = ours.readInbound();
            if (result instanceof MqttMessage message) {
                EmbeddedChannel netty = connected(new MqttDecoder(1 << 20));
                netty.writeInbound(Unpooled.wrappedBuffer(packet));
                assertThat(describe(message)).isEqualTo(describe(netty.readInbound()));
                decoded++;
            } else {
                assertThat(ByteBufUtil.getBytes((ByteBuf) result)).isEqualTo(packet);
            }
        }
        assertThat(decoded).isBetween(1_000, 2_900);
    }

    private static EmbeddedChannel connected(ChannelHandler... decoders) {
        EmbeddedChannel channel = new EmbeddedChannel(decoders);
        channel.pipeline().addLast(MqttEncoder.INSTANCE);
        channel.writeOutbound(
                MqttMessageBuilders.connect()
                        .protocolVersion(MqttVersion.MQTT_5)
                        .clientId("c")
                        .build());
        channel.releaseOutbound();
        return channel;
    }

    private byte[] randomPacket() {
        MqttProperties properties = new MqttProperties();
        for (int count = random.nextInt(10); count > 0; count--) {
            properties.add(
                    switch (random.nextInt(30)) {
                        case 0 ->
                                new MqttProperties.StringProperty(
                                        MqttProperties.CONTENT_TYPE, word());
                        case 1 ->
                                new MqttProperties.StringProperty(
                                        MqttProperties.RESPONSE_TOPIC, "r");
                        case 2 ->
                                new MqttProperties.IntegerProperty(
                                        MqttProperties.PAYLOAD_FORMAT_INDICATOR, 1);
                        case 3 ->
                                new MqttProperties.IntegerProperty(
                                        MqttProperties.PUBLICATION_EXPIRY_INTERVAL,
                                        random.nextInt());
                        default -> new MqttProperties.UserProperty(word(), word());
                    });
        }
        EmbeddedChannel encoder = connected();
        encoder.writeOutbound(
                MqttMessageBuilders.publish()
                        .topicName("t/" + word())
                        .qos(MqttQoS.valueOf(random.nextInt(3)))
                        .retained(random.nextBoolean())
                        .messageId(1 + random.nextInt(65_535))
                        .properties(properties)
                        .payload(Unpooled.copiedBuffer(word().repeat(random.nextInt(5)), UTF_8))
                        .build());
        ByteBuf encoded = encoder.readOutbound();
        byte[] bytes = ByteBufUtil.getBytes(encoded);
        encoded.release();
        return bytes;
    }

    private String word() {
        return WORDS.get(random.nextInt(WORDS.size()));
    }

    private static String describe(MqttMessage message) {
        MqttPublishMessage publish = (MqttPublishMessage) message;
        return List.of(
                        publish.fixedHeader(),
                        publish.variableHeader(),
                        publish.variableHeader().properties().listAll(),
                        ByteBufUtil.hexDump(publish.payload()))
                .toString();
    }
}
