package io.rotamq.bridge;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Futures;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Route;
import io.rotamq.api.deadletter.DeadLetterService;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The admin API of bridges. Any node answers for the one that runs a bridge. */
public final class BridgeRoutes implements ApiModule {

    static final String ONE = "/api/v1/bridges/{name}";

    private static final Duration PAUSE_TIMEOUT = Duration.ofSeconds(8);

    private final Bridges bridges;
    private final Nodes nodes;
    private final BridgeLetters letters;
    private final NodeQuery<Boolean, NodeBridges> list;
    private final NodeQuery<Pause, Boolean> pause;
    private final NodeQuery<Skip, Skipped> skip;

    record NodeBridges(Set<String> configured, List<BridgeStatus> bridges) {}

    record Pause(String name, boolean paused) {}

    /** A null topic stands for any. */
    record Skip(String name, @Nullable String topic) {}

    /** Null from a node that has no such message. */
    record Skipped(BridgeStatus.@Nullable Blocking skipped) {}

    record Listing(List<ObjectNode> items, List<String> unreachable) {}

    public BridgeRoutes(Bridges bridges, Nodes nodes, DeadLetterService deadLetters) {
        this.bridges = bridges;
        this.nodes = nodes;
        this.letters = new BridgeLetters(bridges, nodes, deadLetters);
        this.list = nodes.register("bridges", Boolean.class, NodeBridges.class, this::listHere);
        this.pause = nodes.register("pause-bridge", Pause.class, Boolean.class, this::pauseHere);
        this.skip =
                nodes.register("skip-bridge-message", Skip.class, Skipped.class, this::skipHere);
        bridges.askOthersBy(this::configuredAnywhere);
    }

    @Override
    public List<Route> routes() {
        List<Route> routes =
                new ArrayList<>(
                        List.of(
                                Route.get("/api/v1/bridges", _ -> listing()),
                                Route.get(ONE, request -> show(request.path("name"))),
                                Route.post(ONE + "/pause", request -> pause(request, true)),
                                Route.post(ONE + "/resume", request -> pause(request, false)),
                                Route.post(ONE + "/skip", this::skip)));
        routes.addAll(letters.routes());
        return routes;
    }

    @Override
    public String openApi() {
        return "/openapi/bridges.yaml";
    }

    private Listing listing() throws ApiException {
        Answers<NodeBridges> answers = list.askAll(true);
        Map<String, BridgeStatus> byName =
                answers.byNode().values().stream()
                        .flatMap(each -> each.bridges().stream())
                        .collect(
                                Collectors.toMap(
                                        BridgeStatus::name,
                                        each -> each,
                                        BinaryOperator.minBy(
                                                Comparator.comparing(BridgeStatus::state)),
                                        TreeMap::new));
        List<ObjectNode> items = new ArrayList<>();
        DeadLetterService.Counts waiting = byName.isEmpty() ? null : letters.counts();
        for (BridgeStatus each : byName.values()) {
            ObjectNode view = ApiJson.MAPPER.valueToTree(each);
            items.add(
                    view.put(
                            "dead-letters",
                            waiting == null ? 0 : waiting.of(BridgeLetters.owner(each.name()))));
        }
        return new Listing(items, answers.unreachable());
    }

    private ObjectNode show(String name) throws ApiException {
        return listing().items().stream()
                .filter(each -> each.path("name").asString("").equals(name))
                .findFirst()
                .orElseThrow(() ->
                        ApiException.notFound("there is no bridge named %.100s".formatted(name)));
    }

    private NodeBridges listHere(boolean withStatus) throws ApiException {
        return new NodeBridges(
                bridges.configured(), withStatus ? bridges.statuses(nodes.local()) : List.of());
    }

    private Optional<Set<String>> configuredAnywhere() {
        try {
            Answers<NodeBridges> answers = list.askAll(false);
            return Optional.of(
                            answers.byNode().values().stream()
                                    .flatMap(each -> each.configured().stream())
                                    .collect(Collectors.toSet()))
                    .filter(_ -> answers.unreachable().isEmpty());
        } catch (ApiException e) {
            return Optional.empty();
        }
    }

    private ObjectNode pause(ApiRequest request, boolean paused) throws ApiException {
        String name = request.path("name");
        if (!pause.askAll(new Pause(name, paused), PAUSE_TIMEOUT).byNode().containsValue(true)) {
            throw ApiException.unavailable(
                    "bridge %s is %s, or its node cannot store the change; try again"
                            .formatted(name, show(name).path("state").asString("")));
        }
        return show(name);
    }

    private Skipped skip(ApiRequest request) throws ApiException, IOException {
        String name = request.path("name");
        String topic = request.fields("topic").get("topic");
        String node = show(name).path("node").asString("");
        Answers<Skipped> answers = skip.askAll(new Skip(name, topic), PAUSE_TIMEOUT);
        for (Skipped each : answers.byNode().values()) {
            if (each.skipped() != null) {
                return each;
            }
        }
        if (answers.unreachable().contains(node)) {
            throw ApiException.unavailable(
                    "node %s, which runs bridge %s, has not answered".formatted(node, name));
        }
        throw ApiException.conflict(
                "no message%s holds up bridge %s"
                        .formatted(topic == null ? "" : " on %.200s".formatted(topic), name));
    }

    private Skipped skipHere(Skip request) throws ApiException {
        return Futures.await(
                bridges.with(
                        request.name(),
                        bridge -> {
                            Forwarder running = bridge.forwarder();
                            return running == null
                                    ? CompletableFuture.completedFuture(new Skipped(null))
                                    : running.skip(request.topic())
                                            .thenApply(
                                                    message -> new Skipped(message.orElse(null)));
                        },
                        () -> new Skipped(null)));
    }

    /** Whether this node runs the bridge, and has stored the change. */
    private boolean pauseHere(Pause request) throws ApiException {
        return Futures.await(
                bridges.with(
                        request.name(),
                        bridge -> {
                            Forwarder running = bridge.forwarder();
                            return running == null
                                    ? CompletableFuture.completedFuture(false)
                                    : running.pause(request.paused());
                        },
                        () -> false));
    }
}
