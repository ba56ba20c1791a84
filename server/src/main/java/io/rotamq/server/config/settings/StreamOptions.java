package io.rotamq.server.config.settings;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.SubscriptionDefinition;
import io.rotamq.core.stream.model.SubscriptionType;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.server.config.parser.Caveat;
import io.rotamq.server.config.parser.ConfigurationException;
import io.rotamq.server.config.parser.EntryListType;
import io.rotamq.server.config.parser.NumericTypes;
import io.rotamq.server.config.parser.Origin;
import io.rotamq.server.config.parser.RawValue;
import io.rotamq.server.config.parser.RoutingKeyType;
import io.rotamq.server.config.parser.Schema;
import io.rotamq.server.config.parser.Setting;
import io.rotamq.server.config.parser.ValueType;
import io.rotamq.server.config.parser.ValueType.InvalidValue;
import io.rotamq.server.config.parser.ValueTypes;
import io.rotamq.server.config.parser.Values;
import io.rotamq.server.config.parser.YamlText;
import io.rotamq.server.config.sharing.OptionSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The options of streams and durable subscriptions: the same keys and values in the file and in the
 * API.
 */
public final class StreamOptions {
    /** Joins topic filters, which may contain commas. */
    private static final String SEPARATOR = "\0";

    private static final Setting<String> SHARE =
            Setting.of("share", ValueTypes.text(), "", "Required. The share name.")
                    .with(Caveat.NOT_A_LIST);
    private static final Setting<String> FILTER =
            Setting.of(
                            "filter",
                            ValueTypes.text(),
                            "",
                            "Required. A topic filter within one of the stream's topics.")
                    .with(Caveat.NOT_A_LIST);
    private static final Setting<SubscriptionType> TYPE =
            Setting.of(
                    "type",
                    ValueTypes.choice(SubscriptionType.class),
                    "shared",
                    "How messages are divided among consumers.");
    private static final Setting<Position> START =
            Setting.of(
                    "start",
                    ValueType.of(Position.ALLOWED, (text, _) -> parsePosition(text)),
                    "earliest",
                    "Where a new subscription begins.");

    private static final Schema SUBSCRIPTION =
            Schema.ofEntry(
                    "sharing.",
                    Stream.concat(
                                    Stream.of(SHARE, FILTER, TYPE, START),
                                    OptionSettings.of(GroupOption.OF_SUBSCRIPTIONS).stream())
                            .toList());

    private static final Setting<String> NAME =
            Setting.of(
                    "name",
                    ValueTypes.text(),
                    "",
                    "Required. Letters, digits, dots, dashes and underscores.");
    private static final Setting<List<TopicFilter>> TOPICS =
            Setting.of(
                            "topics",
                            new FilterList(),
                            "",
                            "Required. The topic filters that the stream captures. Other streams"
                                    + " may capture them too.")
                    .with(Caveat.NOT_A_LIST);
    private static final Setting<Integer> PARTITIONS =
            Setting.of(
                    "partitions",
                    NumericTypes.integer(1, StreamDefinition.MAX_PARTITIONS),
                    "1",
                    "Cannot be changed later.");
    private static final Setting<Integer> SLOTS =
            Setting.of(
                    "slots",
                    NumericTypes.integer(0, StreamDefinition.MAX_PARTITIONS),
                    "0",
                    "Over how many [slots](../operations/sizing.md#slots) of a cluster the"
                        + " partitions are spread. A change moves them. 0: one for a new stream,"
                        + " otherwise as it is.");
    private static final Setting<RoutingKey> KEY =
            Setting.of(
                    "key",
                    new RoutingKeyType(),
                    "client-id",
                    "Chooses the partition and keeps order. Cannot be changed later.");
    private static final Setting<Duration> MAX_AGE =
            Setting.of(
                            "retention.max-age",
                            NumericTypes.duration(Duration.ZERO, Duration.ofDays(36_500)),
                            "0s",
                            "Older messages are removed. 0: no limit.")
                    .with(Caveat.BARE_SECONDS);
    private static final Setting<Long> MAX_BYTES =
            Setting.of(
                            "retention.max-bytes",
                            NumericTypes.size(0, 1_000_000 * NumericTypes.GIB),
                            "0",
                            "For all partitions together, before compression. 0: no limit.")
                    .with(Caveat.BARE_BYTES);
    private static final Setting<Integer> MAX_MESSAGES =
            Setting.of(
                    "retention.max-messages",
                    NumericTypes.integer(0, 2_000_000_000),
                    "0",
                    "For all partitions together. 0: no limit.");
    private static final Setting<Boolean> UNTIL_ACKNOWLEDGED =
            Setting.of(
                    "retention.until-acknowledged",
                    ValueTypes.flag(),
                    "false",
                    "Also remove the messages that every subscription has acknowledged.");
    private static final Setting<Boolean> CLIENT_SUBSCRIPTIONS =
            Setting.of(
                    "client-subscriptions",
                    ValueTypes.flag(),
                    "false",
                    "Whether SUBSCRIBE may declare durable subscriptions.");
    private static final Setting<List<RawValue.Entry>> SUBSCRIPTIONS =
            Setting.of(
                    "subscriptions",
                    new EntryListType(SUBSCRIPTION),
                    "",
                    "The stream's durable subscriptions.");

