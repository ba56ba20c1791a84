package io.rotamq.core.worker.lease;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** The leases of one group's workers at this node. Owned by the stream's shard. */
public final class LocalLeases {
    private final Map<LeaseId, WorkerLease> leases = new LinkedHashMap<>();
    private BiConsumer<LeaseReport, List<Integer>> leaders = (_, _) -> {};

    /**
     * Sets what carries a report to the leaders, behind the results that precede it. It also gets
     * the partitions that have stopped confirming.
     */
    public void reportTo(BiConsumer<LeaseReport, List<Integer>> sink) {
        leaders = sink;
    }

    public void confirmed(LeaseConfirmation confirmation) {
        WorkerLease lease = leases.get(confirmation.id());
        if (lease != null) {
            lease.confirmed(confirmation);
        }
    }

    /** A leader may lack what was sent before. */
    public void leadersChanged() {
        leases.values().forEach(WorkerLease::leadersChanged);
    }

    void add(LeaseId id, WorkerLease lease) {
        leases.put(id, lease);
    }

    void remove(LeaseId id, WorkerLease lease) {
        leases.remove(id, lease);
    }

    void report(LeaseReport report, List<Integer> silent) {
        leaders.accept(report, silent);
    }
}
