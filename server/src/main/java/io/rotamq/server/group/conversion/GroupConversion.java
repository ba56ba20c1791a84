package io.rotamq.server.group.conversion;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.config.settings.StreamOption;
import io.rotamq.config.settings.StreamOptions;
import io.rotamq.config.sharing.OptionSettings;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.formats.text.Tokens;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Plans how a new or a plain group becomes durable: in which stream, and with which options. */
public final class GroupConversion {
    private static final String KEY = "key";

    private final SubscriptionFilter group;
    private final GroupSettings settings;
    private final Map<String, @Nullable Object> streamOptions = new LinkedHashMap<>();
    private final Map<String, @Nullable Object> groupOptions = new LinkedHashMap<>();
    private @Nullable String streamName;
    private boolean dryRun;

    /** Whether an operator has given the plain group an option, which it then keeps. */
    private final Predicate<GroupOption<?>> isGiven;

    /**
     * What was done, or would be.
     *
     * @param warnings how the group will behave differently, each with its fix
     */
    public record Outcome(
            StreamDefinition stream,
            GroupDefinition definition,
            boolean streamCreated,
            boolean dryRun,
            List<String> warnings) {}

    private GroupConversion(
            SubscriptionFilter group,
            GroupSettings settings,
            Predicate<GroupOption<?>> isGiven,
            Map<?, ?> request)
            throws StreamException {
        this.isGiven = isGiven;
        this.group = group;
        this.settings = settings;
        for (Map.Entry<?, ?> each : request.entrySet()) {
            if (each.getValue() != null) {
                take(String.valueOf(each.getKey()), each.getValue());
            }
        }
    }

    private void take(String key, Object value) throws StreamException {
        if (key.equals("stream")) {
            streamName = value.toString().strip();
        } else if (key.equals("dry-run")) {
            dryRun =
                    Tokens.bool(value.toString())
                            .orElseThrow(() ->
                                    StreamException.invalid("dry-run: allowed: true or false"));
        } else if (List.of("share", "filter", "start").contains(key)) {
            throw StreamException.invalid(
                    key + ": cannot be given; the group keeps its name, and goes on where it is");
        } else if (StreamOption.isOfNewStream(key)) {
            streamOptions.put(key, value);
        } else {
            groupOptions.put(key, value);
        }
    }

    /** For a group that has never been plain. */
    public static GroupConversion ofNew(SubscriptionFilter group, Map<?, ?> request)
            throws StreamException {
        return new GroupConversion(group, GroupSettings.DEFAULTS, _ -> false, request);
    }

    public static GroupConversion ofPlain(
            SubscriptionFilter group, Routes routes, Map<?, ?> request) throws StreamException {
        GroupSettings settings = routes.settingsOf(group);
        // A rule that writes a default, such as max-attempts: 0, means it too.
        return new GroupConversion(
                group,
                settings,
                option ->
                        !settings.options().isDefault(option)
                                || routes.rulesOf(group).names(option),
                request);
    }

    public boolean isDryRun() {
        return dryRun;
    }

    /** The stream with the group added. */
    public Outcome plan(Catalog catalog) throws StreamException {
        Optional<StreamDefinition> serving = catalog.serving(group);
        if (serving.isPresent()) {
            return repeat(serving.get());
        }
        Optional<StreamDefinition> covering = existingStream(catalog);
        Optional<GroupDefinition> moving = covering.flatMap(StreamDefinition::importing);
        if (moving.isPresent()) {
            throw StreamException.conflict(
                    "the backlog of %s is still moving into this stream; try again after that"
                            .formatted(moving.get().group()));
        }
        StreamDefinition stream = covering.isPresent() ? covering.get() : newStream(catalog);
        if (covering.isEmpty() || streamName == null) {
            requireKeyOfGate();
        }
        Map<String, Object> options =
                OptionSettings.describe(
                        settings.options(),
                        GroupOption.in(GroupOption.Scope.BOTH).stream().filter(isGiven).toList());
        options.put("share", String.valueOf(group.shareName()));
        options.put("filter", group.filter().toString());
        options.put("type", defaultType(covering).label());
        // What an existing stream holds, the group has had live.
        options.put("start", covering.isPresent() ? "latest" : "earliest");
        GroupDefinition group =
                StreamOptions.group(options, GroupPatch.normalize(groupOptions, stream))
                        .withPaused(settings.get(GroupOption.PAUSED));
        String disorder = Equivalence.lostOrder(settings.choice(), stream);
        // A new stream differs from the group only where the request says so.
        if (disorder != null && covering.isPresent() && type() == null) {
            throw StreamException.conflict(disorder + "; give a type to accept that");
        }
        List<String> warnings = warnings(stream, group, disorder);
        return new Outcome(stream.with(group), group, covering.isEmpty(), dryRun, warnings);
    }

