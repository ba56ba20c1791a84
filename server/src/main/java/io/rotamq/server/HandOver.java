package io.rotamq.server;

import io.rotamq.core.Node;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Migrates the sessions and backlogs of a stopping node to other nodes. */
final class HandOver {
    private static final Duration POLL = Duration.ofMillis(20);

    private HandOver() {}

    /** Returns when nothing is left, progress has stalled, or the node is fenced. */
    static void run(Node node, Shards shards, Duration stallTimeout, BooleanSupplier isFenced) {
        HandOverProgress progress = new HandOverProgress(stallTimeout, System::nanoTime);
        while (!isFenced.getAsBoolean() && !isComplete(node, shards)) {
            if (!progress.shouldContinue(
                    node.sessions(),
                    node.memoryUsed() + node.sessionMemoryUsed() + node.pageBudget().used())) {
                return;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private static boolean isComplete(Node node, Shards shards) {
        AtomicInteger done = new AtomicInteger();
        shards.onEach(shard -> {
            if (shard.handOver()) {
                done.incrementAndGet();
            }
        });
        return done.get() == node.shards();
    }
}
