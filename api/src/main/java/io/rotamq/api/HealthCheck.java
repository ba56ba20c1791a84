package io.rotamq.api;

import java.util.List;

/**
 * A part of the broker that can make {@code /health/ready} report {@code degraded}. Every metrics
 * source that implements it is asked at each request, on any thread.
 */
@FunctionalInterface
public interface HealthCheck {
    /** What is wrong now, for the operator; empty if nothing is. */
    String problem();

    /** The sources that are also health checks. */
    static List<HealthCheck> among(List<?> sources) {
        return sources.stream()
                .filter(HealthCheck.class::isInstance)
                .map(HealthCheck.class::cast)
                .toList();
    }
}