    static final Schema STREAM =
            Schema.of(
                    Stream.of(
                                    List.<Setting<?>>of(
                                            NAME,
                                            TOPICS,
                                            PARTITIONS,
                                            SLOTS,
                                            KEY,
                                            MAX_AGE,
                                            MAX_BYTES,
                                            MAX_MESSAGES,
                                            UNTIL_ACKNOWLEDGED,
                                            CLIENT_SUBSCRIPTIONS),
                                    GateSettings.ALL,
                                    List.<Setting<?>>of(SUBSCRIPTIONS))
                            .flatMap(List::stream)
                            .toList());

    private StreamOptions() {}

    /**
     * Reads a stream from a request, a tree of maps, lists and scalars, which overrides the options
     * in {@code base}.
     */
    public static StreamDefinition stream(Map<String, ?> base, Map<?, ?> request)
            throws StreamException {
        try {
            return stream(entry("stream", STREAM, base, request));
        } catch (ConfigurationException e) {
            throw invalid(e);
        }
    }

    static StreamDefinition stream(RawValue.Entry entry) throws ConfigurationException {
        Values values = require(entry, NAME, TOPICS);
        List<SubscriptionDefinition> subscriptions = new ArrayList<>();
        for (RawValue.Entry each : values.get(SUBSCRIPTIONS)) {
            subscriptions.add(subscription(each));
        }
        Retention retention =
                new Retention(
                        values.get(MAX_AGE).toMillis(),
                        values.get(MAX_BYTES),
                        values.get(MAX_MESSAGES),
                        values.get(UNTIL_ACKNOWLEDGED));
        if (retention.maxMessages() > 0 && retention.maxMessages() < values.get(PARTITIONS)) {
            throw values.conflict(MAX_MESSAGES, "is less than the number of partitions");
        }
        if (values.get(SLOTS) > values.get(PARTITIONS)) {
            throw values.conflict(
                    SLOTS, "is more than the number of partitions, each of which is in one slot");
        }
        return new StreamDefinition(
                0,
                values.get(NAME).strip(),
                values.get(TOPICS),
                values.get(PARTITIONS),
                values.get(KEY),
                retention,
                values.get(CLIENT_SUBSCRIPTIONS),
                subscriptions,
                GateSettings.read(values, values.get(NAME).strip()),
                new SlotMap(values.get(SLOTS), List.of()));
    }

    /** Reads a subscription from a request, which overrides the options in {@code base}. */
    public static SubscriptionDefinition subscription(Map<String, ?> base, Map<?, ?> request)
            throws StreamException {
        try {
            return subscription(entry("subscription", SUBSCRIPTION, base, request));
        } catch (ConfigurationException e) {
            throw invalid(e);
        }
    }

    private static SubscriptionDefinition subscription(RawValue.Entry entry)
            throws ConfigurationException {
        Values values = require(entry, SHARE, FILTER);
        TopicFilter filter = TopicFilter.parse(values.get(FILTER));
        if (filter == null) {
            throw values.conflict(
                    FILTER, ValueTypes.quoted(values.get(FILTER)) + " is not a topic filter");
        }
        return new SubscriptionDefinition(
                0,
                values.get(SHARE),
                filter,
                values.get(TYPE),
                values.get(START),
                OptionSettings.read(values),
                false);
    }

    /** The options of a stream, without its subscriptions, in the form of a request. */
    public static Map<String, Object> describe(StreamDefinition stream) {
        Map<String, Object> retention = new LinkedHashMap<>();
        retention.put(
                "max-age", MAX_AGE.type().show(Duration.ofMillis(stream.retention().maxAge())));
        retention.put("max-bytes", MAX_BYTES.type().show(stream.retention().maxBytes()));
        retention.put("max-messages", stream.retention().maxMessages());
        retention.put("until-acknowledged", stream.retention().untilAcknowledged());
        Map<String, Object> options = new LinkedHashMap<>();
        options.put(NAME.key(), stream.name());
        options.put(TOPICS.key(), stream.topics().stream().map(TopicFilter::toString).toList());
        options.put(PARTITIONS.key(), stream.partitions());
        if (stream.slots().wanted() > 0) {
            options.put(SLOTS.key(), stream.slots().wanted());
        }
        options.put(KEY.key(), KEY.type().show(stream.key()));
        options.put("retention", retention);
        options.put(CLIENT_SUBSCRIPTIONS.key(), stream.clientSubscriptions());
        options.putAll(GateSettings.describe(stream.gate()));
        return options;
    }

    /** The options of a subscription in the form of a request. */
    public static Map<String, Object> describe(SubscriptionDefinition subscription) {
        Map<String, Object> options = new LinkedHashMap<>();
        options.put(SHARE.key(), subscription.share());
        options.put(FILTER.key(), subscription.filter().toString());
        options.put(TYPE.key(), subscription.type().label());
        options.put(START.key(), subscription.start().toString());
        options.putAll(describe(subscription.options()));
        return options;
    }

