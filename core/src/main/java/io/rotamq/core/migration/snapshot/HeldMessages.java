package io.rotamq.core.migration.snapshot;

import io.rotamq.core.durable.SubscriptionRecord;
import io.rotamq.core.strategy.Message;
import io.rotamq.mqtt.Internal;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/**
 * The plain messages that reached a migrated session directly while its previous owner may still
 * forward older ones. They are queued and stored as usual, but not sent. That node forwards them
 * too, in order, for as long as it is subscribed; so each waits only until its forwarded copy
 * arrives or the forwarding ends. Owned by the session's shard.
 */
@Internal
public final class HeldMessages {
    /** Bounds the wait for a publisher's node that cannot reach the previous owner. */
    private static final long LONGEST_MILLIS = 60_000;

    /** Nothing is forwarded for later subscriptions. */
    private final List<SubscriptionFilter> filters;

    private final Set<Message> messages = Collections.newSetFromMap(new IdentityHashMap<>(0));
    private final long begun;
    private long heard;

    public HeldMessages(List<SubscriptionRecord> migrated, long now) {
        filters =
                migrated.stream()
                        .filter(SubscriptionRecord::queuesPlain)
                        .map(SubscriptionRecord::filter)
                        .toList();
        begun = now;
        heard = now;
    }

    /** Holds a direct arrival if the previous owner is subscribed to it; else returns false. */
    public boolean add(Message message) {
        if (filters.stream().noneMatch(each -> each.filter().matches(message.topic()))) {
            return false;
        }
        messages.add(message);
        return true;
    }

    public boolean contains(Message message) {
        return messages.contains(message);
    }

    public int size() {
        return messages.size();
    }

    public void release(Message message) {
        messages.remove(message);
    }

    /** The previous owner is still forwarding. */
    public void heard(long now) {
        heard = now;
    }

    /** Whether the session must go on without the rest. */
    public boolean isOverdue(long now) {
        return now - heard >= Deduplicator.MEMORY || now - begun >= LONGEST_MILLIS;
    }
}
