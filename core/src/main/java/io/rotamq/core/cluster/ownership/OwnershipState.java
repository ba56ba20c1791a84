package io.rotamq.core.cluster.ownership;

import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.cluster.membership.RemoteSession;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.strategy.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * This node's view of who owns the key queues of one group, and the progress of a change of owner.
 * Owned by the shard that owns the group.
 */
final class OwnershipState {
    final Group group;

    /** Whether this node is the owner. */
    boolean isOwner;

    /** Whether dispatch is paused until the ownership is settled. */
    boolean paused = true;

    /** The proxy for the remote owner; null if this node is the owner or the owner is unknown. */
    @Nullable RemoteSession remoteOwner;

    /** Peers that have not answered the current query; empty if no query is running. */
    final Set<Peer> awaited = new LinkedHashSet<>(0);

    /** The awaited peers that have reported their locks, but are still sending their backlog. */
    final Set<Peer> stillSending = new LinkedHashSet<>(0);

    /** The previous owner whose backlog is dispatched as it arrives; otherwise null. */
    @Nullable Peer sender;

    /** The number of the current query, which identifies stale answers. */
    long round;

    /** When the query was last sent. */
    long querySentAt;

    /** By message identity: the key locks that peers reported, and those released meanwhile. */
    final Map<Long, Message> reportedLocks = new HashMap<>(0);

    final Set<Long> releasedLocks = new HashSet<>(0);

    /** By node, the number of deliveries that have migrated to it: in this round and the last. */
    Map<String, Long> adopted = new HashMap<>(0);

    Map<String, Long> adoptedBefore = Map.of();

    /** The remote key locks that the current query verifies. */
    List<KeyLock> locksToVerify = List.of();

    /** When the remote key locks are verified next. */
    long nextVerification;

    /** Peers that were refused credit and need an update. */
    final Set<Peer> peersWithoutCredit = new LinkedHashSet<>(0);

    /** The new owner whose query this node has not answered yet. */
    @Nullable Peer requester;

    long requestRound;

    /** The messages that must reach a new owner before its query is answered. */
    final QueuedMessages queued;

    final DispatchedMessages dispatched;

    /** The progress of the latest hand-over to this node. */
    BacklogMerge merge = new BacklogMerge();

    /** Whether the locks were reported for the latest query, ahead of its final answer. */
    boolean reportedEarly;

    /** Whether the barrier that precedes the answer is running. */
    boolean answering;

    OwnershipState(Group group, QueuedMessages queued, DispatchedMessages dispatched) {
        this.group = group;
        this.queued = queued;
        this.dispatched = dispatched;
    }

    /** A group has at most one owner, and only that owner's query is answered. */
    boolean isConsistent() {
        return remoteOwner == null
                ? requester == null
                : !isOwner && (requester == null || requester.equals(remoteOwner.peer()));
    }

    /** Whether older messages may still arrive, so that new ones must wait. */
    boolean isUnsettled() {
        return paused || sender != null;
    }

    boolean isQuerying() {
        return !awaited.isEmpty();
    }

    /** Records an ended delivery, which an answer in flight may still report as locked. */
    void deliveryEnded(long identity) {
        if (isQuerying()) {
            releasedLocks.add(identity);
        }
    }
}
