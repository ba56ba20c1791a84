package io.rotamq.server.monitoring.explain;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Route;
import io.rotamq.core.Node;
import io.rotamq.core.publish.TopicPermissions;
import io.rotamq.core.stream.delay.DelayedTopic;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** {@code GET /api/v1/explain}. */
public final class ExplainRoutes implements ApiModule {
    private final String local;
    private final int maximumQos;
    private final NodeQuery<ExplainQuery, NodeExplanation> explain;

    public ExplainRoutes(Node node, Nodes nodes) {
        this.local = nodes.local();
        this.maximumQos = node.shard(0).explainer().maximumQos();
        this.explain =
                nodes.register(
                        "explain",
                        ExplainQuery.class,
                        NodeExplanation.class,
                        new NodeExplainer(node)::explain);
    }

    @Override
    public List<Route> routes() {
        return List.of(Route.get("/api/v1/explain", this::explain));
    }

    @Override
    public String openApi() {
        return "/openapi/explain.yaml";
    }

    private Object explain(ApiRequest request) throws ApiException {
        ExplainQuery query = ExplainQuery.of(request, maximumQos);
        TopicName topic = TopicName.of(query.topic());
        if (!DelayedTopic.isDelayed(topic)) {
            return explain(query);
        }
        // Without a publisher, since the ACL judges the target.
        ObjectNode stored = explain(query.with(query.topic(), null));
        DelayedTopic delayed = TopicPermissions.delayable(topic);
        return delayed == null || DelayedExplanation.isRefusal(stored)
                ? stored
                : DelayedExplanation.of(
                        delayed,
                        stored,
                        explain(query.with(delayed.target().toString(), query.publisher())));
    }

    private ObjectNode explain(ExplainQuery query) throws ApiException {
        return new ExplanationView(query, explain.askAll(query), local).json();
    }
}
