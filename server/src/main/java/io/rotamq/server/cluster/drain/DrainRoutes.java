package io.rotamq.server.cluster.drain;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Route;
import io.rotamq.formats.text.Tokens;
import io.rotamq.server.admin.resource.OverviewRoutes;
import io.rotamq.server.admin.resource.OverviewRoutes.NodeStatus;
import io.rotamq.server.monitoring.status.DrainStatus;
import io.rotamq.server.monitoring.status.Membership;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Starts and cancels the drain of any node of the cluster. */
public final class DrainRoutes implements ApiModule {
    private static final String PATH = Route.API + "/cluster/nodes/{node}/drain";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final NodeDrain drain;
    private final String local;
    private final boolean clustered;
    private final OverviewRoutes overview;
    private final NodeQuery<DrainOrder, DrainStatus> orders;

    public DrainRoutes(
            NodeDrain drain, Nodes nodes, @Nullable Membership cluster, OverviewRoutes overview) {
        this.drain = drain;
        this.local = nodes.local();
        this.clustered = cluster != null;
        this.overview = overview;
        this.orders = nodes.register("drain", DrainOrder.class, DrainStatus.class, drain::apply);
        if (cluster != null) {
            drain.checkBy(() -> RestartCheck.of(cluster, health(overview.statuses())));
        }
    }

    private static Map<String, String> health(Answers<NodeStatus> nodes) {
        return nodes.byNode().values().stream()
                .collect(Collectors.toMap(NodeStatus::node, NodeStatus::health));
    }

    @Override
    public List<Route> routes() {
        return List.of(Route.post(PATH, this::start), Route.delete(PATH, this::cancel));
    }

    @Override
    public String openApi() {
        return "/openapi/drain.yaml";
    }

    @Override
    public void close() {
        drain.close();
    }

    private ObjectNode start(ApiRequest request) throws ApiException, IOException {
        String node = request.path("node");
        Map<String, String> fields = request.fields("rate", "delay", "job-timeout");
        DrainOrder order =
                DrainOrder.parse(
                        fields.getOrDefault("rate", ""),
                        fields.getOrDefault("delay", ""),
                        fields.getOrDefault("job-timeout", ""));
        Answers<NodeStatus> nodes = overview.statuses();
        DrainStatus before = statusOf(node, nodes);
        if (before.draining()) {
            return send(node, order);
        }
        if (!hasOtherReadyNode(node, nodes)) {
            throw lastReadyNode(node);
        }
        ObjectNode started = send(node, order);
        // Of two drains that were asked for at the same moment, at least one sees the other now.
        if (!hasOtherReadyNode(node, overview.statuses())) {
            send(node, DrainOrder.CANCEL);
            throw lastReadyNode(node);
        }
        return started;
    }

    private ObjectNode cancel(ApiRequest request) throws ApiException {
        String node = request.path("node");
        boolean wasDraining = statusOf(node, overview.statuses()).draining();
        return send(node, DrainOrder.CANCEL).put("cancelled", wasDraining);
    }

    /** Refuses a node that cannot take an order. */
    private DrainStatus statusOf(String node, Answers<NodeStatus> nodes) throws ApiException {
        if (!clustered) {
            throw ApiException.conflict(
                    "this broker is standalone, so its clients have no other node to go to");
        }
        NodeStatus status = nodes.byNode().get(node);
        if (nodes.unreachable().contains(node)) {
            throw ApiException.unavailable("node " + node + " does not reply");
        }
        if (status == null) {
            throw ApiException.notFound(
                    "no node \"%s\" is running: the nodes are %s"
                            .formatted(
                                    Tokens.abbreviate(node),
                                    String.join(", ", nodes.byNode().keySet())));
        }
        return status.drain();
    }

    private static boolean hasOtherReadyNode(String node, Answers<NodeStatus> nodes) {
        return nodes.byNode().values().stream()
                .filter(other -> !other.node().equals(node))
                .map(NodeStatus::health)
                .anyMatch(health -> health.equals("ready") || health.startsWith("degraded"));
    }

    private static ApiException lastReadyNode(String node) {
        return ApiException.conflict(
                "no other node is ready, so the clients of %s would have nowhere to go"
                        .formatted(node));
    }

    private ObjectNode send(String node, DrainOrder order) throws ApiException {
        DrainStatus status =
                node.equals(local) ? drain.apply(order) : orders.ask(node, order, TIMEOUT);
        if (status == null) {
            throw ApiException.unavailable(
                    "node " + node + " did not reply; the change may still take effect");
        }
        ObjectNode view = ApiJson.MAPPER.valueToTree(status);
        return view.put("node", node);
    }
}
