package io.rotamq.config.sharing;

import io.rotamq.config.parser.AutoType;
import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.RateType;
import io.rotamq.config.parser.RoutingKeyType;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueType;
import io.rotamq.config.parser.ValueType.InvalidValue;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.core.connection.ratelimit.Rate;
import io.rotamq.core.port.DeliveryRate;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOption.Scope;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.OptionType;
import io.rotamq.core.port.OrAuto;
import io.rotamq.formats.text.Tokens;
import io.rotamq.mqtt.topic.TopicName;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Makes a setting of each {@link GroupOption}, and converts between their values. */
public final class OptionSettings {
    private static final String FOREVER = "forever";
    private static final Caveat BY_KEY = Caveat.needs("strategy: key_shared");
    private static final Caveat SLOWS =
            Caveat.needs("sharing.backlog.overflow: auto", "sharing.backlog.overflow: slow");
    private static final Caveat WITHIN_BACKLOG = Caveat.cappedBy("sharing.backlog.max-messages");
    private static final Map<GroupOption<?>, List<Caveat>> CAVEATS =
            Map.of(
                    GroupOption.INITIAL_PICK, List.of(Caveat.needs("strategy: sticky")),
                    GroupOption.KEY, List.of(BY_KEY),
                    GroupOption.MAX_LANE_MESSAGES, List.of(BY_KEY, WITHIN_BACKLOG),
                    GroupOption.HIGH_WATER, List.of(SLOWS, WITHIN_BACKLOG),
                    GroupOption.SLOW_LIMIT, List.of(SLOWS),
                    GroupOption.RETRY_DELAY, List.of(Caveat.cappedBy("sharing.max-retry-delay")));

    /** The only option that has another key in a rule than as the default of all groups. */
    public static final Setting<StrategyName> DEFAULT_STRATEGY =
            setting("sharing.default-strategy", GroupOption.STRATEGY);

    private static final List<Setting<?>> BY_INDEX =
            GroupOption.ALL.stream().<Setting<?>>map(OptionSettings::setting).toList();

    private static final List<Setting<?>> DURABLE_BY_INDEX =
            GroupOption.ALL.stream().<Setting<?>>map(OptionSettings::durableSetting).toList();

    static final List<GroupOption<?>> OF_RULES =
            GroupOption.ALL.stream().filter(each -> each.scope() != Scope.DURABLE).toList();

    /** The settings that give the defaults of all plain groups. */
    public static final List<Setting<?>> DEFAULTS =
            GroupOption.ALL.stream()
                    .filter(OptionSettings::hasGeneralSetting)
                    .<Setting<?>>map(
                            each -> each.equals(GroupOption.STRATEGY) ? DEFAULT_STRATEGY : of(each))
                    .toList();

    private OptionSettings() {}

    @SuppressWarnings("unchecked") // made from that option
    public static <T> Setting<T> of(GroupOption<T> option) {
        return (Setting<T>) BY_INDEX.get(option.index());
    }

    public static List<Setting<?>> of(List<GroupOption<?>> options) {
        return options.stream().<Setting<?>>map(OptionSettings::of).toList();
    }

    /** The setting in the entry of a durable group, which may have another default. */
    @SuppressWarnings("unchecked") // made from that option
    public static <T> Setting<T> ofDurable(GroupOption<T> option) {
        return (Setting<T>) DURABLE_BY_INDEX.get(option.index());
    }

    /** The settings of the options that a subscription stores. */
    public static List<Setting<?>> ofDurable() {
        return GroupOption.OF_DURABLE_GROUPS.stream()
                .<Setting<?>>map(OptionSettings::ofDurable)
                .toList();
    }

    /** The options of a plain group. */
    public static GroupOptions read(Values values) {
        GroupOptions options = GroupOptions.DEFAULTS;
        for (GroupOption<?> option : OF_RULES) {
            options = read(values, option, options);
        }
        return options;
    }

    private static <T> GroupOptions read(Values values, GroupOption<T> option, GroupOptions into) {
        return into.with(option, values.get(of(option)));
    }

    public static GroupOptions readDurable(Values values) {
        GroupOptions options = durableDefaults(values.isSet(ofDurable(GroupOption.MAX_ATTEMPTS)));
        for (GroupOption<?> option : GroupOption.OF_DURABLE_GROUPS) {
            options = readIfSet(values, option, options);
        }
        return options;
    }

    private static <T> GroupOptions readIfSet(
            Values values, GroupOption<T> option, GroupOptions into) {
        Setting<T> setting = ofDurable(option);
        return values.isSet(setting) ? into.with(option, values.get(setting)) : into;
    }

    /** A {@code max-attempts} that is written means what it says, so no time is added to it. */
    public static GroupOptions durableDefaults(boolean attemptsGiven) {
        return attemptsGiven
                ? GroupOptions.DURABLE.with(GroupOption.RETRY_FOR, 0L)
                : GroupOptions.DURABLE;
    }

    /** Some of the options in the form of a request. */
    public static Map<String, Object> describe(GroupOptions values, List<GroupOption<?>> options) {
        Map<String, Object> tree = new LinkedHashMap<>();
        options.forEach(option -> put(tree, option.key(), json(values, option)));
        return tree;
    }

    /** The keys of the options that are {@code auto}, which {@link #describe} does not say. */
    public static List<String> automatic(GroupOptions values) {
        return GroupOption.ALL.stream()
                .filter(option -> values.get(option) instanceof OrAuto<?> each && each.isAuto())
                .map(GroupOption::key)
                .toList();
    }

    /**
     * The value in force as a number, a boolean or a text. For {@code auto} it is the value that it
     * starts from, since programs expect a number there.
     */
    public static <T> Object json(GroupOptions values, GroupOption<T> option) {
        T value = values.get(option);
        @SuppressWarnings("unchecked") // T is that OrAuto
        T inForce = value instanceof OrAuto<?> each ? (T) OrAuto.fixed(each.value()) : value;
        return json(of(option), inForce);
    }

