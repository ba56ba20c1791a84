package io.rotamq.server.apply;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.config.declaration.DeclaredGroup;
import io.rotamq.config.settings.StreamOption;
import io.rotamq.config.settings.StreamOptions;
import io.rotamq.config.sharing.OptionSettings;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.SubscriptionDefinition;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * The streams and durable groups of a running broker, as its admin API shows them. A group that is
 * changing its key, filter or partitions has the definition that it is changing to.
 */
public final class BrokerState {
    static final String STREAMS = "/api/v1/streams";
    static final String GROUP = "/api/v1/group";

    private final Map<String, StreamDefinition> streams = new TreeMap<>();
    private final Map<String, JsonNode> views = new HashMap<>();
    private final Map<SubscriptionFilter, Group> groups = new LinkedHashMap<>();
    private final Map<String, JsonNode> rules = new HashMap<>();

    /**
     * @param unfinished its backlog; negative if that cannot be counted now
     * @param configured whether the broker's configuration file declares it
     */
    record Group(
            SubscriptionDefinition subscription,
            String stream,
            long unfinished,
            boolean configured,
            boolean changing) {}

    private BrokerState() {}

    public static BrokerState read(AdminClient broker) throws AdminClient.Failed {
        BrokerState state = new BrokerState();
        JsonNode streams = broker.get(STREAMS, Map.of()).path("streams");
        try {
            for (JsonNode view : streams) {
                state.add(view);
            }
            for (JsonNode view : streams) {
                if (view.hasNonNull("reserved-for")) {
                    state.finishChange(view, broker);
                }
            }
        } catch (StreamException e) {
            throw new AdminClient.Failed(
                    "this version of rotamq cannot read the broker's streams: " + e.getMessage(),
                    ExitStatus.FAILED);
        }
        for (JsonNode rule : broker.get("/sharing/rules", Map.of()).path("rules")) {
            if (rule.path("origin").asString("").equals("running")) {
                state.rules.put(
                        rule.path("share").asString("") + "/" + rule.path("filter").asString(""),
                        rule);
            }
        }
        return state;
    }

    private void add(JsonNode view) throws StreamException {
        StreamDefinition stream =
                StreamOptions.stream(
                        Map.of(), fields(view, StreamOption.ALL.stream().map(StreamOption::key)));
        for (JsonNode each : view.path("subscriptions")) {
            Stream<String> keys =
                    Stream.concat(
                            Stream.of("share", "filter", DeclaredGroup.TYPE),
                            GroupOption.OF_SUBSCRIPTIONS.stream().map(GroupOption::key));
            SubscriptionDefinition subscription =
                    StreamOptions.subscription(Map.of(), fields(each, keys))
                            .withPaused(each.path("paused").asBoolean(false));
            stream = stream.with(subscription);
            boolean counted = each.path("cursors").size() == stream.partitions();
            long unfinished = counted ? each.path("lag").asLong(0) : -1;
            groups.put(
                    subscription.group(),
                    new Group(subscription, stream.name(), unfinished, isConfigured(each), false));
        }
        streams.put(stream.name(), stream);
        views.put(stream.name(), view);
    }

    private static Map<String, Object> fields(JsonNode view, Stream<String> keys) {
        Map<String, Object> fields = new HashMap<>();
        keys.forEach(
                key -> {
                    JsonNode value = view.at("/" + key.replace('.', '/'));
                    if (value.isArray()) {
                        fields.put(key, value.valueStream().map(JsonNode::asString).toList());
                    } else if (value.isValueNode() && !value.isNull()) {
                        fields.put(key, value.asString());
                    }
                });
        return fields;
    }

    /** Moves a group into the stream that is reserved for it, as the broker will. */
    private void finishChange(JsonNode reserved, AdminClient broker)
            throws AdminClient.Failed, StreamException {
        String share = reserved.path("reserved-for").asString().split("/", 3)[1];
        String filter = reserved.path("reserved-for").asString().split("/", 3)[2];
        JsonNode view = broker.get(GROUP, Map.of("share", share, "filter", filter));
        JsonNode change = view.path("change");
        Group old =
                groups.remove(
                        SubscriptionFilter.parse(
                                "$share/" + share + "/" + view.path("filter").asString("")));
        if (old == null || !change.isObject()) {
            throw new AdminClient.Failed(
                    "the group " + share + " has changed meanwhile; try again", ExitStatus.FAILED);
        }
        SubscriptionDefinition next =
                StreamOptions.subscription(
                                StreamOptions.describe(old.subscription()),
                                fields(change, Stream.of("filter", DeclaredGroup.TYPE)))
                        .withoutUnusedAffinity()
                        .withPaused(old.subscription().paused());
        String name = reserved.path("name").asString();
        // It gets the retention of the former stream when the change ends.
        Map<String, Object> fields = StreamFields.of(Objects.requireNonNull(streams.get(name)));
        JsonNode retention = view(old.stream()).path("retention");
        retention.forEachEntry((key, value) -> fields.put("retention." + key, value.asString("")));
        streams.put(name, StreamOptions.stream(Map.of(), fields).with(next));
        streams.computeIfPresent(
                old.stream(),
                (_, stream) -> {
                    StreamDefinition rest = stream.without(old.subscription().group());
                    return endsWithItsGroups(rest) ? null : rest;
                });
        long unfinished =
                old.unfinished() < 0 || messages(name) < 0 ? -1 : old.unfinished() + messages(name);
        groups.put(next.group(), new Group(next, name, unfinished, false, true));
    }

    /** Whether the broker deletes a stream that has lost its last group. */
    boolean endsWithItsGroups(StreamDefinition stream) {
        return stream.subscriptions().isEmpty()
                && stream.retention().untilAcknowledged()
                && !stream.clientSubscriptions()
                && !isConfigured(stream.name());
    }

    public Catalog catalog() {
        return new Catalog(streams.values());
    }

    Collection<Group> groups() {
        return groups.values();
    }

    boolean isConfigured(String stream) {
        return isConfigured(view(stream));
    }

    private static boolean isConfigured(JsonNode view) {
        return view.path("declared-in-file").asBoolean(false);
    }

    /** Negative if they cannot be counted now. */
    long messages(String stream) {
        return view(stream).path("unavailable-partitions").isEmpty()
                ? view(stream).path("messages").asLong(0)
                : -1;
    }

    private JsonNode view(String stream) {
        return views.getOrDefault(stream, MissingNode.getInstance());
    }

    /** The options that govern SUBSCRIBE, as far as the group's own sharing rule sets them. */
    Map<String, String> admission(SubscriptionFilter group) {
        JsonNode rule =
                rules.getOrDefault(
                        group.shareName() + "/" + group.filter(), MissingNode.getInstance());
        Map<String, String> texts = new LinkedHashMap<>();
        for (String key : GroupOption.keysIn(GroupOption.Scope.ADMISSION)) {
            if (rule.hasNonNull(key)) {
                texts.put(key, rule.path(key).asString());
            }
        }
        return texts;
    }

    static Map<String, String> defaultAdmission() {
        Map<String, String> texts = new LinkedHashMap<>();
        for (GroupOption<?> option : GroupOption.in(GroupOption.Scope.ADMISSION)) {
            texts.put(option.key(), OptionSettings.json(GroupOptions.DEFAULTS, option).toString());
        }
        return texts;
    }
}
