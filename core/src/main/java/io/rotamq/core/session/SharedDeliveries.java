package io.rotamq.core.session;

import io.rotamq.core.durable.MessageRef;
import io.rotamq.core.port.Connection;
import io.rotamq.core.session.SendQueue.QueuedDelivery;
import io.rotamq.core.share.KeyLock;
import io.rotamq.core.share.Member;
import io.rotamq.core.strategy.DispatchAttempt;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.Message;
import org.jspecify.annotations.Nullable;

/**
 * Receives the messages that groups dispatch to a session. The member may have left or reconnected
 * since its credit was claimed, so each message is sent, queued or returned to its group. It has no
 * state, so it costs a session no memory. Runs on the session's shard.
 */
final class SharedDeliveries {
    private SharedDeliveries() {}

    /**
     * Handles one dispatched message.
     *
     * @param grant the member's grant when it was chosen
     * @param epoch the window epoch of the claimed credit
     */
    static void deliver(
            Session session,
            Member member,
            Grant grant,
            Message message,
            long epoch,
            @Nullable KeyLock keyLock,
            @Nullable MessageRef ref) {
        Outbox outbox = session.outbox;
        // The usual case allocates no queue entry.
        if (ref == null
                && maySendAtOnce(outbox, member, epoch)
                && outbox.sender.trySend(member, grant, message, keyLock)) {
            outbox.schedulePurge();
            endReservation(session, member);
            return;
        }
        QueuedDelivery next = new QueuedDelivery(message, grant, member, keyLock, ref);
        receive(session, next, member, epoch);
        if (next.qos() > 0) {
            outbox.claimArrived(epoch);
            if (epoch != DispatchAttempt.QUEUED_OFFLINE) {
                endReservation(session, member);
            }
        }
    }

    /** Until now the message counted twice or in vain, which may have kept another waiting. */
    private static void endReservation(Session session, Member member) {
        if (member.limit().endReservation() && member.limit().credit() > 0) {
            session.groups.creditAvailable();
        }
    }

    /** Returns a credit that was claimed for a message which is not sent after all. */
    static void unclaim(Outbox outbox, long epoch) {
        regainCredit(outbox, epoch);
        outbox.claimArrived(epoch);
    }

    private static boolean maySendAtOnce(Outbox outbox, Member member, long epoch) {
        return epoch == outbox.window().epoch()
                && !member.hasLeft()
                && !outbox.wasWithdrawn(epoch)
                && !outbox.hasQueued()
                && !outbox.hasReplays();
    }

    private static void receive(Session session, QueuedDelivery next, Member member, long epoch) {
        Outbox outbox = session.outbox;
        Connection to = outbox.sender.connection();
        boolean usesCredit = next.qos() > 0;
        if (member.hasLeft()
                || (outbox.wasWithdrawn(epoch) && member.group().ordersAcrossMembers())) {
            outbox.unfinished().returnToGroup(member, next);
            if (usesCredit) {
                regainCredit(outbox, epoch);
            }
        } else if (to != null && epoch == outbox.window().epoch()) {
            sendOrQueue(session, to, next, member);
        } else if (usesCredit
                && (to != null ? member.groupQueuesOffline() : member.queuesWhileOffline())) {
            // The client is offline or has just reconnected, possibly with a session expiry of 0.
            outbox.enqueue(next);
            outbox.sendQueued();
        } else {
            outbox.unfinished().returnToGroup(member, next);
        }
    }

    private static void sendOrQueue(
            Session session, Connection to, QueuedDelivery next, Member member) {
        Outbox outbox = session.outbox;
        // QoS 0 is sent even if the socket has filled meanwhile: that keeps the order of dispatch,
        // and the mailbox bounds the number of such messages.
        boolean mayQueue = member.groupQueuesOffline() || session.state().queue.hasShared();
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
