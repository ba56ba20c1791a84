package io.rotamq.core.cluster.ownership;

import io.rotamq.core.cluster.forward.ForwardReceiver;
import io.rotamq.core.cluster.forward.LocalShard;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.cluster.membership.RemoteSession;
import io.rotamq.core.durable.Journal;
import io.rotamq.core.durable.MessageRef;
import io.rotamq.core.link.Carried;
import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Frame.Verdict;
import io.rotamq.core.link.Link;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.share.BacklogEntry;
import io.rotamq.core.share.ClusterKeyLocks;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.MessageStore;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.trace.TraceEvent;
import java.util.List;

/** Adds messages from other nodes to the key queues that one shard owns. Owned by the shard. */
final class KeyQueueReceiver {

    /** The messages that other nodes may still send after credit is withheld. */
    private static final int IN_TRANSIT = 4 * RemoteSession.KEY_QUEUE_WINDOW;

    private final LocalShard shard;
    private final Link link;
    private final ForwardReceiver receiver;

    KeyQueueReceiver(LocalShard shard, Link link, ForwardReceiver receiver) {
        this.shard = shard;
        this.link = link;
        this.receiver = receiver;
    }

    Message message(Carried carried) {
        return receiver.message(carried, shard.nextArrival());
    }

    void refuse(Peer peer, Frame.Lane frame) {
        receiver.answer(peer, frame.id(), Verdict.NOT_OWNER, 0);
    }

    /**
     * Accepts a backlog message from a node that is shutting down, for a group without key queues.
     * If the local backlog is full, the message stays with the sender.
     */
    void acceptBacklog(Peer peer, Group group, Frame.Lane frame) {
        if (!group.hasRoomFor(message(frame.message()))) {
            refuse(peer, frame);
        } else {
            accept(peer, new OwnershipState(group), frame);
        }
    }

    /** Takes responsibility for the message, and answers once its records are committed. */
    void accept(Peer peer, OwnershipState state, Frame.Lane frame) {
        Group group = state.group;
        boolean fresh = frame.seniority() == Frame.Lane.NEW;
        // New messages wait at their sender during a hand-over: the owner may change again.
        if ((fresh && state.isUnsettled())
                || (frame.after() != 0 && !peer.duplicates().isAccepted(frame.after()))) {
            refuse(peer, frame);
            state.peersWithoutCredit.add(peer);
            return;
        }
        long arrival = fresh ? shard.nextArrival() : -frame.seniority();
        Message message = receiver.message(frame.message(), arrival);
        boolean stores = message.qos() > 0 && (frame.stored() || group.isDurable());
        if (stores && !shard.canStore()) {
            receiver.answer(peer, frame.id(), Verdict.UNSTORABLE, 0);
            return;
        }
        if ((fresh && refuses(state)) || !shard.memory().reserve(BacklogEntry.cost(message))) {
            receiver.answer(peer, frame.id(), Verdict.BUSY, 0);
            state.peersWithoutCredit.add(peer);
            return;
        }
        shard.meter().count(Counter.CLUSTER_ARRIVED);
        shard.meter()
                .tracer()
                .hop(TraceEvent.Step.RECEIVE, message, peer.name(), group.toString(), null);
        MessageStore messageStore = shard.messageStore();
        long since = shard.written();
        MessageRef ref =
                messageStore == null || !stores ? null : messageStore.storeForGroup(message, group);
        if (frame.stored()) {
            receiver.storeReceipt(peer, frame.id(), message);
        }
        group.addPending(message);
        if (fresh) {
            shard.groups().enqueue(group, message, ref);
            shard.memory().queued();
        } else {
            requeue(state, new BacklogEntry(message, null, null, ref), frame.seniority());
        }
        shard.afterCommit(since, new AnswerOnCommit(peer, state, frame.id(), fresh));
    }

    /** Requeues a message at the head of its key's queue, and only then unlocks the key. */
    private void requeue(OwnershipState state, BacklogEntry pending, long seniority) {
        long identity = pending.message().identity();
        ClusterKeyLocks locks = shard.groups().keyLocks();
        boolean held = locks.isLocked(state.group, identity);
        if (held || seniority >= Frame.Lane.RETURNED - 1) {
            // Recording the others too would take memory for every message of a paged backlog.
            state.deliveryEnded(identity);
        }
        if (state.isUnsettled()) {
            // The time-out restarts as long as the previous owner's messages keep arriving.
            state.queryStartedAt = shard.now();
        }
        if (held || seniority == Frame.Lane.RETURNED) {
            shard.groups().requeue(state.group, List.of(pending));
        } else {
            shard.groups().takeOver(state.group, pending);
        }
        if (held) {
            locks.end(state.group, identity);
        }
    }

    private final class AnswerOnCommit implements Journal.Action {
        private final Peer peer;
        private final OwnershipState state;
        private final long id;
        private final boolean fresh;

        AnswerOnCommit(Peer peer, OwnershipState state, long id, boolean fresh) {
            this.fresh = fresh;
            this.peer = peer;
            this.state = state;
            this.id = id;
        }

        @Override
        public void committed() {
            // Holding back a hand-over would slow no publisher.
            receiver.answer(
                    peer,
                    id,
                    Verdict.ACCEPTED,
                    fresh ? credit(state, peer) : RemoteSession.KEY_QUEUE_WINDOW);
        }

        @Override
        public void failed() {
            receiver.answer(peer, id, Verdict.UNSTORABLE, 0);
        }
    }

    private static boolean refuses(OwnershipState state) {
        BacklogLimits limits = state.group.settings().backlog();
        return limits.overflow() == Overflow.REJECT_NEW
                && state.group.pending() >= limits.maximumMessages();
    }

    /**
     * The credit to grant. Without credit, messages queue at the peer, which slows its publishers.
     */
    private int credit(OwnershipState state, Peer peer) {
        if (state.isUnsettled()
                || !isAboveHighWater(state.group)
                || takesAllFrom(peer, state.group)) {
            return RemoteSession.KEY_QUEUE_WINDOW;
        }
        state.peersWithoutCredit.add(peer);
        return 0;
    }

    /** A stopping node must empty its backlog, which can continue on disk here. */
    private boolean takesAllFrom(Peer peer, Group group) {
        return !peer.isStaying() && shard.groups().hasRoomOnDisk(group);
    }

    private static boolean isAboveHighWater(Group group) {
        BacklogLimits limits = group.settings().backlog();
        return group.isBehind()
                || (group.pending() >= Math.min(limits.highWater(), limits.maximumMessages())
                        && !group.wantsMoreKeys(IN_TRANSIT));
    }

    /** Sends new credit to the peers that were refused, once the backlog has shrunk. */
    void sendCreditUpdates(OwnershipState state) {
        Group group = state.group;
        if (state.peersWithoutCredit.isEmpty() || state.sender != null) {
            return;
        }
        boolean high = isAboveHighWater(group);
        Frame.Room room =
                new Frame.Room(
                        List.of(
                                new Frame.Room.Free(
                                        group.toString(),
                                        RemoteSession.KEY_QUEUES,
                                        0,
                                        RemoteSession.KEY_QUEUE_WINDOW)));
        state.peersWithoutCredit.removeIf(
                peer ->
                        (!high || takesAllFrom(peer, group))
                                && link.send(peer.name(), room) != Link.Sent.FULL);
    }
}
