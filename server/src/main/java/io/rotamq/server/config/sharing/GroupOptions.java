package io.rotamq.server.config.sharing;

import static io.rotamq.server.config.parser.NumericTypes.GIB;

import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.BacklogLimit;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.InitialPick;
import io.rotamq.core.port.GroupSettings.OfflineMembers;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.server.config.parser.NumericTypes;
import io.rotamq.server.config.parser.RoutingKeyType;
import io.rotamq.server.config.parser.Setting;
import io.rotamq.server.config.parser.ValueTypes;
import io.rotamq.server.config.parser.Values;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The options of share groups, as the default for all groups or in a rule. */
public final class GroupOptions {
    private static final String ON_DISK =
            " Unless it or `overflow` is set, a persistent group's backlog continues on disk.";

    static final Setting<Boolean> ENABLED =
            Setting.of(
                    "sharing.enabled",
                    ValueTypes.flag(),
                    "true",
                    "Whether shared subscriptions are available. If not, CONNACK says so and"
                            + " SUBSCRIBE is refused (0x9E).");

    public static final Setting<StrategyName> DEFAULT_STRATEGY =
            Setting.of(
                    "sharing.default-strategy",
                    ValueTypes.choice(StrategyName.class),
                    "round_robin_per_group",
                    "How a group [picks a member](../guides/sharing.md#strategies)."
                        + " `round_robin_per_group`: in turn. `round_robin`: in turn, per"
                        + " publisher. `random`: at random. `sticky`: a publisher keeps its first"
                        + " member (`initial-pick`). `local`: at random, preferring this node."
                        + " `hash_clientid`, `hash_topic`: by hash of the publisher or topic."
                        + " `least_inflight`: the largest free window. `failover`: the oldest"
                        + " member, while the others stand by. `exclusive`: the only member; others"
                        + " are refused. `key_shared`: by hash of `key`, one message per key at a"
                        + " time.");

    /** The key of the strategy inside a rule. */
    static final Setting<StrategyName> STRATEGY =
            Setting.withFallback(DEFAULT_STRATEGY, "strategy", "");

    public static final Setting<InitialPick> INITIAL_PICK =
            Setting.of(
                    "sharing.initial-pick",
                    ValueTypes.choice(InitialPick.class),
                    "random",
                    "How `sticky` picks a publisher's member.");
    static final Setting<RoutingKey> KEY =
            Setting.of(
                    "sharing.key",
                    new RoutingKeyType(),
                    "client-id",
                    "The routing key of `key_shared`: the topic, one topic level (from 1), the"
                            + " publisher's client identifier, or the value of a user property. A"
                            + " message without it uses the publisher's client identifier.");
    static final Setting<OfflineMembers> OFFLINE_MEMBERS =
            Setting.of(
                    "sharing.offline-members",
                    ValueTypes.choice(OfflineMembers.class),
                    "skip",
                    "How an offline member with a persistent session is treated. `skip`: it gets"
                        + " nothing, and its unacknowledged messages go to other members. `keep`:"
                        + " its share is queued for it, and goes to other members when its session"
                        + " ends.");
    static final Setting<Integer> MAX_MEMBERS =
            Setting.of(
                    "sharing.max-members",
                    NumericTypes.integer(1, 1_000_000),
                    "1000000",
                    "The maximum number of sessions in a group. Further subscriptions are refused"
                            + " (0x97 in MQTT 5). Lowering it removes no member.");
    static final Setting<Integer> BACKLOG_MAX_MESSAGES =
            Setting.of(
                    "sharing.backlog.max-messages",
                    NumericTypes.integer(1, 100_000_000),
                    "100000",
                    "The maximum number of messages in a group's backlog, which holds those that no"
                            + " member can take yet."
                            + ON_DISK);
    static final Setting<Long> BACKLOG_MAX_BYTES =
            Setting.of(
                    "sharing.backlog.max-bytes",
                    NumericTypes.size(1024, 1024 * GIB),
                    "256MiB",
                    "The maximum size of a group's backlog." + ON_DISK);
    static final Setting<Integer> BACKLOG_MAX_LANE_MESSAGES =
            Setting.of(
                    "sharing.backlog.max-lane-messages",
                    NumericTypes.integer(1, 100_000_000),
                    "10000",
                    "The maximum number of queued messages per routing key of `key_shared`. Capped"
                            + " at `max-messages`."
                            + ON_DISK);
    static final Setting<Overflow> BACKLOG_OVERFLOW =
            Setting.of(
                    "sharing.backlog.overflow",
                    ValueTypes.choice(Overflow.class),
                    "slow",
                    "The policy for a full backlog. `slow`: the group's publishers are slowed above"
                        + " the high-water mark; after `slow-limit`, as `drop_oldest`."
                        + " `drop_oldest`: the oldest message is dropped and counted. `reject_new`:"
                        + " the new message is dropped and counted, and an MQTT 5 publisher gets"
                        + " 0x97.");
    public static final Setting<Integer> BACKLOG_HIGH_WATER =
            Setting.of(
                    "sharing.backlog.high-water",
                    NumericTypes.integer(1, 100_000_000),
                    "1000",
                    "The number of backlog messages above which `slow` slows publishers. Capped at"
                            + " `max-messages`. A backlog of a quarter of `max-bytes` or of"
                            + " `limits.memory` has the same effect.");
    static final Setting<Duration> BACKLOG_SLOW_LIMIT =
            Setting.of(
                    "sharing.backlog.slow-limit",
                    NumericTypes.duration(Duration.ZERO, Duration.ofHours(1)),
                    "30s",
                    "How long `slow` slows publishers before the oldest messages are dropped.");

