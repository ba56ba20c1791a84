package io.rotamq.core.job.retry;

import io.rotamq.core.plaingroup.strategy.Message;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * How often messages went unacknowledged. Kept apart from the messages, so that a successful
 * delivery costs nothing and a message that returns from another node is recognised. Bounded: the
 * entry that failed least recently is forgotten. Shared by all shards; reads take no lock.
 */
public final class FailureCounts {
    private static final int CAPACITY = 32_768;

    /**
     * @param subscription hash of its name
     * @param publisher hash of its client identifier: arrivals are unique only within one shard
     */
    record Key(int subscription, long message, int publisher) {
        /**
         * The entry that counts the message's changes of suspicion, so it is odd for a suspect. As
         * a count that only rises it reaches the other nodes like that of the failures.
         */
        Key ofSuspicion() {
            return new Key(~subscription, message, publisher);
        }
    }

    /** A message's failed attempts in one group, in terms that every node shares. */
    public record Attempts(int subscription, long identity, int publisher, int failures) {
        public static Attempts of(String subscription, Message message, int failures) {
            Key key = key(subscription, message);
            return new Attempts(key.subscription(), key.message(), key.publisher(), failures);
        }
    }

    private static final class Counts {
        int unacknowledged;
        volatile int failures;
    }

    private final Map<Key, Counts> counts = new ConcurrentHashMap<>();
    private final SequencedSet<Key> byRecency = new LinkedHashSet<>();
    private final RetryDelays delays = new RetryDelays(this);
    private volatile boolean stopped;
    private volatile Consumer<Attempts> listener = _ -> {};

    public RetryDelays delays() {
        return delays;
    }

    /** The message was in flight when a connection ended; returns how often that happened. */
    public synchronized int countUnacknowledged(String subscription, Message message) {
        return ++countsOf(key(subscription, message)).unacknowledged;
    }

    /**
     * The message was rejected, or is the likeliest cause of a connection's end; returns how often.
     */
    public int countFailure(String subscription, Message message) {
        return increment(key(subscription, message), message);
    }

    public int failures(String subscription, Message message) {
        return isEmpty() ? 0 : failures(key(subscription, message));
    }

    /** Whether the message was running when a connection was lost, and has had no answer since. */
    public boolean isSuspect(String subscription, Message message) {
        return !isEmpty() && failures(key(subscription, message).ofSuspicion()) % 2 == 1;
    }

    public void setSuspect(String subscription, Message message, boolean suspect) {
        if (isSuspect(subscription, message) != suspect) {
            increment(key(subscription, message).ofSuspicion(), message);
        }
    }

    /** Whether no message has failed since the start. */
    public boolean isEmpty() {
        return counts.isEmpty();
    }

    private int failures(Key key) {
        Counts found = counts.get(key);
        return found == null ? 0 : found.failures;
    }

    private int increment(Key key, Message message) {
        int failures;
        synchronized (this) {
            Counts own = countsOf(key);
            failures = own.failures + 1;
            own.failures = failures;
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

    static Key key(String subscription, Message message) {
        long id = message.identity() == 0 ? message.arrival() : message.identity();
        return new Key(subscription.hashCode(), id, message.publisher().clientId().hashCode());
    }

    private Counts countsOf(Key key) {
        if (counts.size() > CAPACITY) {
            counts.remove(byRecency.removeFirst());
        }
        byRecency.addLast(key);
        return counts.computeIfAbsent(key, _ -> new Counts());
    }
}
