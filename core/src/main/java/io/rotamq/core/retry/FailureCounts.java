package io.rotamq.core.retry;

import io.rotamq.core.strategy.Message;
import java.util.LinkedHashMap;

/**
 * How often messages went unacknowledged on this node. Kept apart from the messages, so that a
 * successful delivery costs nothing and a message that returns from another node is recognised.
 * Bounded: the entry that failed least recently is forgotten. Shared by all shards, and locked only
 * when a connection ends or a delivery is rejected.
 */
public final class FailureCounts {
    private static final int CAPACITY = 32_768;

    /**
     * @param subscription hash of its name
     * @param publisher hash of its client identifier: arrivals are unique only within one shard
     */
    private record Key(int subscription, long message, int publisher) {}

    private static final class Counts {
        int unacknowledged;
        int failures;
    }

    private final LinkedHashMap<Key, Counts> counts = new LinkedHashMap<>(16, 0.75f, true);
    private volatile boolean stopped;

    /** The message was in flight when a connection ended; returns how often that happened. */
    public synchronized int countUnacknowledged(String subscription, Message message) {
        return ++countsOf(subscription, message).unacknowledged;
    }

    /**
     * The message was rejected, or is the likeliest cause of a connection's end; returns how often.
     */
    public synchronized int countFailure(String subscription, Message message) {
        return ++countsOf(subscription, message).failures;
    }

    /** The node is shutting down: connections that end from now on are no message's fault. */
    public void stop() {
        stopped = true;
    }

    public boolean isStopped() {
        return stopped;
    }

    private Counts countsOf(String subscription, Message message) {
        if (counts.size() > CAPACITY) {
            counts.pollFirstEntry();
        }
        long id = message.identity() == 0 ? message.arrival() : message.identity();
        Key key = new Key(subscription.hashCode(), id, message.publisher().clientId().hashCode());
        return counts.computeIfAbsent(key, _ -> new Counts());
    }
}
