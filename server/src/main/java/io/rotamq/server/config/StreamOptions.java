package io.rotamq.server.config;

import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.DeliveryPolicy;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.SubscriptionDefinition;
import io.rotamq.core.stream.model.SubscriptionType;
import io.rotamq.mqtt.topic.TopicFilter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The options of streams and durable subscriptions: the same keys and values in the file and in the
 * API.
 */
public final class StreamOptions {
    /** Joins topic filters, which may contain commas. */
    private static final String SEPARATOR = "\0";

    private static final Origin REQUEST = new Origin.Request();

    private static final Setting<String> SHARE =
            Setting.of("share", Kinds.text(), "", "Required. The share name.");
    private static final Setting<String> FILTER =
            Setting.of(
                    "filter",
                    Kinds.text(),
                    "",
                    "Required. A topic filter within one of the stream's topics.");
    private static final Setting<SubscriptionType> TYPE =
            Setting.of(
                    "type",
                    Kinds.choice(SubscriptionType.class),
                    "shared",
                    "How messages are divided among consumers.");
    private static final Setting<Position> START =
            Setting.of("start", new PositionText(), "earliest", "Where a new subscription begins.");
    private static final Setting<Duration> RETRY_DELAY =
            Setting.of(
                    "retry-delay",
                    Quantities.span(Duration.ZERO, Duration.ofHours(1)),
                    "100ms",
                    "The delay after a first rejection or timeout; it doubles each time.");
    private static final Setting<DeliveryPolicy.OnReject> ON_REJECT =
            Setting.of(
                    "on-reject",
                    Kinds.choice(DeliveryPolicy.OnReject.class),
                    "discard",
                    "What a negative PUBACK does.");
    private static final Setting<DeliveryPolicy.UnmatchedKeys> UNMATCHED_KEYS =
            Setting.of(
                    "unmatched-keys",
                    Kinds.choice(DeliveryPolicy.UnmatchedKeys.class),
                    "skip",
                    "What happens to a key that no connected consumer's filter matches.");

    private static final Catalogue SUBSCRIPTION =
            Catalogue.ofEntry(
                    "sharing.",
                    List.of(
                            SHARE,
                            FILTER,
                            TYPE,
                            START,
                            RetryOptions.ACK_TIMEOUT,
                            RetryOptions.MAX_ATTEMPTS,
                            RETRY_DELAY,
                            RetryOptions.MAX_RETRY_DELAY,
                            ON_REJECT,
                            RetryOptions.DEAD_LETTER_TOPIC,
                            UNMATCHED_KEYS));

    private static final Setting<String> NAME =
            Setting.of(
                    "name",
                    Kinds.text(),
                    "",
                    "Required. Letters, digits, dots, dashes and underscores.");
    private static final Setting<List<TopicFilter>> TOPICS =
            Setting.of(
                    "topics",
                    new FilterList(),
                    "",
                    "Required. What the stream captures; streams must not overlap.");
    private static final Setting<Integer> PARTITIONS =
            Setting.of(
                    "partitions",
                    Quantities.whole(1, StreamDefinition.MAX_PARTITIONS),
                    "1",
                    "Cannot be changed later.");
    private static final Setting<RoutingKey> KEY =
            Setting.of(
                    "key",
                    new RoutingKeyText(),
                    "client-id",
                    "Chooses the partition and keeps order. Cannot be changed later.");
    private static final Setting<Duration> MAX_AGE =
            Setting.of(
                    "retention.max-age",
                    Quantities.span(Duration.ZERO, Duration.ofDays(36_500)),
                    "0s",
                    "Older messages are removed. 0: no limit.");
    private static final Setting<Long> MAX_BYTES =
            Setting.of(
                    "retention.max-bytes",
                    Quantities.size(0, 1_000_000 * Quantities.GIB),
                    "0",
                    "For all partitions together, before compression. 0: no limit.");
    private static final Setting<Integer> MAX_MESSAGES =
            Setting.of(
                    "retention.max-messages",
                    Quantities.whole(0, 2_000_000_000),
                    "0",
                    "For all partitions together. 0: no limit.");
    private static final Setting<Boolean> UNTIL_ACKNOWLEDGED =
            Setting.of(
                    "retention.until-acknowledged",
                    Kinds.flag(),
                    "false",
                    "Also remove what every subscription has acknowledged.");
    private static final Setting<Boolean> CLIENT_SUBSCRIPTIONS =
            Setting.of(
                    "client-subscriptions",
                    Kinds.flag(),
                    "false",
                    "Whether SUBSCRIBE may declare durable subscriptions.");
    private static final Setting<List<Raw.Entry>> SUBSCRIPTIONS =
            Setting.of(
                    "subscriptions",
                    new EntryList(SUBSCRIPTION),
                    "",
                    "The stream's durable subscriptions.");

