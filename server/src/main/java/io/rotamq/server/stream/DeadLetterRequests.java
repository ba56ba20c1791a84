package io.rotamq.server.stream;

import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.Internal;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.api.ApiException;
import io.rotamq.server.api.ApiRequest;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Answers the HTTP requests about a group's dead letters, under whichever route. */
@Internal
public final class DeadLetterRequests {
    private static final int DEFAULT_PAGE = 100;
    private static final int LARGEST_BODY = 256 << 10;

    private final DeadLetterService letters;

    /** Null identifiers stand for all letters. */
    public record Selection(@Nullable List<String> ids, int limit) {}

    public DeadLetterRequests(DeadLetterService letters) {
        this.letters = letters;
    }

    public Map<String, ?> list(ApiRequest request, SubscriptionFilter group)
            throws StreamException, ApiException {
        DeadLetterService.Page page =
                letters.list(
                        group,
                        request.query("cursor").filter(text -> !text.isEmpty()).orElse(null),
                        request.number("limit", DEFAULT_PAGE, 1, DeadLetterService.MAX_LISTED));
        Map<String, @Nullable Object> view = new LinkedHashMap<>();
        view.put("items", page.letters().stream().map(StreamViews::of).toList());
        view.put("total", page.total());
        view.put("next-cursor", page.next());
        view.put("stream", page.stream());
        return view;
    }

    public Map<String, ?> redrive(ApiRequest request, SubscriptionFilter group)
            throws StreamException, ApiException, IOException {
        Selection selection = selection(request);
        return view("redriven", letters.redrive(group, selection.ids(), selection.limit()));
    }

    public Map<String, ?> discard(ApiRequest request, SubscriptionFilter group)
            throws StreamException, ApiException, IOException {
        Selection selection = selection(request);
        return view("discarded", letters.discard(group, selection.ids(), selection.limit()));
    }

    public static Map<String, ?> view(String verb, DeadLetterService.Decided decided) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put(verb, decided.count());
        view.put("remaining", decided.remaining());
        view.put("unknown", decided.unknown());
        return view;
    }

    public static Selection selection(ApiRequest request) throws ApiException, IOException {
        JsonNode body = request.body(LARGEST_BODY);
        for (String key : body.propertyNames()) {
            if (!List.of("ids", "all", "limit").contains(key)) {
                throw ApiException.badRequest(
                        "%.100s: unknown; allowed: ids, all, limit".formatted(key));
            }
        }
        if (body.hasNonNull("ids") == body.path("all").asBoolean(false)) {
            throw ApiException.badRequest("give either \"ids\": [...] or \"all\": true");
        }
        if (!body.hasNonNull("ids")) {
            int limit =
                    body.hasNonNull("limit")
                            ? body.path("limit").asInt(0)
                            : DeadLetterService.MAX_DECIDED;
            if (limit < 1 || limit > DeadLetterService.MAX_DECIDED) {
                throw ApiRequest.invalid(
                        "limit",
                        body.path("limit").toString(),
                        "a whole number from 1 to " + DeadLetterService.MAX_DECIDED);
            }
            return new Selection(null, limit);
        }
        JsonNode ids = body.path("ids");
        if (!ids.isArray()
                || ids.isEmpty()
                || ids.size() > DeadLetterService.MAX_LISTED
                || !ids.valueStream().allMatch(JsonNode::isString)) {
            throw ApiRequest.invalid(
                    "ids",
                    ids.toString(),
                    "a list of 1 to " + DeadLetterService.MAX_LISTED + " ids of dead letters");
        }
        if (body.hasNonNull("limit")) {
            throw ApiException.badRequest("limit: goes with \"all\", not with \"ids\"");
        }
        return new Selection(ids.valueStream().map(JsonNode::asString).toList(), ids.size());
    }
}
