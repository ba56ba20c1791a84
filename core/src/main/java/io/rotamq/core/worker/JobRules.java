package io.rotamq.core.worker;

import io.rotamq.core.plaingroup.strategy.WorkerCapacity;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings.Settle;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;

/**
 * The options of a durable group that its workers' connections apply.
 *
 * @param ackTimeout in milliseconds; 0 for none
 * @param maxInflight 0 for the size of the session's window
 * @param explicit whether every worker must settle explicitly
 * @param ordered whether a worker's keys or partitions move only when it is gone
 * @param sequential whether a worker must get the jobs of a partition in their order
 * @param prefetch when a worker may hold jobs that it cannot start yet
 */
public record JobRules(
        long streamId,
        long ackTimeout,
        int maxInflight,
        boolean explicit,
        boolean ordered,
        boolean sequential,
        Prefetch prefetch,
        LeaseRules lease) {

    public static final JobRules NONE =
            new JobRules(0, 0, 0, false, false, false, Prefetch.ALWAYS, LeaseRules.NONE);

    /** Applies only to a worker that has stated its concurrency. */
    public enum Prefetch {
        ALWAYS,
        /** Under {@code affinity: none}, such a job waits although another worker may be free. */
        ON_REQUEST,
        /** Under {@code max-running}, it takes the place of a job that another worker could run. */
        NEVER;

        private static Prefetch of(GroupDefinition group) {
            if (group.get(GroupOption.MAX_RUNNING) > 0) {
                return NEVER;
            }
            return group.usesAnyFreeWorker() ? ON_REQUEST : ALWAYS;
        }

        /** The most jobs that such a worker may hold. */
        public int limit(WorkerCapacity stated) {
            if (this == ALWAYS || stated.concurrency() == 0) {
                return Integer.MAX_VALUE;
            }
            return stated.concurrency() + (this == ON_REQUEST ? stated.prefetch() : 0);
        }
    }

    public static JobRules of(long streamId, int partitions, GroupDefinition group) {
        return new JobRules(
                streamId,
                group.get(GroupOption.ACK_TIMEOUT),
                group.get(GroupOption.MAX_INFLIGHT),
                group.get(GroupOption.SETTLE) == Settle.EXPLICIT,
                group.type() != GroupType.SHARED,
                group.type() == GroupType.FAILOVER || group.type() == GroupType.EXCLUSIVE,
                Prefetch.of(group),
                LeaseRules.of(group, partitions));
    }
}