    static final Catalogue STREAM =
            Catalogue.of(
                    List.of(
                            NAME,
                            TOPICS,
                            PARTITIONS,
                            KEY,
                            MAX_AGE,
                            MAX_BYTES,
                            MAX_MESSAGES,
                            UNTIL_ACKNOWLEDGED,
                            CLIENT_SUBSCRIPTIONS,
                            SUBSCRIPTIONS));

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

    static StreamDefinition stream(Raw.Entry entry) throws ConfigurationException {
        Values values = require(entry, NAME, TOPICS);
        List<SubscriptionDefinition> subscriptions = new ArrayList<>();
        for (Raw.Entry each : values.get(SUBSCRIPTIONS)) {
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
        return new StreamDefinition(
                0,
                values.get(NAME).strip(),
                values.get(TOPICS),
                values.get(PARTITIONS),
                values.get(KEY),
                retention,
                values.get(CLIENT_SUBSCRIPTIONS),
                subscriptions);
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

    private static SubscriptionDefinition subscription(Raw.Entry entry)
            throws ConfigurationException {
        Values values = require(entry, SHARE, FILTER);
        TopicFilter filter = TopicFilter.parse(values.get(FILTER));
        if (filter == null) {
            throw values.conflict(
                    FILTER, Kinds.quoted(values.get(FILTER)) + " is not a topic filter");
        }
        DeliveryPolicy policy =
                new DeliveryPolicy(
                        RetryOptions.policy(values),
                        values.get(RETRY_DELAY).toMillis(),
                        values.get(ON_REJECT),
                        values.get(UNMATCHED_KEYS));
        return new SubscriptionDefinition(
                0, values.get(SHARE), filter, values.get(TYPE), values.get(START), policy, false);
    }

    /** The options of a stream, without its subscriptions, in the form of a request. */
    public static Map<String, Object> describe(StreamDefinition stream) {
        Map<String, Object> retention = new LinkedHashMap<>();
        retention.put(
                "max-age", MAX_AGE.kind().show(Duration.ofMillis(stream.retention().maxAge())));
        retention.put("max-bytes", MAX_BYTES.kind().show(stream.retention().maxBytes()));
        retention.put("max-messages", stream.retention().maxMessages());
        retention.put("until-acknowledged", stream.retention().untilAcknowledged());
        Map<String, Object> options = new LinkedHashMap<>();
        options.put(NAME.key(), stream.name());
        options.put(TOPICS.key(), stream.topics().stream().map(TopicFilter::toString).toList());
        options.put(PARTITIONS.key(), stream.partitions());
        options.put(KEY.key(), KEY.kind().show(stream.key()));
        options.put("retention", retention);
        options.put(CLIENT_SUBSCRIPTIONS.key(), stream.clientSubscriptions());
        return options;
    }

    /** The options of a subscription in the form of a request. */
    public static Map<String, Object> describe(SubscriptionDefinition subscription) {
        DeliveryPolicy policy = subscription.policy();
        Map<String, Object> options = new LinkedHashMap<>();
        options.put(SHARE.key(), subscription.share());
        options.put(FILTER.key(), subscription.filter().toString());
        options.put(TYPE.key(), subscription.type().label());
        options.put(START.key(), subscription.start().toString());
        options.putAll(RetryOptions.describe(policy.retry()));
        options.put(
                RETRY_DELAY.key(), RETRY_DELAY.kind().show(Duration.ofMillis(policy.retryDelay())));
        options.put(ON_REJECT.key(), ON_REJECT.kind().show(policy.onReject()));
        options.put(UNMATCHED_KEYS.key(), UNMATCHED_KEYS.kind().show(policy.unmatchedKeys()));
        return options;
    }

    private static Values require(Raw.Entry entry, Setting<?>... required)
            throws ConfigurationException {
        for (Setting<?> setting : required) {
            if (!(entry.assigned().get(setting) instanceof Raw.Scalar given)
                    || given.text().isEmpty()) {
                throw ConfigurationException.at(
                        entry.origin(), entry.name(), setting.key() + " is required");
            }
        }
        return Values.of(entry.assigned());
    }

    private static Raw.Entry entry(
            String name, Catalogue catalogue, Map<String, ?> base, Map<?, ?> request)
            throws ConfigurationException {
        Map<Setting<?>, Raw> assigned = new LinkedHashMap<>();
        assign("", base, catalogue, assigned);
        assign("", request, catalogue, assigned);
        return new Raw.Entry(name, REQUEST, assigned);
    }

    /** A null restores the default, as in a JSON merge patch. */
    private static void assign(
            String prefix, Map<?, ?> object, Catalogue catalogue, Map<Setting<?>, Raw> assigned)
            throws ConfigurationException {
        for (Map.Entry<?, ?> each : object.entrySet()) {
            String key = prefix + each.getKey();
            Object value = each.getValue();
            Setting<?> setting = catalogue.find(key);
            if (setting == null && value instanceof Map<?, ?> section && catalogue.isSection(key)) {
                assign(key + ".", section, catalogue, assigned);
            } else if (setting == null) {
                throw ConfigurationException.at(REQUEST, key, catalogue.unknown(key));
            } else if (value == null) {
                assigned.remove(setting);
            } else {
                assigned.put(setting, raw(key, setting.kind(), value));
            }
        }
    }

    private static Raw raw(String key, Kind<?> kind, Object value) throws ConfigurationException {
        if (kind instanceof EntryList table
                && value instanceof List<?> items
                && items.stream().allMatch(Map.class::isInstance)) {
            List<Raw.Entry> entries = new ArrayList<>();
            for (Object item : items) {
                entries.add(
                        entry(
                                key + "[" + (entries.size() + 1) + "]",
                                table.entry(),
                                Map.of(),
                                (Map<?, ?>) item));
            }
            return new Raw.Table(key, entries, REQUEST);
        }
        if (kind.list()
                && value instanceof List<?> items
                && items.stream().allMatch(String.class::isInstance)) {
            return new Raw.Scalar(
                    key,
                    items.stream().map(String::valueOf).collect(Collectors.joining(SEPARATOR)),
                    REQUEST);
        }
        if (kind instanceof EntryList || value instanceof List || value instanceof Map) {
            throw ConfigurationException.at(
                    REQUEST, key, "has the wrong form; allowed: " + kind.allowed());
        }
        return new Raw.Scalar(key, value.toString(), REQUEST);
    }

    private static StreamException invalid(ConfigurationException e) {
        return StreamException.invalid(
                String.valueOf(e.getMessage()).replaceFirst("^request: ", ""));
    }

    private record PositionText() implements Kind<Position> {
        @Override
        public Position parse(String text, Path base) throws BadValue {
            return Position.parse(text)
                    .orElseThrow(() -> new BadValue(Kinds.quoted(text) + " is not a position"));
        }

        @Override
        public String allowed() {
            return Position.ALLOWED;
        }
    }

    private record FilterList() implements Kind<List<TopicFilter>> {
        private static final int MAX_FILTERS = 100;

        @Override
        public List<TopicFilter> parse(String text, Path base) throws BadValue {
            Set<TopicFilter> filters = new LinkedHashSet<>();
            for (String item : text.isEmpty() ? new String[0] : text.split(SEPARATOR, -1)) {
                TopicFilter filter = TopicFilter.parse(item);
                if (filter == null) {
                    throw new BadValue(Kinds.quoted(item) + " is not a topic filter");
                }
                filters.add(filter);
            }
            if (filters.size() > MAX_FILTERS) {
                throw new BadValue("has " + filters.size() + " filters");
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
