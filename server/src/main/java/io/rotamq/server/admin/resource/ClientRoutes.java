package io.rotamq.server.admin.resource;

import io.netty.util.NetUtil;
import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Futures;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Refusals;
import io.rotamq.api.Route;
import io.rotamq.api.consent.Consent;
import io.rotamq.api.consent.Loss;
import io.rotamq.api.paging.Page;
import io.rotamq.api.paging.PageCollector;
import io.rotamq.api.paging.PageRequest;
import io.rotamq.core.admin.NodeAdmin;
import io.rotamq.core.admin.Outcome;
import io.rotamq.core.admin.SessionDetails;
import io.rotamq.core.admin.SessionStatus;
import io.rotamq.core.admin.ShardAdmin;
import io.rotamq.core.connection.client.Refusal;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.core.port.Identity;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.server.node.clock.SteadyClock;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Lists, disconnects and deletes the sessions of all nodes, and lists their refusals. */
public final class ClientRoutes implements ApiModule {
    private static final String CLIENT = "/api/v1/client";
    private static final int REFUSALS_PER_CLIENT = 10;
    private final NodeAdmin admin;
    private final SessionReader sessions;
    private final NodeQuery<Selection, NodePage> list;
    private final NodeQuery<String, Found> find;
    private final NodeQuery<String, Outcome> disconnect;
    private final NodeQuery<String, Outcome> delete;
    private final NodeQuery<Selection, Refused> refusals;

    record Selection(PageRequest page, String state) {}

    record NodePage(List<SessionStatus> items, long total, @Nullable String end) {}

    /** No session or one. */
    record Found(List<SessionDetails> sessions, List<Refusal> refusals) {}

    record Refused(List<Refusal> items) {}

    record RefusalList(
            List<ObjectNode> items,
            List<RepeatedRefusals.Problem> problems,
            List<String> unreachable) {}

    record Changed(String clientId, String node, List<String> unreachable) {}

