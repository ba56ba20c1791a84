package io.rotamq.core.cluster.ownership;

import io.rotamq.core.cluster.forward.LocalShard;
import io.rotamq.core.cluster.forward.RemoteDeliveries;
import io.rotamq.core.cluster.link.ForwardedMessage;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.membership.LocalNode;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.plaingroup.ClusterKeyLocks;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.strategy.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reports key locks, and their ends, to the node that owns a group's key queues. Owned by the
 * group's owner shard.
 *
 * <p>An early report ends with an empty frame that is not the last.
 */
final class KeyLockReporter {
    /** The most key locks reported in one frame. */
    private static final int LOCKS_PER_FRAME = 500;

    private final LocalShard shard;
    private final LocalNode node;
    private final Link link;
    private final RemoteDeliveries deliveries;

    private final Function<String, @Nullable String> remoteOwners;

    /** Unlock frames that the link had no room for. */
    private final Deque<Frame.KeyReleased> unsentUnlocks = new ArrayDeque<>(0);

    KeyLockReporter(
            LocalShard shard,
            LocalNode node,
            Link link,
            RemoteDeliveries deliveries,
            Function<String, @Nullable String> remoteOwners) {
        this.remoteOwners = remoteOwners;
        this.shard = shard;
        this.node = node;
        this.link = link;
        this.deliveries = deliveries;
    }

    private ClusterKeyLocks locks() {
        return shard.groups().keyLocks();
    }

    void sendUnlock(Group group, long message) {
        unsentUnlocks.add(new Frame.KeyReleased(group.toString(), message));
        sendUnlocks();
    }

    void sendUnlocks() {
        while (!unsentUnlocks.isEmpty()) {
            Frame.KeyReleased next = unsentUnlocks.element();
            String owner = remoteOwners.apply(next.group());
            if (owner != null && link.send(owner, next) == Link.Sent.FULL) {
                return;
            }
            // If the link is down, the owner's next query finds the unlocked key.
            unsentUnlocks.remove();
        }
    }

    /**
     * Answers the owner's query, if there is one, once the local queues are handed over and every
     * delivery dispatched from them is answered. A barrier through all shards comes first, so that
     * their pending work is included in the report.
     */
    void answer(OwnershipState state) {
        if (state.remoteOwner != null && state.queued.isHeld() && hasSentAll(state)) {
            state.queued.release(() -> answer(state));
        }
        if (state.requester != null
                && !state.answering
                && (canReportEarly(state) || isHandedOver(state))) {
            state.answering = true;
            node.afterAllShards(shard.index(), () -> afterBarrier(state));
        }
    }

    private void afterBarrier(OwnershipState state) {
        state.answering = false;
        Peer requester = state.requester;
        if (requester != null && isHandedOver(state)) {
            state.requester = null;
            report(requester, state, true);
        } else if (requester != null && canReportEarly(state)) {
            state.reportedEarly = true;
            report(requester, state, false);
        }
    }

    private boolean isHandedOver(OwnershipState state) {
        return state.queued.isReleased() && hasSentAll(state);
    }

    private boolean hasSentAll(OwnershipState state) {
        return !locks().hasOlder(state.group, state.queued.end())
                && !deliveries.hasKeyQueueMessages(state.group, state.queued.end());
    }

    /** A message that was dispatched before could follow its successors, so none may be left. */
    private boolean canReportEarly(OwnershipState state) {
        return !state.reportedEarly
                && state.group.paged().messages() > 0
                && !locks().hasReturned(state.group)
                && !deliveries.hasLockedMessages(state.group);
    }

    private void report(Peer requester, OwnershipState state, boolean last) {
        assert !state.isOwner : "a node that answers a new owner has stopped dispatching";
        List<ForwardedMessage> held = new ArrayList<>();
        for (Message message : locks().lockedLocally(state.group)) {
            held.add(ForwardedMessage.withoutPayload(message, shard.now()));
        }
        int from = 0;
        while (held.size() - from > (last ? LOCKS_PER_FRAME : 0)) {
            int to = Math.min(held.size(), from + LOCKS_PER_FRAME);
            if (!send(requester, state, held.subList(from, to), false)) {
                return; // the owner repeats its query
            }
            from = to;
        }
        send(requester, state, held.subList(from, held.size()), last);
    }

    private boolean send(
            Peer requester, OwnershipState state, List<ForwardedMessage> held, boolean last) {
        Frame frame =
                new Frame.KeyLockReport(
                        state.group.toString(),
                        state.requestRound,
                        locks().adopted(state.group),
                        List.copyOf(held),
                        last);
        return link.send(requester.name(), frame) == Link.Sent.QUEUED;
    }
}
