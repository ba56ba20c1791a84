package io.rotamq.server.cluster.rebalance;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Route;
import io.rotamq.server.admin.resource.OverviewRoutes;
import io.rotamq.server.admin.resource.OverviewRoutes.NodeStatus;
import io.rotamq.server.cluster.drain.DisconnectPace;
import io.rotamq.server.cluster.rebalance.ClientDistribution.Load;
import io.rotamq.server.monitoring.status.RebalanceStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * Starts, shows and cancels a rebalance. The asked node only makes the plan; each node then does
 * its part by itself, so any node can report on it.
 */
public final class RebalanceRoutes implements ApiModule {
    private static final String PATH = Route.API + "/cluster/rebalance";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final NodeRebalance rebalance;
    private final String local;
    private final boolean clustered;
    private final OverviewRoutes overview;
    private final Supplier<List<String>> down;
    private final NodeQuery<RebalanceOrder, RebalanceStatus> orders;

    public RebalanceRoutes(
            NodeRebalance rebalance,
            Nodes nodes,
            boolean clustered,
            OverviewRoutes overview,
            Supplier<List<String>> down) {
        this.rebalance = rebalance;
        this.local = nodes.local();
        this.clustered = clustered;
        this.overview = overview;
        this.down = down;
        this.orders =
                nodes.register(
                        "rebalance", RebalanceOrder.class, RebalanceStatus.class, rebalance::apply);
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(PATH, _ -> distribution().view()),
                Route.post(PATH, this::start),
                Route.delete(PATH, _ -> cancel()));
    }

    @Override
    public String openApi() {
        return "/openapi/rebalance.yaml";
    }

    @Override
    public void close() {
        rebalance.close();
    }

    private ObjectNode start(ApiRequest request) throws ApiException, IOException {
        String rate = request.fields("rate").getOrDefault("rate", "").strip();
        double perSecond = DisconnectPace.perSecond(rate);
        if (!clustered) {
            throw ApiException.conflict(
                    "this broker is standalone, so its clients have no other node to go to");
        }
        ClientDistribution distribution = distribution();
        if (distribution.isRunning()) {
            return send(
                    rate.isEmpty() ? Map.of() : distribution.changeRate(rate, perSecond),
                    "running");
        }
        if (distribution.takingPart().size() < 2) {
            throw tooFewNodes(distribution);
        }
        if (distribution.isEven()) {
            return answer(distribution, "even");
        }
        String shown = rate.isEmpty() ? DisconnectPace.DEFAULT_RATE : rate;
        return send(distribution.plan(shown, perSecond), "started");
    }

    private static ApiException tooFewNodes(ClientDistribution distribution) {
        return ApiException.conflict(
                "a rebalance needs two ready nodes"
                        + distribution.nodes().stream()
                                .filter(each -> each.leftOut() != null)
                                .map(each -> "; " + each.node() + " " + each.leftOut())
                                .collect(Collectors.joining()));
    }

    private ObjectNode cancel() throws ApiException {
        ClientDistribution distribution = distribution();
        return distribution.isRunning()
                ? send(distribution.cancel(), "cancelled")
                : answer(distribution, "not-running");
    }

    private ObjectNode send(Map<String, RebalanceOrder> byNode, String outcome)
            throws ApiException {
        List<String> silent = new ArrayList<>();
        for (Map.Entry<String, RebalanceOrder> each : byNode.entrySet()) {
            if (each.getKey().equals(local)) {
                rebalance.apply(each.getValue());
            } else if (orders.ask(each.getKey(), each.getValue(), TIMEOUT) == null) {
                silent.add(each.getKey());
            }
        }
        if (!silent.isEmpty()) {
            throw ApiException.unavailable(
                    "no reply from %s; the change applies to the other nodes, and perhaps there too"
                            .formatted(String.join(", ", silent)));
        }
        return answer(distribution(), outcome);
    }

    private static ObjectNode answer(ClientDistribution distribution, String outcome) {
        ObjectNode view = ApiJson.MAPPER.valueToTree(distribution.view());
        return view.put("outcome", outcome);
    }

    private ClientDistribution distribution() throws ApiException {
        Answers<NodeStatus> answers = overview.statuses();
        Map<String, Load> loads = new TreeMap<>();
        Stream.concat(answers.unreachable().stream(), down.get().stream())
                .map(node -> new Load(node, null, "does not reply", RebalanceStatus.NONE))
                .forEach(each -> loads.put(each.node(), each));
        answers.byNode().forEach((node, status) -> loads.put(node, load(status)));
        return new ClientDistribution(List.copyOf(loads.values()));
    }

    /** Load balancers send clients to a degraded node too. */
    private static Load load(NodeStatus status) {
        String leftOut =
                switch (status.health().split(":", 2)[0]) {
                    case "ready", "degraded" -> null;
                    case "draining" -> "is draining";
                    default -> "is not ready";
                };
        return new Load(status.node(), status.connections(), leftOut, status.rebalance());
    }
}
