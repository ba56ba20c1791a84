package io.rotamq.core.stream.model;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.mqtt.Internal;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;

/**
 * A share group that is served from a stream.
 *
 * @param id names its cursors; 0 until the catalog assigns it
 * @param start where it begins when it is created
 * @param options those {@linkplain GroupOption#OF_SUBSCRIPTIONS of subscriptions}; the others have
 *     their defaults
 */
public record SubscriptionDefinition(
        long id,
        String share,
        TopicFilter filter,
        SubscriptionType type,
        Position start,
        GroupOptions options,
        boolean paused,
        Backlog backlog) {
    /** What became of the backlog of the plain group that it continues. Stored by name. */
    @Internal
    public enum Backlog {
        /** There was no such group, or its members finish the backlog. */
        NONE,
        IMPORTING,
        IMPORTED
    }

    public SubscriptionDefinition(
            long id,
            String share,
            TopicFilter filter,
            SubscriptionType type,
            Position start,
            GroupOptions options,
            boolean paused) {
        this(id, share, filter, type, start, options, paused, Backlog.NONE);
    }

    /**
     * @deprecated pass {@link GroupOptions}
     */
    @Deprecated
    public SubscriptionDefinition(
            long id,
            String share,
            TopicFilter filter,
            SubscriptionType type,
            Position start,
            DeliveryPolicy policy,
            boolean paused) {
        this(id, share, filter, type, start, policy.options(), paused);
    }

    /**
     * @deprecated use {@link #options}
     */
    @Deprecated
    public DeliveryPolicy policy() {
        return DeliveryPolicy.of(options);
    }

    public <T> T get(GroupOption<T> option) {
        return options.get(option);
    }

    public RetryPolicy retry() {
        return options.retry();
    }

    public SubscriptionFilter group() {
        return new SubscriptionFilter(share, filter);
    }

    public String cursorName() {
        return Long.toString(id);
    }

    public SubscriptionDefinition withPaused(boolean value) {
        return new SubscriptionDefinition(id, share, filter, type, start, options, value, backlog);
    }

    public SubscriptionDefinition withOptions(GroupOptions value) {
        return new SubscriptionDefinition(id, share, filter, type, start, value, paused, backlog);
    }

    @Internal
    public SubscriptionDefinition withBacklog(Backlog value) {
        return new SubscriptionDefinition(id, share, filter, type, start, options, paused, value);
    }

    SubscriptionDefinition withStart(Position value) {
        return new SubscriptionDefinition(id, share, filter, type, value, options, paused, backlog);
    }

    SubscriptionDefinition withId(long value) {
        return new SubscriptionDefinition(
                value, share, filter, type, start, options, paused, backlog);
    }
}
