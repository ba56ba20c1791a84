package io.rotamq.server.group;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Refusals;
import io.rotamq.api.Route;
import io.rotamq.api.deadletter.DeadLetterRequests;
import io.rotamq.api.paging.PageCollector;
import io.rotamq.api.paging.PageRequest;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.share.GroupSnapshot.MemberSnapshot;
import io.rotamq.core.stream.conversion.ImportProgress;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.server.clock.SteadyClock;
import io.rotamq.server.jobs.JobRequests;
import io.rotamq.server.stream.StreamViews;
import io.rotamq.server.stream.conversion.GroupConversion;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The routes that show and change groups of either kind, across the cluster. */
public final class GroupRoutes implements ApiModule {
    private static final String GROUP = "/api/v1/group";
    private static final String JOBS = GROUP + "/jobs";
    private static final String DEAD_LETTERS = GROUP + "/dead-letters";
    private static final Duration PURGE_TIMEOUT = Duration.ofSeconds(20);

    private final GroupDirectory groups;
    private final WorkerCommand worker;
    private final GroupChanges changes;
    private final LocalGroups local;
    private final NodeQuery<LocalGroups.Selection, JsonNode> describe;
    private final NodeQuery<Boolean, JsonNode> backlogs;
    private final NodeQuery<GroupName, Long> purge;

    record Purged(long purged, List<String> unreachable) {}

    /** Handles a request for one existing group. */
    @FunctionalInterface
    private interface Action {
        Object answer(GroupName name, ApiRequest request)
                throws ApiException, StreamException, IOException;
    }

    /** The same in another package. */
    @FunctionalInterface
    private interface Delegate {
        Object answer(ApiRequest request, SubscriptionFilter group)
                throws ApiException, StreamException, IOException;
    }

    public GroupRoutes(GroupDirectory groups, Nodes nodes, WorkerCommand worker) {
        this.groups = groups;
        this.worker = worker;
        this.changes = new GroupChanges(groups);
        this.local = new LocalGroups(groups, nodes.local());
        this.describe =
                nodes.register(
                        "groups", LocalGroups.Selection.class, JsonNode.class, local::describe);
        this.backlogs =
                nodes.register("backlogs", Boolean.class, JsonNode.class, _ -> local.backlogs());
        this.purge = nodes.register("purge", GroupName.class, Long.class, local::purge);
    }

    @Override
    public List<Route> routes() {
        DeadLetterRequests letters = new DeadLetterRequests(groups.streams().deadLetters());
        JobRequests jobs = new JobRequests(groups.node().streams(), groups.streams());
        return List.of(
                Route.get("/groups", new GroupsHandler(local)).exposedTo(Route.Exposure.ANYONE),
                Route.get(
                        "/api/v1/groups",
                        request -> new GroupList(groups, report(), backlogs).page(request)),
                on("GET", GROUP, this::show),
                on("PATCH", GROUP, (name, request) -> set(name, request, request.flatBody())),
                on("POST", GROUP + "/pause", (name, request) -> pause(name, request, true)),
                on("POST", GROUP + "/resume", (name, request) -> pause(name, request, false)),
                on("POST", GROUP + "/seek", this::seek),
                on("POST", GROUP + "/make-durable", this::makeDurable),
                on("DELETE", GROUP + "/backlog", (name, _) -> purgePlain(name)),
                of("GET", JOBS, jobs::list),
                of("GET", GROUP + "/job", jobs::show),
                of("POST", JOBS + "/retry", jobs::retry),
                of("POST", JOBS + "/skip", jobs::skip),
                of("GET", DEAD_LETTERS, letters::list),
                of("GET", DEAD_LETTERS + "/errors", letters::errors),
                of("POST", DEAD_LETTERS + "/redrive", letters::redrive),
                of("POST", DEAD_LETTERS + "/discard", letters::discard),
                on("POST", DEAD_LETTERS + "/store", this::storeDeadLetters));
    }

    @Override
    public String openApi() {
        return "/openapi/groups.yaml";
    }

    private Route on(String method, String path, Action action) {
        return Route.of(
                method,
                path,
                request -> {
                    try {
                        return action.answer(groups.resolve(request), request);
                    } catch (StreamException e) {
                        throw Refusals.of(e);
                    }
                });
    }

    private Route of(String method, String path, Delegate delegate) {
        return on(method, path, (name, request) -> delegate.answer(request, name.subscription()));
    }

    private GroupReport report() {
        return GroupReport.ofAllNodes(local, describe::askAll);
    }

    private ObjectNode show(GroupName name, ApiRequest request) throws ApiException {
        PageRequest paging = PageRequest.of(request);
        PageCollector<MemberSnapshot> page = new PageCollector<>(paging);
        groups.snapshot(name).members().stream()
                .filter(member -> paging.matches(member.clientId()))
                .forEach(member -> page.add(member.clientId(), member));
        GroupReport report = report();
        return report.details(name, page.items())
                .put("command", worker.of(name))
                .put("total", page.total())
                .put("next-cursor", page.nextCursor())
                .putPOJO("unreachable", report.unreachable());
    }

