package io.rotamq.core.session;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.MemoryBudget;
import io.rotamq.core.session.Change.Fate;
import io.rotamq.core.session.SendQueue.Waiting;
import java.util.List;

/**
 * Keeps a session's queue within its bounds of length, bytes and age, and within its {@linkplain
 * MemoryBudget#quota quota} of the node's memory. Owned by the session's shard.
 */
final class QueueLimits {
    /** Queued bytes that are never evicted because others have filled the memory. */
    private static final long GUARANTEED_ONLINE = 512 * 1024;

    private static final long GUARANTEED_OFFLINE = 64 * 1024;

    private final Session session;
    private final SessionPort port;
    private final SessionState state;
    private final SendQueue queue;
    private final Wire wire;

    QueueLimits(Session session, SessionPort port, SessionState state, Wire wire) {
        this.session = session;
        this.port = port;
        this.state = state;
        this.queue = state.queue;
        this.wire = wire;
    }

    /** Whether a publish must be refused because the session could not queue it; any thread. */
    boolean lacksMemory() {
        MemoryBudget memory = port.memory();
        long queued = queue.bytes();
        if (queued <= guaranteed()) {
            return !session.isOnline() && !memory.hasRoomFor(0);
        }
        return !port.settings().sessions().dropOldest()
                && queued > memory.quota(queued, session.isOnline());
    }

    /** Queues a delivery, and drops what the bounds then require. */
    void add(Waiting waiting) {
        if (port.memory().isCritical()) {
            // Local publishers were refused long before; this bounds what other nodes forward.
            wire.drop(DropReason.MEMORY, waiting.member(), waiting.message());
            wire.over(waiting);
            return;
        }
        state.execute(Handlers.queue(state, waiting));
        drop(queue.overflow(), DropReason.QUEUE_FULL);
        if (port.memory().isUnderPressure()
                && (waiting.member() != null || port.settings().sessions().dropOldest())) {
            // Twice what was added, so that an excess shrinks.
            evict(2 * waiting.message().size());
        }
    }

    private void evict(long bytes) {
        long target = queue.bytes() - bytes;
        while (queue.bytes() > target && queue.size() > 1 && exceedsQuota()) {
            drop(List.of(queue.first()), DropReason.MEMORY);
        }
    }

    private boolean exceedsQuota() {
        long held = queue.bytes() + state.inflight.bytes();
        // A small queue is not the cause of the pressure, and is spared while memory remains.
        boolean spared = held <= port.memory().limit() / 16 && !port.memory().isExhausted();
        return !spared
                && queue.bytes() - queue.first().message().size() > guaranteed()
                && held > port.memory().quota(held, session.isOnline());
    }

    private long guaranteed() {
        return Math.min(
                port.memory().limit() / 64,
                session.isOnline() ? GUARANTEED_ONLINE : GUARANTEED_OFFLINE);
    }

    void dropTooOld() {
        if (queue.hasAgeBound() && !queue.isEmpty()) {
            drop(queue.tooOld(port.now()), DropReason.QUEUED_TOO_LONG);
        }
    }

    /** Drops what is too old or has expired; true if more may follow. */
    boolean purge(long now) {
        drop(queue.tooOld(now), DropReason.QUEUED_TOO_LONG);
        drop(queue.expired(now), DropReason.EXPIRED);
        return queue.staysWatched();
    }

    private void drop(List<Waiting> deliveries, DropReason reason) {
        if (deliveries.isEmpty()) {
            return;
        }
        state.execute(new Change.Dequeued(deliveries, Fate.OVER));
        for (Waiting each : deliveries) {
            wire.drop(reason, each.member(), each.message());
            wire.over(each.hold());
        }
    }
}
