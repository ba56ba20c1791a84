package io.rotamq.core.connection.access;

import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;

/** What a client asks to do, as an authorization service is told it. */
public sealed interface AccessRequest {
    /** The topic or filter. Only that of a durable group has its share prefix. */
    String text();

    int qos();

    record Publishing(TopicName topic, int qos, boolean retain) implements AccessRequest {
        @Override
        public String text() {
            return topic.toString();
        }
    }

    /**
     * A subscription.
     *
     * @param durable whether it joins or creates a durable group
     */
    record Subscribing(SubscriptionFilter filter, int qos, boolean durable)
            implements AccessRequest {
        @Override
        public String text() {
            return durable ? filter.toString() : filter.filter().toString();
        }
    }
}
