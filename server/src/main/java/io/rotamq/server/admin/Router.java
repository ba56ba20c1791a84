package io.rotamq.server.admin;

import io.helidon.common.buffers.DataReader;
import io.helidon.http.HeaderNames;
import io.helidon.http.PathMatcher;
import io.helidon.http.PathMatchers;
import io.helidon.http.RequestException;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.rotamq.api.ApiException;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Content;
import io.rotamq.api.Responses;
import io.rotamq.api.Role;
import io.rotamq.api.Route;
import io.rotamq.core.port.StoreException;
import io.rotamq.formats.text.Tokens;
import io.rotamq.server.api.access.AccessPolicy;
import io.rotamq.server.logging.AuditLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The route table. Every request passes through it: match, authorize, validate, handle, audit. Any
 * thread.
 */
final class Router implements Handler {
    private static final Logger LOG = LoggerFactory.getLogger(Router.class);
    private final List<Route> routes = new ArrayList<>();
    private final Map<String, PathMatcher> matchers = new LinkedHashMap<>();
    private final OpenApiDocument document;
    private final Supplier<AccessPolicy> access;

    Router(List<ApiModule> modules, Supplier<AccessPolicy> access) {
        this.access = access;
        OpenApiDocument described = new OpenApiDocument(modules, routes);
        this.document = described;
        modules.forEach(module -> routes.addAll(module.routes()));
        routes.add(Route.get(Route.API + "/openapi.json", _ -> described.json()));
        routes.forEach(route -> matchers.computeIfAbsent(route.path(), PathMatchers::create));
    }

    List<Route> routes() {
        return List.copyOf(routes);
    }

    @Override
    public void handle(ServerRequest request, ServerResponse response) throws Exception {
        response.header("Cache-Control", "no-store").header("X-Content-Type-Options", "nosniff");
        Object result;
        try {
            result = dispatch(request, response);
        } catch (ApiException e) {
            refuse(request, response, e);
            return;
        }
        switch (result) {
            case Handler writer -> writer.handle(request, response);
            case Content content -> Responses.send(request, response, content);
            default -> Responses.send(request, response, Responses.json(result));
        }
    }

    static void refuse(ServerRequest request, ServerResponse response, ApiException refusal) {
        response.status(refusal.status());
        if (refusal.status() == 401) {
            response.header("WWW-Authenticate", "Bearer realm=\"rotamq\"");
        }
        boolean versioned = request.prologue().uriPath().rawPath().startsWith("/api/");
        Responses.send(
                request,
                response,
                versioned
                        ? Responses.problem(refusal)
                        : Responses.json(Map.of("error", refusal.getMessage())));
    }

    private Object dispatch(ServerRequest http, ServerResponse response)
            throws ApiException, IOException {
        for (var matcher : matchers.entrySet()) {
            PathMatchers.MatchResult match = matcher.getValue().match(http.prologue().uriPath());
            if (match.accepted()) {
                Route route = select(matcher.getKey(), http.prologue().method().text(), response);
                ApiRequest request =
                        new ApiRequest(
                                http,
                                route,
                                match.path(),
                                () -> access.get().authorize(route, source(http)));
                checkQuery(route, http);
                return run(route, request, http);
            }
        }
        throw ApiException.notFound("there is no such route; see " + Route.API + "/openapi.json");
    }

    private Route select(String path, String method, ServerResponse response) throws ApiException {
        List<String> allowed = new ArrayList<>();
        for (Route route : routes) {
            if (route.path().equals(path)) {
                allowed.add(route.method());
                if (route.method().equals("GET") && !route.isApi()) {
                    allowed.add("HEAD");
                }
                if (allowed.contains(method)) {
                    return route;
                }
            }
        }
        response.header("Allow", String.join(", ", allowed));
        throw new ApiException(405, "allowed methods: " + String.join(", ", allowed));
    }

    /** A misspelt parameter must not widen a change, as from one group to all. */
    private void checkQuery(Route route, ServerRequest http) throws ApiException, IOException {
        // Clients of the older routes may send extra parameters, which do no harm in a read.
        boolean lenient =
                route.exposure() != Route.Exposure.LOOPBACK && route.method().equals("GET");
        if (!route.isApi() || lenient || http.query().isEmpty()) {
            return;
        }
        List<String> allowed = document.queryParameters(route);
        for (String name : http.query().names()) {
            if (!name.isEmpty() && !allowed.contains(name)) {
                throw ApiException.badRequest(
                        Tokens.abbreviate(name)
                                + ": unknown query parameter; allowed: "
                                + (allowed.isEmpty() ? "none" : String.join(", ", allowed)));
            }
            if (http.query().all(name).size() > 1) {
                throw ApiException.badRequest(name + ": is set twice");
            }
        }
    }

    private static Object run(Route route, ApiRequest request, ServerRequest http)
            throws ApiException, IOException {
        ApiException failure;
        try {
            Object result = route.handler().handle(request);
            audit(route, request, http, 200);
            return result;
        } catch (ApiException e) {
            failure = e;
        } catch (StoreException e) {
            failure = ApiException.unavailable(String.valueOf(e.getMessage()));
        } catch (UncheckedIOException
                | RequestException
                | CloseConnectionException
                | DataReader.InsufficientDataAvailableException e) {
            throw e; // a broken connection, which the server closes
        } catch (RuntimeException e) { // the end of the request
            LOG.error("{} {} failed", route.method(), route.path(), e);
            failure = new ApiException(500, "internal error; see the broker's log");
        }
        if (failure.status() >= 500) {
            audit(route, request, http, failure.status()); // it may have taken effect
        }
        throw failure;
    }

    private static void audit(Route route, ApiRequest request, ServerRequest http, int status) {
        // Applications publish at high rates, with a token of their own or without any.
        boolean traffic =
                request.caller().role() == Role.PUBLISHER
                        || (route.path().equals("/publish") && !request.caller().hasToken());
        if (route.method().equals("GET") || traffic) {
            return;
        }
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("token", request.caller().name());
        fields.put("address", source(http).address().getHostAddress());
        fields.put("request", route.method() + " " + http.prologue().uriPath().path());
        fields.put(
                "query",
                request.query().entrySet().stream()
                        .map(Object::toString)
                        .collect(Collectors.joining(" ")));
        fields.put("detail", request.auditDetail());
        fields.put("status", String.valueOf(status));
        AuditLog.change(fields);
    }

    private static AccessPolicy.Source source(ServerRequest http) {
        return new AccessPolicy.Source(
                ((InetSocketAddress) http.remotePeer().address()).getAddress(),
                http.headers().first(HeaderNames.HOST).orElse(""),
                http.headers().first(HeaderNames.ORIGIN).orElse(""),
                http.headers().first(HeaderNames.AUTHORIZATION).orElse(""));
    }
}
