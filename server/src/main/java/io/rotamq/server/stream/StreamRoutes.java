package io.rotamq.server.stream;

import io.helidon.http.Status;
import io.rotamq.core.stream.Redrive;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.api.ApiException;
import io.rotamq.server.api.ApiJson;
import io.rotamq.server.api.ApiModule;
import io.rotamq.server.api.ApiRequest;
import io.rotamq.server.api.Route;
import io.rotamq.server.api.paging.OptionalPaging;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** {@code /api/v1/streams}: streams, their messages and their durable subscriptions. */
public final class StreamRoutes implements ApiModule {
    private static final String STREAMS = "/api/v1/streams";
    private static final String STREAM = STREAMS + "/{stream}";
    private static final String SUBSCRIPTIONS = STREAM + "/subscriptions";
    private static final String SUBSCRIPTION = SUBSCRIPTIONS + "/{share}";
    private static final int LARGEST_BODY = 256 << 10;
    private static final int DEFAULT_READ = 100;
    private static final int MAX_LIMIT = 10_000;

    private final StreamService streams;
    private final List<Route> routes = new ArrayList<>();

    private interface Action {
        Map<String, ?> answer(ApiRequest request) throws StreamException, ApiException, IOException;
    }

    public StreamRoutes(StreamService streams) {
        this.streams = streams;

        on("GET", STREAMS, this::list);
        on("POST", STREAMS, r -> StreamViews.of(streams.create(body(r))));
        on("GET", STREAM, r -> StreamViews.of(streams.status(name(r))));
        on("PATCH", STREAM, r -> StreamViews.of(streams.update(name(r), body(r))));
        on("DELETE", STREAM, this::delete);
        on("GET", STREAM + "/messages", this::read);
        on("GET", SUBSCRIPTIONS, this::listSubscriptions);
        on("POST", SUBSCRIPTIONS, r -> StreamViews.of(streams.subscribe(name(r), body(r))));
        on("GET", SUBSCRIPTION, r -> StreamViews.of(streams.status(name(r), group(r))));
        on(
                "PATCH",
                SUBSCRIPTION,
                r -> StreamViews.of(streams.updateSubscription(name(r), group(r), body(r))));
        on("DELETE", SUBSCRIPTION, this::unsubscribe);
        on(
                "POST",
                SUBSCRIPTION + "/pause",
                r -> StreamViews.of(streams.pause(name(r), group(r), true)));
        on(
                "POST",
                SUBSCRIPTION + "/resume",
                r -> StreamViews.of(streams.pause(name(r), group(r), false)));
        on("POST", SUBSCRIPTION + "/seek", this::seek);
        on("POST", SUBSCRIPTION + "/redrive", this::redrive);
    }

    @Override
    public List<Route> routes() {
        return routes;
    }

    @Override
    public String openApi() {
        return "/openapi/streams.yaml";
    }

    /** Reading is guarded like changing, since it shows payloads and keys. */
    private void on(String method, String path, Action action) {
        routes.add(
                Route.of(method, path, request -> handle(action, request))
                        .exposedTo(Route.Exposure.SAME_SITE));
    }

    private static Object handle(Action action, ApiRequest request)
            throws ApiException, IOException {
        if (request.hasBody()) {
            request.requireJson();
        }
        try {
            return action.answer(request);
        } catch (StreamException e) {
            throw new ApiException(status(e.kind()).code(), e.getMessage());
        }
    }

    private static Status status(StreamException.Kind kind) {
        return switch (kind) {
            case INVALID -> Status.BAD_REQUEST_400;
            case NOT_FOUND -> Status.NOT_FOUND_404;
            case CONFLICT -> Status.CONFLICT_409;
            case UNAVAILABLE -> Status.SERVICE_UNAVAILABLE_503;
        };
    }

    private Map<String, ?> list(ApiRequest request) throws StreamException, ApiException {
        return OptionalPaging.page(
                request,
                "streams",
                streams.list(),
                each -> each.definition().name(),
                StreamViews::of);
    }

