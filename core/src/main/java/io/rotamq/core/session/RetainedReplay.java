package io.rotamq.core.session;

import io.rotamq.core.index.Replay;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.Message;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Retained messages on their way to a new subscription, one at a time as the client takes them. */
final class RetainedReplay {
    private final SubscriptionFilter filter;
    private final Replay<Message> messages;
    private final Grant grant;

    /** Whether it began before the process did. */
    private final boolean resumed;

    private @Nullable Message next;

    /** Of its records in the store; 0 while it has none. */
    private long number;

    /** What was sent before it got its number in this process. */
    private final Set<TopicName> passed = new LinkedHashSet<>();

    RetainedReplay(
            SubscriptionFilter filter, Replay<Message> messages, Grant grant, boolean resumed) {
        this.filter = filter;
        this.messages = messages;
        this.grant = grant;
        this.resumed = resumed;
    }

    /** Of the subscription that asked for it. */
    SubscriptionFilter filter() {
        return filter;
    }

    Grant grant() {
        return grant;
    }

    /**
     * The next message that has not expired; null when all have been passed. What goes at QoS 0 is
     * not noted down: after a crash it is not sent, for it may have been before.
     */
    @Nullable Message peek(long now) {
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
        return resumed && (grant.qosOf(message) == 0 || passed.contains(message.topic()));
    }

    void pass() {
        next = null;
    }

    /** A message was sent at QoS 1 or 2. */
    void sent(TopicName topic) {
        if (number == 0) {
            passed.add(topic);
        }
    }

    Set<TopicName> passed() {
        return passed;
    }

    long number() {
        return number;
    }

    void recordedAs(long records) {
        number = records;
    }
}
