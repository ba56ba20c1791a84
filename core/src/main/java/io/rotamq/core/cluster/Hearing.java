package io.rotamq.core.cluster;

import io.rotamq.core.link.Carried;
import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Frame.Verdict;
import io.rotamq.core.link.Ids;
import io.rotamq.core.link.Link;
import io.rotamq.core.link.Recognition;
import io.rotamq.core.retained.RetainedReplication;
import io.rotamq.core.share.Group;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives frames from peers, filters out duplicates and posts each frame to the shard that handles
 * it. Called on one link thread at a time for each peer.
 */
final class Hearing implements Link.Listener {
    /** Size limit of each peer's cache of groups by name. */
    private static final int KNOWN_GROUPS = 4_096;

    private final Cluster cluster;
    private final LocalNode node;
    private final Index index;
    private final Neighbours neighbours;
    private final RetainedReplication retained;
    private final Cluster.@Nullable SessionFrames sessionFrames;

    Hearing(
            Cluster cluster,
            LocalNode node,
            Index index,
            Neighbours neighbours,
            Cluster.@Nullable SessionFrames sessionFrames) {
        this.cluster = cluster;
        this.node = node;
        this.index = index;
        this.neighbours = neighbours;
        this.retained = cluster.retained();
        this.sessionFrames = sessionFrames;
    }

    @Override
    public void received(String from, Frame frame) {
        Peer peer = cluster.known(from);
        peer.heard();
        switch (frame) {
            case Frame.Directed directed -> arrives(peer, directed);
            case Frame.Plain plain -> arrives(peer, plain);
            case Frame.Answer answer -> answered(peer, answer);
            case Frame.Room room -> neighbours.room(peer, room.members(), ++peer.said);
            case Frame.Lane lane -> arrives(peer, lane);
            case Frame.Over over ->
                    atLanes(
                            peer,
                            over.group(),
                            (lanes, group) -> lanes.over(group, over.message()));
            case Frame.LanesHeld held ->
                    atLanes(peer, held.group(), (lanes, group) -> lanes.held(peer, group, held));
            case Frame.LanesWanted wanted -> wanted(peer, wanted);
            case Frame.Opaque opaque -> cluster.channels().received(from, opaque);
            case Frame.Flush flush -> flush(peer, flush);
            case Frame.Flushed(long id) -> flushed(peer, id);
            case Frame.Leaving word -> {
                peer.leaves(word.incarnation());
                cluster.onEveryShard(crossing -> crossing.lanes().reconsider(false));
            }
            case Frame.Retained change -> arrives(peer, change);
            case Frame.RetainedDigest digest ->
                    node.execute(0, () -> retained.digest(peer.name(), digest));
            case Frame.RetainedWanted wanted ->
                    node.execute(0, () -> retained.wanted(peer.name(), wanted));
            case Frame.Take _,
                    Frame.Reminder _,
                    Frame.Unclaimed _,
                    Frame.Session _,
                    Frame.Handover _,
                    Frame.Moved _ -> {
                if (sessionFrames != null) {
                    sessionFrames.received(from, frame);
                }
            }
        }
    }

    /** Ignores a request for a revision that is not applied yet; the peer repeats it. */
    private void flush(Peer peer, Frame.Flush question) {
        if (!cluster.knows(question.revision())) {
            return;
        }
        AtomicInteger left = new AtomicInteger(node.shards());
        Runnable countDown =
                () -> {
                    if (left.decrementAndGet() == 0) {
                        cluster.ports().link().send(peer.name(), new Frame.Flushed(question.id()));
                    }
                };
        cluster.onEveryShard(crossing -> crossing.whenFlushed(peer, countDown));
    }

    private void flushed(Peer peer, long id) {
        int shard = Ids.shard(id);
        if (shard < node.shards()) {
            node.execute(shard, () -> node.crossing(shard).flushed(peer, id));
        }
    }

    private @Nullable Group group(Peer peer, String name) {
        Group known = peer.groups.get(name);
        if (known != null && !known.hasEnded()) {
            return known;
        }
        SubscriptionFilter filter = SubscriptionFilter.parse(name);
        String shareName = filter == null ? null : filter.shareName();
        Group found =
                filter == null || shareName == null
                        ? null
                        : node.routes().group(shareName, filter.filter());
        if (found == null) {
            peer.groups.remove(name);
        } else {
            if (peer.groups.size() >= KNOWN_GROUPS) {
                peer.groups.clear();
            }
            peer.groups.put(name, found);
        }
        return found;
    }

