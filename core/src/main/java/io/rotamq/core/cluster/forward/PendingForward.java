package io.rotamq.core.cluster.forward;

import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.cluster.membership.RemoteSession;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.store.ForwardKey;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.store.StoredMessage;
import org.jspecify.annotations.Nullable;

/** A message sent to a peer and not yet answered. Owned by the sending shard. */
abstract sealed class PendingForward {
    final long id;
    final Peer peer;
    final Message message;

    /** The peer's process that the message is addressed to. */
    long incarnation;

    /** The publisher's acknowledgement that waits for this answer; null if none does. */
    @Nullable PendingRemoteAck remoteAck;

    private PendingForward(long id, Peer peer, Message message) {
        this.id = id;
        this.peer = peer;
        this.message = message;
    }

    /**
     * Whether this is an uncommitted QoS 2 publish, which its publisher would resend after a crash.
     * If so, the shard is notified of the commit.
     */
    boolean awaitsPublish(int shard) {
        StoredMessage stored = message.stored();
        return message.qos() == 2 && stored != null && stored.notifyOnCommit(shard);
    }

    /** Stops the publisher's acknowledgement from waiting for this message. */
    void releaseAck() {
        PendingRemoteAck ack = remoteAck;
        remoteAck = null;
        if (ack != null) {
            ack.answered();
        }
    }

    /** A message for a worker, or for a group's key queues, on another node. */
    static final class ToWorker extends PendingForward {
        final Worker worker;
        final RemoteSession session;
        final int qos;

        /** Window epoch of the worker when it was chosen. */
        final long epoch;

        /**
         * The key lock, held until the delivery ends or the queue owner accepts the message; null
         * if there is none.
         */
        final @Nullable KeyLock lock;

        /** The id of the previous unanswered message for the same key queues; otherwise 0. */
        long previousId;

        /** Keeps the message in the store until it is answered; null if it is not stored. */
        final @Nullable MessageRef ref;

        /** When the message was last sent, or when it became in doubt. */
        long sentAt;

        /** Whether it holds a credit of the worker's window. */
        boolean claimed;

        /** The key of its stored record while a replicated peer may have it; QoS 2 only. */
        @Nullable ForwardKey forward;

        /** Whether it waits for the commit of the shard's journal. */
        boolean uncommitted;

        ToWorker(
                long id,
                Target target,
                Message message,
                @Nullable KeyLock lock,
                @Nullable MessageRef ref,
                long sentAt) {
            super(id, target.session().peer(), message);
            this.worker = target.worker();
            this.session = target.session();
            this.qos = target.qos();
            this.epoch = target.epoch();
            this.claimed = target.claimed();
            this.lock = lock;

            this.ref = ref;
            this.sentAt = sentAt;
        }

        /** Whether the key stays locked until the peer reports the end of the delivery. */
        boolean keepsKeyLocked() {
            return lock != null && !session.isKeyQueues();
        }

        /** Whether the message comes from this node's key queues, which end at that arrival. */
        boolean isFromKeyQueue(long end) {
            return lock != null || (session.isKeyQueues() && message.arrival() < end);
        }

        /** Whether it must be resent to the same process before anyone else may get it. */
        boolean isPinnedToPeer() {
            return qos == 2 || (qos == 1 && session.isKeyQueues());
        }
    }

    /**
     * The worker that a group chose.
     *
     * @param qos the QoS of the delivery
     */
    record Target(Worker worker, RemoteSession session, int qos, long epoch, boolean claimed) {}

    /** A message for the non-shared subscribers of another node. */
    static final class ToNode extends PendingForward {
        boolean sent;

        /** Whether it is kept until the peer confirms it, however long that takes. */
        boolean durable;

        /** Whether an earlier process has stored it. */
        boolean recovered;

        /** The acknowledgement that must wait until this copy is committed, here or at the peer. */
        @Nullable PendingRemoteAck withheld;

        /** Null if the copy is only in memory. */
        @Nullable MessageRef ref;

        /** When the message was last sent. */
        long sentAt;

        ToNode(long id, Peer peer, Message message) {
            super(id, peer, message);
        }

        void endWithholding(boolean committed) {
            PendingRemoteAck ack = withheld;
            withheld = null;
            if (ack != null) {
                ack.commitEnded(committed);
            }
        }
    }
}
