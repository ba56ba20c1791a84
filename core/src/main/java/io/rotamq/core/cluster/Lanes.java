package io.rotamq.core.cluster;

import io.rotamq.core.cluster.LocalNode.LocalShard;
import io.rotamq.core.link.Carried;
import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Link;
import io.rotamq.core.port.Counter;
import io.rotamq.core.registry.Responsible;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.KeyHolds;
import io.rotamq.core.strategy.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which node owns the key queues of each {@code key_shared} group, and transfers them. The
 * owner dispatches one message per key at a time, and the other nodes forward their messages to it.
 * Nodes with the same membership view compute the same owner ({@link Responsible}).
 *
 * <p>A new owner queries all other nodes, and dispatches nothing until they have answered. A
 * queried node sends its messages to the new owner, refuses deliveries from the previous owner,
 * hands over its own queued messages, and then reports the keys that its members have locked. So no
 * key is dispatched twice or out of order while nodes join and leave gracefully. If an owner
 * crashes, the other nodes still report their locks; its queued messages remain on its disk.
 *
 * <p>Covers the groups of one shard, and is owned by that shard.
 */
public final class Lanes {
    /** Interval at which an unanswered query is repeated. */
    private static final long REPEAT = 250;

    /** How long a new owner waits for registered nodes that do not answer. */
    private static final long PATIENCE = 5_000;

    /** Interval at which remote key locks are verified, in case an unlock frame was lost. */
    private static final long REVISION = 5_000;

    private static final long SOON = 1_000;

    /** The most key locks reported in one frame. */
    private static final int PIECE = 500;

    /**
     * Greater than every arrival number, and constant, so that a second adopter keeps the order.
     */
    private static final long ALL_ARRIVALS = 1L << 58;

    private final LocalShard home;
    private final Cluster cluster;
    private final Link link;
    private final RemoteDeliveries deliveries;
    private final LaneArrivals arrivals;
    private final Map<Group, Tenure> tenures = new LinkedHashMap<>();

    /** Unlock frames that the link had no room for. */
    private final Deque<Frame.Over> unsent = new ArrayDeque<>(0);

    private List<String> nodes = List.of();
    private long rounds;

    Lanes(LocalShard home, Cluster cluster, RemoteDeliveries deliveries, Arrivals arrivals) {
        this.home = home;
        this.cluster = cluster;
        this.link = cluster.ports().link();
        this.deliveries = deliveries;
        this.arrivals = new LaneArrivals(home, link, arrivals);
    }

    private KeyHolds holds() {
        return home.groups().keyHolds();
    }

    private boolean isSelf(String node) {
        return node.equals(cluster.ports().node());
    }

    /** Starts managing a group that needs key queues. It is paused until its owner is known. */
    void attend(Group group) {
        Tenure known = tenures.get(group);
        if (known == null) {
            tenures.put(group, new Tenure(group));
        } else if (known.closed) {
            home.groups().returned(group); // it was paused twice
        } else {
            known.closed = true;
            known.keeps = false;
        }
        decide(tenures.get(group));
    }

    /**
     * Recomputes the owners after a membership change. With {@code anew}, this node had lost its
     * lease and must acquire its queues again.
     */
    void reconsider(boolean anew) {
        nodes = cluster.lasting();
        for (Tenure tenure : new ArrayList<>(tenures.values())) {
            tenure.keeps &= !anew;
            decide(tenure);
            tenure.nextQuestion = 0;
        }
    }

    private void decide(@Nullable Tenure tenure) {
        if (tenure == null) {
            return;
        }
        Group group = tenure.group;
        if (group.hasEnded() || !group.hasLanes()) {
            forget(tenure);
            return;
        }
        String keeper = cluster.keeper(group.toString());
        if (keeper == null || cluster.replicated().isRecovering(group.toString())) {
            return;
        }
        if (isSelf(keeper)) {
            keep(tenure);
        } else {
            follow(tenure, cluster.known(keeper));
        }
    }

    private void forget(Tenure tenure) {
        tenures.remove(tenure.group);
        leave(tenure);
        open(tenure);
    }

    /** Stops sending messages to the remote owner. */
    private void leave(Tenure tenure) {
        RemoteSession there = tenure.there;
        if (there != null) {
            there.peer().lanes().remove(tenure.group.toString(), there);
            deliveries.redirect(tenure.group);
            there.leave();
            tenure.there = null;
        }
    }

    private void open(Tenure tenure) {
        if (tenure.closed) {
            tenure.closed = false;
            home.groups().returned(tenure.group);
        } else {
            home.groups().drain(tenure.group);
        }
    }

    // ---- this node is the owner

