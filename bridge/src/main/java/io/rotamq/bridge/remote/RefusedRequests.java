package io.rotamq.bridge.remote;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the requests, such as subscriptions, that a broker refuses by closing the connection, so
 * that the next connections can leave them out. On the bridges' thread.
 */
public final class RefusedRequests {

    /** The connections that must end over a request before it is left out. */
    private static final int DISCONNECTS = 2;

    private static final long CAUTION_MILLIS = 120_000;

    /** How long it is left out at first. The time doubles, since each attempt disconnects. */
    private static final long RETRY_MILLIS = 60_000;

    private static final int MAX_DOUBLINGS = 4;

    private final LongSupplier clock;
    private final Map<String, Refusal> refusals = new HashMap<>();
    private long cautiousUntil = Long.MIN_VALUE;

    private record Refusal(int disconnects, long retryAt, String cause) {}

    public RefusedRequests(LongSupplier clock) {
        this.clock = clock;
    }

    /** An operator may have removed the cause. */
    public void clear() {
        refusals.clear();
    }

    /** Whether each request must be alone on the connection. */
    boolean isCautious() {
        return clock.getAsLong() < cautiousUntil;
    }

    void beCautious() {
        cautiousUntil = clock.getAsLong() + CAUTION_MILLIS;
    }

    /** The connection has ended while only this request was unanswered. */
    void disconnected(String request, String cause) {
        Refusal earlier = refusals.get(request);
        int count = earlier == null ? 1 : earlier.disconnects + 1;
        long delay =
                count < DISCONNECTS
                        ? 0
                        : RETRY_MILLIS << Math.min(count - DISCONNECTS, MAX_DOUBLINGS);
        refusals.put(request, new Refusal(count, clock.getAsLong() + delay, cause));
    }

    void answered(String request) {
        refusals.remove(request);
    }

    /** Why the request is left out for now; null if it may be sent. */
    @Nullable String obstacle(String request) {
        Refusal refusal = refusals.get(request);
        if (refusal == null) {
            return null;
        }
        if (clock.getAsLong() < refusal.retryAt) {
            return "it closes the connection over " + request + " (" + refusal.cause + ")";
        }
        beCautious();
        return null;
    }
}
