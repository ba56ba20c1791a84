package io.rotamq.core.connection.ratelimit;

import org.jspecify.annotations.Nullable;

/** What one client may publish: messages and bytes, each null for no limit. */
public record RateLimit(@Nullable Rate messages, @Nullable Rate bytes) {
    public static final RateLimit NONE = new RateLimit(null, null);
}
