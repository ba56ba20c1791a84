package io.rotamq.core.admin.trace;

import org.jspecify.annotations.Nullable;

/**
 * A subscription that accounts for a delivery.
 *
 * @param filter null if the subscription was replaced or removed after it matched
 * @param qos as granted; null if {@code filter} is
 */
public record MatchedSubscription(
        @Nullable String filter,
        @Nullable Integer identifier,
        long generation,
        @Nullable Integer qos) {}
