package io.rotamq.core.stream.cluster;

import io.rotamq.core.stream.OwnedPartitions;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A partition that this node appends to and dispatches. Owned by the stream's shard. */
final class ServedPartition {
    /** How long an orderly change of leader waits for other nodes, to repeat no delivery. */
    static final long DRAIN_MILLIS = 1_000;

    private static final long PREPARE_MILLIS = 500;

    final Partition partition;

    /** How often it had moved when it came to this slot. */
    final int moves;

    private final OwnedPartitions owned;
    private final Waits waits;
    private final LongConsumer claim;
    private final Map<String, AppendReceiver> receivers = new HashMap<>();
    private boolean claimed;
    private boolean withdrawn;
    private boolean fenced;

    /**
     * @param claim announces this node's epoch for the partition, or 0
     */
    ServedPartition(
            Partition partition,
            int moves,
            OwnedPartitions owned,
            Waits waits,
            LongConsumer claim) {
        this.partition = partition;
        this.moves = moves;
        this.owned = owned;
        this.waits = waits;
        this.claim = claim;
    }

    void start(long epoch) {
        Runnable opened =
                () -> {
                    if (!withdrawn) {
                        claimed = true;
                        claim.accept(epoch);
                    }
                };
        // A group that fails to open keeps trying, and must not hold up publishers.
        owned.attach(partition, Callback.of(_ -> opened.run(), _ -> opened.run()));
    }

    /** Null unless it takes appends. */
    @Nullable AppendReceiver receiver(String node) {
        return claimed
                ? receivers.computeIfAbsent(node, _ -> new AppendReceiver(partition, node))
                : null;
    }

    /** The records that have arrived and await their commit. */
    int uncommitted() {
        int records = 0;
        for (AppendReceiver each : receivers.values()) {
            records += each.uncommitted();
        }
        return records;
    }

    /**
     * Lets the delayed messages and dead letters that are on their way arrive. They may be for this
     * very slot, so all its partitions still take appends.
     */
    void prepareToResign(Runnable then) {
        owned.resign(partition);
        waits.until(
                () -> !owned.isReleasing() && !owned.isGivingUp(partition), PREPARE_MILLIS, then);
    }

    /**
     * Stops in order; the callback follows the commit of the cursors. Running jobs pass to the next
     * leader.
     *
     * @param fence runs its argument once no node sends further results here
     */
    void resign(Consumer<Runnable> fence, Callback<List<Long>> then) {
        withdraw();
        owned.resign(partition);
        fence.accept(() -> fenced = true);
        waits.until(
                () -> fenced && !owned.isReleasing(),
                DRAIN_MILLIS,
                () -> {
                    owned.handOver(partition);
                    owned.saveCursors(partition, then);
                    owned.detach(partition);
                });
    }

    void stop() {
        withdraw();
        owned.detach(partition);
    }

    private void withdraw() {
        withdrawn = true;
        if (claimed) {
            claimed = false;
            claim.accept(0);
        }
    }
}
