package io.rotamq.tools.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttProperties.UserProperty;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the usual PUBLISH of MQTT 5, which {@link PacketFramer} has given it whole. A job has a
 * dozen user properties, for which Netty's decoder takes a fifth of a runner's time. That decoder
 * follows, and gets every other packet and whatever looks wrong.
 */
final class PublishDecoder extends ChannelInboundHandlerAdapter {
    private static final int PUBLISH = 3;
    private static final int HEAD_BYTES = 2_048;
    private static final int KNOWN_NAMES = 32;

    /** The start of the packet. One whose properties do not fit is left to Netty. */
    private final ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);

    /** The names of the last packet's user properties, which the next one mostly repeats. */
    private final @Nullable Name[] names = new Name[KNOWN_NAMES];

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Name(byte[] bytes, String text) {}

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        MqttPublishMessage publish = message instanceof ByteBuf packet ? decode(packet) : null;
        context.fireChannelRead(publish == null ? message : publish);
    }

    /** The result takes the packet over, as its payload. */
    private @Nullable MqttPublishMessage decode(ByteBuf packet) {
        int flags = packet.getUnsignedByte(packet.readerIndex());
        int qos = flags >> 1 & 3;
        boolean duplicate = (flags & 8) != 0;
        if (flags >> 4 != PUBLISH || qos == 3 || qos == 0 && duplicate) {
            return null;
        }
        int size = Math.min(packet.readableBytes(), HEAD_BYTES);
        packet.getBytes(packet.readerIndex(), head.array(), 0, size);
        head.limit(size).position(1);
        try {
            int length = variableInteger();
            String topic = text();
            int packetId = qos == 0 ? -1 : head.getChar();
            MqttProperties properties = properties();
            if (packetId == 0 || topic.isEmpty() || topic.contains("+") || topic.contains("#")) {
                return null;
            }
            return new MqttPublishMessage(
                    new MqttFixedHeader(
                            MqttMessageType.PUBLISH,
                            duplicate,
                            MqttQoS.valueOf(qos),
                            (flags & 1) != 0,
                            length),
                    new MqttPublishVariableHeader(topic, packetId, properties),
                    packet.skipBytes(head.position()));
        } catch (Unusual | BufferUnderflowException e) {
            return null;
        }
    }

    private MqttProperties properties() throws Unusual {
        int length = variableInteger();
        require(length <= head.remaining());
        head.limit(head.position() + length);
        MqttProperties properties = new MqttProperties();
        int userProperties = 0;
        while (head.hasRemaining()) {
            int id = head.get();
            properties.add(
                    switch (id) {
                        case MqttProperties.USER_PROPERTY ->
                                new UserProperty(name(userProperties++), text());
                        case MqttProperties.CONTENT_TYPE -> new StringProperty(id, text());
                        case MqttProperties.PAYLOAD_FORMAT_INDICATOR ->
                                new IntegerProperty(id, head.get() & 0xFF);
                        case MqttProperties.PUBLICATION_EXPIRY_INTERVAL ->
                                new IntegerProperty(id, head.getInt());
                        default -> throw Unusual.INSTANCE;
                    });
        }
        return properties;
    }

    private String name(int index) throws Unusual {
        int start = head.position();
        Name known = names[index % KNOWN_NAMES];
        int end = known == null ? Integer.MAX_VALUE : start + known.bytes.length;
        if (known != null
                && end <= head.limit()
                && Arrays.equals(head.array(), start, end, known.bytes, 0, known.bytes.length)) {
            head.position(end);
            return known.text;
        }
        String text = text();
        names[index % KNOWN_NAMES] =
                new Name(Arrays.copyOfRange(head.array(), start, head.position()), text);
        return text;
    }

    private String text() throws Unusual {
        int length = head.getChar();
        require(length <= head.remaining());
        String text = new String(head.array(), head.position(), length, UTF_8);
        require(text.indexOf(0) < 0 && text.indexOf('\uFFFD') < 0);
        head.position(head.position() + length);
        return text;
    }

    private int variableInteger() throws Unusual {
        int value = 0;
        for (int shift = 0; shift <= 21; shift += 7) {
            byte digit = head.get();
            value |= (digit & 0x7F) << shift;
            if (digit >= 0) {
                return value;
            }
        }
        throw Unusual.INSTANCE;
    }

    private static void require(boolean usual) throws Unusual {
        if (!usual) {
            throw Unusual.INSTANCE;
        }
    }

    /** Stackless, since it is no error. */
    private static final class Unusual extends Exception {
        private static final long serialVersionUID = 1L;

        @SuppressWarnings("StaticAssignmentOfThrowable") // it has no stack trace
        static final Unusual INSTANCE = new Unusual();

        private Unusual() {
            super(null, null, false, false);
        }
    }
}
