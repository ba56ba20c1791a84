package io.rotamq.server.api.resource;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.admin.NodeAdmin;
import io.rotamq.core.strategy.Message;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.server.api.ApiException;
import io.rotamq.server.api.ApiModule;
import io.rotamq.server.api.ApiRequest;
import io.rotamq.server.api.Futures;
import io.rotamq.server.api.NodeQuery;
import io.rotamq.server.api.Nodes;
import io.rotamq.server.api.PropertyViews;
import io.rotamq.server.api.Route;
import io.rotamq.server.api.paging.Page;
import io.rotamq.server.api.paging.PageCollector;
import io.rotamq.server.api.paging.PageRequest;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Lists, shows and deletes retained messages. They are replicated, so this node's copy answers. */
public final class RetainedRoutes implements ApiModule {
    private static final String MESSAGE = "/api/v1/retained/message";
    private static final int PREVIEW_LENGTH = 120;
    private final NodeAdmin admin;

    /** Finds the nodes whose copy may differ. */
    private final NodeQuery<Boolean, Boolean> ping;

    record Summary(String topic, int qos, int bytes, @Nullable String preview) {}

    record Deleted(String topic, List<String> unreachable) {}

    public RetainedRoutes(NodeAdmin admin, Nodes nodes) {
        this.admin = admin;
        this.ping = nodes.register("ping", Boolean.class, Boolean.class, _ -> true);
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
                ping.askAll(true).unreachable());
    }

    private static Summary summary(Message message) {
        byte[] payload = message.publish().payload();
        return new Summary(
                message.topic().toString(),
                message.qos(),
                payload.length,
                text(payload, PREVIEW_LENGTH));
    }

    private Map<String, Object> show(TopicName topic) throws ApiException {
        Message message =
                admin.retained(topic)
                        .orElseThrow(() -> Refusals.missing(subject(topic), List.of()));
        byte[] payload = message.publish().payload();
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("topic", topic.toString());
        view.put("qos", message.qos());
        view.put("bytes", payload.length);
        view.put("expires-in", admin.remainingExpiry(message));
        view.putAll(PropertyViews.of(message.publish().properties()));
        view.put("user-properties", UserProperties.decode(message.publish().properties()));
        String text = text(payload, payload.length);
        if (text == null) {
            view.put("payload-base64", Base64.getEncoder().encodeToString(payload));
        } else {
            view.put("payload", text);
        }
        return view;
    }

    private Deleted delete(TopicName topic) throws ApiException {
        if (topic.toString().startsWith("$SYS/")) {
            throw ApiException.conflict("the broker maintains $SYS topics; see sys.interval");
        }
        Refusals.check(Futures.call(then -> admin.deleteRetained(topic, then)), subject(topic));
        return new Deleted(topic.toString(), ping.askAll(true).unreachable());
    }

    /** The first characters; null if they are not UTF-8. */
    private static @Nullable String text(byte[] payload, int length) {
        CharBuffer text = CharBuffer.allocate(length);
        return UTF_8.newDecoder().decode(ByteBuffer.wrap(payload), text, true).isError()
                ? null
                : text.flip().toString();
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
