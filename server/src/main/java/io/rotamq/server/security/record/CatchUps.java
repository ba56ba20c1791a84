package io.rotamq.server.security.record;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Has a node that starts or was cut off catch up with each peer that it links to, since the first
 * may have missed the same changes. A peer that merely restarts holds up no login. Thread-safe.
 */
final class CatchUps {
    private final Function<String, CompletableFuture<Boolean>> catchUp;

    // Guarded by this.
    private final Set<String> linked = new HashSet<>();
    private final Set<String> asked = new HashSet<>();

    private volatile CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);

    /**
     * @param catchUp starts to fetch a peer's records, without blocking
     */
    CatchUps(Function<String, CompletableFuture<Boolean>> catchUp) {
        this.catchUp = catchUp;
    }

    /** Completes with true when the catch-ups that have begun so far have ended. */
    CompletableFuture<Boolean> all() {
        return all;
    }

    synchronized void up(String peer) {
        if (linked.isEmpty()) {
            asked.clear();
        }
        linked.add(peer);
        if (asked.add(peer)) {
            all = all.thenCombine(catchUp.apply(peer), (_, _) -> true);
        }
    }

    synchronized void down(String peer) {
        linked.remove(peer);
    }
}