    public ClientRoutes(NodeAdmin admin, Nodes nodes) {
        this.admin = admin;
        this.sessions = new SessionReader(admin);
        this.list = nodes.register("clients", Selection.class, NodePage.class, this::localPage);
        this.find =
                nodes.register(
                        "client",
                        String.class,
                        Found.class,
                        id ->
                                new Found(
                                        sessions.read(List.of(id), SessionDetails::of),
                                        sessions.refusals(id).stream()
                                                .limit(REFUSALS_PER_CLIENT)
                                                .toList()));
        this.refusals =
                nodes.register("refusals", Selection.class, Refused.class, this::localRefusals);
        this.disconnect =
                nodes.register(
                        "disconnect",
                        String.class,
                        Outcome.class,
                        id -> Futures.call(then -> shardOf(id).disconnect(id, then)));
        this.delete =
                nodes.register(
                        "delete-session",
                        String.class,
                        Outcome.class,
                        id -> Futures.call(then -> shardOf(id).deleteSession(id, then)));
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get("/api/v1/clients", this::list),
                Route.get("/api/v1/refusals", this::refusals),
                Route.get(CLIENT, request -> show(request.required("id"))),
                Route.delete(CLIENT, this::deleteSession),
                Route.post(
                        CLIENT + "/disconnect",
                        request -> change(disconnect, request.required("id"))));
    }

    @Override
    public String openApi() {
        return "/openapi/clients.yaml";
    }

    private Object deleteSession(ApiRequest request) throws ApiException, IOException {
        String id = request.required("id");
        return Consent.impliedBy(request).run(() -> undelivered(id), () -> change(delete, id));
    }

    private List<Loss> undelivered(String id) throws ApiException {
        ObjectNode session = show(id);
        long count = session.path("queued").asLong(0) + session.path("in-flight").asLong(0);
        return List.of(Loss.of(count, true, "undelivered message", ""));
    }

    private ShardAdmin shardOf(String clientId) {
        return admin.shard(admin.shardOf(clientId));
    }

    private Page list(ApiRequest request) throws ApiException {
        PageRequest paging = PageRequest.of(request);
        Answers<NodePage> answers =
                list.askAll(
                        new Selection(
                                paging,
                                request.choice(
                                        "state", "all", "connected", "offline", "rate-limited")));
        PageCollector<ObjectNode> page = new PageCollector<>(paging);
        answers.byNode()
                .forEach((node, part) -> {
                    page.endAt(part.end());
                    part.items()
                            .forEach(session -> page.add(session.clientId(), view(node, session)));
                });
        long total = answers.byNode().values().stream().mapToLong(NodePage::total).sum();
        return new Page(page.items(), total, page.nextCursor(), answers.unreachable());
    }

    /** Unless it searches or selects by state, the shards read only the sessions on the page. */
    private NodePage localPage(Selection selection) throws ApiException {
        PageCollector<String> page = new PageCollector<>(selection.page());
        if (selection.state().equals("all") && selection.page().search().isEmpty()) {
            admin.forEachClientId(id -> page.add(id, id));
        } else {
            List<String> candidates = new ArrayList<>();
            admin.forEachClientId(candidates::add);
            sessions.read(candidates, entry -> select(selection, entry))
                    .forEach(selected -> selected.ifPresent(id -> page.add(id, id)));
        }
        return new NodePage(
                sessions.read(page.items(), SessionStatus::of), page.total(), page.end());
    }

    private static Optional<String> select(Selection selection, SessionEntry entry) {
        boolean inState =
                switch (selection.state()) {
                    case "connected" -> entry.client() != null;
                    case "offline" -> entry.client() == null;
                    case "rate-limited" -> entry.isRateLimited();
                    default -> true;
                };
        Identity client = entry.session().identity();
        boolean found =
                matches(selection.page(), entry.clientId(), client.username())
                        || hasAddress(client.connection(), selection.page().search());
        return inState && found ? Optional.of(entry.clientId()) : Optional.empty();
    }

    /** Only the start of an address matches, or else a search for "7" would find most clients. */
    private static boolean hasAddress(ConnectionInfo connection, String search) {
        if (!search.contains(".") && !search.contains(":")) {
            return false;
        }
        byte[] literal = NetUtil.createByteArrayFromIpAddressString(search);
        return literal == null
                ? connection.remoteAddress().startsWith(search)
                        || connection.host().startsWith(search)
                : Arrays.equals(
                        literal, NetUtil.createByteArrayFromIpAddressString(connection.host()));
    }

    private static boolean matches(PageRequest page, @Nullable String... names) {
        return Stream.of(names).filter(Objects::nonNull).anyMatch(page::matches);
    }

    private RefusalList refusals(ApiRequest request) throws ApiException {
        PageRequest page = PageRequest.of(request);
        String operation =
                request.choice("operation", "all", "connect", "subscribe", "publish", "connection");
        PageRequest sample =
                new PageRequest(page.search(), "", Math.max(page.limit(), RepeatedRefusals.SAMPLE));
        Answers<Refused> answers = refusals.askAll(new Selection(sample, operation));
        List<Refusal> all =
                answers.byNode().values().stream().flatMap(each -> each.items().stream()).toList();
        return new RefusalList(
                newestFirst(answers, Refused::items).limit(page.limit()).toList(),
                RepeatedRefusals.among(all, SteadyClock.SYSTEM.wallMillis()),
                answers.unreachable());
    }

    private Refused localRefusals(Selection selection) throws ApiException {
        PageRequest page = selection.page();
        return new Refused(
                sessions.refusals(null).stream()
                        .filter(each ->
                                List.of("all", each.operation()).contains(selection.state()))
                        .filter(each ->
                                matches(page, each.clientId(), each.username(), each.address()))
                        .limit(page.limit())
                        .toList());
    }

    private static <A> Stream<ObjectNode> newestFirst(
            Answers<A> answers, Function<A, List<Refusal>> refusals) {
        List<Map.Entry<String, Refusal>> all = new ArrayList<>();
        answers.byNode()
                .forEach((node, answer) ->
                        refusals.apply(answer).forEach(each -> all.add(Map.entry(node, each))));
        all.sort(Map.Entry.comparingByValue(Comparator.comparingLong(Refusal::time).reversed()));
        return all.stream().map(each -> view(each.getKey(), each.getValue()));
    }

    private ObjectNode show(String id) throws ApiException {
        Answers<Found> answers = find.askAll(id);
        ObjectNode shown = null;
        for (var node : answers.byNode().entrySet()) {
            for (SessionDetails session : node.getValue().sessions()) {
                // During a migration two nodes may have it.
                if (shown == null || session.status().connected()) {
                    shown = view(node.getKey(), session);
                }
            }
        }
        if (shown == null) {
            throw Refusals.missing(Refusals.named("client", id), answers.unreachable());
        }
        Stream<ObjectNode> refused = newestFirst(answers, Found::refusals);
        return shown.putPOJO("refusals", refused.toList())
                .putPOJO("unreachable", answers.unreachable());
    }

    private static Changed change(NodeQuery<String, Outcome> operation, String id)
            throws ApiException {
        String subject = Refusals.named("client", id);
        Answers<Outcome> answers = operation.askAll(id);
        Map.Entry<String, Outcome> owner =
                answers.byNode().entrySet().stream()
                        .filter(node -> node.getValue() != Outcome.NOT_FOUND)
                        .min(Comparator.comparing(node -> node.getValue() != Outcome.DONE))
                        .orElseThrow(() -> Refusals.missing(subject, answers.unreachable()));
        Refusals.check(owner.getValue(), subject);
        return new Changed(id, owner.getKey(), answers.unreachable());
    }

    private static ObjectNode view(String node, SessionStatus session) {
        return ApiJson.MAPPER.<ObjectNode>valueToTree(session).put("node", node);
    }

    private static ObjectNode view(String node, SessionDetails session) {
        ObjectNode view =
                view(node, session.status()).putPOJO("subscriptions", session.subscriptions());
        view.setAll(ApiJson.MAPPER.<ObjectNode>valueToTree(session.activity()));
        return view;
    }

    private static ObjectNode view(String node, Refusal refusal) {
        return ApiJson.MAPPER
                .<ObjectNode>valueToTree(refusal)
                .put("time", Instant.ofEpochMilli(refusal.time()).toString())
                .put("remedy", Remedies.of(refusal))
                .put("node", node);
    }
}
