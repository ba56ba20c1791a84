package io.rotamq.core.cluster;

import io.rotamq.core.cluster.LocalNode.LocalShard;
import io.rotamq.core.durable.Journal;
import io.rotamq.core.durable.Keep;
import io.rotamq.core.link.Carried;
import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Frame.Verdict;
import io.rotamq.core.link.Link;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.share.Archive;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.KeyHolds;
import io.rotamq.core.share.Pending;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.trace.TraceEvent;
import java.util.List;

/** Adds messages from other nodes to the key queues that one shard owns. Owned by the shard. */
final class LaneArrivals {

    private final LocalShard home;
    private final Link link;
    private final Arrivals arrivals;

    LaneArrivals(LocalShard home, Link link, Arrivals arrivals) {
        this.home = home;
        this.link = link;
        this.arrivals = arrivals;
    }

    Message message(Carried carried) {
        return arrivals.message(carried, home.nextArrival());
    }

    void refuse(Peer peer, Frame.Lane frame) {
        arrivals.answer(peer, frame.id(), Verdict.NOT_OWNER, 0);
    }

    /**
     * Accepts a backlog message from a node that is shutting down, for a group without key queues.
     * If the local backlog is full, the message stays with the sender.
     */
    void inherit(Peer peer, Group group, Frame.Lane frame) {
        if (!group.hasRoomFor(message(frame.message()))) {
            refuse(peer, frame);
        } else {
            accept(peer, new Tenure(group), frame);
        }
    }

    /** Takes responsibility for the message, and answers once its records are committed. */
    void accept(Peer peer, Tenure tenure, Frame.Lane frame) {
        Group group = tenure.group;
        boolean fresh = frame.seniority() == Frame.Lane.NEW;
        // New messages wait at their sender while the group is paused: the owner may change again.
        if ((fresh && tenure.closed)
                || (frame.after() != 0 && !peer.recognition().isTaken(frame.after()))) {
            refuse(peer, frame);
            tenure.full.add(peer);
            return;
        }
        long arrival = fresh ? home.nextArrival() : -frame.seniority();
        Message message = arrivals.message(frame.message(), arrival);
        boolean stores = message.qos() > 0 && (frame.stored() || group.isDurable());
        if (stores && !home.canStore()) {
            arrivals.answer(peer, frame.id(), Verdict.UNSTORABLE, 0);
            return;
        }
        if ((fresh && refuses(tenure)) || !home.memory().reserve(Pending.cost(message))) {
            arrivals.answer(peer, frame.id(), Verdict.BUSY, 0);
            tenure.full.add(peer);
            return;
        }
        home.meter().count(Counter.CLUSTER_ARRIVED);
        home.meter()
                .tracer()
                .hop(TraceEvent.Step.RECEIVE, message, peer.name(), group.toString(), null);
        Archive archive = home.archive();
        long since = home.written();
        Keep keep = archive == null || !stores ? null : archive.backlog(message, group);
        if (frame.stored()) {
            arrivals.storeReceipt(peer, frame.id(), message);
        }
        group.rises(message);
        if (fresh) {
            home.groups().enqueue(group, message, keep);
            home.memory().queued();
        } else {
            takeBack(tenure, new Pending(message, null, null, keep));
        }
        home.afterCommit(since, new Answering(peer, tenure, frame.id()));
    }

    /** Requeues a message at the head of its key's queue, and only then unlocks the key. */
    private void takeBack(Tenure tenure, Pending pending) {
        long identity = pending.message().identity();
        KeyHolds holds = home.groups().keyHolds();
        boolean held = holds.isHeld(tenure.group, identity);
        tenure.ends(identity);
        if (tenure.closed) {
            // The time-out restarts as long as the previous owner's messages keep arriving.
            tenure.begun = home.now();
        }
        home.groups().takeBack(tenure.group, List.of(pending));
        if (held) {
            holds.end(tenure.group, identity);
        }
    }

    private final class Answering implements Journal.Action {
        private final Peer peer;
        private final Tenure tenure;
        private final long id;

        Answering(Peer peer, Tenure tenure, long id) {
            this.peer = peer;
            this.tenure = tenure;
            this.id = id;
        }

        @Override
        public void committed() {
            arrivals.answer(peer, id, Verdict.ACCEPTED, room(tenure, peer));
        }

        @Override
        public void failed() {
            arrivals.answer(peer, id, Verdict.UNSTORABLE, 0);
        }
    }

    private static boolean refuses(Tenure tenure) {
        BacklogLimits limits = tenure.group.settings().backlog();
        return limits.overflow() == Overflow.REJECT_NEW
                && tenure.group.pending() >= limits.maximumMessages();
    }

    /**
     * The credit to grant. Without credit, messages queue at the peer, which slows its publishers.
     */
    private static int room(Tenure tenure, Peer peer) {
        if (tenure.closed || !isHigh(tenure.group)) {
            return RemoteSession.LANE_WINDOW;
        }
        tenure.full.add(peer);
        return 0;
    }

    private static boolean isHigh(Group group) {
        BacklogLimits limits = group.settings().backlog();
        return group.isBehind()
                || group.pending() >= Math.min(limits.highWater(), limits.maximumMessages());
    }

    /** Sends new credit to the peers that were refused, once the backlog has shrunk. */
    void tellRoom(Tenure tenure) {
        Group group = tenure.group;
        if (tenure.full.isEmpty() || isHigh(group)) {
            return;
        }
        Frame.Room room =
                new Frame.Room(
                        List.of(
                                new Frame.Room.Free(
                                        group.toString(),
                                        RemoteSession.LANES,
                                        0,
                                        RemoteSession.LANE_WINDOW)));
        tenure.full.removeIf(peer -> link.send(peer.name(), room) != Link.Sent.FULL);
    }
}
