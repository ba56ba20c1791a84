package io.rotamq.server.admin;

import io.rotamq.api.Route;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the routes of a path. It is filled before the first request, and then only read. */
final class RouteTable {
    private final List<Route> routes = new ArrayList<>();
    private final Map<String, PathPattern> patterns = new LinkedHashMap<>();

    /**
     * @param routes one for each method that the path has
     */
    record Match(List<Route> routes, Map<String, String> variables) {
        Route.@Nullable DryRun dryRun(String method) {
            return routes.stream()
                    .filter(each -> each.method().equals(method))
                    .findFirst()
                    .map(Route::dryRun)
                    .orElse(null);
        }
    }

    void add(Route route) {
        routes.add(route);
        patterns.computeIfAbsent(route.path(), PathPattern::of);
    }

    /** A view, which also shows the routes that are added later. */
    List<Route> routes() {
        return Collections.unmodifiableList(routes);
    }

    /** The pattern that was added first wins. */
    @Nullable Match match(String path) {
        List<String> segments = PathPattern.split(path);
        for (var pattern : patterns.entrySet()) {
            Map<String, String> variables = pattern.getValue().match(segments);
            if (variables != null) {
                return new Match(
                        routes.stream()
                                .filter(each -> each.path().equals(pattern.getKey()))
                                .toList(),
                        variables);
            }
        }
        return null;
    }
}
