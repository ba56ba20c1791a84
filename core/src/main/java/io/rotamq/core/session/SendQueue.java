package io.rotamq.core.session;

import io.rotamq.core.durable.Keep;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.MemoryBudget;
import io.rotamq.core.port.Meter;
import io.rotamq.core.share.Hold;
import io.rotamq.core.share.Member;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Messages of QoS 1 and 2 that wait for a session: because its client is away, or its window full.
 * Bounded by messages and bytes; at the bound plain messages follow the configured policy, and of
 * the share that a group keeps for a member the oldest stay. Bounded by age too, if so configured.
 */
final class SendQueue {
    private final Deque<Waiting> queue = new ArrayDeque<>(0);
    private final CoreSettings.Sessions bounds;
    private final MemoryBudget memory;
    private final Meter meter;
    private final Consumer<Waiting> over;
    private long bytes;

    /** Of these, those that a group chose the session for. */
    private int shares;

    /** Of these, those that expire some time. */
    private int expiring;

    private boolean isWatched;

    /**
     * @param over told of each delivery that ends here
     */
    SendQueue(
            CoreSettings.Sessions bounds,
            MemoryBudget memory,
            Meter meter,
            Consumer<Waiting> over) {
        this.bounds = bounds;
        this.memory = memory;
        this.meter = meter;
        this.over = over;
    }

    /**
     * @param member the member that the group chose; null for a plain subscription
     * @param hold what the delivery holds until it is over; null for nothing
     * @param keep what keeps the message for a durable session; null for nothing
     */
    record Waiting(
            Message message,
            Grant grant,
            @Nullable Member member,
            @Nullable Hold hold,
            @Nullable Keep keep) {
        int qos() {
            return grant.qosOf(message);
        }

        Waiting keptBy(@Nullable Keep other) {
            return new Waiting(message, grant, member, hold, other);
        }
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    /** Whether something waits that a group chose the session for. */
    boolean hasShares() {
        return shares > 0;
    }

    long bytes() {
        return bytes;
    }

    int size() {
        return queue.size();
    }

    void add(Waiting waiting) {
        if (!memory.reserve(waiting.message().size())) {
            drop(waiting, DropReason.MEMORY);
            return;
        }
        append(waiting);
        boolean oldestGoes = bounds.dropOldest() && waiting.member() == null;
        while (queue.size() > bounds.maximumQueued() || bytes > bounds.maximumQueuedBytes()) {
            Waiting goes = oldestGoes ? queue.removeFirst() : queue.removeLast();
            forget(goes);
            drop(goes, DropReason.QUEUE_FULL);
        }
    }

    /** Drops from the head what has waited for longer than it may; time spent down counts. */
    void dropOld(long now) {
        if (!hasAgeBound()) {
            return;
        }
        for (Waiting first = queue.peek();
                first != null && first.message().age(now) > bounds.maximumQueuedAge();
                first = queue.peek()) {
            queue.remove();
            forget(first);
            drop(first, DropReason.QUEUED_TOO_LONG);
        }
    }

    /** Drops what is too old, and what expired, wherever it stands; true if more may follow. */
    boolean purge(long now) {
        dropOld(now);
        if (expiring > 0) {
            for (Waiting dead : removeAll(waiting -> waiting.message().isExpired(now))) {
                drop(dead, DropReason.EXPIRED);
            }
        }
        isWatched = mayBePurged();
        return isWatched;
    }

    /** True if it has to be purged from now on, and nobody does so yet. */
    boolean asksForPurges() {
        boolean asks = !isWatched && mayBePurged();
        isWatched |= asks;
        return asks;
    }

    private boolean mayBePurged() {
        return !queue.isEmpty() && (expiring > 0 || hasAgeBound());
    }

    /** Whether the time has to be asked for. */
    boolean hasAgeBound() {
        return bounds.maximumQueuedAge() > 0;
    }

    /** What waited when the process ended waits again, whatever the bounds are now. */
    void restore(Waiting waiting) {
        memory.charge(waiting.message().size());
        append(waiting);
    }

    private void append(Waiting waiting) {
        queue.add(waiting);
        shares += waiting.member() == null ? 0 : 1;
        expiring += waiting.message().expires() ? 1 : 0;
        bytes += waiting.message().size();
    }

    void forEach(Consumer<Waiting> sink) {
        queue.forEach(sink);
    }

    @Nullable Waiting poll() {
        Waiting first = queue.poll();
        if (first != null) {
            forget(first);
        }
        return first;
    }

    /** Takes out what a predicate says, in order. */
    List<Waiting> removeAll(Predicate<Waiting> which) {
        List<Waiting> removed = new ArrayList<>();
        queue.removeIf(
                waiting -> {
                    boolean goes = which.test(waiting);
                    if (goes) {
                        forget(waiting);
                        removed.add(waiting);
                    }
                    return goes;
                });
        return removed;
    }

    private void drop(Waiting waiting, DropReason reason) {
        if (waiting.member() == null) {
            meter.drop(reason);
        } else {
            waiting.member().group().drop(reason, meter);
        }
        over.accept(waiting);
    }

    private void forget(Waiting waiting) {
        shares -= waiting.member() == null ? 0 : 1;
        expiring -= waiting.message().expires() ? 1 : 0;
        bytes -= waiting.message().size();
        memory.release(waiting.message().size());
    }
}
