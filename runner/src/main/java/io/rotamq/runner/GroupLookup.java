package io.rotamq.runner;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.UserProperty;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.rotamq.tools.client.Packets;
import org.jspecify.annotations.Nullable;

/** The SUBSCRIBE that asks RotaMQ about a durable group and joins nothing, and its answer. */
final class GroupLookup {
    static final int PACKET_ID = Subscription.PACKET_ID + 1;

    private static final String PROPERTY = "rotamq-find-group";

    private GroupLookup() {}

    /**
     * @param group a share name, or a whole filter
     */
    static MqttMessage request(String group) {
        MqttProperties properties = new MqttProperties();
        properties.add(new UserProperty(PROPERTY, group));
        return MqttMessageBuilders.subscribe()
                .messageId(PACKET_ID)
                .addSubscription(MqttQoS.AT_MOST_ONCE, "$SYS/group")
                .properties(properties)
                .build();
    }

    /** False for another broker or an earlier release, which take it for a subscription. */
    static boolean isUnderstood(MqttMessage subAck) {
        return Packets.userProperties(subAck).containsKey(PROPERTY);
    }

    /** The group's whole filter; null if the broker has found none. */
    static @Nullable String filter(MqttMessage subAck) {
        return Packets.userProperties(subAck).get("group");
    }

    /** Whether the broker is sure that the group has no unfinished job. */
    static boolean isEmpty(MqttMessage subAck) {
        return "0".equals(Packets.userProperties(subAck).get("group-backlog"));
    }
}
