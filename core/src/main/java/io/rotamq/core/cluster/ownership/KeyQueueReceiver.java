package io.rotamq.core.cluster.ownership;

import io.rotamq.core.admin.trace.TraceEvent;
import io.rotamq.core.cluster.forward.ForwardReceiver;
import io.rotamq.core.cluster.forward.LocalShard;
import io.rotamq.core.cluster.forward.RemoteDeliveries;
import io.rotamq.core.cluster.link.ForwardedMessage;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Frame.Verdict;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.cluster.membership.RemoteSession;
import io.rotamq.core.plaingroup.BacklogEntry;
import io.rotamq.core.plaingroup.ClusterKeyLocks;
import io.rotamq.core.plaingroup.Generations;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.store.Journal;
import io.rotamq.core.store.MessageRef;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Adds messages from other nodes to the key queues that one shard owns. Owned by the shard. */
final class KeyQueueReceiver {

    /** The messages that other nodes may still send after credit is withheld. */
    private static final int IN_TRANSIT = 4 * RemoteSession.KEY_QUEUE_WINDOW;

    private final LocalShard shard;
    private final Link link;
    private final ForwardReceiver receiver;
    private final RemoteDeliveries deliveries;

    /** Where a message joins the backlog. */
    private enum Place {
        /** It was in no queue yet. */
        NEW,
        /** It was dispatched before, and returns to the head of its queue. */
        HEAD,
        /** It is handed over, and precedes what was published here. */
        MERGED,
        /** It is handed over by a node that went on as owner after this one had been. */
        END
    }

    KeyQueueReceiver(
            LocalShard shard, Link link, ForwardReceiver receiver, RemoteDeliveries deliveries) {
        this.deliveries = deliveries;
        this.shard = shard;
        this.link = link;
        this.receiver = receiver;
    }

    Message message(ForwardedMessage forwarded) {
        return receiver.message(forwarded, shard.nextArrival());
    }

    void refuse(Peer peer, Frame.KeyQueueMessage frame) {
        receiver.answer(peer, frame.id(), Verdict.NOT_OWNER, 0);
    }

    /**
     * Accepts a backlog message from a node that is shutting down, for a group without key queues.
     * If the local backlog is full, the message stays with the sender.
     */
    void acceptBacklog(Peer peer, Group group, Frame.KeyQueueMessage frame) {
        if (!group.hasRoomFor(message(frame.message())) || !followsAccepted(peer, frame)) {
            refuse(peer, frame);
            return;
        }
        long since = shard.written();
        BacklogEntry entry = store(peer, group, frame, -frame.seniority());
        if (entry != null) {
            shard.groups().takeOver(group, entry, 0);
            shard.afterCommit(since, new AnswerOnCommit(peer, frame.id(), null));
        }
    }

    private static boolean followsAccepted(Peer peer, Frame.KeyQueueMessage frame) {
        return frame.after() == 0 || peer.duplicates().isAccepted(frame.after());
    }

    /** Takes responsibility for the message, and answers once its records are committed. */
    void accept(Peer peer, OwnershipState state, Frame.KeyQueueMessage frame) {
        Place place = followsAccepted(peer, frame) ? placeOf(peer, state, frame) : null;
        long since = shard.written();
        BacklogEntry entry = null;
        if (place == null) {
            refuse(peer, frame);
        } else if (place == Place.NEW && refuses(state)) {
            receiver.answer(peer, frame.id(), Verdict.BUSY, 0);
        } else {
            entry = store(peer, state.group, frame, arrival(place, state, frame));
        }
        if (place == null || entry == null) {
            state.peersWithoutCredit.add(peer);
            return;
        }
        queue(place, state, entry);
        shard.afterCommit(
                since, new AnswerOnCommit(peer, frame.id(), place == Place.NEW ? state : null));
    }

    /** Null if the message must wait at its sender. */
    private @Nullable Place placeOf(Peer peer, OwnershipState state, Frame.KeyQueueMessage frame) {
        if (frame.seniority() == Frame.KeyQueueMessage.NEW) {
            return state.isUnsettled() ? null : Place.NEW;
        }
        long generation = generation(state, frame);
        if (generation == Generations.RETURNED
                || locks().isLocked(state.group, frame.message().identity())) {
            return Place.HEAD;
        }
        if (!state.isUnsettled()) {
            return Place.END;
        }
        if (state.merge.offered(peer, generation)) {
            inviteNext(state);
        }
        if (!state.merge.isNext(peer, state.awaited) || !beginMerge(state)) {
            return null;
        }
        return generation > state.queued.wholeGeneration() ? Place.MERGED : Place.END;
    }

