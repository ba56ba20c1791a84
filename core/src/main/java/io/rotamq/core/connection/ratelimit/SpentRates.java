package io.rotamq.core.connection.ratelimit;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The token buckets of clients that have disconnected, until they are full again, so that a
 * reconnect does not refill them. Any thread; whoever takes the buckets owns them.
 */
public final class SpentRates {
    /** Clients that never return under their identifier must not fill the heap. */
    private static final int MAX_CLIENTS = 20_000;

    private static final long SWEEP_MILLIS = 1_000;

    private final Map<String, Spent> byClient = new ConcurrentHashMap<>();
    private volatile long nextSweep;

    /** {@code fullAt} is a time of the node's clock. */
    public record Spent(
            RateLimit limit,
            @Nullable TokenBucket messages,
            @Nullable TokenBucket bytes,
            long fullAt) {}

    public void keep(String clientId, Spent spent, long now) {
        if (now >= nextSweep) {
            nextSweep = now + SWEEP_MILLIS;
            byClient.values().removeIf(each -> each.fullAt() <= now);
        }
        if (byClient.size() < MAX_CLIENTS) {
            byClient.put(clientId, spent);
        }
    }

    /** Null unless the client has used some of that same limit. */
    public @Nullable Spent take(String clientId, RateLimit limit) {
        Spent spent = byClient.remove(clientId);
        return spent != null && spent.limit().equals(limit) ? spent : null;
    }
}
