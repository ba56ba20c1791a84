package io.rotamq.config.settings;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.EntryListType;
import io.rotamq.config.parser.Origin;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Schema;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueType;
import io.rotamq.config.parser.ValueType.InvalidValue;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.config.sharing.OptionSettings;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.FieldSource;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GateOptions.Deduplicate;
import io.rotamq.core.stream.model.GateOptions.Sequence;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The options of streams and durable groups: the same keys and values in the file and in the API.
 */
public final class StreamOptions {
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
    private static final Setting<GroupType> TYPE =
            Setting.of(
                    "type",
                    ValueTypes.choice(GroupType.class),
                    "shared",
                    "How messages are divided among workers. If the stream has a key other than"
                            + " `client-id`, or a gate, the default is `key_shared`.");
    private static final Setting<Position> START =
            Setting.of(
                    "start",
                    ValueType.of(Position.ALLOWED, (text, _) -> parsePosition(text)),
                    "earliest",
                    "Where a new group begins.");

    private static final Schema SUBSCRIPTION =
            Schema.ofEntry(
                    "sharing.",
                    Stream.concat(
                                    Stream.of(SHARE, FILTER, TYPE, START),
                                    OptionSettings.ofDurable().stream())
                            .toList());

    private static final Setting<List<RawValue.Entry>> SUBSCRIPTIONS =
            Setting.of(
                    "subscriptions",
                    new EntryListType(SUBSCRIPTION),
                    "",
                    "The stream's durable groups.");

    static final Schema STREAM =
            Schema.of(
                    Stream.<Setting<?>>concat(
                                    StreamOption.ALL.stream().map(StreamOption::setting),
                                    Stream.of(SUBSCRIPTIONS))
                            .toList());

    private static final String NEEDS_KEY =
            "counts per key, so it needs a key; give one such as topic-level:2, or client-id if"
                    + " every publisher keeps its client identifier";

    private StreamOptions() {}

    public static Setting<GroupType> typeSetting() {
        return TYPE;
    }

    public static Setting<Position> startSetting() {
        return START;
    }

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

    public static StreamDefinition stream(RawValue.Entry entry) throws ConfigurationException {
        Values values = require(entry, StreamOption.NAME.setting(), StreamOption.TOPICS.setting());
        Retention retention =
                new Retention(
                        StreamOption.MAX_AGE.in(values).toMillis(),
                        StreamOption.MAX_BYTES.in(values),
                        StreamOption.MAX_MESSAGES.in(values),
                        StreamOption.UNTIL_ACKNOWLEDGED.in(values));
        if (retention.maxMessages() > 0
                && retention.maxMessages() < StreamOption.PARTITIONS.in(values)) {
            throw values.conflict(
                    StreamOption.MAX_MESSAGES.setting(), "is less than the number of partitions");
        }
        if (StreamOption.SLOTS.in(values) > StreamOption.PARTITIONS.in(values)) {
            throw values.conflict(
                    StreamOption.SLOTS.setting(),
                    "is more than the number of partitions, each of which is in one slot");
        }
        StreamDefinition stream =
                new StreamDefinition(
                        0,
                        StreamOption.NAME.in(values).strip(),
                        StreamOption.TOPICS.in(values),
                        StreamOption.PARTITIONS.in(values),
                        StreamOption.KEY.in(values),
                        retention,
                        StreamOption.CLIENT_SUBSCRIPTIONS.in(values),
                        List.of(),
                        gate(values),
                        new SlotMap(StreamOption.SLOTS.in(values), List.of()));
        if (stream.gate().isOn() && !values.isSet(StreamOption.KEY.setting())) {
            throw values.conflict(gateSource(stream.gate()).setting(), NEEDS_KEY);
        }
        List<GroupDefinition> groups = new ArrayList<>();
        for (RawValue.Entry each : values.get(SUBSCRIPTIONS)) {
            groups.add(group(each, stream.defaultType()));
        }
        return stream.with(0, groups);
    }

    /** The refusal of a gate whose key nobody has named. */
    public static StreamException lacksKey(GateOptions gate) {
        return StreamException.invalid(gateSource(gate).key() + ": " + NEEDS_KEY);
    }

    private static StreamOption<?> gateSource(GateOptions gate) {
        return gate.deduplicate() == null ? StreamOption.NUMBER : StreamOption.ID;
    }

