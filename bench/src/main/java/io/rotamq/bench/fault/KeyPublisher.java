package io.rotamq.bench.fault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.rotamq.bench.fault.history.Event;
import io.rotamq.bench.fault.history.MessageId;
import io.rotamq.tools.client.Packets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Publishes to its keys in turn, with one message in flight per key. After a reconnect it repeats
 * unanswered packets; a refused message is not repeated. Only QoS 2 needs a persistent session.
 */
final class KeyPublisher extends FailoverClient {
    static final int KEYS = 6;

    final String topic;
    final int qos;
    private final Duration interval;
    private final Queue<MessageId> ready = new ArrayDeque<>();
    private final Map<Integer, MessageId> inFlight = new LinkedHashMap<>();
    private final Map<Integer, Long> firstSent = new HashMap<>();
    private final Set<Integer> released = new HashSet<>();
    private int packetId;
    private int burstLeft;

    KeyPublisher(ClientContext context, String topic, int node, int qos, Duration interval) {
        super(context, topic + "-publisher-" + node, qos == 2, node);
        this.topic = topic;
        this.qos = qos;
        this.interval = interval;
        IntStream.range(0, KEYS)
                .forEach(key -> ready.add(new MessageId(topic + "/" + node + "-" + key, 1)));
    }

    @Override
    void start() {
        super.start();
        context.every(interval, this::publishNext);
    }

    @Override
    void onConnected(boolean sessionPresent) {
        inFlight.forEach((each, message) -> {
            if (released.contains(each)) {
                release(each);
            } else {
                publish(each, message, sessionPresent);
            }
        });
    }

    @Override
    void onPacket(MqttMessage packet) {
        int answered = Packets.packetId(packet);
        MessageId message =
                requireNonNull(inFlight.get(answered), () -> id + " got an unexpected " + packet);
        MqttMessageType type = packet.fixedHeader().messageType();
        Long sentAt = firstSent.remove(answered);
        if (sentAt != null) {
            report(impact -> impact.answered(sentAt));
        }
        if (Packets.reasonCode(packet) >= Packets.FAILURE) {
            note(message + " " + Packets.describeReason(packet));
        } else if (type != MqttMessageType.PUBCOMP) {
            record(new Event.Acknowledged(message));
            if (type == MqttMessageType.PUBREC) {
                release(answered);
                return;
            }
        }
        inFlight.remove(answered);
        released.remove(answered);
        ready.add(new MessageId(message.key(), message.sequence() + 1));
        continueBurst();
    }

    /** Publishes so many further messages as fast as they are acknowledged. */
    void burst(int messages) {
        burstLeft = messages;
        continueBurst();
    }

    private void continueBurst() {
        for (; burstLeft > 0 && canPublish(); burstLeft--) {
            publishNext();
        }
    }

    private boolean canPublish() {
        return isConnected() && !ready.isEmpty();
    }

    private void publishNext() {
        if (canPublish()) {
            do {
                packetId = packetId % 65_535 + 1;
            } while (inFlight.containsKey(packetId));
            MessageId message = ready.remove();
            inFlight.put(packetId, message);
            firstSent.put(packetId, System.nanoTime());
            publish(packetId, message, false);
        }
    }

    private void publish(int identifier, MessageId message, boolean duplicate) {
        record(new Event.Sent(message, connectionNumber()));
        MqttProperties properties = new MqttProperties();
        properties.add(
                new MqttProperties.IntegerProperty(
                        MqttProperties.PUBLICATION_EXPIRY_INTERVAL,
                        (int) FaultWorkload.LIFETIME.toSeconds()));
        send(
                new MqttPublishMessage(
                        new MqttFixedHeader(
                                MqttMessageType.PUBLISH, duplicate, MqttQoS.valueOf(qos), false, 0),
                        new MqttPublishVariableHeader(
                                FaultWorkload.prefixOf(topic) + message.key(),
                                identifier,
                                properties),
                        Unpooled.wrappedBuffer(Long.toString(message.sequence()).getBytes(UTF_8))));
    }

    private void release(int identifier) {
        released.add(identifier);
        send(Packets.acknowledgement(MqttMessageType.PUBREL, identifier, 0));
    }
}
