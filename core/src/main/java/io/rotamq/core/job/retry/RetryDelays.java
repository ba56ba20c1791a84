package io.rotamq.core.job.retry;

import io.rotamq.core.job.retry.FailureCounts.Attempts;
import io.rotamq.core.plaingroup.strategy.Message;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * When the delays of plain groups' messages end, for those that are in a backlog instead of their
 * group's list of retries: because they were recovered, or are on their way between nodes. Times
 * are by the wall clock. Shared by all shards.
 */
public final class RetryDelays {
    /** A shorter delay is not stored, on either kind of group: a restart takes longer. */
    public static final long STORED_FROM_MILLIS = 1_000;

    public static final long NONE = 0;

    /** Tells another node the delay of a message that is about to be forwarded to it. */
    public interface Forwarder {
        void announce(String node, Attempts message, long due);
    }

    private final FailureCounts counts;
    private final Map<FailureCounts.Key, Long> dueTimes = new ConcurrentHashMap<>();
    private volatile Forwarder forwarder = (_, _, _) -> {};

    RetryDelays(FailureCounts counts) {
        this.counts = counts;
    }

    public void forwardWith(Forwarder announcer) {
        forwarder = announcer;
    }

    public boolean isEmpty() {
        return dueTimes.isEmpty();
    }

    public void put(String group, Message message, long due) {
        dueTimes.put(FailureCounts.key(group, message), due);
    }

    /** Adopts a stored delay, or another node's, with the attempts that led to it. */
    public void merge(Attempts message, long due) {
        counts.merge(message);
        dueTimes.put(
                new FailureCounts.Key(
                        message.subscription(), message.identity(), message.publisher()),
                due);
    }

    /** Removes and returns the end of the message's delay; {@link #NONE} if it has none. */
    public long take(String group, Message message) {
        Long due = dueTimes.remove(FailureCounts.key(group, message));
        return due == null ? NONE : due;
    }

    /** Call on the thread that forwards the message, so that the delay arrives first. */
    public void announce(String node, String group, Message message, long due) {
        forwarder.announce(node, Attempts.of(group, message, counts.failures(group, message)), due);
    }

    public void removeDue(long now) {
        dueTimes.values().removeIf(due -> due <= now);
    }
}
