package io.rotamq.core.worker.lease;

import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** Takes the reports of leases for the partitions that this node leads, on the stream's shard. */
@FunctionalInterface
public interface LeaseLeader {
    /**
     * Applies a report.
     *
     * @param partitions those of which the sender knows that this node leads them
     * @param reply called later, for each of them
     */
    void receive(LeaseReport report, IntPredicate partitions, Consumer<LeaseConfirmation> reply);
}
