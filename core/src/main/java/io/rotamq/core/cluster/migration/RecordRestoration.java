package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.adoption.RegistryCompleteness;
import io.rotamq.core.cluster.adoption.RegistryCompleteness.Level;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Follows this node's records back into a registry that has no marker for it, and writes the marker
 * once they are there. One instance lasts from a snapshot of the registry to the next. Any shard.
 */
final class RecordRestoration {

    private static final long POLL_MILLIS = 20;

    private final RegistryCompleteness completeness;
    private final BooleanSupplier otherRecords;
    private final Level[] shards;
    private volatile boolean cancelled;

    /** {@code otherRecords} tests for all but the owner records, on the first shard. */
    RecordRestoration(
            RegistryCompleteness completeness, int shardCount, BooleanSupplier otherRecords) {
        this.completeness = completeness;
        this.otherRecords = otherRecords;
        this.shards = new Level[shardCount];
        Arrays.fill(shards, Level.INCOMPLETE);
    }

    void cancel() {
        cancelled = true;
    }

    /** Polls a shard, on that shard; {@code clients} are those whose records may be missing. */
    void follow(int index, SessionMigration shard, List<String> clients) {
        if (cancelled || completeness.own() == Level.COMPLETE) {
            return;
        }
        clients.removeIf(clientId -> !shard.reconciler.lacksRecord(clientId));
        Level level =
                shard.owned.acquisitions.inDoubt.containsAll(clients)
                        ? Level.IN_DOUBT
                        : Level.INCOMPLETE;
        Level own = clients.isEmpty() ? Level.COMPLETE : level;
        Level lowest = report(index, shard.interrupted.isIdle() ? own : Level.INCOMPLETE);
        if (index == 0 && otherRecords.getAsBoolean()) {
            completeness.mark(lowest);
        }
        shard.loop.schedule(POLL_MILLIS, () -> follow(index, shard, clients));
    }

    private synchronized Level report(int index, Level level) {
        shards[index] = level;
        return Collections.min(Arrays.asList(shards));
    }
}
