package io.rotamq.core.port;

import java.util.Set;

/**
 * How one group behaves.
 *
 * @param rule the origin of these settings, for display: {@code default}, or the rule's patterns
 * @param maximumWorkers the limit on the group's sessions; further ones are refused
 * @param options all options; {@link #of} reads the other components from them
 */
public record GroupSettings(
        String rule,
        Choice choice,
        OfflineWorkers offlineWorkers,
        BacklogLimits backlog,
        int maximumWorkers,
        GroupOptions options) {

    public static final GroupSettings DEFAULTS = of("default", GroupOptions.DEFAULTS, Set.of());

    /** The settings for these options, of which the operator has set the {@code fixed} limits. */
    public static GroupSettings of(String rule, GroupOptions options, Set<BacklogLimit> fixed) {
        BacklogLimits backlog = BacklogLimits.of(options, fixed);
        boolean autoKeyQueue = options.get(GroupOption.MAX_LANE_MESSAGES).isAuto();
        return new GroupSettings(
                rule,
                new Choice(
                        options.get(GroupOption.STRATEGY),
                        options.get(GroupOption.INITIAL_PICK),
                        options.get(GroupOption.KEY)),
                options.get(GroupOption.OFFLINE_MEMBERS),
                backlog,
                options.get(GroupOption.MAX_MEMBERS),
                options.with(
                                GroupOption.MAX_LANE_MESSAGES,
                                new OrAuto<>(backlog.maximumKeyQueueMessages(), autoKeyQueue))
                        .with(GroupOption.HIGH_WATER, backlog.highWater()));
    }

    public <T> T get(GroupOption<T> option) {
        return options.get(option);
    }

    public RetryPolicy retry() {
        return options.retry();
    }

    public GroupSettings withRetry(RetryPolicy policy) {
        return withOptions(options.with(policy));
    }

    /** Leaves the other components as they are. */
    public GroupSettings withOptions(GroupOptions changed) {
        return new GroupSettings(rule, choice, offlineWorkers, backlog, maximumWorkers, changed);
    }

    /** What a negative acknowledgement does; MQTT asks for discarding [MQTT-4.8.2-6]. */
    public enum OnReject {
        DISCARD,
        REDELIVER,
        DEAD_LETTER
    }

    /** What happens to a key that no connected worker's filter matches. */
    public enum UnmatchedKeys {
        SKIP,
        HOLD
    }

    /** What ends the jobs of workers that do not ask for explicit settlement themselves. */
    public enum Settle {
        PUBACK,
        EXPLICIT
    }

    /** How the worker for the next message is picked. */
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

    /** How {@code STICKY} picks a publisher's worker. */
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

    /** Whether an offline worker is still assigned messages. */
    public enum OfflineWorkers {
        /** It is skipped, and its unacknowledged messages return to the group at once. */
        SKIP,
        /** A persistent worker keeps its share, which is queued until its session ends. */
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
        KEY_MESSAGES;

        public GroupOption<? extends OrAuto<?>> option() {
            return switch (this) {
                case MESSAGES -> GroupOption.MAX_MESSAGES;
                case BYTES -> GroupOption.MAX_BYTES;
                case KEY_MESSAGES -> GroupOption.MAX_LANE_MESSAGES;
            };
        }
    }

    /**
     * Limits of a group's backlog.
     *
     * @param maximumMessages in the whole group
     * @param maximumBytes in the whole group
     * @param maximumKeyQueueMessages in the queue of one routing key
     * @param highWater the backlog size at which {@code SLOW} starts withholding acknowledgements
     * @param slowLimit milliseconds after which {@code SLOW} becomes {@code DROP_OLDEST}
     * @param fixed the limits that the operator has set, which also hold for a backlog on disk
     */
    public record BacklogLimits(
            Overflow overflow,
            int maximumMessages,
            long maximumBytes,
            int maximumKeyQueueMessages,
            int highWater,
            long slowLimit,
            Set<BacklogLimit> fixed) {
        public static final BacklogLimits DEFAULTS = of(GroupOptions.DEFAULTS, Set.of());

        private static BacklogLimits of(GroupOptions options, Set<BacklogLimit> fixed) {
            int maximum = options.get(GroupOption.MAX_MESSAGES).value();
            return new BacklogLimits(
                    options.get(GroupOption.OVERFLOW).value(),
                    maximum,
                    options.get(GroupOption.MAX_BYTES).value(),
                    Math.min(options.get(GroupOption.MAX_LANE_MESSAGES).value(), maximum),
                    Math.min(options.get(GroupOption.HIGH_WATER), maximum),
                    options.get(GroupOption.SLOW_LIMIT),
                    fixed);
        }

        /** Backlog size at which withheld acknowledgements are released. */
        public int lowWater() {
            return highWater / 2;
        }
    }
}
