package io.rotamq.core.cluster.ownership;

import io.rotamq.core.cluster.forward.ForwardReceiver;
import io.rotamq.core.cluster.forward.LocalShard;
import io.rotamq.core.cluster.forward.RemoteDeliveries;
import io.rotamq.core.cluster.link.ForwardedMessage;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.membership.LocalNode;
import io.rotamq.core.cluster.membership.Membership;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.cluster.membership.RemoteSession;
import io.rotamq.core.cluster.registry.RendezvousHash;
import io.rotamq.core.plaingroup.ClusterKeyLocks;
import io.rotamq.core.plaingroup.Generations;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.HandOverStage;
import io.rotamq.core.publish.route.Routes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which node owns the key queues of each {@code key_shared} group, and transfers them. The
 * owner dispatches one message per key at a time, and the other nodes forward their messages to it.
 * Nodes with the same membership view compute the same owner ({@link RendezvousHash}).
 *
 * <p>A new owner queries all other nodes, and dispatches nothing until they have answered or are
 * removed. A queried node sends its messages to the new owner, refuses deliveries from the previous
 * owner, hands over its own queued messages, and then reports the keys that its workers have
 * locked. So no key is dispatched twice or out of order. The owner may change again at any moment,
 * since {@link BacklogMerge} puts the parts of a backlog together. If an owner crashes, the other
 * nodes still report their locks; its queued messages remain on its disk.
 *
 * <p>A paged backlog takes long to move, so its node reports the locks early as well. If no other
 * node is awaited, the new owner then dispatches those messages as they arrive, but no newer ones.
 *
 * <p>Covers the groups of one shard, and is owned by that shard.
 */
public final class KeyQueueOwnership {
    /** Interval at which an unanswered query is repeated. */
    private static final long RETRY_MILLIS = 250;

    /** Interval at which remote key locks are verified, in case an unlock frame was lost. */
    private static final long VERIFY_MILLIS = 5_000;

    private static final long VERIFY_SOON_MILLIS = 1_000;

    private final LocalShard shard;

    private final Routes routes;
    private final Membership membership;
    private final RecoveredGroups recovered;
    private final Link link;
    private final RemoteDeliveries deliveries;
    private final KeyQueueReceiver receiver;
    private final KeyLockReporter reporter;
    private final Map<Group, OwnershipState> states = new LinkedHashMap<>();

    private List<String> nodes = List.of();
    private long rounds;

    public KeyQueueOwnership(
            LocalShard shard,
            LocalNode node,
            Membership membership,
            Link link,
            RecoveredGroups recovered,
            RemoteDeliveries deliveries,
            ForwardReceiver receiver) {
        this.shard = shard;

        this.routes = node.routes();
        this.membership = membership;
        this.recovered = recovered;
        this.link = link;
        this.deliveries = deliveries;
        this.receiver = new KeyQueueReceiver(shard, link, receiver, deliveries);
        this.reporter = new KeyLockReporter(shard, node, link, deliveries, this::remoteOwnerOf);
    }

    private ClusterKeyLocks locks() {
        return shard.groups().keyLocks();
    }

    private boolean isSelf(String name) {
        return name.equals(membership.self());
    }

    /** The node that should own a group's key queues; null until the membership is known. */
    private @Nullable String ownerOf(String group) {
        if (!membership.isComplete()) {
            return null;
        }
        List<String> candidates = membership.stayingNodes();
        return candidates.isEmpty() ? membership.self() : RendezvousHash.owner(group, candidates);
    }

    private @Nullable String remoteOwnerOf(String group) {
        String owner = ownerOf(group);
        return owner == null || isSelf(owner) ? null : owner;
    }

    /** Starts managing a group that needs key queues. It is paused until its owner is known. */
    public void manage(Group group) {
        OwnershipState known = states.get(group);
        if (known == null) {
            QueuedMessages queued = new QueuedMessages(shard, group, recovered.generation(group));
            states.put(
                    group, new OwnershipState(group, queued, new DispatchedMessages(shard, group)));
            locks().handOver(group, HandOverStage.MERGING);
        } else if (known.paused) {
            shard.groups().resumeDispatch(group); // it was paused twice
        } else {
            known.paused = true;
            resign(known);
        }
        assign(states.get(group));
    }

    /**
     * Recomputes the owners after a membership change. With {@code reacquire}, this node has lost
     * or regained its registration, and must acquire its queues again.
     */
    public void reassignAll(boolean reacquire) {
        nodes = membership.stayingNodes();
        for (OwnershipState state : new ArrayList<>(states.values())) {
            if (reacquire && state.isOwner) {
                resign(state);
                pause(state);
            }
            assign(state);
            state.nextVerification = 0;
        }
    }

    private void assign(@Nullable OwnershipState state) {
        if (state == null) {
            return;
        }
        Group group = state.group;
        assert group.owner() == shard.index() : "a group's ownership is decided on its own shard";
        if (group.hasEnded() || !group.ordersByKey()) {
            forget(state);
            return;
        }
        String owner = ownerOf(group.toString());
        if (owner == null || recovered.isRecovering(group.toString())) {
            return;
        }
        recovered.forgetGeneration(group);
        if (isSelf(owner)) {
            becomeOwner(state);
        } else {
            follow(state, membership.peer(owner));
        }
        assert state.isConsistent() : group;
    }