    private void atLanes(Peer peer, String name, BiConsumer<Lanes, Group> action) {
        Group group = group(peer, name);
        if (group != null) {
            Crossing crossing = node.crossing(group.owner());
            node.execute(group.owner(), () -> action.accept(crossing.lanes(), group));
        }
    }

    private void wanted(Peer peer, Frame.LanesWanted frame) {
        Group group = group(peer, frame.group());
        int shard = group == null ? 0 : group.owner();
        Crossing crossing = node.crossing(shard);
        node.execute(shard, () -> crossing.lanes().wanted(peer, group, frame));
    }

    private void arrives(Peer peer, Frame.Lane frame) {
        if (!isNew(peer, frame.id())) {
            return;
        }
        if (group(peer, frame.group()) == null) {
            peer.recognition().answered(frame.id(), Verdict.NOT_OWNER);
            answer(peer, frame.id(), Verdict.NOT_OWNER);
        } else {
            atLanes(peer, frame.group(), (lanes, group) -> lanes.arrives(peer, group, frame));
        }
    }

    private void arrives(Peer peer, Frame.Directed frame) {
        int shard = node.shardOf(frame.member());
        if (!isNew(peer, frame.id(), frame.message())) {
            return;
        }
        if (shard < 0) {
            peer.recognition().answered(frame.id(), Verdict.GONE);
            answer(peer, frame.id(), Verdict.GONE);
            return;
        }
        Crossing crossing = node.crossing(shard);
        node.execute(shard, () -> crossing.directed(peer, frame));
    }

    /** Selects the shard by publisher, which keeps each publisher's messages in order. */
    private void arrives(Peer peer, Frame.Plain frame) {
        if (isNew(peer, frame.id(), frame.message())) {
            int shard = shard(frame.message());
            Crossing crossing = node.crossing(shard);
            node.execute(shard, () -> crossing.plain(peer, frame));
            peer.arrived.note(frame.message().identity());
        }
    }

    /** Uses the same shard as the plain message that follows it, so that it is applied first. */
    private void arrives(Peer peer, Frame.Retained frame) {
        int shard = shard(frame.message());
        Crossing crossing = node.crossing(shard);
        node.execute(shard, () -> crossing.retained(peer, frame));
    }

    private int shard(Carried message) {
        return Math.floorMod(message.publisher().hashCode(), node.shards());
    }

    /** False for a duplicate, which gets the same answer as the original. */
    private boolean isNew(Peer peer, long id, Carried message) {
        return message.publish().qos() == 0 || isNew(peer, id);
    }

    private boolean isNew(Peer peer, long id) {
        return switch (peer.recognition().arrives(id)) {
            case Recognition.New() -> true;
            case Recognition.UnderWay() -> {
                repeated(id);
                yield false;
            }
            case Recognition.Answered(Verdict verdict) -> {
                repeated(id);
                answer(peer, id, verdict);
                yield false;
            }
        };
    }

    private void repeated(long id) {
        int shard = Math.floorMod(id, node.shards());
        Crossing crossing = node.crossing(shard);
        node.execute(shard, crossing::countRepeat);
    }

    private void answer(Peer peer, long id, Verdict verdict) {
        peer.answer(cluster.ports().link(), new Frame.Answer(id, verdict, 0));
    }

    private void answered(Peer peer, Frame.Answer answer) {
        int shard = Ids.shard(answer.id());
        long order = ++peer.said;
        if (shard < node.shards()) {
            Crossing crossing = node.crossing(shard);
            node.execute(shard, () -> crossing.answered(peer, answer, order));
        }
    }

    /** Every shard resends its unanswered messages before the peer gets any new ones. */
    @Override
    public void up(String to, long incarnation) {
        Peer peer = cluster.known(to);
        long stream = index.stream(peer, incarnation);
        AtomicInteger left = new AtomicInteger(node.shards());
        cluster.onEveryShard(
                crossing -> {
                    crossing.up(peer, incarnation);
                    if (left.decrementAndGet() == 0) {
                        index.opened(peer, stream);
                    }
                });
        cluster.channels().up(to, incarnation);
    }

    @Override
    public void down(String to, String reason) {
        Peer peer = cluster.known(to);
        index.closed(peer);
        cluster.onEveryShard(crossing -> crossing.down(peer));
        cluster.channels().down(to);
    }
}
