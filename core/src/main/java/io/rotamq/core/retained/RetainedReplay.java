package io.rotamq.core.retained;

import io.rotamq.core.index.Replay;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.Message;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the retained messages for one new subscription, advanced as fast as the client
 * takes them. Owned by the session's shard.
 */
public final class RetainedReplay {
    private final SubscriptionFilter filter;
    private final Replay<Message> messages;
    private final Grant grant;

    /** Whether it was recovered after a restart. */
    private final boolean resumed;

    private @Nullable Message next;

    /** The id of its records in the store; 0 while it has none. */
    private long id;

    /** The topics sent before it was recorded, or before the restart. */
    private final Set<TopicName> sentTopics = new LinkedHashSet<>();

    public RetainedReplay(
            SubscriptionFilter filter, Replay<Message> messages, Grant grant, boolean resumed) {
        this.filter = filter;
        this.messages = messages;
        this.grant = grant;
        this.resumed = resumed;
    }

    /** The subscription that it serves. */
    public SubscriptionFilter filter() {
        return filter;
    }

    public Grant grant() {
        return grant;
    }

    /**
     * The next unexpired message; null at the end. QoS 0 sends are not recorded, so a resumed
     * replay skips all QoS 0 messages rather than risk duplicates.
     */
    public @Nullable Message peek(long now) {
        while (next == null && !messages.done()) {
            messages.advance(1, Integer.MAX_VALUE, message -> next = message);
            Message found = next;
            if (found != null && (found.isExpired(now) || wasSent(found))) {
                next = null;
            }
        }
        return next;
    }

    private boolean wasSent(Message message) {
        return resumed && (grant.qosOf(message) == 0 || sentTopics.contains(message.topic()));
    }

    public void advance() {
        next = null;
    }

    /** Notes that the topic's message was sent at QoS 1 or 2. */
    public void sent(TopicName topic) {
        if (id == 0) {
            sentTopics.add(topic);
        }
    }

    public Set<TopicName> sentTopics() {
        return sentTopics;
    }

    public long id() {
        return id;
    }

    public void recordedAs(long recordId) {
        id = recordId;
    }
}
