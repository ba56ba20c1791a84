package io.rotamq.core.job;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings.Settle;
import io.rotamq.core.stream.model.SubscriptionDefinition;
import io.rotamq.core.stream.model.SubscriptionType;

/**
 * The options of a durable group that its members' connections apply.
 *
 * @param ackTimeout in milliseconds; 0 for none
 * @param maxInflight 0 for the size of the session's window
 * @param explicit whether every member must settle explicitly
 * @param ordered whether a member's keys or partitions move only when it is gone
 * @param sequential whether a member must get the jobs of a partition in their order
 * @param prefetch whether a member may hold jobs that it cannot start yet. Under {@code
 *     max-running} they would take the places of jobs that another member could run.
 */
public record JobRules(
        long streamId,
        long ackTimeout,
        int maxInflight,
        boolean explicit,
        boolean ordered,
        boolean sequential,
        boolean prefetch) {

    public static final JobRules NONE = new JobRules(0, 0, 0, false, false, false, true);

    public static JobRules of(long streamId, SubscriptionDefinition subscription) {
        return new JobRules(
                streamId,
                subscription.get(GroupOption.ACK_TIMEOUT),
                subscription.get(GroupOption.MAX_INFLIGHT),
                subscription.get(GroupOption.SETTLE) == Settle.EXPLICIT,
                subscription.type() != SubscriptionType.SHARED,
                subscription.type() == SubscriptionType.FAILOVER
                        || subscription.type() == SubscriptionType.EXCLUSIVE,
                subscription.get(GroupOption.MAX_RUNNING) == 0);
    }
}
