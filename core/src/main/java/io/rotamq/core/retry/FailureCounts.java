package io.rotamq.core.retry;

import io.rotamq.core.strategy.Message;
import io.rotamq.mqtt.Internal;
import java.util.LinkedHashMap;
import java.util.function.Consumer;

/**
 * How often messages went unacknowledged. Kept apart from the messages, so that a successful
 * delivery costs nothing and a message that returns from another node is recognised. Bounded: the
 * entry that failed least recently is forgotten. Shared by all shards, and locked only when a
 * connection ends or a delivery is rejected.
 */
public final class FailureCounts {
    private static final int CAPACITY = 32_768;

    /**
     * @param subscription hash of its name
     * @param publisher hash of its client identifier: arrivals are unique only within one shard
     */
    private record Key(int subscription, long message, int publisher) {}

    /** A message's failed attempts in one group, in terms that every node shares. */
    @Internal
    public record Attempts(int subscription, long identity, int publisher, int failures) {}

    private static final class Counts {
        int unacknowledged;
        int failures;
    }

    private final LinkedHashMap<Key, Counts> counts = new LinkedHashMap<>(16, 0.75f, true);
    private volatile boolean stopped;
    private volatile Consumer<Attempts> listener = _ -> {};

    /** The message was in flight when a connection ended; returns how often that happened. */
    public synchronized int countUnacknowledged(String subscription, Message message) {
        return ++countsOf(key(subscription, message)).unacknowledged;
    }

    /**
     * The message was rejected, or is the likeliest cause of a connection's end; returns how often.
     */
    public int countFailure(String subscription, Message message) {
        Key key = key(subscription, message);
        int failures;
        synchronized (this) {
            failures = ++countsOf(key).failures;
        }
        if (message.identity() != 0) {
            listener.accept(
                    new Attempts(key.subscription(), key.message(), key.publisher(), failures));
        }
        return failures;
    }

    /** Sets who is told of each failure in a cluster, on the shard that counted it. */
    public void onFailure(Consumer<Attempts> action) {
        listener = action;
    }

    /** Adopts another node's count, unless this one's is higher. Any thread. */
    public synchronized void merge(Attempts other) {
        Counts own = countsOf(new Key(other.subscription(), other.identity(), other.publisher()));
        own.failures = Math.max(own.failures, other.failures());
    }

    /** The node is shutting down: connections that end from now on are no message's fault. */
    public void stop() {
        stopped = true;
    }

    public boolean isStopped() {
        return stopped;
    }

    private static Key key(String subscription, Message message) {
        long id = message.identity() == 0 ? message.arrival() : message.identity();
        return new Key(subscription.hashCode(), id, message.publisher().clientId().hashCode());
    }

    private Counts countsOf(Key key) {
        if (counts.size() > CAPACITY) {
            counts.pollFirstEntry();
        }
        return counts.computeIfAbsent(key, _ -> new Counts());
    }
}