    private void keep(Tenure tenure) {
        if (!tenure.keeps) {
            if (!tenure.closed) {
                tenure.closed = true;
                tenure.group.awaitReturns();
            }
            leave(tenure);
            tenure.asker = null;
            tenure.keeps = true;
            tenure.group.lanesAt(null);
            ask(tenure);
        } else if (tenure.awaited.removeIf(
                peer -> !peer.isLive() && !isAlwaysAwaited(peer, tenure))) {
            settle(tenure);
        }
    }

    /** A replicated node's queues and keys come back, and newer messages must not pass them. */
    private static boolean isAlwaysAwaited(Peer peer, Tenure tenure) {
        return peer.replicated && tenure.group.isDurable();
    }

    /** Whether this node was adopted, and its dead process owned the group's queues. */
    private boolean hasAdoptedQueues(Group group) {
        if (cluster.ports().adopter().isEmpty()) {
            return false;
        }
        List<String> before = new ArrayList<>(cluster.lasting());
        before.add(cluster.ports().node());
        return isSelf(Responsible.of(group.toString(), before));
    }

    private void ask(Tenure tenure) {
        tenure.begun = home.now();
        tenure.held.clear();
        tenure.ended.clear();
        tenure.adopted = Map.of();
        nextRound(tenure);
    }

    private void nextRound(Tenure tenure) {
        tenure.round = ++rounds;
        tenure.adoptedBefore = tenure.adopted;
        tenure.adopted = new HashMap<>();
        tenure.awaited.clear();
        tenure.awaited.addAll(
                tenure.group.isDurable() ? cluster.replicated().liveOrLost() : cluster.live());
        tenure.inQuestion = holds().away(tenure.group);
        repeat(tenure);
        settle(tenure);
    }

    private void repeat(Tenure tenure) {
        tenure.asked = home.now();
        Frame question = new Frame.LanesWanted(tenure.group.toString(), tenure.round);
        tenure.awaited.forEach(peer -> link.send(peer.name(), question));
    }

    /** Handles a peer's report of the keys that its deliveries have locked. */
    void held(Peer peer, Group group, Frame.LanesHeld frame) {
        Tenure tenure = tenures.get(group);
        if (tenure == null || frame.round() != tenure.round || !tenure.awaited.contains(peer)) {
            return;
        }
        for (Carried carried : frame.held()) {
            tenure.held.put(carried.identity(), arrivals.message(carried));
        }
        if (frame.last()) {
            tenure.awaited.remove(peer);
            tenure.adopted.put(peer.name(), frame.adopted());
            settle(tenure);
        }
    }

    private void settle(Tenure tenure) {
        if (tenure.isAsking() || !tenure.keeps) {
            return;
        }
        if (tenure.closed && !tenure.adopted.equals(tenure.adoptedBefore)) {
            // A migrating session may have been missed by both its old and its new node's report.
            nextRound(tenure);
        } else {
            conclude(tenure);
        }
    }

    private void conclude(Tenure tenure) {
        tenure.held.keySet().removeAll(tenure.ended);
        tenure.held.values().forEach(message -> holds().add(tenure.group, message));
        boolean doubtful = holds().compare(tenure.inQuestion, tenure.held.keySet());
        if (tenure.closed) {
            doubtful = true;
            open(tenure);
            arrivals.tellRoom(tenure);
        }
        tenure.held.clear();
        tenure.ended.clear();
        tenure.inQuestion = List.of();
        tenure.nextQuestion = home.now() + (doubtful ? SOON : REVISION);
    }

    /** Unlocks the key of a delivery that has ended on a peer. */
    void over(Group group, long message) {
        Tenure tenure = tenures.get(group);
        if (tenure != null && tenure.keeps) {
            tenure.ends(message);
            holds().end(group, message);
        }
    }

    /** Accepts or refuses a message that a peer sends for a group's key queues. */
    void arrives(Peer peer, Group group, Frame.Lane frame) {
        Tenure tenure = tenures.get(group);
        if (!group.hasLanes() && !peer.isLasting() && !cluster.isLeaving()) {
            arrivals.inherit(peer, group, frame);
        } else if (tenure == null || !tenure.keeps) {
            arrivals.refuse(peer, frame);
        } else {
            arrivals.accept(peer, tenure, frame);
        }
    }

    // ---- another node is the owner

    private void follow(Tenure tenure, Peer keeper) {
        RemoteSession before = tenure.there;
        if (before != null && before.peer().equals(keeper)) {
            return;
        }
        leave(tenure);
        tenure.asker = null;
        if (tenure.keeps) {
            tenure.keeps = false;
            tenure.awaited.clear();
            tenure.keptUntil = tenure.closed ? tenure.keptUntil : home.nextArrival();
        }
        if (hasAdoptedQueues(tenure.group)) {
            tenure.keptUntil = ALL_ARRIVALS;
        }
        RemoteSession there = RemoteSession.ofLanes(keeper, tenure.group);
        there.keptUntil(tenure.keptUntil);
        keeper.lanes().put(tenure.group.toString(), there);
        tenure.there = there;
        tenure.group.lanesAt(there.member());
        open(tenure);
    }