    static <T> Object json(Setting<T> setting, T value) {
        Object plain = value instanceof OrAuto<?> each && !each.isAuto() ? each.value() : value;
        return plain instanceof Integer || plain instanceof Boolean
                ? plain
                : setting.type().show(value);
    }

    /** Puts a value under a key such as {@code backlog.overflow}, whose section is a nested map. */
    static void put(Map<String, Object> tree, String key, Object value) {
        int dot = key.indexOf('.');
        if (dot < 0) {
            tree.put(key, value);
            return;
        }
        @SuppressWarnings("unchecked") // nothing else is put under the name of a section
        Map<String, Object> section =
                (Map<String, Object>)
                        tree.computeIfAbsent(
                                key.substring(0, dot), _ -> new LinkedHashMap<String, Object>());
        section.put(key.substring(dot + 1), value);
    }

    private static boolean hasGeneralSetting(GroupOption<?> option) {
        return option.scope() != Scope.DURABLE && !option.equals(GroupOption.PAUSED);
    }

    private static Setting<?> setting(GroupOption<?> option) {
        return option.equals(GroupOption.STRATEGY)
                ? Setting.withFallback(DEFAULT_STRATEGY, option.key(), "")
                : setting((hasGeneralSetting(option) ? "sharing." : "") + option.key(), option);
    }

    private static <T> Setting<T> durableSetting(GroupOption<T> option) {
        Setting<T> plain = of(option);
        T standard = option.defaults().durable();
        return standard.equals(option.defaultValue())
                ? plain
                : Setting.of(plain.key(), plain.type(), plain.type().show(standard), plain.doc())
                        .with(caveats(option));
    }

    private static <T> Setting<T> setting(String key, GroupOption<T> option) {
        ValueType<T> type = syntax(option.type());
        return Setting.of(key, type, type.show(option.defaultValue()), option.help())
                .with(caveats(option));
    }

    private static Caveat[] caveats(GroupOption<?> option) {
        Stream<Caveat> ofType =
                option.type().withoutAuto() instanceof OptionType.Bytes
                        ? Stream.of(Caveat.BARE_BYTES)
                        : Stream.empty();
        return Stream.concat(CAVEATS.getOrDefault(option, List.of()).stream(), ofType)
                .toArray(Caveat[]::new);
    }

    @SuppressWarnings("unchecked") // each case gives the type's own T
    private static <T> ValueType<T> syntax(OptionType<T> type) {
        OptionType<?> any = type;
        return (ValueType<T>)
                switch (any) {
                    case OptionType.Flag() -> ValueTypes.flag();
                    case OptionType.Count(int min, int max) -> NumericTypes.integer(min, max);
                    case OptionType.Bytes(long min, long max) -> NumericTypes.size(min, max);
                    case OptionType.Millis(long max) ->
                            millis(NumericTypes.duration(Duration.ZERO, Duration.ofMillis(max)));
                    case OptionType.MillisOrForever(long max) ->
                            orForever(syntax(new OptionType.Millis(max)));
                    case OptionType.Rate() -> rate();
                    case OptionType.OneOf<?> choice -> ValueTypes.choice(choice.constants());
                    case OptionType.Topic() ->
                            ValueType.optional(
                                    "a topic name without wildcards",
                                    (text, _) -> parseTopic(text));
                    case OptionType.Key() -> new RoutingKeyType();
                    case OptionType.Auto<?> auto -> orAuto(auto);
                };
    }

    private static <T> ValueType<OrAuto<T>> orAuto(OptionType.Auto<T> type) {
        return new AutoType<>(syntax(type.otherwise()), type.standard());
    }

    private static ValueType<Long> millis(ValueType<Duration> duration) {
        return ValueType.of(
                duration.allowed(),
                (text, base) -> duration.parse(text, base).toMillis(),
                value -> duration.show(Duration.ofMillis(value)));
    }

    private static ValueType<Long> orForever(ValueType<Long> millis) {
        return ValueType.of(
                millis.allowed() + ", or " + FOREVER,
                (text, base) ->
                        Tokens.fold(text).equals(FOREVER)
                                ? Long.valueOf(OptionType.FOREVER)
                                : millis.parse(text, base),
                value -> value == OptionType.FOREVER ? FOREVER : millis.show(value));
    }

    private static ValueType<DeliveryRate> rate() {
        RateType type = new RateType(false);
        return ValueType.of(
                "a rate such as 100/s or 5/10s, or 0 for no limit",
                (text, base) ->
                        Tokens.fold(text).equals("0")
                                ? DeliveryRate.UNLIMITED
                                : type.parse(text, base)
                                        .map(rate ->
                                                new DeliveryRate(
                                                        (int) rate.amount(), rate.periodMillis()))
                                        .orElse(DeliveryRate.UNLIMITED),
                value ->
                        value.isLimited()
                                ? type.show(
                                                Optional.of(
                                                        new Rate(
                                                                value.count(),
                                                                value.periodMillis())))
                                        .replaceFirst("/1(?=[smhd]$)", "/")
                                : "0");
    }

    private static Optional<TopicName> parseTopic(String text) throws InvalidValue {
        if (Set.of("$SYS", "$share", "$queue").contains(text.split("/", 2)[0])) {
            throw new InvalidValue(ValueTypes.quoted(text) + " is reserved for the broker");
        }
        try {
            return text.isEmpty() ? Optional.empty() : Optional.of(TopicName.of(text));
        } catch (IllegalArgumentException e) {
            throw new InvalidValue(ValueTypes.quoted(text) + " is not a topic name");
        }
    }
}