    private void forget(OwnershipState state) {
        states.remove(state.group);
        Group current = routes.group(state.group.shareName(), state.group.filter());
        // The record may be that of a successor, or of recovered messages that wait for one.
        if ((current == null || current.equals(state.group))
                && !recovered.hasUnplaced(state.group)) {
            recovered.forgetGeneration(state.group);
            state.queued.forget();
        }
        state.dispatched.forget();
        endHandOver(state);
        detachFromOwner(state);
        resume(state);
    }

    private void endHandOver(OwnershipState state) {
        state.sender = null;
        locks().handOver(state.group, HandOverStage.NONE);
    }

    private void resign(OwnershipState state) {
        state.isOwner = false;
        state.sender = null;
        state.awaited.clear();
        state.queued.close();
    }

    private void pause(OwnershipState state) {
        if (!state.paused) {
            state.paused = true;
            state.group.pauseDispatch();
        }
    }

    /** Stops sending messages to the remote owner. */
    private void detachFromOwner(OwnershipState state) {
        RemoteSession remote = state.remoteOwner;
        if (remote != null) {
            remote.peer().keyQueues().remove(state.group.toString(), remote);
            deliveries.redirect(state.group);
            remote.leave();
            state.remoteOwner = null;
        }
    }

    private void resume(OwnershipState state) {
        if (state.paused) {
            state.paused = false;
            shard.groups().resumeDispatch(state.group);
        } else {
            shard.groups().drain(state.group);
        }
    }

    // ---- this node is the owner

    private void becomeOwner(OwnershipState state) {
        if (!state.isOwner) {
            pause(state);
            detachFromOwner(state);
            state.requester = null;
            state.isOwner = true;
            state.group.setKeyOwner(null);
            state.merge = new BacklogMerge();

            locks().handOver(state.group, HandOverStage.MERGING);
            startQuery(state);
        } else if (state.awaited.removeIf(peer -> !peer.isLive() && !peer.hasStore())) {
            finishRound(state);
        }
    }

    private void startQuery(OwnershipState state) {

        state.reportedLocks.clear();
        state.releasedLocks.clear();
        state.adopted = Map.of();
        nextRound(state);
    }

    private void nextRound(OwnershipState state) {
        state.round = ++rounds;
        state.adoptedBefore = state.adopted;
        state.adopted = new HashMap<>();
        state.stillSending.clear();
        state.awaited.clear();
        // A lost node may have older messages: in its store, or if it has lost only its lease.
        state.awaited.addAll(membership.liveOrLost());
        // No peer can report a delivery that still waits here, such as for a stalled disk.
        state.locksToVerify = new ArrayList<>(locks().remoteLocks(state.group));
        state.locksToVerify.removeAll(deliveries.unansweredLocks(state.group));
        sendQuery(state);
        finishRound(state);
    }

    private void sendQuery(OwnershipState state) {
        state.querySentAt = shard.now();
        Frame query = new Frame.KeyLockQuery(state.group.toString(), state.round);
        state.awaited.forEach(peer -> link.send(peer.name(), query));
    }

    /** Handles a peer's report of the keys that its deliveries have locked. */
    public void locksReported(Peer peer, Group group, Frame.KeyLockReport frame) {
        OwnershipState state = states.get(group);
        if (state != null && frame.last() && peer.equals(state.sender)) {
            endHandOver(state);
            state.queued.open();
        }
        if (state == null || frame.round() != state.round || !state.awaited.contains(peer)) {
            return;
        }
        for (ForwardedMessage forwarded : frame.held()) {
            state.reportedLocks.put(forwarded.identity(), receiver.message(forwarded));
        }
        if (frame.last()) {
            state.awaited.remove(peer);
            state.merge.offered(peer, Generations.NONE);
            receiver.inviteNext(state);
        } else if (frame.held().isEmpty()) {
            state.stillSending.add(peer);
        } else {
            return;
        }
        state.adopted.put(peer.name(), frame.adopted());
        finishRound(state);
    }

    private void finishRound(OwnershipState state) {
        if (!state.isOwner || (state.isQuerying() && !awaitsOnlyBacklog(state))) {
            return;
        }
        if (state.paused && !state.adopted.equals(state.adoptedBefore)) {
            // A migrating session may have been missed by both its old and its new node's report.
            nextRound(state);
        } else {
            state.sender = state.awaited.stream().findAny().orElse(null);
            state.awaited.clear();
            applyReports(state);
        }
    }

    /** Whether all locks are known, and what remains to arrive follows what is here, per key. */
    private boolean awaitsOnlyBacklog(OwnershipState state) {
        return state.isUnsettled()
                && state.awaited.size() == 1
                && state.stillSending.containsAll(state.awaited)
                && state.merge.hasOnePart()
                && locks().isPagingHandOver(state.group);
    }