    private Map<String, ?> listSubscriptions(ApiRequest request)
            throws StreamException, ApiException {
        return OptionalPaging.page(
                request,
                "subscriptions",
                streams.status(name(request)).subscriptions(),
                each -> each.definition().group().toString(),
                StreamViews::of);
    }

    private Map<String, ?> delete(ApiRequest request) throws StreamException {
        streams.delete(name(request));
        return Map.of("deleted", name(request));
    }

    private Map<String, ?> unsubscribe(ApiRequest request) throws StreamException {
        SubscriptionFilter group = group(request);
        streams.unsubscribe(name(request), group);
        return Map.of("deleted", group.toString());
    }

    private Map<String, ?> read(ApiRequest request) throws StreamException {
        Map<String, String> query = request.query();
        allowOnly(query, "partition", "from", "limit");
        int partition = partition(query).orElse(0);
        Position from = position("from", query.getOrDefault("from", "earliest"));
        List<StreamRecord> records =
                streams.read(
                        name(request),
                        partition,
                        from,
                        number(query, "limit", 1, MAX_LIMIT).orElse(DEFAULT_READ));
        return Map.of(
                "from",
                from.toString(),
                "messages",
                records.stream().map(each -> StreamViews.of(partition, each)).toList());
    }

    private Map<String, ?> seek(ApiRequest request)
            throws StreamException, ApiException, IOException {
        Map<String, String> body = request.flatBody();
        allowOnly(body, "to", "partition");
        SubscriptionFilter group = group(request);
        Position to = position("to", body.getOrDefault("to", ""));
        Map<String, Object> view =
                StreamViews.of(
                        streams.seek(name(request), group, partition(body).orElse(null), to));
        view.put("to", to.toString());
        return view;
    }

    private Map<String, ?> redrive(ApiRequest request)
            throws StreamException, ApiException, IOException {
        Map<String, String> body = request.hasBody() ? request.flatBody() : Map.of();
        allowOnly(body, "limit");
        Redrive.Result result =
                streams.redrive(
                        name(request),
                        group(request),
                        number(body, "limit", 1, MAX_LIMIT).orElse(MAX_LIMIT));
        return Map.of(
                "sent",
                result.sent(),
                "examined",
                result.examined(),
                "remaining",
                result.remaining());
    }

    private static String name(ApiRequest request) {
        return request.path("stream");
    }

    private SubscriptionFilter group(ApiRequest request) throws StreamException {
        return streams.definition(name(request))
                .subscription(request.path("share"), request.query("filter").orElse(null))
                .group();
    }

    private static Map<?, ?> body(ApiRequest request) throws ApiException, IOException {
        return ApiJson.MAPPER.treeToValue(request.body(LARGEST_BODY), Map.class);
    }

    private static void allowOnly(Map<String, String> given, String... keys)
            throws StreamException {
        for (String key : given.keySet()) {
            if (!List.of(keys).contains(key)) {
                throw StreamException.invalid(
                        key + ": unknown; allowed: " + String.join(", ", keys));
            }
        }
    }

    /** An age becomes a time here, so that the answer can name it. */
    private static Position position(String key, String text) throws StreamException {
        return Position.parse(text)
                .map(each -> Position.absolute(each, System.currentTimeMillis()))
                .orElseThrow(
                        () ->
                                StreamException.invalid(
                                        key
                                                + ": \""
                                                + text
                                                + "\" is not a position; allowed: "
                                                + Position.ALLOWED));
    }

    private static Optional<Integer> partition(Map<String, String> given) throws StreamException {
        return number(given, "partition", 0, StreamDefinition.MAX_PARTITIONS - 1);
    }

    private static Optional<Integer> number(Map<String, String> given, String key, int min, int max)
            throws StreamException {
        String text = given.get(key);
        if (text == null) {
            return Optional.empty();
        }
        int value = text.strip().matches("[0-9]{1,9}") ? Integer.parseInt(text.strip()) : -1;
        if (value < min || value > max) {
            throw StreamException.invalid(
                    "%s: \"%s\" is not a whole number from %d to %d"
                            .formatted(key, text, min, max));
        }
        return Optional.of(value);
    }
}
