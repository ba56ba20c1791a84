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
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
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
    private static final int MAX_READS = 5;

    private final Map<String, StreamDefinition> streams = new TreeMap<>();
    private final Map<String, JsonNode> views = new HashMap<>();
    private final Map<SubscriptionFilter, Group> groups = new LinkedHashMap<>();
    private final Map<String, JsonNode> rules = new HashMap<>();

    /** By each stream of later jobs, the name that its group will have there. */
    private final Map<String, SubscriptionFilter> laterNames = new HashMap<>();

    /**
     * @param stream the one that it reads once its change has ended
     * @param reads the one that it reads now
     * @param unfinished its backlog; negative if that cannot be counted now
     * @param configured whether the broker's configuration file declares it
     * @param formerStreams the streams that it has left, or is leaving
     * @param namesWithJobs its share name with each filter under which it has unfinished jobs
     */
    record Group(
            GroupDefinition definition,
            String stream,
            String reads,
            long unfinished,
            boolean configured,
            Set<String> formerStreams,
            List<SubscriptionFilter> namesWithJobs,
            boolean hasWorkers) {
        boolean changing() {
            return !stream.equals(reads);
        }
    }

    private BrokerState() {}

    /** A change has taken a step between two of the requests. */
    private static final class Outdated extends Exception {
        private static final long serialVersionUID = 1L;
    }

    public static BrokerState read(AdminClient broker) throws AdminClient.Failed {
        for (int i = 1; ; i++) {
            try {
                return readOnce(broker);
            } catch (Outdated e) {
                if (i == MAX_READS) {
                    throw new AdminClient.Failed(
                            "the groups keep changing; try again", ExitStatus.FAILED);
                }
            }
        }
    }

    private static BrokerState readOnce(AdminClient broker) throws AdminClient.Failed, Outdated {
        BrokerState state = new BrokerState();
        JsonNode streams = broker.get(STREAMS, Map.of()).path("streams");
        try {
            for (JsonNode view : streams) {
                state.add(view);
            }
            state.finishChanges(streams, broker);
        } catch (StreamException e) {
            throw new AdminClient.Failed(
                    "this version of rotamq cannot read the broker's streams: " + e.getMessage(),
                    ExitStatus.FAILED);
        }
        for (JsonNode rule : broker.get("/api/v1/sharing/rules", Map.of()).path("rules")) {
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
                            GroupOption.OF_DURABLE_GROUPS.stream().map(GroupOption::key));
            GroupDefinition group =
                    StreamOptions.group(Map.of(), fields(each, keys))
                            .withPaused(each.path("paused").asBoolean(false));
            stream = stream.with(group);
            boolean counted = each.path("cursors").size() == stream.partitions();
            long unfinished = counted ? each.path("lag").asLong(0) : -1;
            groups.put(
                    group.group(),
                    new Group(
                            group,
                            stream.name(),
                            stream.name(),
                            unfinished,
                            isConfigured(each),
                            each.path("former-streams")
                                    .valueStream()
                                    .map(JsonNode::asString)
                                    .collect(Collectors.toSet()),
                            unfinished == 0 ? List.of() : List.of(group.group()),
                            !each.path("consumers").isEmpty()));
            for (JsonNode later : each.path("later-streams")) {
                laterNames.put(later.path("name").asString(), name(group.share(), later));
            }
        }
        streams.put(stream.name(), stream);
        views.put(stream.name(), view);
    }

    private static Map<String, Object> fields(JsonNode view, Stream<String> keys) {
        Map<String, Object> fields = new HashMap<>();
        keys.forEach(key -> {
            JsonNode value = view.at("/" + key.replace('.', '/'));
            if (value.isArray()) {
                fields.put(key, value.valueStream().map(JsonNode::asString).toList());
            } else if (value.isValueNode() && !value.isNull()) {
                fields.put(key, value.asString());
            }
        });
        return fields;
    }

    private void finishChanges(JsonNode all, AdminClient broker)
            throws AdminClient.Failed, StreamException, Outdated {
        Map<String, List<String>> reserved = new LinkedHashMap<>();
        for (JsonNode view : all) {
            if (view.hasNonNull("reserved-for")) {
                reserved.computeIfAbsent(
                                view.path("reserved-for").asString(), _ -> new ArrayList<>())
                        .add(view.path("name").asString());
            }
        }
        for (Map.Entry<String, List<String>> each : reserved.entrySet()) {
            String[] name = each.getKey().split("/", 3);
            JsonNode view = broker.get(GROUP, Map.of("share", name[1], "filter", name[2]));
            Group old = groups.remove(name(name[1], view));
            if (old == null || !each.getValue().contains(view.at("/change/stream").asString(""))) {
                throw new Outdated();
            }
            finishChange(old, view.path("change"), each.getValue());
        }
    }

    private static SubscriptionFilter name(String share, JsonNode withFilter) {
        return Objects.requireNonNull(
                SubscriptionFilter.parse(
                        "$share/" + share + "/" + withFilter.path("filter").asString("")));
    }

    /** Moves a group into the last of the streams that are reserved for it, as the broker will. */
    private void finishChange(Group old, JsonNode change, List<String> reserved)
            throws StreamException {
        GroupDefinition next =
                StreamOptions.group(
                                StreamOptions.describe(old.definition()),
                                fields(change, Stream.of("filter", DeclaredGroup.TYPE)))
                        .withoutUnusedAffinity()
                        .withPaused(old.definition().paused());
        String name = change.path("stream").asString();
        StreamDefinition left = Objects.requireNonNull(streams.get(old.reads()));
        // It gets the retention and the gate of the former stream when the change ends.
        Map<String, Object> fields = StreamFields.of(Objects.requireNonNull(streams.get(name)));
        JsonNode retention = view(old.reads()).path("retention");
        retention.forEachEntry((key, value) -> fields.put("retention." + key, value.asString("")));
        streams.keySet().removeAll(reserved);
        streams.put(name, StreamOptions.stream(Map.of(), fields).with(left.gate()).with(next));
        StreamDefinition rest = left.without(old.definition().group());
        streams.compute(rest.name(), (_, _) -> endsWithItsGroups(rest) ? null : rest);

        long unfinished = old.unfinished();
        Set<String> former = new HashSet<>(old.formerStreams());
        former.add(old.reads());
        List<SubscriptionFilter> names = new ArrayList<>(old.namesWithJobs());
        for (String later : reserved) {
            unfinished = unfinished < 0 || messages(later) < 0 ? -1 : unfinished + messages(later);
            former.add(later);
            if (messages(later) != 0) {
                names.add(laterNames.getOrDefault(later, next.group()));
            }
        }
        former.remove(name);
        groups.put(
                next.group(),
                new Group(
                        next,
                        name,
                        old.reads(),
                        unfinished,
                        false,
                        former,
                        names,
                        old.hasWorkers()));
    }

    /** Whether the broker has a stream of this name now, also one that a change will delete. */
    boolean has(String stream) {
        return views.containsKey(stream);
    }

    /** Whether the broker deletes a stream that has lost its last group. */
    boolean endsWithItsGroups(StreamDefinition stream) {
        JsonNode view = view(stream.name());
        boolean ofChange = view.has("retiring") || view.has("reserved-for");
        boolean ofJobs =
                stream.retention().untilAcknowledged()
                        && !stream.clientSubscriptions()
                        && !isConfigured(view);
        return stream.groups().isEmpty() && (ofChange || ofJobs);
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

    /**
     * The options to state when a group gets this name, because a rule for it has outlived an
     * earlier group or filter.
     */
    Map<String, String> overridingRule(DeclaredGroup wanted) {
        Map<String, String> left = admission(wanted.group());
        Map<String, String> options = defaultAdmission();
        options.putAll(wanted.ofRule());
        options.keySet().retainAll(left.keySet());
        options.entrySet().removeAll(left.entrySet());
        return options;
    }

    static Map<String, String> defaultAdmission() {
        Map<String, String> texts = new LinkedHashMap<>();
        for (GroupOption<?> option : GroupOption.in(GroupOption.Scope.ADMISSION)) {
            texts.put(option.key(), OptionSettings.json(GroupOptions.DEFAULTS, option).toString());
        }
        return texts;
    }
}
