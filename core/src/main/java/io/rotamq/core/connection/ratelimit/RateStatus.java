package io.rotamq.core.connection.ratelimit;

import org.jspecify.annotations.Nullable;

/**
 * A connection's limits per second, and their effect.
 *
 * @param delayedMs for how long in all it was not read
 * @param slowed whether that happened in the last ten seconds
 */
public record RateStatus(
        @Nullable Double messages, @Nullable Double bytes, long delayedMs, boolean slowed) {}
