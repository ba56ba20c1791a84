package io.rotamq.server.dryrun;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.Refusals;
import io.rotamq.api.consent.Loss;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.group.GroupChanges;
import io.rotamq.server.group.GroupDirectory;
import io.rotamq.server.sharing.NodeSharing;
import io.rotamq.server.stream.CatalogLosses;
import io.rotamq.server.stream.StreamService;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * Passes requests to the code behind their routes, which here works on a copy of the streams and
 * sharing rules. So each request sees what those before it would have done. Blocks.
 */
final class DryRun {
    private static final Pattern OF_STREAM =
            Pattern.compile("(\\w+) /api/v1/streams/([^/]+)(?:/subscriptions/([^/]+))?");

    private final StreamService real;
    private final StreamService streams;
    private final GroupChanges groups;

    DryRun(GroupDirectory directory, NodeSharing sharing, StreamService real) {
        this.real = real;
        this.streams = real.dryRun();
        this.groups = new GroupChanges(directory.with(sharing.dryRun(), streams));
    }

    /** Throws the refusal that the request would get; otherwise returns what it would remove. */
    List<Loss> take(JsonNode request) throws ApiException, IOException {
        Catalog before = streams.streams().catalog();
        String route =
                request.path("method").asString("") + " " + request.path("path").asString("");
        JsonNode query = request.path("query");
        JsonNode body = request.path("body");
        try {
            switch (route) {
                case "POST /api/v1/streams" -> streams.create(map(body));
                case "POST /api/v1/groups" -> groups.create(ApiJson.flat(body, false));
                case "PATCH /api/v1/group" -> groups.set(group(query), ApiJson.flat(body, true));
                case "DELETE /api/v1/group" -> groups.discard(group(query));
                default -> ofStream(route, query, body);
            }
            return CatalogLosses.between(real, before, streams.streams().catalog());
        } catch (StreamException e) {
            throw Refusals.of(e);
        }
    }

    private void ofStream(String route, JsonNode query, JsonNode body)
            throws ApiException, StreamException {
        Matcher parts = OF_STREAM.matcher(route);
        String method = parts.matches() ? parts.group(1) : "";
        if (method.equals("PATCH") && parts.group(3) == null) {
            streams.update(parts.group(2), map(body));
            return;
        }
        if (!method.equals("DELETE")) {
            throw ApiException.badRequest(Refusals.named("request", route) + " has no dry run");
        }
        String name = parts.group(2);
        if (parts.group(3) == null) {
            streams.delete(name);
        } else {
            String filter = query.path("filter").asString(null);
            streams.unsubscribe(
                    name,
                    streams.definition(name).subscription(decoded(parts.group(3)), filter).group());
        }
    }

    private static String decoded(String segment) throws ApiException {
        try {
            return URLDecoder.decode(segment, UTF_8);
        } catch (IllegalArgumentException e) {
            throw ApiException.badRequest("path: a % needs two hexadecimal digits");
        }
    }

    private static SubscriptionFilter group(JsonNode query) throws ApiException {
        SubscriptionFilter group =
                SubscriptionFilter.parse(
                        "$share/%s/%s"
                                .formatted(
                                        query.path("share").asString(""),
                                        query.path("filter").asString("")));
        if (group == null) {
            throw ApiException.badRequest("query: needs the group's share and filter");
        }
        return group;
    }

    private static Map<?, ?> map(JsonNode body) throws ApiException {
        if (!body.isObject()) {
            throw ApiException.badRequest("the body is not a JSON object");
        }
        return ApiJson.MAPPER.treeToValue(body, Map.class);
    }
}
