package io.rotamq.core;

import io.rotamq.core.cluster.Cluster.SessionFrames;
import io.rotamq.core.cluster.ClusterPorts;
import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Link;
import io.rotamq.core.owner.Bequests;
import io.rotamq.core.owner.OtherNodes;
import io.rotamq.core.owner.OwnerRecord;
import io.rotamq.core.owner.Owners;
import io.rotamq.mqtt.Will;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Where sessions that change their node are asked for and handed over: passes what peers and the
 * registry say to the shard that it is about. Called by threads of the link and of the registry.
 */
final class RelocationDesk implements SessionFrames, Owners.Listener {
    /** Low bits of an identifier: the shard that asked. */
    private static final int SHARD_BITS = 6;

    /** High bits: the process, as far as those of one node follow each other. */
    private static final int PROCESS_SHIFT = 40;

    private static final long PROCESSES = 0xFFFF;

    private final Node node;
    private final ClusterPorts ports;
    private final Owners owners;
    private final OtherNodes others;
    private final Testaments testaments;
    private final Bequests bequests = new Bequests();
    private final AtomicLong requests;

    RelocationDesk(Node node, ClusterPorts ports, Owners owners, OtherNodes others) {
        this.node = node;
        this.ports = ports;
        this.owners = owners;
        this.others = others;
        // What another process of this node asked was answered to that.
        this.requests = new AtomicLong((ports.incarnation() & PROCESSES) << PROCESS_SHIFT);
        this.testaments =
                new Testaments(node.shard(0), owners, others, ports, id -> node.home(id) != null);
    }

    /** The record of a session of this node. */
    OwnerRecord record(long expiry, @Nullable Will will) {
        return new OwnerRecord(ports.node(), ports.incarnation(), expiry, will, null);
    }

    String self() {
        return ports.node();
    }

    ClusterSettings settings() {
        return ports.settings();
    }

    Owners owners() {
        return owners;
    }

    /** Wills that this node is about to publish. */
    Bequests bequests() {
        return bequests;
    }

    boolean isReachable(String peer) {
        return others.isReachable(peer);
    }

    /** Whether a stream to it is about to open, for one of the two has just begun. */
    boolean isExpected(String peer) {
        return others.isExpected(peer);
    }

    long process(String peer) {
        return others.process(peer);
    }

    List<String> liveNodes() {
        return others.live();
    }

    boolean send(String to, Frame frame) {
        return ports.link().send(to, frame) == Link.Sent.QUEUED;
    }

    /** A number for a request of a shard that no other of this node has. */
    long request(int shard) {
        return requests.incrementAndGet() << SHARD_BITS | shard;
    }

    /** Whether a client's session is on that shard from now on, if it comes to be. */
    boolean claim(String clientId, Shard shard) {
        return node.claim(clientId, shard.index()) == shard.index();
    }

    /** Does something where the session of a client is on this node; false if it is nowhere. */
    boolean atHome(String clientId, There action) {
        Shard home = home(clientId);
        if (home == null) {
            return false;
        }
        execute(home, action);
        return true;
    }

    @Override
    public void received(String from, Frame frame) {
        switch (frame) {
            case Frame.Take take -> {
                bequests.execute(take.clientId());
                Shard home = home(take.clientId());
                if (home == null) {
                    seek(from, take, 0);
                } else {
                    execute(home, there -> there.take(from, take));
                }
            }
            case Frame.Session session ->
                    execute(asker(session.id()), there -> there.session(from, session));
            case Frame.Handover handover ->
                    execute(
                            homeOrAny(handover.clientId()),
                            there -> there.handovers().receive(from, handover));
            case Frame.Moved moved -> {
                // Who packed it knows it by its client alone; only one shard does.
                for (int i = 0; i < node.shards(); i++) {
                    execute(node.shard(i), there -> there.departures().moved(from, moved));
                }
            }
            default -> throw new IllegalArgumentException("not about a session: " + frame);
        }
    }

    /** Among sessions that leave: no shard answers to their names any more. */
    private void seek(String from, Frame.Take take, int shard) {
        if (shard == node.shards()) {
            send(from, Departures.nothing(take));
            return;
        }
        execute(
                node.shard(shard),
                there -> {
                    if (there.departures().isLeaving(take.clientId())) {
                        there.take(from, take);
                    } else {
                        seek(from, take, shard + 1);
                    }
                });
    }

    @Override
    public void dead(String peer) {
        for (int i = 0; i < node.shards(); i++) {
            execute(node.shard(i), there -> there.dead(peer));
        }
        testaments.dead(peer);
    }

    @Override
    public void owned(String clientId, Owners.Known owner) {
        Shard home = owner.node().equals(ports.node()) ? null : home(clientId);
        if (home != null) {
            execute(home, there -> there.superseded(clientId, owner));
        }
    }

    @Override
    public void replaced() {
        for (int i = 0; i < node.shards(); i++) {
            execute(node.shard(i), Relocations::reconcile);
        }
        testaments.reconcile();
    }

    private @Nullable Shard home(String clientId) {
        Integer index = node.home(clientId);
        return index == null ? null : node.shard(index);
    }

    private Shard homeOrAny(String clientId) {
        Shard home = home(clientId);
        return home == null ? node.shard(Math.floorMod(clientId.hashCode(), node.shards())) : home;
    }

    private Shard asker(long request) {
        return node.shard((int) (request & (1 << SHARD_BITS) - 1));
    }

    /** Something to do on another shard. */
    interface There {
        void act(Relocations relocations);
    }

    private static void execute(Shard shard, There action) {
        shard.execute(
                () -> {
                    Relocations relocations = shard.relocations();
                    if (relocations != null) {
                        action.act(relocations);
                    }
                });
    }
}
