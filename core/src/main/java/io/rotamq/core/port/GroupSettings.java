package io.rotamq.core.port;

import java.util.Set;

/**
 * How one share group behaves.
 *
 * @param rule the origin of these settings, for display: {@code default}, or the rule's patterns
 * @param maximumMembers the limit on the group's sessions; further ones are refused
 * @param retry what happens to messages that members fail to acknowledge
 * @param delivery how many jobs a member gets, and what its rejections do
 */
public record GroupSettings(
        String rule,
        Choice choice,
        OfflineMembers offlineMembers,
        BacklogLimits backlog,
        int maximumMembers,
        RetryPolicy retry,
        DeliveryOptions delivery) {

    public static final GroupSettings DEFAULTS =
            new GroupSettings(
                    "default",
                    Choice.DEFAULT,
                    OfflineMembers.SKIP,
                    BacklogLimits.DEFAULTS,
                    1 << 20,
                    RetryPolicy.DEFAULTS);

    /** With the default delivery options. */
    public GroupSettings(
            String rule,
            Choice choice,
            OfflineMembers offlineMembers,
            BacklogLimits backlog,
            int maximumMembers,
            RetryPolicy retry) {
        this(
                rule,
                choice,
                offlineMembers,
                backlog,
                maximumMembers,
                retry,
                DeliveryOptions.DEFAULTS);
    }

    /** With immediate and unlimited redelivery. */
    public GroupSettings(
            String rule,
            Choice choice,
            OfflineMembers offlineMembers,
            BacklogLimits backlog,
            int maximumMembers) {
        this(rule, choice, offlineMembers, backlog, maximumMembers, RetryPolicy.IMMEDIATE);
    }

    public GroupSettings withRetry(RetryPolicy policy) {
        return new GroupSettings(
                rule, choice, offlineMembers, backlog, maximumMembers, policy, delivery);
    }

    public GroupSettings withDelivery(DeliveryOptions options) {
        return new GroupSettings(
                rule, choice, offlineMembers, backlog, maximumMembers, retry, options);
    }

    /** What a negative acknowledgement does; MQTT asks for discarding [MQTT-4.8.2-6]. */
    public enum OnReject {
        DISCARD,
        REDELIVER,
        DEAD_LETTER
    }

    /**
     * How jobs are handed to members.
     *
     * @param maximumInflight unacknowledged deliveries per member; 0 for the session's limit
     * @param retryDelay milliseconds after a first rejection; doubles with each further one
     * @param paused whether an operator has stopped dispatch
     */
    public record DeliveryOptions(
            int maximumInflight, OnReject onReject, long retryDelay, boolean paused) {
        public static final DeliveryOptions DEFAULTS =
                new DeliveryOptions(0, OnReject.DISCARD, 100, false);
    }

    /** How the member for the next message is picked. */
    public enum StrategyName {
        ROUND_ROBIN_PER_GROUP,
        ROUND_ROBIN,
        RANDOM,
        STICKY,
        LOCAL,
        HASH_CLIENTID,
        HASH_TOPIC,
        LEAST_INFLIGHT,
        FAILOVER,
        EXCLUSIVE,
        KEY_SHARED
    }

    /** How {@code STICKY} picks a publisher's member. */
    public enum InitialPick {
        RANDOM,
        LOCAL,
        HASH_CLIENTID,
        HASH_TOPIC
    }

    /**
     * A strategy and its options.
     *
     * @param initialPick for {@code STICKY}
     * @param key for {@code KEY_SHARED}
     */
    public record Choice(StrategyName strategy, InitialPick initialPick, RoutingKey key) {
        public static final Choice DEFAULT = of(StrategyName.ROUND_ROBIN_PER_GROUP);

        /** A strategy with its default options. */
        public static Choice of(StrategyName strategy) {
            return new Choice(strategy, InitialPick.RANDOM, RoutingKey.BY_CLIENT_ID);
        }
    }

    /** Whether an offline member is still assigned messages. */
    public enum OfflineMembers {
        /** It is skipped, and its unacknowledged messages return to the group at once. */
        SKIP,
        /** A persistent member keeps its share, which is queued until its session ends. */
        KEEP
    }

    /** What happens when a backlog grows beyond its bounds. */
    public enum Overflow {
        SLOW,
        DROP_OLDEST,
        REJECT_NEW
    }

    /** One of the hard limits of a backlog. */
    public enum BacklogLimit {
        MESSAGES,
        BYTES,
        KEY_MESSAGES
    }

    /**
     * Limits of a group's backlog.
     *
     * @param maximumMessages in the whole group
     * @param maximumBytes in the whole group
     * @param maximumLaneMessages in the queue of one routing key
     * @param highWater the backlog size at which {@code SLOW} starts withholding acknowledgements
     * @param slowLimit milliseconds after which {@code SLOW} becomes {@code DROP_OLDEST}
     * @param fixed the limits that the operator has set, which also hold for a backlog on disk
     */
    public record BacklogLimits(
            Overflow overflow,
            int maximumMessages,
            long maximumBytes,
            int maximumLaneMessages,
            int highWater,
            long slowLimit,
            Set<BacklogLimit> fixed) {
        public static final BacklogLimits DEFAULTS =
                new BacklogLimits(
                        Overflow.SLOW, 100_000, 256L << 20, 10_000, 1_000, 30_000, Set.of());

        /** With all limits fixed. */
        public BacklogLimits(
                Overflow overflow,
                int maximumMessages,
                long maximumBytes,
                int maximumLaneMessages,
                int highWater,
                long slowLimit) {
            this(
                    overflow,
                    maximumMessages,
                    maximumBytes,
                    maximumLaneMessages,
                    highWater,
                    slowLimit,
                    Set.of(BacklogLimit.values()));
        }

        /** Backlog size at which withheld acknowledgements are released. */
        public int lowWater() {
            return highWater / 2;
        }
    }
}
