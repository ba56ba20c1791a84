package io.rotamq.server.security.record;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells when a starting node knows enough to judge logins: it has read etcd, and compared its
 * records with every registered peer, since etcd may lack their latest changes. Thread-safe.
 */
final class FirstCatchUp {
    /** By then a peer that runs but cannot be reached has written its changes to etcd. */
    static final long LIMIT_MILLIS = 2 * EtcdMirror.GRACE_MILLIS;

    private final Supplier<@Nullable List<String>> registered;
    private final LongSupplier millis;
    private final Set<String> compared = ConcurrentHashMap.newKeySet();
    private final AtomicLong deadline = new AtomicLong(Long.MAX_VALUE);
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();

    /**
     * @param registered the peers to compare with; null until etcd has listed them
     */
    FirstCatchUp(Supplier<@Nullable List<String>> registered, LongSupplier millis) {
        this.registered = registered;
        this.millis = millis;
    }

    boolean isDone() {
        return done.isDone();
    }

    /** Completes with false if it is not done within that time, and at once without etcd's list. */
    CompletableFuture<Boolean> await(Duration timeout) {
        return review()
                ? done.copy().completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                : CompletableFuture.completedFuture(false);
    }

    void compared(String peer) {
        if (!isDone()) {
            compared.add(peer);
            review();
        }
    }

    /** Notices peers that have left, and the time limit; false until etcd has listed the peers. */
    boolean review() {
        List<String> peers = isDone() ? List.of() : registered.get();
        if (peers == null) {
            return false;
        }
        long now = millis.getAsLong();
        if (now >= deadline.accumulateAndGet(now + LIMIT_MILLIS, Math::min)
                || compared.containsAll(peers)) {
            done.complete(true);
        }
        return true;
    }
}
