package io.rotamq.server.monitoring.loss;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Route;
import io.rotamq.core.Node;
import java.util.List;

/** Dismisses the losses that the overview shows, on all nodes. */
public final class LossRoutes implements ApiModule {
    private final Node node;
    private final NodeQuery<Long, NodeLosses> dismiss;

    record NodeLosses(List<LossView> losses) {}

    record Dismissed(List<LossView> dismissed, List<String> unreachable) {}

    public LossRoutes(Node node, Nodes nodes) {
        this.node = node;
        this.dismiss =
                nodes.register("dismiss-losses", Long.class, NodeLosses.class, this::dismissHere);
    }

    @Override
    public List<Route> routes() {
        return List.of(Route.delete("/api/v1/losses", this::dismissEverywhere));
    }

    @Override
    public String openApi() {
        return "/openapi/losses.yaml";
    }

    private Dismissed dismissEverywhere(ApiRequest request) throws ApiException {
        Answers<NodeLosses> answers = dismiss.askAll(age(request));
        return new Dismissed(
                LossView.total(
                        answers.byNode().values().stream().flatMap(each -> each.losses.stream())),
                answers.unreachable());
    }

    /** Nodes are told an age, since their clocks may differ. */
    private static long age(ApiRequest request) throws ApiException {
        String until = request.query("until").orElse(null);
        if (until == null) {
            return 0;
        }
        if (!until.matches("[0-9]{1,18}")) {
            throw ApiRequest.invalid("until", until, "milliseconds since 1970");
        }
        return Math.max(0, System.currentTimeMillis() - Long.parseLong(until));
    }

    private NodeLosses dismissHere(long age) {
        return new NodeLosses(
                LossView.of(node.losses().stream().flatMap(shard -> shard.dismiss(age).stream())));
    }
}
