package io.rotamq.core.admin.explain;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one group would do with a message.
 *
 * @param strategy the strategy, or the type of a durable group
 * @param affinity null unless it is a durable {@code key_shared} group
 * @param origin why a plain group has that strategy
 * @param backlog messages queued on this node, or the lag of the partition
 * @param placement null unless the group orders by key or is served from a stream
 * @param candidates at most {@link #MAX_CANDIDATES} of the workers
 */
public record GroupExplanation(
        String group,
        String strategy,
        @Nullable String affinity,
        @Nullable String origin,
        Decision decision,
        long backlog,
        @Nullable Placement placement,
        int members,
        List<WorkerStatus> candidates) {
    public static final int MAX_CANDIDATES = 50;

    /** What becomes of the message. */
    public enum Outcome {
        CHOSEN,
        RANDOM,
        WAITS,
        DROPPED
    }

    /**
     * The outcome and its cause.
     *
     * @param client who gets the message, or whom it waits for
     */
    public record Decision(Outcome outcome, @Nullable String client, @Nullable String reason) {}

    /** Set only by the node that owns the key, whose explanation is the one that counts. */
    public record Placement(String key, @Nullable String stream, @Nullable Integer partition) {}

    /**
     * One worker.
     *
     * @param node null for the node that explains
     * @param obstacle why it cannot take the message; null if it can
     */
    public record WorkerStatus(String client, @Nullable String node, @Nullable String obstacle) {}
}