    /** The options that a subscription stores, in the form of a request. */
    public static Map<String, Object> describe(GroupOptions options) {
        return OptionSettings.describe(options, GroupOption.OF_SUBSCRIPTIONS);
    }

    /** A key rule as a request gives it. */
    public static String describe(RoutingKey key) {
        return KEY.type().show(key);
    }

    private static Values require(RawValue.Entry entry, Setting<?>... required)
            throws ConfigurationException {
        for (Setting<?> setting : required) {
            if (!(entry.assigned().get(setting) instanceof RawValue.Scalar given)
                    || given.text().isEmpty()) {
                throw ConfigurationException.at(
                        entry.origin(), entry.name(), setting.key() + " is required");
            }
        }
        return Values.of(entry.assigned());
    }

    private static RawValue.Entry entry(
            String name, Schema schema, Map<String, ?> base, Map<?, ?> request)
            throws ConfigurationException {
        Map<Setting<?>, RawValue> assigned = new LinkedHashMap<>();
        assign("", base, schema, assigned);
        assign("", request, schema, assigned);
        return new RawValue.Entry(name, Origin.request(), assigned);
    }

    /** A null restores the default, as in a JSON merge patch. */
    private static void assign(
            String prefix, Map<?, ?> object, Schema schema, Map<Setting<?>, RawValue> assigned)
            throws ConfigurationException {
        for (Map.Entry<?, ?> each : object.entrySet()) {
            String key = prefix + each.getKey();
            Object value = each.getValue();
            Setting<?> setting = schema.find(key);
            if (setting == null && value instanceof Map<?, ?> section && schema.isSection(key)) {
                assign(key + ".", section, schema, assigned);
            } else if (setting == null && value == null && schema.isSection(key)) {
                assigned.keySet().removeIf(given -> given.key().startsWith(key + "."));
            } else if (setting == null) {
                throw ConfigurationException.at(Origin.request(), key, schema.unknown(key));
            } else if (value == null) {
                assigned.remove(setting);
            } else {
                assigned.put(setting, raw(key, setting.type(), value));
            }
        }
    }

    private static RawValue raw(String key, ValueType<?> type, Object value)
            throws ConfigurationException {
        if (type instanceof EntryListType table
                && value instanceof List<?> items
                && items.stream().allMatch(Map.class::isInstance)) {
            List<RawValue.Entry> entries = new ArrayList<>();
            for (Object item : items) {
                entries.add(
                        entry(
                                key + "[" + (entries.size() + 1) + "]",
                                table.entry(),
                                Map.of(),
                                (Map<?, ?>) item));
            }
            return new RawValue.Table(key, entries, Origin.request());
        }
        if (type.list()
                && value instanceof List<?> items
                && items.stream().allMatch(String.class::isInstance)) {
            return new RawValue.Scalar(
                    key,
                    items.stream().map(String::valueOf).collect(Collectors.joining(SEPARATOR)),
                    Origin.request());
        }
        if (type instanceof EntryListType || value instanceof List || value instanceof Map) {
            throw ConfigurationException.at(
                    Origin.request(), key, "has the wrong form; allowed: " + type.allowed());
        }
        return new RawValue.Scalar(key, value.toString(), Origin.request());
    }

    private static StreamException invalid(ConfigurationException e) {
        return StreamException.invalid(
                String.valueOf(e.getMessage()).replaceFirst("^request: ", ""));
    }

    private static Position parsePosition(String text) throws InvalidValue {
        return Position.parse(text)
                .orElseThrow(
                        () -> new InvalidValue(ValueTypes.quoted(text) + " is not a position"));
    }

    private record FilterList() implements ValueType<List<TopicFilter>> {
        private static final int MAX_FILTERS = 100;

        @Override
        public List<TopicFilter> parse(String text, Path base) throws InvalidValue {
            Set<TopicFilter> filters = new LinkedHashSet<>();
            for (String item : text.isEmpty() ? new String[0] : text.split(SEPARATOR, -1)) {
                TopicFilter filter = TopicFilter.parse(item);
                if (filter == null) {
                    throw new InvalidValue(ValueTypes.quoted(item) + " is not a topic filter");
                }
                filters.add(filter);
            }
            if (filters.size() > MAX_FILTERS) {
                throw new InvalidValue("has " + filters.size() + " filters");
            }
            return List.copyOf(filters);
        }

        @Override
        public String allowed() {
            return "a list of up to " + MAX_FILTERS + " topic filters";
        }

        @Override
        public String yaml(List<TopicFilter> value) {
            return value.stream()
                    .map(each -> YamlText.scalar(each.toString()))
                    .collect(Collectors.joining(", ", "[", "]"));
        }

        @Override
        public boolean list() {
            return true;
        }

        @Override
        public String separator() {
            return SEPARATOR;
        }
    }
}
