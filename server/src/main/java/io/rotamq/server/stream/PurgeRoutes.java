package io.rotamq.server.stream;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Refusals;
import io.rotamq.api.Route;
import io.rotamq.api.consent.Consent;
import io.rotamq.core.admin.trace.Tracer;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.server.node.clock.SteadyClock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * {@code /api/v1/streams/NAME/purge}: removes one key's messages, also from every node's traces.
 */
public final class PurgeRoutes implements ApiModule {
    private final Streams streams;
    private final StreamService service;
    private final NodeQuery<TracedKey, Integer> traces;

    public PurgeRoutes(Streams streams, StreamService service, Tracer tracer, Nodes nodes) {
        this.streams = streams;
        this.service = service;
        this.traces =
                nodes.register(
                        "trace.purge",
                        TracedKey.class,
                        Integer.class,
                        key -> key.removeFrom(tracer));
    }

    @Override
    public List<Route> routes() {
        return List.of(Route.of("POST", "/api/v1/streams/{stream}/purge", this::purge));
    }

    @Override
    public String openApi() {
        return "/openapi/purge.yaml";
    }

    private Object purge(ApiRequest request) throws ApiException, IOException {
        if (request.hasBody()) {
            request.requireJson();
        }
        try {
            Consent consent = Consent.impliedBy(request, SteadyClock.SYSTEM);
            Map<String, String> body = request.fields("key", "cursor", "dry-run");
            if (!consent.isCounted() && consent.limit() == 0 && !Seeks.isDryRun(body)) {
                throw ApiException.badRequest(
                        "discard: counting a key takes several requests; use dry-run, and then its"
                                + " confirm");
            }
            return step(request.path("stream"), body, consent);
        } catch (StreamException e) {
            throw Refusals.of(e);
        }
    }

    private Object step(String name, Map<String, String> body, Consent consent)
            throws StreamException, ApiException {
        if (body.getOrDefault("key", "").isEmpty()) {
            throw StreamException.invalid("key: name the key whose messages are to be purged");
        }
        String key = StreamSearch.storedKey(body.getOrDefault("key", ""));
        boolean dryRun = Seeks.isDryRun(body);
        Catalog catalog = streams.catalog();
        PurgeScope former = PurgeScope.ofDeleted(catalog, name).orElse(null);
        PurgeScope scope =
                former == null ? PurgeScope.of(catalog, service.definition(name)) : former;
        Position until = consent.isCounted() ? new Position.Time(consent.asOf()) : null;
        KeyPurge.Step step =
                new KeyPurge(streams, scope, key, dryRun, until).run(body.get("cursor"));
        List<String> warnings = new ArrayList<>(step.warnings());
        if (!dryRun && step.cursor() == null) {
            for (String node : traces.askAll(scope.traced(key)).unreachable()) {
                warnings.add(
                        "node %s did not answer, so a trace with payloads may still show these messages there; purge again, or delete the trace"
                                .formatted(node));
            }
        }
        Map<String, @Nullable Object> view = step.view(warnings);
        if (dryRun) {
            view.put("confirm", consent.confirmation());
        }
        return view;
    }
}
