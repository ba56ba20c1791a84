package io.rotamq.core.admin.trace;

import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Selects events by client, topic filter and group. Every criterion that is set must hold. */
public final class TraceSelector {
    private final @Nullable String client;
    private final int clientHash;
    private final @Nullable TopicFilter filter;

    /** A group's full name, or the prefix of all groups with one share name. */
    private final @Nullable String group;

    private final @Nullable TopicFilter groupFilter;

    /**
     * @param client as publisher or subscriber
     * @param group a share name, or {@code $share/name/filter}
     * @throws IllegalArgumentException with a message for the operator
     */
    public TraceSelector(@Nullable String client, @Nullable String filter, @Nullable String group) {
        if (client == null && filter == null && group == null) {
            throw new IllegalArgumentException("name a client, a filter or a group to trace");
        }
        this.client = client;
        this.clientHash = Objects.hashCode(client);
        this.filter = filter == null ? null : parseFilter(filter);
        SubscriptionFilter full = group == null ? null : SubscriptionFilter.parse(group);
        if (full != null && full.isShared()) {
            this.group = full.toString();
            this.groupFilter = full.filter();
        } else {
            this.group = group == null ? null : sharePrefix(group);
            this.groupFilter = null;
        }
    }

    private static TopicFilter parseFilter(String text) {
        SubscriptionFilter parsed = SubscriptionFilter.parse(text);
        if (parsed == null) {
            throw new IllegalArgumentException("filter: not a valid topic filter");
        }
        if (parsed.isShared()) {
            throw new IllegalArgumentException("filter: pass a shared subscription as group");
        }
        return parsed.filter();
    }

    private static String sharePrefix(String name) {
        String prefix = "$share/" + name + "/";
        if (name.contains("/") || SubscriptionFilter.parse(prefix + "#") == null) {
            throw new IllegalArgumentException(
                    "group: expected a share name or $share/NAME/FILTER");
        }
        return prefix;
    }

    boolean acceptsClient(@Nullable String id) {
        // Strings cache their hash, so most mismatches are found without reading their bytes.
        return client == null || (id != null && id.hashCode() == clientHash && id.equals(client));
    }

    boolean mayAcceptClient(int hash) {
        return client == null || hash == clientHash;
    }

    boolean acceptsTopic(TopicName topic) {
        return (filter == null || filter.matches(topic))
                && (groupFilter == null || groupFilter.matches(topic));
    }

    boolean acceptsGroup(@Nullable String name) {
        return group == null
                || (name != null
                        && (groupFilter == null ? name.startsWith(group) : name.equals(group)));
    }

    boolean accepts(EventBuilder event) {
        TopicName topic = event.topic();
        // A drop whose topics are unknown may concern any filter.
        return (topic != null
                        ? acceptsTopic(topic)
                        : filter == null || event.type() == TraceEvent.Step.DROP)
                && (client == null || event.clients().contains(client))
                && (group == null || event.groups().stream().anyMatch(this::acceptsGroup));
    }
}
