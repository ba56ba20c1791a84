package io.rotamq.core.worker.lease;

import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Takes the reports of leases for the partitions that this node leads, on the stream's shard. */
@FunctionalInterface
public interface LeaseLeader {
    /**
     * Applies a report.
     *
     * @param partitions those for which the sender means it
     * @param reply called later, for each of them; null if another node has relayed the report,
     *     which then renews nothing and only says what became of the jobs
     */
    void receive(
            LeaseReport report,
            IntPredicate partitions,
            @Nullable Consumer<LeaseConfirmation> reply);
}
