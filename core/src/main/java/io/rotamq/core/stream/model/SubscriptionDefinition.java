package io.rotamq.core.stream.model;

import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;

/**
 * A share group that is served from a stream.
 *
 * @param id names its cursors; 0 until the catalog assigns it
 * @param start where it begins when it is created
 */
public record SubscriptionDefinition(
        long id,
        String share,
        TopicFilter filter,
        SubscriptionType type,
        Position start,
        DeliveryPolicy policy,
        boolean paused) {
    public SubscriptionFilter group() {
        return new SubscriptionFilter(share, filter);
    }

    public String cursorName() {
        return Long.toString(id);
    }

    public SubscriptionDefinition withPaused(boolean value) {
        return new SubscriptionDefinition(id, share, filter, type, start, policy, value);
    }

    public SubscriptionDefinition withPolicy(DeliveryPolicy value) {
        return new SubscriptionDefinition(id, share, filter, type, start, value, paused);
    }

    SubscriptionDefinition withStart(Position value) {
        return new SubscriptionDefinition(id, share, filter, type, value, policy, paused);
    }

    SubscriptionDefinition withId(long value) {
        return new SubscriptionDefinition(value, share, filter, type, start, policy, paused);
    }
}
