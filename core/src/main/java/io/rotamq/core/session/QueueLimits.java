package io.rotamq.core.session;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.MemoryBudget;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.session.SessionChange.Disposition;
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
    private final DeliverySender sender;

    QueueLimits(Session session, SessionPort port, SessionState state, DeliverySender sender) {
        this.session = session;
        this.port = port;
        this.state = state;
        this.queue = state.queue;
        this.sender = sender;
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
    void add(QueuedDelivery delivery) {
        if (port.memory().isCritical()) {
            // Local publishers were refused long before; this bounds what other nodes forward.
            sender.drop(DropReason.MEMORY, delivery.member(), delivery.message());
            sender.end(delivery);
            return;
        }
        state.execute(SessionCommands.queue(state, delivery));
        if (state.isTraced(delivery.message())) {
            state.trace(delivery.message(), delivery.grant(), delivery.member())
                    .queued(session.isOnline());
        }
        drop(queue.overflow(), DropReason.QUEUE_FULL);
        port.memory().queued();
    }

    long heldBytes() {
        return queue.bytes() + (long) SendQueue.ENTRY * queue.size() + state.inflight.bytes();
    }

    /** Evicts the oldest down to {@code share} bytes, if the policy allows. The newest stays. */
    void trim(long share) {
        while (heldBytes() > share && queue.size() > 1 && isEvictable(queue.first())) {
            drop(List.of(queue.first()), DropReason.MEMORY);
        }
    }

    private boolean isEvictable(QueuedDelivery oldest) {
        long remaining = queue.bytes() - oldest.message().size();
        return remaining >= port.memory().guaranteed(session.isOnline())
                && (oldest.member() != null || port.settings().sessions().dropOldest());
    }

    void dropTooOld() {
        if (queue.hasAgeLimit() && !queue.isEmpty()) {
            drop(queue.tooOld(port.now()), DropReason.QUEUED_TOO_LONG);
        }
    }

    /** Drops the messages that are too old or have expired; true if later purges may be needed. */
    boolean purge(long now) {
        drop(queue.tooOld(now), DropReason.QUEUED_TOO_LONG);
        drop(queue.expired(now), DropReason.EXPIRED);
        return queue.needsMorePurges();
    }

    private void drop(List<QueuedDelivery> deliveries, DropReason reason) {
        if (deliveries.isEmpty()) {
            return;
        }
        state.execute(new SessionChange.Dequeued(deliveries, Disposition.DONE));
        for (QueuedDelivery each : deliveries) {
            sender.drop(reason, each.member(), each.message());
            sender.end(each.keyLock());
        }
    }
}
