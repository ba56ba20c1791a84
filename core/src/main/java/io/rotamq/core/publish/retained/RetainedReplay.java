package io.rotamq.core.publish.retained;

import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.publish.index.Replay;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the retained messages for one new subscription, advanced as fast as the client
 * takes them. Owned by the session's shard.
 */
public final class RetainedReplay {
    private final SubscriptionFilter filter;
    private Replay<Message> messages;
    private final Grant grant;

    /** Whether it continues after a restart, or on another node. */
    private final boolean resumed;

    private @Nullable Message next;

    /** The id of its records in the store; 0 while it has none. */
    private long id;

    /** The topics that a persistent session was sent. */
    private final Set<TopicName> sentTopics = new LinkedHashSet<>();

    private boolean held;

    /** The identities of the messages that the session got live while this was held, by topic. */
    private Map<TopicName, Long> live = Map.of();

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

    /** The next unexpired message; null at the end. */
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
        Long identity = live.get(message.topic());
        return (resumed && sentTopics.contains(message.topic()))
                || (identity != null && identity == message.identity());
    }

    /** Keeps it from starting until {@link #release}. That is not stored. */
    public void hold() {
        held = true;
    }

    /** Starts it with a new cursor, because an older one may miss the topics added since. */
    public void release(Replay<Message> current) {
        messages = current;
        held = false;
    }

    public boolean isHeld() {
        return held;
    }

    /** Notes a message that the session got as it was published, so that it does not come twice. */
    public void deliveredLive(Message message) {
        if (held && filter.filter().matches(message.topic())) {
            live = live.isEmpty() ? new HashMap<>() : live;
            live.put(message.topic(), message.identity());
        }
    }

    public void advance() {
        next = null;
    }

    /** Notes that the topic's message was sent. */
    public void sent(TopicName topic) {
        sentTopics.add(topic);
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
