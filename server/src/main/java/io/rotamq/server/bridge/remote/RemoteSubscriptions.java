package io.rotamq.server.bridge.remote;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption.RetainedHandlingPolicy;
import io.rotamq.server.bridge.relay.Relay;
import io.rotamq.server.config.bridge.TopicMapping;
import io.rotamq.tools.client.Packets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Brings the remote session's subscriptions in line with the inbound mappings. One that the session
 * has is not repeated with MQTT 3, which would send its retained messages again.
 */
final class RemoteSubscriptions {

    private static final int FIRST_PACKET_ID = Relay.LAST_PACKET_ID + 2;

    /** Brokers limit the filters of one packet, and some the packets of a burst. */
    private static final int MAX_PENDING = 8;

    private final RemoteConnection connection;
    private final List<TopicMapping> wanted;
    private final Set<TopicMapping> subscribed;
    private final Consumer<Set<TopicMapping>> changed;
    private final Deque<TopicMapping> unsent = new ArrayDeque<>();
    private final Map<Integer, TopicMapping> pending = new HashMap<>();
    private final Map<String, String> problems = new TreeMap<>();

    /**
     * @param known what earlier connections have subscribed to
     * @param changed told what the session has, whenever all requests are answered
     */
    RemoteSubscriptions(
            RemoteConnection connection,
            List<TopicMapping> wanted,
            Set<TopicMapping> known,
            Consumer<Set<TopicMapping>> changed) {
        this.connection = connection;
        this.wanted = wanted;
        this.changed = changed;
        this.subscribed = new HashSet<>(connection.isSessionPresent() ? known : Set.of());
    }

    void start() {
        wanted.stream()
                .filter(each -> connection.isMqtt5() || !subscribed.contains(each))
                .forEach(unsent::add);
        subscribed.removeIf(each -> !wanted.contains(each) && isWanted(each));
        subscribed.stream().filter(each -> !isWanted(each)).forEach(unsent::add);
        sendNext();
    }

    /** Asks again for those that were refused. */
    void retry() {
        if (isSettled() && !subscribed.containsAll(wanted)) {
            wanted.stream().filter(each -> !subscribed.contains(each)).forEach(unsent::add);
            sendNext();
        }
    }

    private boolean isWanted(TopicMapping mapping) {
        String filter = mapping.remoteSubscription();
        return wanted.stream().anyMatch(each -> each.remoteSubscription().equals(filter));
    }

    private void sendNext() {
        for (int id = FIRST_PACKET_ID;
                id < FIRST_PACKET_ID + MAX_PENDING && !unsent.isEmpty();
                id++) {
            if (!pending.containsKey(id)) {
                send(id, unsent.remove());
            }
        }
        if (isSettled()) {
            changed.accept(Set.copyOf(subscribed));
        }
    }

    private void send(int id, TopicMapping mapping) {
        String filter = mapping.remoteSubscription();
        pending.put(id, mapping);
        if (!isWanted(mapping)) {
            connection.send(Packets.unsubscribe(id, filter));
            return;
        }
        MqttQoS qos = MqttQoS.valueOf(mapping.qos());
        MqttSubscriptionOption option =
                connection.isMqtt5()
                        ? new MqttSubscriptionOption(
                                qos,
                                mapping.share() == null,
                                true,
                                RetainedHandlingPolicy.SEND_AT_SUBSCRIBE_IF_NOT_YET_EXISTS)
                        : MqttSubscriptionOption.onlyFromQos(qos);
        connection.send(
                MqttMessageBuilders.subscribe()
                        .messageId(id)
                        .addSubscription(filter, option)
                        .build());
    }

    /** Takes a SUBACK or an UNSUBACK. */
    void answered(MqttMessage answer) {
        TopicMapping mapping = pending.remove(Packets.packetId(answer));
        if (mapping == null) {
            return;
        }
        String filter = mapping.remoteSubscription();
        int code = Packets.reasonCode(answer);
        problems.remove(filter);
        subscribed.remove(mapping);
        if (answer instanceof MqttSubAckMessage) {
            if (code >= Packets.FAILURE) {
                problems.put(
                        filter,
                        "it refuses the subscription to "
                                + filter
                                + " ("
                                + Explanations.of(answer)
                                + ")");
            } else {
                subscribed.add(mapping);
            }
            if (code < mapping.qos()) {
                problems.put(
                        filter,
                        "it grants only QoS 0 for " + filter + ", so an outage loses messages");
            }
        }
        sendNext();
    }

    boolean has(TopicMapping mapping) {
        return subscribed.contains(mapping);
    }

    boolean isSettled() {
        return pending.isEmpty() && unsent.isEmpty();
    }

    @Nullable String problem() {
        return problems.values().stream().findFirst().orElse(null);
    }
}
