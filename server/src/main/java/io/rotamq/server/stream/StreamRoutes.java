package io.rotamq.server.stream;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.DryRunRequest;
import io.rotamq.api.Refusals;
import io.rotamq.api.Route;
import io.rotamq.api.consent.Consent;
import io.rotamq.api.consent.Loss;
import io.rotamq.api.deadletter.DeadLetterService;
import io.rotamq.api.paging.OptionalPaging;
import io.rotamq.config.lint.DeadLetterProblems;
import io.rotamq.config.lint.Problem;
import io.rotamq.config.settings.StreamOption;
import io.rotamq.config.settings.StreamOptionViews;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.DelayedStream;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** {@code /api/v1/streams}: streams, their messages and their durable groups. */
public final class StreamRoutes implements ApiModule {
    private static final String STREAMS = "/api/v1/streams";
    private static final String STREAM = STREAMS + "/{stream}";
    private static final String SUBSCRIPTIONS = STREAM + "/subscriptions";
    private static final String SUBSCRIPTION = SUBSCRIPTIONS + "/{share}";
    private static final int LARGEST_BODY = 256 << 10;

    private final StreamService streams;
    private final List<Route> routes = new ArrayList<>();

    private interface Action {
        Object answer(ApiRequest request) throws StreamException, ApiException, IOException;
    }

    /** A change, which is made on a copy of the definitions first. */
    private interface Trial {
        void make(StreamService copy) throws StreamException;
    }

    public StreamRoutes(StreamService streams) {
        this.streams = streams;

        routes.add(
                Route.get(
                        "/api/v1/stream-options",
                        _ ->
                                Map.of(
                                        "options",
                                        StreamOption.ALL.stream()
                                                .map(StreamOptionViews::field)
                                                .toList())));
        on("GET", STREAMS, this::list);
        on("POST", STREAMS, r -> view(streams.create(body(r))), r -> copy(r).create(r.bodyAsMap()));
        on("GET", STREAM, r -> view(streams.status(name(r))));
        on("PATCH", STREAM, this::update, r -> copy(r).update(r.path("stream"), r.bodyAsMap()));
        on("DELETE", STREAM, this::delete, r -> copy(r).delete(r.path("stream")));
        MessageRequests messages = new MessageRequests(streams);
        on("GET", STREAM + "/messages", messages::read);
        on("GET", STREAM + "/search", messages::search);
        on("GET", SUBSCRIPTIONS, this::listGroups);
        on("POST", SUBSCRIPTIONS, r -> saved(name(r), streams.subscribe(name(r), body(r))));
        on("GET", SUBSCRIPTION, r -> view(name(r), streams.status(name(r), group(r))));
        on("DELETE", SUBSCRIPTION, this::unsubscribe, this::unsubscribeInCopy);
    }

    @Override
    public List<Route> routes() {
        return routes;
    }

    @Override
    public String openApi() {
        return "/openapi/streams.yaml";
    }

    private void on(String method, String path, Action action) {
        routes.add(Route.of(method, path, request -> handle(action, request)));
    }

    private void on(String method, String path, Action action, Route.DryRun dryRun) {
        routes.add(Route.of(method, path, request -> handle(action, request)).withDryRun(dryRun));
    }

    private StreamService copy(DryRunRequest request) {
        return request.copies().of(streams, StreamService::dryRun);
    }

    private static Object handle(Action action, ApiRequest request)
            throws ApiException, IOException {
        if (request.hasBody()) {
            request.requireJson();
        }
        try {
            return action.answer(request);
        } catch (StreamException e) {
            throw Refusals.of(e);
        }
    }

    private Map<String, Object> view(StreamStatus stream) {
        return view(stream, streams.deadLetters().counts());
    }

    private Map<String, Object> view(StreamStatus stream, DeadLetterService.Counts letters) {
        String name = stream.definition().name();
        Map<String, Object> view = StreamViews.of(stream);
        SlotViews.add(view, stream, streams.slotStatus(name));
        view.put("declared-in-file", streams.isInFile(name));
        streams.reservedFor(name).ifPresent(group -> view.put("reserved-for", group.toString()));
        if (!stream.gate().isEmpty()) {
            view.put("gate", GateViews.figures(stream));
        }
        List<Problem> problems = streams.problems(stream);
        if (!stream.gate().isEmpty() || !problems.isEmpty()) {
            view.put("problems", problems);
        }
        view.put(
                "subscriptions",
                stream.groups().stream().map(each -> view(name, each, letters)).toList());
        return view;
    }

    private Map<String, Object> view(String stream, GroupStatus group) {
        return view(stream, group, streams.deadLetters().counts());
    }

