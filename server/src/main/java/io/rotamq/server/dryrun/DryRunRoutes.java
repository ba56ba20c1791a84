package io.rotamq.server.dryrun;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Route;
import io.rotamq.api.consent.Loss;
import io.rotamq.server.group.GroupDirectory;
import io.rotamq.server.sharing.NodeSharing;
import io.rotamq.server.stream.StreamService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** {@code POST /api/v1/dry-run}. */
public record DryRunRoutes(GroupDirectory directory, NodeSharing sharing, StreamService streams)
        implements ApiModule {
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
        DryRun run = new DryRun(directory, sharing, streams);
        List<Accepted> accepted = new ArrayList<>();
        for (JsonNode each : body.path("requests")) {
            try {
                accepted.add(new Accepted(run.take(each)));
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
}