    /** Handles the query of a peer that has become the owner, or that verifies its key locks. */
    void wanted(Peer peer, @Nullable Group group, Frame.LanesWanted frame) {
        if (cluster.replicated().isRecovering(frame.group())) {
            return;
        }
        Tenure tenure = group == null ? null : tenures.get(group);
        if (tenure == null) {
            link.send(
                    peer.name(),
                    new Frame.LanesHeld(frame.group(), frame.round(), 0, List.of(), true));
            return;
        }
        decide(tenure);
        RemoteSession there = tenure.there;
        if (there != null && there.peer().equals(peer)) {
            tenure.asker = peer;
            tenure.askersRound = frame.round();
            answer(tenure);
        }
    }

    /**
     * Answers the owner's query once the local queues are handed over and every delivery dispatched
     * from them is answered. A barrier through all shards comes first, so that their pending work
     * is included in the report.
     */
    private void answer(Tenure tenure) {
        if (!tenure.answering && isDone(tenure)) {
            tenure.answering = true;
            cluster.afterAll(
                    home.index(),
                    () -> {
                        tenure.answering = false;
                        Peer asker = tenure.asker;
                        if (asker != null && isDone(tenure)) {
                            tenure.asker = null;

                            tell(asker, tenure);
                        }
                    });
        }
    }

    private boolean isDone(Tenure tenure) {
        return !holds().hasOlder(tenure.group, tenure.keptUntil)
                && !deliveries.isHolding(tenure.group);
    }

    private void tell(Peer asker, Tenure tenure) {
        List<Carried> held = new ArrayList<>();
        for (Message message : holds().here(tenure.group)) {
            held.add(Carried.withoutPayload(message, home.now()));
        }
        String group = tenure.group.toString();
        long adopted = holds().adopted(tenure.group);
        int from = 0;
        for (; held.size() - from > PIECE; from += PIECE) {
            List<Carried> piece = List.copyOf(held.subList(from, from + PIECE));
            if (link.send(
                            asker.name(),
                            new Frame.LanesHeld(group, tenure.askersRound, adopted, piece, false))
                    != Link.Sent.QUEUED) {
                return; // the owner repeats its query
            }
        }
        List<Carried> rest = List.copyOf(held.subList(from, held.size()));
        link.send(
                asker.name(), new Frame.LanesHeld(group, tenure.askersRound, adopted, rest, true));
    }

    /** Tells the remote owner that a local delivery has ended and its key is unlocked. */
    public void freed(Group group, long message) {
        unsent.add(new Frame.Over(group.toString(), message));
        sendOvers();
    }

    private void sendOvers() {
        while (!unsent.isEmpty()) {
            Frame.Over next = unsent.element();
            String keeper = cluster.keeper(next.group());
            if (keeper != null && !isSelf(keeper) && link.send(keeper, next) == Link.Sent.FULL) {
                return;
            }
            // If the link is down, the owner's next query finds the unlocked key.
            unsent.remove();
        }
    }

    // ---- periodic work

    /** Whether no transfer of key queues to another node is in progress. */
    boolean isAtRest() {
        return tenures.values().stream().allMatch(each -> each.asker == null);
    }

    void tick(long now) {
        if (tenures.isEmpty()) {
            return;
        }
        if (!nodes.equals(cluster.lasting())) {
            reconsider(false);
        }
        sendOvers();
        for (Tenure tenure : new ArrayList<>(tenures.values())) {
            tick(tenure, now);
        }
    }

    private void tick(Tenure tenure, long now) {
        if (tenure.group.hasEnded() || !tenure.group.hasLanes()) {
            forget(tenure);
        } else if (tenure.asker != null) {
            answer(tenure);
        } else if (tenure.isAsking()) {
            if (now - tenure.begun >= PATIENCE
                    && tenure.awaited.stream().noneMatch(peer -> isAlwaysAwaited(peer, tenure))) {
                home.meter().count(Counter.CLUSTER_LANES_UNHEARD);
                tenure.awaited.clear();
                tenure.inQuestion = List.of();
                conclude(tenure);
            } else if (now - tenure.asked >= REPEAT) {
                repeat(tenure);
            }
        } else if (tenure.keeps) {
            arrivals.tellRoom(tenure);
            revise(tenure, now);
        }
    }

    private void revise(Tenure tenure, long now) {
        if (now >= tenure.nextQuestion) {
            tenure.nextQuestion = now + SOON;
            if (!holds().away(tenure.group).isEmpty()) {
                ask(tenure);
            }
        }
    }

    /** Handles a peer that has lost its registration. */
    void dead(Peer peer) {
        for (Tenure tenure : tenures.values()) {
            tenure.full.remove(peer);
        }
        reconsider(false);
    }
}