    private Map<String, Object> view(
            String stream, GroupStatus status, DeadLetterService.Counts letters) {
        SubscriptionFilter group = status.definition().group();
        Map<String, Object> view = StreamViews.of(status);
        view.put("dead-letters", letters.of(group));
        view.put("dead-letters-complete", letters.complete());
        view.put("declared-in-file", streams.isInFile(stream, group));
        return view;
    }

    private Map<String, Object> saved(String stream, GroupStatus group) {
        Map<String, Object> view = view(stream, group);
        List<String> warnings = DeadLetterProblems.warnings(group);
        if (!warnings.isEmpty()) {
            view.put("warnings", warnings);
        }
        return view;
    }

    private Map<String, ?> list(ApiRequest request) throws StreamException, ApiException {
        DeadLetterService.Counts letters = streams.deadLetters().counts();
        return OptionalPaging.page(
                request,
                "streams",
                streams.list(),
                each -> each.definition().name(),
                each -> view(each, letters));
    }

    private Map<String, ?> listGroups(ApiRequest request) throws StreamException, ApiException {
        DeadLetterService.Counts letters = streams.deadLetters().counts();
        return OptionalPaging.page(
                request,
                "subscriptions",
                streams.status(name(request)).groups(),
                each -> each.definition().group().toString(),
                each -> view(name(request), each, letters));
    }

    private Object update(ApiRequest request) throws StreamException, ApiException, IOException {
        Map<?, ?> options = new LinkedHashMap<>(body(request));
        Object flag = options.remove("dry-run");
        String name = name(request);
        Retention before = streams.definition(name).retention();
        List<Loss> losses = losses(copy -> copy.update(name, options));
        if (flag != null && Seeks.isDryRun(Map.of("dry-run", flag.toString()))) {
            request.auditAs("dry run");
            return view(streams.status(name), before, losses, "would give up");
        }
        return Consent.of(request)
                .run(
                        () -> losses,
                        () -> view(streams.update(name, options), before, losses, "give up"));
    }

    private Map<String, Object> view(
            StreamStatus stream, Retention before, List<Loss> losses, String verb) {
        Map<String, Object> view = view(stream);
        List<String> warnings = new ArrayList<>();
        if (!losses.isEmpty()) {
            view.put("losses", losses);
            warnings.add(
                    "The lower limits of stream %s %s %s"
                            .formatted(stream.definition().name(), verb, Loss.describe(losses)));
        }
        warnings.addAll(LoweredLimits.laterLosses(stream, before));
        if (!warnings.isEmpty()) {
            view.put("warnings", warnings);
        }
        return view;
    }

    private Object delete(ApiRequest request) throws ApiException, IOException {
        String name = name(request);
        return Consent.of(request)
                .run(
                        () -> lossesOfDeleting(name),
                        () -> Map.of("deleted", name, "dropped", streams.delete(name)));
    }

    private Object unsubscribe(ApiRequest request)
            throws StreamException, ApiException, IOException {
        String name = name(request);
        SubscriptionFilter group = group(request);
        return Consent.of(request)
                .run(
                        () -> losses(copy -> copy.unsubscribe(name, group)),
                        () ->
                                Map.of(
                                        "deleted",
                                        group.toString(),
                                        "dropped",
                                        streams.unsubscribe(name, group)));
    }

    private void unsubscribeInCopy(DryRunRequest request) throws StreamException {
        StreamService copy = copy(request);
        String name = request.path("stream");
        String filter = request.query("filter").orElse(null);
        copy.unsubscribe(name, copy.definition(name).group(request.path("share"), filter).group());
    }

    /** The stream of delayed messages has no dry run, and can be deleted only when it is empty. */
    private List<Loss> lossesOfDeleting(String name) throws StreamException {
        return DelayedStream.isIt(streams.definition(name))
                ? List.of()
                : losses(copy -> copy.delete(name));
    }

    private List<Loss> losses(Trial trial) throws StreamException {
        StreamService copy = streams.dryRun();
        Catalog before = copy.streams().catalog();
        trial.make(copy);
        return CatalogLosses.between(streams, before, copy.streams().catalog());
    }

    private static String name(ApiRequest request) {
        return request.path("stream");
    }

    private SubscriptionFilter group(ApiRequest request) throws StreamException {
        return streams.definition(name(request))
                .group(request.path("share"), request.query("filter").orElse(null))
                .group();
    }

    private static Map<?, ?> body(ApiRequest request) throws ApiException, IOException {
        return ApiJson.MAPPER.treeToValue(request.body(LARGEST_BODY), Map.class);
    }
}
