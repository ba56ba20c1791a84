package io.rotamq.core.worker;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.stream.model.GroupDefinition;
import java.util.Locale;

/**
 * What the lease of a worker needs to know of its group.
 *
 * @param duration in milliseconds; 0 if jobs go back as soon as their connection ends
 * @param interval the milliseconds between two heartbeats
 * @param type the value of {@code group-type}
 * @param order the value of {@code group-order}
 * @param lastAttempt the value of {@code group-max-attempts}
 */
public record LeaseRules(
        long duration, long interval, int partitions, String type, String order, int lastAttempt) {
    private static final long MIN_INTERVAL = 20;
    private static final long MAX_INTERVAL = 2_000;
    private static final long CONFIRMATION_MILLIS = 1_000;

    static final LeaseRules NONE = new LeaseRules(0, MAX_INTERVAL, 0, "shared", "none", 0);

    public static LeaseRules of(GroupDefinition group, int partitions) {
        long duration = group.get(GroupOption.LEASE);
        long ackTimeout = group.get(GroupOption.ACK_TIMEOUT);
        long interval =
                Math.min(
                        duration == 0 ? MAX_INTERVAL : duration / 8,
                        ackTimeout == 0 ? MAX_INTERVAL : ackTimeout / 4);
        return new LeaseRules(
                duration,
                Math.clamp(interval, MIN_INTERVAL, MAX_INTERVAL),
                partitions,
                group.type().name().toLowerCase(Locale.ROOT),
                orderOf(group),
                lastAttemptOf(group));
    }

    public static String orderOf(GroupDefinition group) {
        return switch (group.type()) {
            case SHARED -> "none";
            case KEY_SHARED -> "key";
            case FAILOVER, EXCLUSIVE -> "partition";
        };
    }

    /** With {@code retry-for}, no number of attempts tells a worker that it has the last. */
    public static int lastAttemptOf(GroupDefinition group) {
        return group.get(GroupOption.RETRY_FOR) > 0 ? 0 : group.retry().maximumAttempts();
    }

    /** A partition counts as silent when it has confirmed no report for so long. */
    public long silence() {
        return interval + CONFIRMATION_MILLIS;
    }

    /** The part of the lease for which jobs may run. The rest is for their handlers to stop. */
    public long usable() {
        return duration - duration / 5;
    }
}
