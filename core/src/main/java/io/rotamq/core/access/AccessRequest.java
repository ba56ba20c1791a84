package io.rotamq.core.access;

import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;

/** What a client asks to do, as an authorization service is told it. */
public sealed interface AccessRequest {
    /** The topic, or the filter without its share prefix. */
    String text();

    int qos();

    record Publishing(TopicName topic, int qos, boolean retain) implements AccessRequest {
        @Override
        public String text() {
            return topic.toString();
        }
    }

    record Subscribing(SubscriptionFilter filter, int qos) implements AccessRequest {
        @Override
        public String text() {
            return filter.filter().toString();
        }
    }
}
