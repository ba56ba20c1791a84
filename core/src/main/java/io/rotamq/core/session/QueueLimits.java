package io.rotamq.core.session;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.MemoryBudget;
import io.rotamq.core.session.Change.Fate;
import io.rotamq.core.session.SendQueue.Waiting;
import java.util.List;

/**
 * Keeps a session's queue within its bounds of length, bytes and age, and trims it when the node
 * reclaims memory. Owned by the session's shard.
 */
final class QueueLimits {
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
        boolean online = session.isOnline();
        if (!online && !memory.hasRoomFor(0)) {
            return true;
        }
        return (!port.settings().sessions().dropOldest() || memory.isNearlyOverdrawn())
                && queued > Math.max(memory.guaranteed(online), memory.quota(queued, online));
    }

    /** Queues a delivery, then drops messages if the queue exceeds its limits. */
    void add(Waiting waiting) {
        if (port.memory().isCritical()) {
            // Local publishers were refused long before; this bounds what other nodes forward.
            wire.drop(DropReason.MEMORY, waiting.member(), waiting.message());
            wire.over(waiting);
            return;
        }
        state.execute(Handlers.queue(state, waiting));
        if (state.isTraced(waiting.message())) {
            state.trace(waiting.message(), waiting.grant(), waiting.member())
                    .queued(session.isOnline());
        }
        drop(queue.overflow(), DropReason.QUEUE_FULL);
        port.memory().queued();
    }

    long held() {
        return queue.bytes() + (long) SendQueue.ENTRY * queue.size() + state.inflight.bytes();
    }

    /** Evicts the oldest down to {@code share} bytes, if the policy allows. The newest stays. */
    void trim(long share) {
        while (held() > share && queue.size() > 1 && isEvictable(queue.first())) {
            drop(List.of(queue.first()), DropReason.MEMORY);
        }
    }

    private boolean isEvictable(Waiting oldest) {
        long remaining = queue.bytes() - oldest.message().size();
        return remaining >= port.memory().guaranteed(session.isOnline())
                && (oldest.member() != null || port.settings().sessions().dropOldest());
    }

    void dropTooOld() {
        if (queue.hasAgeBound() && !queue.isEmpty()) {
            drop(queue.tooOld(port.now()), DropReason.QUEUED_TOO_LONG);
        }
    }

    /** Drops the messages that are too old or have expired; true if later purges may be needed. */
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
