package io.rotamq.api.http;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The memory of the requests that are being handled. That cannot be taken back, so a request waits
 * until there is room. A caller gets half of what the others leave, and so there is always some for
 * the next one. No request holds a reservation while it waits for its client. Thread-safe.
 */
final class WorkBudget {
    private final long capacity;
    private final Duration patience;
    private final ReentrantLock lock = new ReentrantLock(true);
    private final Condition freed = lock.newCondition();
    private final Map<Object, Long> byCaller = new HashMap<>();
    private long used;

    /** A request that needs more than a quarter counts as that, and only one such runs. */
    private boolean oversizedRuns;

    record Reservation(Object caller, long bytes, boolean oversized) {}

    WorkBudget(long capacity, Duration patience) {
        this.capacity = capacity;
        this.patience = patience;
    }

    /** Null if there was no room in time. */
    @Nullable Reservation reserve(Object caller, long bytes) throws InterruptedException {
        Reservation wanted = reservation(caller, bytes);
        lock.lock();
        try {
            for (long nanos = patience.toNanos(); !fits(wanted); nanos = freed.awaitNanos(nanos)) {
                if (nanos <= 0) {
                    return null;
                }
            }
            add(wanted);
            return wanted;
        } finally {
            lock.unlock();
        }
    }

    /** Returns what replaces the reservation, which is never more. */
    Reservation shrink(Reservation held, long bytes) {
        Reservation smaller = reservation(held.caller(), bytes);
        if (smaller.oversized() || smaller.bytes() > held.bytes()) {
            return held;
        }
        lock.lock();
        try {
            release(held);
            add(smaller);
            return smaller;
        } finally {
            lock.unlock();
        }
    }

    void release(Reservation held) {
        lock.lock();
        try {
            used -= held.bytes();
            byCaller.computeIfPresent(
                    held.caller(), (_, own) -> own == held.bytes() ? null : own - held.bytes());
            oversizedRuns &= !held.oversized();
            freed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private Reservation reservation(Object caller, long bytes) {
        return new Reservation(caller, Math.min(bytes, capacity / 4), bytes > capacity / 4);
    }

    private boolean fits(Reservation wanted) {
        long own = byCaller.getOrDefault(wanted.caller(), 0L);
        return own + wanted.bytes() <= (capacity - (used - own)) / 2
                && !(wanted.oversized() && oversizedRuns);
    }

    private void add(Reservation granted) {
        used += granted.bytes();
        byCaller.merge(granted.caller(), granted.bytes(), Long::sum);
        oversizedRuns |= granted.oversized();
    }
}
