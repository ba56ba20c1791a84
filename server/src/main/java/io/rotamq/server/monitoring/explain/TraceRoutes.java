package io.rotamq.server.monitoring.explain;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Role;
import io.rotamq.api.Route;
import io.rotamq.core.admin.trace.Trace;
import io.rotamq.core.admin.trace.TraceEvent;
import io.rotamq.core.admin.trace.Tracer;
import io.rotamq.formats.text.Tokens;
import io.rotamq.server.monitoring.explain.NodeTraces.Read;
import io.rotamq.server.monitoring.explain.NodeTraces.Reply;
import io.rotamq.server.monitoring.explain.NodeTraces.Returns;
import io.rotamq.server.monitoring.explain.NodeTraces.ReturnsQuery;
import io.rotamq.server.monitoring.explain.NodeTraces.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code /api/v1/traces}. Each node records its own events, and any node serves the whole trace.
 */
public final class TraceRoutes implements ApiModule {
    private static final String PATH = "/api/v1/traces";

    private final NodeQuery<Trace.Spec, Reply> start;
    private final NodeQuery<Boolean, Reply> list;
    private final NodeQuery<Read, Reply> read;
    private final NodeQuery<ReturnsQuery, Returns> returns;
    private final NodeQuery<String, Reply> stop;
    private final NodeQuery<String, Reply> delete;

    public TraceRoutes(Tracer tracer, Nodes nodes) {
        NodeTraces local = new NodeTraces(tracer, nodes.local());
        start = nodes.register("trace.start", Trace.Spec.class, Reply.class, local::start);
        list = nodes.register("trace.list", Boolean.class, Reply.class, _ -> local.list());
        read = nodes.register("trace.read", Read.class, Reply.class, local::read);
        returns =
                nodes.register("trace.returns", ReturnsQuery.class, Returns.class, local::returns);
        stop = nodes.register("trace.stop", String.class, Reply.class, local::stop);
        delete = nodes.register("trace.delete", String.class, Reply.class, local::delete);
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.post(PATH, this::start),
                Route.get(PATH, _ -> list()),
                Route.get(PATH + "/{id}", this::read),
                Route.post(PATH + "/{id}/stop", request -> apply(stop, request.path("id"))),
                Route.delete(PATH + "/{id}", request -> apply(delete, request.path("id"))));
    }

    @Override
    public String openApi() {
        return "/openapi/traces.yaml";
    }

    private Object start(ApiRequest request) throws ApiException, IOException {
        Trace.Spec spec = TraceRequest.parse(request);
        Answers<Reply> answers = start.askAll(spec);
        if (answers.byNode().containsValue(Reply.NONE)) {
            delete.askAll(spec.id());
            throw ApiException.conflict(Tracer.MAX_TRACES + " traces are running; stop one first");
        }
        return view(spec.id(), answers);
    }

    private Object list() throws ApiException {
        Answers<Reply> answers = list.askAll(true);
        List<ObjectNode> items = new ArrayList<>();
        for (Trace.Spec spec :
                statuses(answers).stream()
                        .map(Status::spec)
                        .distinct()
                        .sorted(Comparator.comparingLong(Trace.Spec::started).reversed())
                        .toList()) {
            items.add(view(spec.id(), answers));
        }
        return Map.of("items", items, "unreachable", answers.unreachable());
    }

    private Object read(ApiRequest request) throws ApiException {
        String id = request.path("id");
        Read query =
                new Read(
                        id,
                        Timeline.parseCursor(request.query("cursor").orElse("")),
                        request.number("limit", 500, 1, 1_000));
        Answers<Reply> answers = read.askAll(query);
        ObjectNode view = view(id, answers);
        if (view.path("payloads").asBoolean()) {
            request.require(Role.ADMIN);
        }
        if (!view.has("ended-by")
                && statuses(answers).stream().anyMatch(each -> each.end() != null)) {
            stop.askAll(id); // without that node's events the rest would mislead
        }
        Timeline timeline = new Timeline(query, answers.byNode());
        List<Trace.GroupMessage> shared = timeline.sharedMessages();
        if (!shared.isEmpty()) {
            timeline.labelRedispatches(returns.askAll(new ReturnsQuery(id, shared)).byNode());
        }
        view.putArray("events").addAll(timeline.events());
        return view.put("next-cursor", timeline.cursor()).put("more", timeline.hasMore());
    }

    private static Object apply(NodeQuery<String, Reply> action, String id) throws ApiException {
        return view(id, action.askAll(id));
    }

    private static List<Status> statuses(Answers<Reply> answers) {
        return answers.byNode().values().stream()
                .flatMap(reply -> reply.traces().stream())
                .toList();
    }

    /** A node that missed the start, or has restarted since, counts as unreachable. */
    private static ObjectNode view(String id, Answers<Reply> answers) throws ApiException {
        List<Status> parts = new ArrayList<>();
        List<String> missing = new ArrayList<>(answers.unreachable());
        answers.byNode()
                .forEach((node, reply) ->
                        reply.traces().stream()
                                .filter(each -> each.spec().id().equals(id))
                                .findFirst()
                                .ifPresentOrElse(parts::add, () -> missing.add(node)));
        if (parts.isEmpty()) {
            throw ApiException.notFound("there is no trace " + Tokens.abbreviate(id));
        }
        ObjectNode json = Views.object(parts.getFirst().spec());
        json.setAll((ObjectNode) json.remove("scope"));
        List<Trace.End> ends = parts.stream().map(Status::end).filter(Objects::nonNull).toList();
        if (ends.size() < parts.size()) {
            json.put("state", "running");
        } else {
            json.put("state", "ended").put("ended-by", TraceEvent.label(Collections.min(ends)));
        }
        json.put("recorded", parts.stream().mapToInt(Status::recorded).sum());
        missing.forEach(json.putArray("unreachable")::add);
        return json;
    }
}