    private ObjectNode set(GroupName name, ApiRequest request, Map<String, String> options)
            throws ApiException {
        List<String> warnings = changes.set(name, options);
        return show(groups.current(name), request).putPOJO("warnings", warnings);
    }

    private ObjectNode pause(GroupName name, ApiRequest request, boolean paused)
            throws ApiException, IOException {
        request.fields();
        changes.pause(name, paused);
        return show(name, request);
    }

    private ObjectNode seek(GroupName name, ApiRequest request)
            throws ApiException, StreamException, IOException {
        Map<String, String> body = request.fields("to", "partition");
        String text = body.getOrDefault("to", "");
        // An age becomes a time here, so that the answer can name it.
        Position to =
                Position.absolute(
                        Position.parse(text)
                                .orElseThrow(
                                        () -> ApiRequest.invalid("to", text, Position.ALLOWED)),
                        SteadyClock.SYSTEM.wallMillis());
        Integer partition = partition(body.get("partition"));
        boolean skipsAll = to.equals(Position.LATEST) && partition == null;
        GroupDirectory.Durable durable = groups.durable().get(name);
        if (durable != null) {
            groups.streams().seek(durable.stream().name(), name.subscription(), partition, to);
        } else if (!skipsAll) {
            throw ApiException.conflict(
                    name
                            + " is a plain group, which has no partitions and keeps no history, so"
                            + " it can only seek to latest. To replay in future, run rotamq groups"
                            + " make-durable "
                            + name.argument());
        }
        Purged purged = skipsAll ? purge(name) : new Purged(0, List.of());
        ObjectNode view = show(name, request).put("to", to.toString());
        return purged.unreachable().isEmpty()
                ? view
                : view.putPOJO("unreachable", purged.unreachable());
    }

    private static @Nullable Integer partition(@Nullable String text) throws ApiException {
        if (text != null && !text.strip().matches("[0-9]{1,9}")) {
            throw ApiRequest.invalid("partition", text, "a whole number from 0");
        }
        return text == null ? null : Integer.valueOf(text.strip());
    }

    private Object makeDurable(GroupName name, ApiRequest request)
            throws ApiException, StreamException, IOException {
        Map<?, ?> options =
                request.hasBody()
                        ? ApiJson.MAPPER.treeToValue(request.body(), Map.class)
                        : Map.of();
        GroupConversion.Outcome outcome =
                groups.streams().makeDurable(name.subscription(), options);
        Map<String, Object> view = StreamViews.of(outcome);
        view.put("retries", RetryText.of(outcome.subscription().options(), true));
        ImportProgress progress = groups.streams().importProgress(name.subscription());
        if (!progress.isDone()) {
            view.put("moving", GroupProblems.describe(progress));
        }
        return view;
    }

    /**
     * A durable group's topic gets its stream when it is set. A plain group's members can give a
     * job up only by a negative PUBACK, so that leads to the topic too, unless the operator chose
     * otherwise.
     */
    private ObjectNode storeDeadLetters(GroupName name, ApiRequest request)
            throws ApiException, StreamException, IOException {
        request.fields();
        GroupDirectory.Durable durable = groups.durable().get(name);
        RetryPolicy retry =
                durable == null ? groups.settings(name).retry() : durable.subscription().retry();
        TopicName topic =
                Objects.requireNonNullElseGet(
                        retry.deadLetterTopic(),
                        () -> TopicName.of("dead-letters/" + name.share()));
        if (durable == null && name.subscription().filter().matches(topic)) {
            throw ApiException.conflict(
                    "the dead-letter topic "
                            + topic
                            + " is among the topics of "
                            + name
                            + "; set another dead-letter-topic first");
        }
        Map<String, String> options = new LinkedHashMap<>();
        if (retry.deadLetterTopic() == null) {
            options.put("dead-letter-topic", topic.toString());
        }
        if (durable == null) {
            groups.streams().deadLetters().keep(name.share(), topic);
            if (!groups.sharing().rules().setsOnReject(name.share(), name.filter())) {
                // In the same rule, so that on-reject cannot outlast its topic.
                options.put("dead-letter-topic", topic.toString());
                options.put("on-reject", "dead_letter");
            }
        }
        return options.isEmpty() ? show(name, request) : set(name, request, options);
    }

    /** A durable group has a backlog only from the time when it was plain. */
    private Purged purgePlain(GroupName name) throws ApiException {
        Purged purged = purge(name);
        if (purged.purged() == 0 && groups.durable().containsKey(name)) {
            throw ApiException.conflict(
                    name
                            + " is durable; skip its backlog with rotamq groups seek "
                            + name.argument()
                            + " latest");
        }
        return purged;
    }

    private Purged purge(GroupName name) throws ApiException {
        Answers<Long> answers = purge.askAll(name, PURGE_TIMEOUT);
        return new Purged(
                answers.byNode().values().stream().mapToLong(count -> Math.max(0, count)).sum(),
                answers.unreachable());
    }
}
