package io.rotamq.core.publish;

import io.rotamq.core.connection.access.BridgeSessions;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Identity;
import io.rotamq.core.stream.delay.DelayedTopic;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides who may publish to a topic. */
public final class TopicPermissions {
    public static final String RESERVED_TOPIC = "topics of the broker cannot be published to";

    private static final List<String> RESERVED = List.of("$SYS", "$share", "$queue");

    private static final String BRIDGE_STATES = "$SYS/broker/connection/";

    private TopicPermissions() {}

    /** Why the client may not publish to the topic, directly or by a will; null if it may. */
    public static @Nullable String denial(Authorizer authorizer, Identity client, TopicName topic) {
        if (isForbidden(client, topic)) {
            return RESERVED_TOPIC;
        }
        return authorizer.publish(client, topic) instanceof Authorizer.Decision.Denied(var reason)
                ? reason
                : null;
    }

    /** Decides on a publish or will with this QoS and retain flag. */
    public static Authorizer.Decision decide(
            Authorizer authorizer, Identity client, TopicName topic, int qos, boolean retain) {
        return isForbidden(client, topic)
                ? new Authorizer.Decision.Denied(RESERVED_TOPIC)
                : authorizer.publish(client, topic, qos, retain);
    }

    /** The topic that the ACL judges: that of a delayed message is where it will go. */
    public static TopicName judged(TopicName topic) {
        DelayedTopic delayed = delayable(topic);
        return delayed == null ? topic : delayed.target();
    }

    /** Null unless it is a well-formed delayed topic whose target is not reserved. */
    public static @Nullable DelayedTopic delayable(TopicName topic) {
        DelayedTopic delayed = DelayedTopic.parse(topic);
        return delayed == null
                        || isReserved(delayed.target())
                        || DelayedTopic.isDelayed(delayed.target())
                ? null
                : delayed;
    }

    private static boolean isForbidden(Identity client, TopicName topic) {
        return isReserved(topic) && !isBridgeState(client, topic);
    }

    /**
     * Whether it is the topic on which this client, as a Mosquitto bridge, reports its state. This
     * broker's own bridges use the identifier that they have at the remote broker.
     */
    public static boolean isBridgeState(Identity client, TopicName topic) {
        String name = topic.toString();
        return BridgeSessions.isBridge(client.clientId())
                ? name.startsWith(BRIDGE_STATES) && name.endsWith("/state")
                : name.equals(BRIDGE_STATES + client.clientId() + "/state");
    }

    static boolean isReserved(TopicName topic) {
        if (!topic.startsWithDollar()) {
            return false;
        }
        String name = topic.toString();
        int slash = name.indexOf('/');
        return RESERVED.contains(slash < 0 ? name : name.substring(0, slash));
    }
}
