package io.rotamq.bench.fault;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.rotamq.bench.fault.history.Event;
import io.rotamq.bench.fault.history.MessageId;
import io.rotamq.bench.fault.history.Subscription;
import io.rotamq.tools.client.Packets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records its deliveries. It subscribes once per session, so a lost subscription shows as lost
 * messages.
 */
final class RecordingSubscriber extends FailoverClient {
    /** Keeps exchanges in flight for the faults to hit. */
    private static final Duration REPLY_DELAY = Duration.ofMillis(20);

    private final Subscription subscription;
    private final Set<Integer> awaitingRelease = new HashSet<>();
    private volatile boolean subscribed;

    RecordingSubscriber(ClientContext context, Subscription subscription, int member, int node) {
        super(
                context,
                subscription.name() + "-" + member,
                subscription.order() != Subscription.Order.STREAM,
                node);
        this.subscription = subscription;
    }

    boolean isSubscribed() {
        return subscribed;
    }

    @Override
    void onConnected(boolean sessionPresent) {
        if (!sessionPresent) {
            awaitingRelease.clear();
            subscribed = false;
        }
        if (!subscribed) {
            send(Packets.subscribe(1, subscription.filter(), subscription.qos(), 0));
        }
    }

    @Override
    void onPacket(MqttMessage packet) {
        int packetId = Packets.packetId(packet);
        if (packet instanceof MqttPublishMessage publish) {
            onPublish(publish, packetId);
        } else if (packet.fixedHeader().messageType() == MqttMessageType.PUBREL) {
            awaitingRelease.remove(packetId);
            reply(MqttMessageType.PUBCOMP, packetId);
        } else if (Packets.reasonCode(packet) == subscription.qos()) {
            subscribed = true;
        } else {
            drop(Packets.describeReason(packet));
        }
    }

    private void onPublish(MqttPublishMessage publish, int packetId) {
        MessageId message =
                new MessageId(
                        publish.variableHeader().topicName(),
                        Long.parseLong(publish.payload().toString(UTF_8)));
        boolean qos2 = publish.fixedHeader().qosLevel() == MqttQoS.EXACTLY_ONCE;
        if (qos2) {
            note(
                    message
                            + " in packet "
                            + packetId
                            + (publish.fixedHeader().isDup() ? ", DUP" : ""));
        }
        if (!qos2 || awaitingRelease.add(packetId)) {
            record(new Event.Delivered(subscription.name(), id, message, position(publish)));
        }
        reply(qos2 ? MqttMessageType.PUBREC : MqttMessageType.PUBACK, packetId);
    }

    private void reply(MqttMessageType type, int packetId) {
        int connection = connectionNumber();
        context.after(
                REPLY_DELAY,
                () -> {
                    if (connection == connectionNumber()) {
                        send(Packets.acknowledgement(type, packetId, 0));
                    }
                });
    }

    private static @Nullable String position(MqttPublishMessage publish) {
        Map<String, String> properties = new HashMap<>();
        if (Packets.properties(publish).getProperty(MqttProperties.USER_PROPERTY)
                instanceof MqttProperties.UserProperties pairs) {
            pairs.value().forEach(pair -> properties.put(pair.key, pair.value));
        }
        return properties.containsKey("offset")
                ? properties.get("partition") + "/" + properties.get("offset")
                : null;
    }
}
