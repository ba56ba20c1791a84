package io.rotamq.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.DryRunRequest;
import io.rotamq.api.Refusals;
import io.rotamq.api.Route;
import io.rotamq.api.consent.Loss;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.server.stream.CatalogLosses;
import io.rotamq.server.stream.StreamService;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * {@code POST /api/v1/dry-run}, which has the route of each request try it on a copy of the
 * broker's definitions.
 */
record DryRunRoutes(RouteTable table, StreamService streams) implements ApiModule {
    private static final int MAX_BODY = 8 << 20;
    private static final int UNAVAILABLE = 503;

    /** A request that would be carried out. */
    record Accepted(List<Loss> losses) {}

    /** The first that would not. */
    record Refused(int status, String error) {}

    @Override
    public List<Route> routes() {
        return List.of(Route.post("/api/v1/dry-run", this::run));
    }

    @Override
    public String openApi() {
        return "/openapi/dry-run.yaml";
    }

    private Map<String, ?> run(ApiRequest request) throws ApiException, IOException {
        JsonNode body = request.body(MAX_BODY);
        if (body.size() != 1 || !body.path("requests").isArray()) {
            throw ApiException.badRequest("the body needs the list requests, and nothing else");
        }
        DryRunRequest.Copies copies = new DryRunRequest.Copies();
        List<Accepted> accepted = new ArrayList<>();
        for (JsonNode each : body.path("requests")) {
            try {
                accepted.add(new Accepted(losses(each, copies)));
            } catch (ApiException e) {
                if (e.status() == UNAVAILABLE) {
                    throw e;
                }
                return Map.of(
                        "accepted", accepted, "refused", new Refused(e.status(), e.getMessage()));
            }
        }
        return Map.of("accepted", accepted);
    }

    /** Throws the refusal that the request would get; otherwise returns what it would remove. */
    private List<Loss> losses(JsonNode request, DryRunRequest.Copies copies)
            throws ApiException, IOException {
        String method = request.path("method").asString("");
        String path = request.path("path").asString("");
        RouteTable.Match match = table.match(path);
        Route.DryRun dryRun = match == null ? null : match.dryRun(method);
        if (match == null || dryRun == null) {
            throw ApiException.badRequest(
                    Refusals.named("request", method + " " + path) + " has no dry run");
        }
        StreamService copy = copies.of(streams, StreamService::dryRun);
        Catalog before = copy.streams().catalog();
        try {
            dryRun.run(
                    new DryRunRequest(
                            decoded(match.variables()),
                            request.path("query"),
                            request.path("body"),
                            copies));
            return CatalogLosses.between(streams, before, copy.streams().catalog());
        } catch (StreamException e) {
            throw Refusals.of(e);
        }
    }

    private static Map<String, String> decoded(Map<String, String> segments) throws ApiException {
        Map<String, String> decoded = new HashMap<>();
        try {
            segments.forEach((name, text) -> decoded.put(name, URLDecoder.decode(text, UTF_8)));
        } catch (IllegalArgumentException e) {
            throw ApiException.badRequest("path: a % needs two hexadecimal digits");
        }
        return decoded;
    }
}