    /** A stream that is chosen only to save space leaves the group as it would be on its own. */
    private GroupType defaultType(Optional<StreamDefinition> existing) {
        GroupType equivalent = Equivalence.typeOf(settings.choice().strategy());
        if (equivalent != GroupType.SHARED) {
            return equivalent;
        }
        if (streamOptions.containsKey(KEY)) {
            return GroupType.KEY_SHARED;
        }
        return existing.filter(_ -> streamName != null)
                .map(StreamDefinition::defaultType)
                .orElse(equivalent);
    }

    private void requireKeyOfGate() throws StreamException {
        GateOptions gate = asked(String.valueOf(streamName)).gate();
        if (gate.isOn()
                && !streamOptions.containsKey(KEY)
                && Equivalence.keyOf(settings.choice()).isEmpty()) {
            throw StreamOptions.lacksKey(gate);
        }
    }

    /** The stream that the request names, or else the only one that fits it. */
    private Optional<StreamDefinition> existingStream(Catalog catalog) throws StreamException {
        if (streamName != null) {
            Optional<StreamDefinition> named =
                    catalog.find(streamName).filter(each -> each.covers(group.filter()));
            return named.isPresent() ? Optional.of(checkExisting(named.get())) : named;
        }
        List<StreamDefinition> fitting = new ArrayList<>();
        for (StreamDefinition each : catalog.allCovering(group.filter())) {
            if (hasStatedOptions(each)
                    && hasOnlyStatedLimits(each)
                    && hasWantedKey(each)
                    && !wouldLoop(each)) {
                fitting.add(each);
            }
        }
        if (fitting.size() > 1) {
            throw StreamException.conflict(
                    "stream: the streams %s fit this group; name one of them, or a new one, with --stream NAME"
                            .formatted(
                                    String.join(
                                            " and ",
                                            fitting.stream()
                                                    .map(StreamDefinition::name)
                                                    .toList())));
        }
        return fitting.stream().findFirst();
    }

    private boolean hasStatedOptions(StreamDefinition stream) throws StreamException {
        Map<String, Object> inForce = StreamOptions.describe(stream);
        return StreamOptions.describe(StreamOptions.stream(inForce, streamOptions)).equals(inForce);
    }

    /** A limit or a gate that the request does not state would take jobs from the group. */
    private boolean hasOnlyStatedLimits(StreamDefinition stream) throws StreamException {
        StreamDefinition asked = asked(stream.name());
        // No other stream gets the letters that the broker stores itself.
        return DefaultDeadLetters.isIt(stream)
                || (stream.gate().equals(asked.gate())
                        && stream.retention().below(asked.retention()).equals(Retention.FOREVER));
    }

    /** Whether the stream would capture the group's own dead letters. */
    private boolean wouldLoop(StreamDefinition stream) {
        Object stated = groupOptions.get(GroupOption.DEAD_LETTER_TOPIC.key());
        TopicName topic =
                stated == null
                        ? settings.retry().deadLetterTopic()
                        : TopicName.parse(stated.toString().getBytes(UTF_8));
        return topic != null && stream.captures(topic);
    }

    /** A key that the request states is among its options. */
    private boolean hasWantedKey(StreamDefinition stream) {
        if (streamOptions.containsKey(KEY)) {
            return true;
        }
        if (type() == null) {
            return Equivalence.lostOrder(settings.choice(), stream) == null;
        }
        return !isKeyShared() || stream.key().equals(defaultKey()) || isKeyedByOperator(stream);
    }

