package io.rotamq.server.admin;

import io.helidon.http.Status;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.stream.Redrive;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.stream.StreamService;
import io.rotamq.server.stream.StreamViews;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** {@code /api/v1/streams}: streams, their messages and their durable subscriptions. */
final class StreamRoutes {
    private static final String STREAMS = "/api/v1/streams";
    private static final String STREAM = STREAMS + "/{stream}";
    private static final String SUBSCRIPTIONS = STREAM + "/subscriptions";
    private static final String SUBSCRIPTION = SUBSCRIPTIONS + "/{share}";
    private static final int LARGEST_BODY = 256 << 10;
    private static final int DEFAULT_READ = 100;
    private static final int MAX_LIMIT = 10_000;

    private final StreamService streams;
    private final String host;
    private final Map<String, Map<String, Action>> actions = new LinkedHashMap<>();

    private interface Action {
        Map<String, ?> answer(ServerRequest request)
                throws StreamException, Json.BadRequest, IOException;
    }

    StreamRoutes(StreamService streams, String host) {
        this.streams = streams;
        this.host = host;
        on(
                "GET",
                STREAMS,
                _ -> Map.of("streams", streams.list().stream().map(StreamViews::of).toList()));
        on("POST", STREAMS, r -> StreamViews.of(streams.create(body(r))));
        on("GET", STREAM, r -> StreamViews.of(streams.status(name(r))));
        on("PATCH", STREAM, r -> StreamViews.of(streams.update(name(r), body(r))));
        on("DELETE", STREAM, this::delete);
        on("GET", STREAM + "/messages", this::read);
        on(
                "GET",
                SUBSCRIPTIONS,
                r ->
                        Map.of(
                                "subscriptions",
                                streams.status(name(r)).subscriptions().stream()
                                        .map(StreamViews::of)
                                        .toList()));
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

    /** Reading is guarded like changing, since it shows payloads and keys. */
    void addTo(HttpRouting.Builder routing) {
        actions.forEach(
                (path, methods) ->
                        routing.any(
                                path,
                                new SameSite(
                                        host,
                                        (request, response) ->
                                                handle(methods, request, response))));
    }

    private void on(String method, String path, Action action) {
        actions.computeIfAbsent(path, _ -> new LinkedHashMap<>()).put(method, action);
    }

    private static void handle(
            Map<String, Action> methods, ServerRequest request, ServerResponse response)
            throws IOException {
        Action action = methods.get(request.prologue().method().text());
        if (action == null) {
            String allowed = String.join(", ", methods.keySet());
            Json.refuse(
                    response.header("Allow", allowed),
                    Status.METHOD_NOT_ALLOWED_405,
                    "allowed methods: " + allowed);
            return;
        }
        if (request.content().hasEntity() && !Json.isExpected(request, response)) {
            return;
        }
        try {
            Json.send(response, Status.OK_200, action.answer(request));
        } catch (StreamException e) {
            Json.refuse(response, status(e.kind()), e.getMessage());
        } catch (Json.BadRequest e) {
            Json.refuse(response, Status.BAD_REQUEST_400, String.valueOf(e.getMessage()));
        } catch (StoreException e) {
            Json.refuse(response, Status.SERVICE_UNAVAILABLE_503, String.valueOf(e.getMessage()));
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

    private Map<String, ?> delete(ServerRequest request) throws StreamException {
        streams.delete(name(request));
        return Map.of("deleted", name(request));
    }

    private Map<String, ?> unsubscribe(ServerRequest request) throws StreamException {
        SubscriptionFilter group = group(request);
        streams.unsubscribe(name(request), group);
        return Map.of("deleted", group.toString());
    }

    private Map<String, ?> read(ServerRequest request) throws StreamException {
        Map<String, String> query = new LinkedHashMap<>();
        request.query().names().forEach(key -> query.put(key, request.query().get(key)));
        allowOnly(query, "partition", "from", "limit");
        int partition = partition(query).orElse(0);
        List<StreamRecord> records =
                streams.read(
                        name(request),
                        partition,
                        position("from", query.getOrDefault("from", "earliest")),
                        number(query, "limit", 1, MAX_LIMIT).orElse(DEFAULT_READ));
        return Map.of(
                "messages", records.stream().map(each -> StreamViews.of(partition, each)).toList());
    }

    private Map<String, ?> seek(ServerRequest request)
            throws StreamException, Json.BadRequest, IOException {
        Map<String, String> body = Json.object(request);
        allowOnly(body, "to", "partition");
        return StreamViews.of(
                streams.seek(
                        name(request),
                        group(request),
                        partition(body).orElse(null),
                        position("to", body.getOrDefault("to", ""))));
    }

    private Map<String, ?> redrive(ServerRequest request)
            throws StreamException, Json.BadRequest, IOException {
        Map<String, String> body = request.content().hasEntity() ? Json.object(request) : Map.of();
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

    private static String name(ServerRequest request) {
        return request.path().pathParameters().get("stream");
    }

    private SubscriptionFilter group(ServerRequest request) throws StreamException {
        return streams.definition(name(request))
                .subscription(
                        request.path().pathParameters().get("share"),
                        Parameters.first(request, "filter").orElse(null))
                .group();
    }

    private static Map<?, ?> body(ServerRequest request) throws Json.BadRequest, IOException {
        return Json.MAPPER.treeToValue(Json.tree(request, LARGEST_BODY), Map.class);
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

    private static Position position(String key, String text) throws StreamException {
        return Position.parse(text)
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