    private void applyReports(OwnershipState state) {
        assert !state.isQuerying() : "dispatch resumes only after the query has ended";
        state.reportedLocks.keySet().removeAll(state.releasedLocks);
        state.reportedLocks.values().forEach(message -> locks().lockRemotely(state.group, message));
        boolean doubtful = locks().reconcile(state.locksToVerify, state.reportedLocks.keySet());
        if (state.sender == null) {
            endHandOver(state);
            state.queued.open();
        } else {
            locks().handOver(state.group, HandOverStage.DISPATCHING);
        }
        if (state.paused) {
            doubtful = true;
            resume(state);
            receiver.sendCreditUpdates(state);
        }
        state.reportedLocks.clear();
        state.releasedLocks.clear();
        state.locksToVerify = List.of();
        state.nextVerification =
                shard.now()
                        + (doubtful || state.sender != null ? VERIFY_SOON_MILLIS : VERIFY_MILLIS);
    }

    /** Unlocks the key of a delivery that has ended on a peer. */
    public void unlocked(Group group, long message) {
        OwnershipState state = states.get(group);
        if (state != null && state.isOwner) {
            state.deliveryEnded(message);
            locks().end(group, message);
        }
    }

    /** Accepts or refuses a message that a peer sends for a group's key queues. */
    public void receive(Peer peer, Group group, Frame.KeyQueueMessage frame) {
        OwnershipState state = states.get(group);
        if (!group.ordersByKey() && !peer.isStaying() && !membership.isLeaving()) {
            receiver.acceptBacklog(peer, group, frame);
        } else if (state == null || !state.isOwner) {
            receiver.refuse(peer, frame);
        } else {
            receiver.accept(peer, state, frame);
            if (state.paused && state.isQuerying()) {
                finishRound(state); // the hand-over may have begun to page
            }
        }
    }

    // ---- another node is the owner

    private void follow(OwnershipState state, Peer owner) {
        RemoteSession before = state.remoteOwner;
        if (before != null && before.peer().equals(owner)) {
            return;
        }
        detachFromOwner(state);
        state.requester = null;
        resign(state);
        endHandOver(state);
        state.queued.inferIfUnrecorded(membership);
        RemoteSession remote =
                RemoteSession.ofKeyQueues(owner, state.group, state.queued::seniority);
        owner.keyQueues().put(state.group.toString(), remote);
        state.remoteOwner = remote;
        pause(state);
        state.group.setKeyOwner(remote.worker());
        startForwarding(state);
    }

    /** Waits until a crash can no longer put a dispatched message behind those that move. */
    private void startForwarding(OwnershipState state) {
        if (state.paused
                && !deliveries.hasLockedMessages(state.group)
                && state.dispatched.prepareHandOver()) {
            resume(state);
        }
    }

    /** Handles the query of a peer that has become the owner, or that verifies its key locks. */
    public void queried(Peer peer, @Nullable Group group, Frame.KeyLockQuery frame) {
        if (recovered.isRecovering(frame.group())) {
            return;
        }
        OwnershipState state = group == null ? null : states.get(group);
        if (state == null) {
            link.send(
                    peer.name(),
                    new Frame.KeyLockReport(frame.group(), frame.round(), 0, List.of(), true));
            return;
        }
        assign(state);
        RemoteSession remote = state.remoteOwner;
        if (remote != null && remote.peer().equals(peer)) {
            state.requester = peer;
            state.requestRound = frame.round();
            state.reportedEarly = false;
            reporter.answer(state);
        }
    }

    /** Tells the remote owner that a local delivery has ended and its key is unlocked. */
    public void sendUnlock(Group group, long message) {
        reporter.sendUnlock(group, message);
    }

    // ---- periodic work

    /** Whether no transfer of key queues to another node is in progress. */
    public boolean isIdle() {
        return states.values().stream().allMatch(each -> each.requester == null);
    }

    public void tick(long now) {
        if (states.isEmpty()) {
            return;
        }
        if (!nodes.equals(membership.stayingNodes())) {
            reassignAll(false);
        }
        reporter.sendUnlocks();
        for (OwnershipState state : new ArrayList<>(states.values())) {
            tick(state, now);
        }
    }

    private void tick(OwnershipState state, long now) {
        assert state.isConsistent() : state.group;
        if (state.group.hasEnded() || !state.group.ordersByKey()) {
            forget(state);
        } else if (state.remoteOwner != null) {
            startForwarding(state);
            reporter.answer(state);
        } else if (state.isQuerying()) {
            if (now - state.querySentAt >= RETRY_MILLIS) {
                sendQuery(state);
            }
        } else if (state.isOwner) {
            receiver.sendCreditUpdates(state);
            verifyLocks(state, now);
        }
    }

    private void verifyLocks(OwnershipState state, long now) {
        if (now >= state.nextVerification) {
            state.nextVerification = now + VERIFY_SOON_MILLIS;
            if (state.sender != null || !locks().remoteLocks(state.group).isEmpty()) {
                startQuery(state);
            }
        }
    }

    /** Handles a peer that has lost its registration. */
    public void peerLost(Peer peer) {
        for (OwnershipState state : states.values()) {
            state.peersWithoutCredit.remove(peer);
        }
        reassignAll(false);
    }
}