    /** Its operator has declared it with a key, for the pools that would come. */
    private static boolean isKeyedByOperator(StreamDefinition stream) {
        boolean ofPool = stream.retention().untilAcknowledged() && !stream.groups().isEmpty();
        return !ofPool && !stream.key().equals(RoutingKey.BY_CLIENT_ID);
    }

    private RoutingKey defaultKey() {
        return Equivalence.keyOf(settings.choice())
                .orElse(isKeyShared() ? RoutingKey.BY_KEY_PROPERTY : RoutingKey.BY_CLIENT_ID);
    }

    private boolean isKeyShared() {
        return Tokens.fold(String.valueOf(type()).strip())
                .equals(Tokens.fold(GroupType.KEY_SHARED.label()));
    }

    /** As the request states it. */
    private @Nullable Object type() {
        return groupOptions.getOrDefault("type", groupOptions.get("strategy"));
    }

    /** A request that asks for what is in force changes nothing. */
    private Outcome repeat(StreamDefinition stream) throws StreamException {
        GroupDefinition existing = stream.group(group).orElseThrow();
        Map<String, Object> inForce = StreamOptions.describe(existing);
        GroupDefinition asked =
                StreamOptions.group(inForce, GroupPatch.normalize(groupOptions, stream));
        if (existing.backlog() == GroupDefinition.Backlog.NONE
                || !StreamOptions.describe(asked).equals(inForce)) {
            throw StreamException.conflict(
                    group
                            + " is durable already, in stream "
                            + stream.name()
                            + "; change it with rotamq groups set");
        }
        return new Outcome(checkExisting(stream), existing, false, dryRun, List.of());
    }

    private StreamDefinition checkExisting(StreamDefinition stream) throws StreamException {
        if (streamName != null && !streamName.equals(stream.name())) {
            throw StreamException.conflict(
                    "stream: %s is durable already, in stream %s".formatted(group, stream.name()));
        }
        if (!hasStatedOptions(stream)) {
            throw StreamException.conflict(
                    "%s: stream %s exists already, with other options; leave them out, change them with rotamq streams update, or name a new stream"
                            .formatted(String.join(", ", streamOptions.keySet()), stream.name()));
        }
        return stream;
    }

    private StreamDefinition newStream(Catalog catalog) throws StreamException {
        String name =
                streamName == null
                        ? catalog.freeName(String.valueOf(group.shareName()), "")
                        : streamName;
        if (catalog.find(name).isPresent()) {
            throw StreamException.conflict(
                    "stream: %s does not capture all of %s; add that to its topics first, or give another name"
                            .formatted(name, group.filter()));
        }
        return asked(name);
    }

    /** What the request makes of a new stream. With a limit, that keeps finished jobs up to it. */
    private StreamDefinition asked(String name) throws StreamException {
        Map<String, Object> options = new LinkedHashMap<>();
        options.put("name", name);
        options.put("topics", List.of(group.filter().toString()));
        options.put(KEY, StreamOptions.describe(defaultKey()));
        options.put(
                StreamOption.UNTIL_ACKNOWLEDGED.key(),
                streamOptions.keySet().stream().noneMatch(key -> key.startsWith("retention")));
        return StreamOptions.stream(options, streamOptions);
    }

    private List<String> warnings(
            StreamDefinition stream, GroupDefinition group, @Nullable String disorder) {
        List<String> warnings = new ArrayList<>();
        GroupSettings.StrategyName strategy = settings.choice().strategy();
        if (disorder != null) {
            warnings.add(disorder);
        }
        if (group.type() == GroupType.KEY_SHARED
                && strategy != GroupSettings.StrategyName.KEY_SHARED) {
            warnings.add("key_shared sends one message per key at a time");
        }
        if (settings.offlineWorkers() == GroupSettings.OfflineWorkers.KEEP) {
            warnings.add(
                    "offline-members: keep ends; what an offline worker has been given stays with"
                            + " it, and later messages go to the others");
        }
        if (stream.retention().equals(Retention.FOREVER)) {
            warnings.add(
                    "stream %1$s keeps every message until the disk is full; set a limit: rotamq streams update %1$s --max-age 7d"
                            .formatted(stream.name()));
        }
        return warnings;
    }
}