    /** A source that is set to none removes the options that depend on it. */
    private static GateOptions gate(Values values) throws ConfigurationException {
        for (StreamOption<?> option : StreamOption.OF_GATE) {
            StreamOption<?> source = option.needs();
            if (source != null
                    && !values.isSet(source.setting())
                    && !values.isDefault(option.setting())) {
                throw values.conflict(option.setting(), "needs " + source.key());
            }
        }
        FieldSource id = StreamOption.ID.in(values).orElse(null);
        FieldSource number = StreamOption.NUMBER.in(values).orElse(null);
        return new GateOptions(
                id == null ? null : new Deduplicate(id, StreamOption.WINDOW.in(values).toMillis()),
                number == null ? null : sequence(number, values));
    }

    private static Sequence sequence(FieldSource number, Values values)
            throws ConfigurationException {
        if (StreamOption.GENERATION.in(values).equals(Optional.of(number))) {
            throw values.conflict(
                    StreamOption.GENERATION.setting(),
                    "must differ from " + StreamOption.NUMBER.key());
        }
        if (StreamOption.MODULUS.in(values) > 0
                && StreamOption.FIRST.in(values) >= StreamOption.MODULUS.in(values)) {
            throw values.conflict(
                    StreamOption.FIRST.setting(), "must be below " + StreamOption.MODULUS.key());
        }
        String rejected = StreamOption.REJECTED_TOPIC.in(values);
        return new Sequence(
                number,
                StreamOption.GENERATION.in(values).orElse(null),
                StreamOption.FIRST.in(values),
                StreamOption.GAP_TIMEOUT.in(values).toMillis(),
                StreamOption.ON_GAP.in(values),
                StreamOption.MAX_PARKED.in(values),
                rejected.isEmpty() ? "rejected/" + StreamOption.NAME.in(values).strip() : rejected,
                StreamOption.MODULUS.in(values));
    }

    /** Reads a subscription from a request, which overrides the options in {@code base}. */
    public static GroupDefinition group(Map<String, ?> base, Map<?, ?> request)
            throws StreamException {
        try {
            return group(
                    entry("subscription", SUBSCRIPTION, base, withRetryForRestored(request)),
                    GroupType.SHARED);
        } catch (ConfigurationException e) {
            throw invalid(e);
        }
    }

    /** Left to itself, a null would make it 0, because the base has {@code max-attempts}. */
    private static Map<?, ?> withRetryForRestored(Map<?, ?> request) {
        Map<Object, Object> all = new LinkedHashMap<>(request);
        Setting<Long> retryFor = OptionSettings.ofDurable(GroupOption.RETRY_FOR);
        if (all.containsKey(retryFor.key())) {
            all.putIfAbsent(retryFor.key(), retryFor.defaultText());
        }
        return all;
    }

    private static GroupDefinition group(RawValue.Entry entry, GroupType standard)
            throws ConfigurationException {
        Values values = require(entry, SHARE, FILTER);
        TopicFilter filter = TopicFilter.parse(values.get(FILTER));
        if (filter == null) {
            throw values.conflict(
                    FILTER, ValueTypes.quoted(values.get(FILTER)) + " is not a topic filter");
        }
        return new GroupDefinition(
                0,
                values.get(SHARE),
                filter,
                values.isSet(TYPE) ? values.get(TYPE) : standard,
                values.get(START),
                OptionSettings.readDurable(values),
                false);
    }

    /** The options of a stream, without its subscriptions, in the form of a request. */
    public static Map<String, Object> describe(StreamDefinition stream) {
        Map<String, Object> options = new LinkedHashMap<>();
        Map<String, Map<String, Object>> sections = new HashMap<>();
        for (StreamOption<?> option : StreamOption.ALL) {
            Object value = option.describe(stream);
            if (value != null && option.section().isEmpty()) {
                options.put(option.key(), value);
            } else if (value != null) {
                Map<String, Object> section =
                        sections.computeIfAbsent(option.section(), _ -> new LinkedHashMap<>());
                section.put(option.leaf(), value);
                options.put(option.section(), section);
            }
        }
        return options;
    }

    /** The options of a subscription in the form of a request. */
    public static Map<String, Object> describe(GroupDefinition group) {
        Map<String, Object> options = new LinkedHashMap<>();
        options.put(SHARE.key(), group.share());
        options.put(FILTER.key(), group.filter().toString());
        options.put(TYPE.key(), group.type().label());
        options.put(START.key(), group.start().toString());
        options.putAll(describe(group.options()));
        return options;
    }

    /** The options that a subscription stores, in the form of a request. */
    public static Map<String, Object> describe(GroupOptions options) {
        return OptionSettings.describe(options, GroupOption.OF_DURABLE_GROUPS);
    }

    /** A key rule as a request gives it. */
    public static String describe(RoutingKey key) {
        return StreamOption.KEY.setting().type().show(key);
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
                    items.stream()
                            .map(String::valueOf)
                            .collect(Collectors.joining(type.separator())),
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
}
