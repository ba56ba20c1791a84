package io.rotamq.server.admin.resource;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Futures;
import io.rotamq.api.MessageViews;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Refusals;
import io.rotamq.api.Route;
import io.rotamq.api.paging.Page;
import io.rotamq.api.paging.PageCollector;
import io.rotamq.api.paging.PageRequest;
import io.rotamq.core.admin.NodeAdmin;
import io.rotamq.core.admin.ShardAdmin;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Lists, shows and deletes retained messages. They are replicated, so this node's copy answers. */
public final class RetainedRoutes implements ApiModule {
    private static final String MESSAGE = "/api/v1/retained/message";
    private static final int PREVIEW_LENGTH = 120;
    private final NodeAdmin admin;

    /** The question and its answer each follow the changes that their node has sent. */
    private final NodeQuery<Boolean, Boolean> ping;

    record Summary(String topic, int qos, int bytes, @Nullable String preview) {}

    record Deleted(String topic, List<String> unreachable) {}

    public RetainedRoutes(NodeAdmin admin, Nodes nodes) {
        this.admin = admin;
        this.ping = nodes.register("ping", Boolean.class, Boolean.class, _ -> applyReceived());
    }

    private boolean applyReceived() throws ApiException {
        for (ShardAdmin shard : admin.shards()) {
            var _ = Futures.<Boolean>call(shard::catchUp);
        }
        return true;
    }

    /** Exchanges the latest changes with all nodes; returns those whose copy may differ. */
    private List<String> synchronize() throws ApiException {
        List<String> unreachable = ping.askAll(true).unreachable();
        var _ = applyReceived();
        return unreachable;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get("/api/v1/retained", this::list),
                Route.get(MESSAGE, request -> show(topic(request))),
                Route.delete(MESSAGE, request -> delete(topic(request))));
    }

    @Override
    public String openApi() {
        return "/openapi/retained.yaml";
    }

    private Page list(ApiRequest request) throws ApiException {
        PageRequest paging = PageRequest.of(request);
        TopicFilter filter =
                Refusals.parseFilter(
                        request.query("filter").filter(text -> !text.isEmpty()).orElse("#"));
        PageCollector<Message> page = new PageCollector<>(paging);
        List<String> unreachable = synchronize();
        admin.forEachRetained(
                filter,
                message -> {
                    String topic = message.topic().toString();
                    if (paging.matches(topic)) {
                        page.add(topic, message);
                    }
                });
        return new Page(
                page.items().stream().map(RetainedRoutes::summary).toList(),
                page.total(),
                page.nextCursor(),
                unreachable);
    }

    private static Summary summary(Message message) {
        byte[] payload = message.publish().payload();
        return new Summary(
                message.topic().toString(),
                message.qos(),
                payload.length,
                MessageViews.text(payload, PREVIEW_LENGTH));
    }

    private Map<String, Object> show(TopicName topic) throws ApiException {
        var _ = synchronize();
        Message message =
                admin.retained(topic)
                        .orElseThrow(() -> Refusals.missing(subject(topic), List.of()));
        Map<String, Object> view = MessageViews.of(message.publish());
        view.put("expires-in", admin.remainingExpiry(message));
        return view;
    }

    private Deleted delete(TopicName topic) throws ApiException {
        if (topic.toString().startsWith("$SYS/")) {
            throw ApiException.conflict("the broker maintains $SYS topics; see sys.interval");
        }
        var _ = synchronize();
        Refusals.check(Futures.call(then -> admin.deleteRetained(topic, then)), subject(topic));
        return new Deleted(topic.toString(), synchronize());
    }

    private static String subject(TopicName topic) {
        return Refusals.named("retained message", topic.toString());
    }

    private static TopicName topic(ApiRequest request) throws ApiException {
        String text = request.required("topic");
        try {
            return TopicName.of(text);
        } catch (IllegalArgumentException e) {
            throw ApiRequest.invalid("topic", text, "a topic name, without + and #");
        }
    }
}
