package io.rotamq.core.session;

import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.DispatchAttempt;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Connection;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.store.MessageRef;
import org.jspecify.annotations.Nullable;

/**
 * Receives the messages that groups dispatch to a session. The worker may have left or reconnected
 * since its credit was claimed, so each message is sent, queued or returned to its group. It has no
 * state, so it costs a session no memory. Runs on the session's shard.
 */
final class SharedDeliveries {
    private SharedDeliveries() {}

    /**
     * Handles one dispatched message.
     *
     * @param grant the worker's grant when it was chosen
     * @param epoch the window epoch of the claimed credit
     */
    static void deliver(
            Session session,
            Worker worker,
            Grant grant,
            Message message,
            long epoch,
            @Nullable KeyLock keyLock,
            @Nullable MessageRef ref) {
        Outbox outbox = session.outbox;
        // The usual case allocates no queue entry.
        if (ref == null
                && maySendAtOnce(outbox, worker, epoch)
                && outbox.sender.trySend(worker, grant, message, keyLock)) {
            outbox.schedulePurge();
            endReservation(session, worker);
            return;
        }
        QueuedDelivery next = new QueuedDelivery(message, grant, worker, keyLock, ref);
        receive(session, next, worker, epoch);
        if (next.qos() > 0) {
            outbox.claimArrived(epoch);
            if (epoch != DispatchAttempt.QUEUED_OFFLINE) {
                endReservation(session, worker);
            }
        }
    }

    /** Until now the message counted twice or in vain, which may have kept another waiting. */
    private static void endReservation(Session session, Worker worker) {
        if (worker.limit().endReservation() && worker.limit().credit() > 0) {
            session.groups.creditAvailable();
        }
    }

    /** Returns a credit that was claimed for a message which is not sent after all. */
    static void unclaim(Outbox outbox, long epoch) {
        regainCredit(outbox, epoch);
        outbox.claimArrived(epoch);
    }

    private static boolean maySendAtOnce(Outbox outbox, Worker worker, long epoch) {
        return epoch == outbox.window().epoch()
                && !worker.hasLeft()
                && !outbox.wasWithdrawn(epoch)
                && !outbox.hasQueued()
                && !outbox.hasReplays();
    }

    private static void receive(Session session, QueuedDelivery next, Worker worker, long epoch) {
        Outbox outbox = session.outbox;
        Connection to = outbox.sender.connection();
        boolean usesCredit = next.qos() > 0;
        if (worker.hasLeft()
                || (outbox.wasWithdrawn(epoch) && worker.group().ordersAcrossWorkers())) {
            outbox.unfinished().returnToGroup(worker, next);
            if (usesCredit) {
                regainCredit(outbox, epoch);
            }
        } else if (to != null && epoch == outbox.window().epoch()) {
            sendOrQueue(session, to, next, worker);
        } else if (usesCredit
                && (to != null ? worker.groupQueuesOffline() : worker.queuesWhileOffline())) {
            // The client is offline or has just reconnected, possibly with a session expiry of 0.
            outbox.enqueue(next);
            outbox.sendQueued();
        } else {
            outbox.unfinished().returnToGroup(worker, next);
        }
    }

    private static void sendOrQueue(
            Session session, Connection to, QueuedDelivery next, Worker worker) {
        Outbox outbox = session.outbox;
        // QoS 0 is sent even if the socket has filled meanwhile: that keeps the order of dispatch,
        // and the mailbox bounds the number of such messages.
        boolean mayQueue = worker.groupQueuesOffline() || session.state().queue.hasShared();
        if (next.qos() > 0 && mayQueue && outbox.hasQueued()) {
            // It queues behind earlier messages, and its credit sends the first of them.
            outbox.enqueue(next);
            outbox.returnCredit();
        } else {
            outbox.sendFirst(to, next);
            outbox.sendQueued();
        }
    }

    /** A credit of an earlier connection is void. */
    private static void regainCredit(Outbox outbox, long epoch) {
        if (outbox.sender.connection() != null && epoch == outbox.window().epoch()) {
            outbox.returnCredit();
        }
    }
}