    /** The options whose key is the same at the top level and in a rule. */
    private static final List<Setting<?>> COMMON =
            List.of(
                    INITIAL_PICK,
                    KEY,
                    OFFLINE_MEMBERS,
                    MAX_MEMBERS,
                    BACKLOG_MAX_MESSAGES,
                    BACKLOG_MAX_BYTES,
                    BACKLOG_MAX_LANE_MESSAGES,
                    BACKLOG_OVERFLOW,
                    BACKLOG_HIGH_WATER,
                    BACKLOG_SLOW_LIMIT);

    private GroupOptions() {}

    /** All options, starting with {@link #DEFAULT_STRATEGY} or {@link #STRATEGY}. */
    public static List<Setting<?>> all(Setting<StrategyName> strategy) {
        List<Setting<?>> all = new ArrayList<>();
        all.add(strategy);
        all.addAll(COMMON);
        all.addAll(RetryOptions.ALL);
        return List.copyOf(all);
    }

    /** A group's settings, with the keys and value syntax of a rule. */
    static Map<String, Object> describe(GroupSettings settings) {
        Map<String, Object> options = new LinkedHashMap<>();
        Choice choice = settings.choice();
        BacklogLimits backlog = settings.backlog();
        options.put("strategy", STRATEGY.type().show(choice.strategy()));
        options.put("initial-pick", INITIAL_PICK.type().show(choice.initialPick()));
        options.put("key", KEY.type().show(choice.key()));
        options.put("offline-members", OFFLINE_MEMBERS.type().show(settings.offlineMembers()));
        options.put("max-members", settings.maximumMembers());
        Map<String, Object> limits = new LinkedHashMap<>();
        limits.put("max-messages", backlog.maximumMessages());
        limits.put("max-bytes", BACKLOG_MAX_BYTES.type().show(backlog.maximumBytes()));
        limits.put("max-lane-messages", backlog.maximumLaneMessages());
        limits.put("overflow", BACKLOG_OVERFLOW.type().show(backlog.overflow()));
        limits.put("high-water", backlog.highWater());
        Duration slowLimit = Duration.ofMillis(backlog.slowLimit());
        limits.put("slow-limit", BACKLOG_SLOW_LIMIT.type().show(slowLimit));
        options.put("backlog", limits);
        options.putAll(RetryOptions.describe(settings.retry()));
        options.putAll(RetryOptions.describe(settings.delivery()));
        return options;
    }

    /**
     * Converts the values to the core's type.
     *
     * @param rule describes the rule that supplied them
     */
    static GroupSettings settings(Values values, String rule) {
        int maximum = values.get(BACKLOG_MAX_MESSAGES);
        return new GroupSettings(
                rule,
                new Choice(values.get(STRATEGY), values.get(INITIAL_PICK), values.get(KEY)),
                values.get(OFFLINE_MEMBERS),
                new BacklogLimits(
                        values.get(BACKLOG_OVERFLOW),
                        maximum,
                        values.get(BACKLOG_MAX_BYTES),
                        Math.min(values.get(BACKLOG_MAX_LANE_MESSAGES), maximum),
                        Math.min(values.get(BACKLOG_HIGH_WATER), maximum),
                        values.get(BACKLOG_SLOW_LIMIT).toMillis(),
                        fixedLimits(values)),
                values.get(MAX_MEMBERS),
                RetryOptions.policy(values),
                RetryOptions.delivery(values));
    }

    /** An overflow policy that is set applies at the default limits too. */
    private static Set<BacklogLimit> fixedLimits(Values values) {
        Set<BacklogLimit> fixed = EnumSet.noneOf(BacklogLimit.class);
        Map.of(
                        BacklogLimit.MESSAGES,
                        BACKLOG_MAX_MESSAGES,
                        BacklogLimit.BYTES,
                        BACKLOG_MAX_BYTES,
                        BacklogLimit.KEY_MESSAGES,
                        BACKLOG_MAX_LANE_MESSAGES)
                .forEach(
                        (limit, setting) -> {
                            if (values.isSet(setting) || values.isSet(BACKLOG_OVERFLOW)) {
                                fixed.add(limit);
                            }
                        });
        return Set.copyOf(fixed);
    }
}