    /** An earlier release names no generation, and its messages precede those that are here. */
    private static long generation(OwnershipState state, Frame.KeyQueueMessage frame) {
        long named = Generations.of(-frame.seniority());
        return named == Generations.NONE ? state.queued.wholeGeneration() + 1 : named;
    }

    /** False while messages that this node sent may still return to its backlog. */
    private boolean beginMerge(OwnershipState state) {
        if (!state.merge.hasBegun() && !deliveries.hasInFlight(state.group)) {
            state.merge.begin(locks().generations(state.group), state.queued.wholeGeneration());
        }
        return state.merge.hasBegun();
    }

    /** Sends credit to the refused peer whose messages are next, so that it need not probe. */
    void inviteNext(OwnershipState state) {
        sendCredit(state, peer -> state.merge.isNext(peer, state.awaited));
    }

    private long arrival(Place place, OwnershipState state, Frame.KeyQueueMessage frame) {
        return switch (place) {
            case NEW -> shard.nextArrival();
            case HEAD -> Generations.dispatched(0);
            case MERGED -> state.merge.nextArrival(generation(state, frame));
            case END -> state.queued.append();
        };
    }

    /** Stores the message and counts it as pending; null if it was refused for lack of room. */
    private @Nullable BacklogEntry store(
            Peer peer, Group group, Frame.KeyQueueMessage frame, long arrival) {
        Message message = receiver.message(frame.message(), arrival);
        boolean stores = message.qos() > 0 && (frame.stored() || group.isDurable());
        if (stores && !shard.canStore()) {
            receiver.answer(peer, frame.id(), Verdict.UNSTORABLE, 0);
            return null;
        }
        if (!shard.memory().reserve(BacklogEntry.cost(message))) {
            receiver.answer(peer, frame.id(), Verdict.BUSY, 0);
            return null;
        }
        shard.meter().count(Counter.CLUSTER_ARRIVED);
        shard.meter()
                .tracer()
                .hop(TraceEvent.Step.RECEIVE, message, peer.name(), group.toString(), null);

        MessageRef ref = stores ? shard.store().storeForGroup(message, group) : null;
        if (frame.stored()) {
            receiver.storeReceipt(peer, frame.id(), message);
        }
        group.addPending(message);
        return new BacklogEntry(message, null, null, ref);
    }

    private void queue(Place place, OwnershipState state, BacklogEntry entry) {
        Message message = entry.message();
        switch (place) {
            case NEW, END -> {
                shard.groups().enqueue(state.group, message, entry.ref());
                shard.memory().queued();
            }
            case HEAD -> {
                // The key is unlocked only once the message is first in its per-key queue again.
                boolean locked = locks().isLocked(state.group, message.identity());
                state.deliveryEnded(message.identity());
                shard.groups().requeue(state.group, List.of(entry));
                if (locked) {
                    locks().end(state.group, message.identity());
                }
            }
            case MERGED ->
                    shard.groups()
                            .takeOver(
                                    state.group,
                                    entry,
                                    Generations.end(Generations.of(message.arrival())));
        }
    }

    private ClusterKeyLocks locks() {
        return shard.groups().keyLocks();
    }

    private final class AnswerOnCommit implements Journal.Action {
        private final Peer peer;
        private final long id;

        /** Null for a hand-over, since holding that back would slow no publisher. */
        private final @Nullable OwnershipState limiting;

        AnswerOnCommit(Peer peer, long id, @Nullable OwnershipState limiting) {
            this.peer = peer;
            this.id = id;
            this.limiting = limiting;
        }

        @Override
        public void committed() {
            receiver.answer(
                    peer,
                    id,
                    Verdict.ACCEPTED,
                    limiting == null ? RemoteSession.KEY_QUEUE_WINDOW : credit(limiting, peer));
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
        // Fast workers would empty the backlog long before the next tick.
        locks().whenAtLowWater(
                        state.group,
                        () -> {
                            if (state.isOwner && !state.isUnsettled()) {
                                sendCreditUpdates(state);
                            }
                        });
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
        sendCredit(state, peer -> !high || takesAllFrom(peer, group));
    }

    private void sendCredit(OwnershipState state, Predicate<Peer> deserves) {
        Frame.CreditUpdate update =
                new Frame.CreditUpdate(
                        List.of(
                                new Frame.CreditUpdate.Credit(
                                        state.group.toString(),
                                        RemoteSession.KEY_QUEUES,
                                        0,
                                        RemoteSession.KEY_QUEUE_WINDOW)));
        state.peersWithoutCredit.removeIf(
                peer -> deserves.test(peer) && link.send(peer.name(), update) != Link.Sent.FULL);
    }
}
