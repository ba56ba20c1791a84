package io.rotamq.core.cluster.membership;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * This node's view of the cluster's nodes: which are registered, reachable or shutting down, and
 * how current that view is. Any thread may read it.
 */
public final class Membership {
    private final String self;
    private final boolean adopted;
    private final Peers peers;

    private volatile boolean complete;
    private volatile @Nullable String outdated = "the registry has not answered yet";
    private volatile long revision;
    private volatile boolean leaving;

    // Guarded by the monitor.
    private long changes;
    private List<Runnable> awaitingChange = new ArrayList<>();

    /**
     * @param adopted whether another node runs this one, only to hand its state over
     */
    public Membership(String self, boolean adopted, Peers peers) {
        this.self = self;
        this.adopted = adopted;
        this.peers = peers;
        this.leaving = adopted;
    }

    /** This node's name. */
    public String self() {
        return self;
    }

    public boolean isAdopted() {
        return adopted;
    }

    /** Whether the view has ever described all nodes, including those known only from the disks. */
    public boolean isComplete() {
        return complete;
    }

    public void markComplete() {
        complete = true;
    }

    /** Whether the view may be stale, because the registry's watch is interrupted. */
    public boolean isOutdated() {
        return outdated != null;
    }

    /** Why the view may be stale; null if it is current. */
    public @Nullable String outdated() {
        return outdated;
    }

    public void outdated(@Nullable String reason) {
        outdated = reason;
    }

    /** The latest registry revision that routes and groups reflect. */
    public long revision() {
        return revision;
    }

    /** Whether routes and groups reflect that registry revision. */
    public boolean hasApplied(long wanted) {
        return revision >= wanted;
    }

    public void applied(long latest) {
        revision = latest;
    }

    /** Counts the changes of the view. */
    public synchronized long changes() {
        return changes;
    }

    /** Runs an action, which must not block, once the view has had more changes than that. */
    public void afterChange(long seen, Runnable action) {
        synchronized (this) {
            if (changes == seen) {
                awaitingChange.add(action);
                return;
            }
        }
        action.run();
    }

    /** Called on the registry's thread, when a change has reached routes, groups and workers. */
    public void changed() {
        List<Runnable> actions;
        synchronized (this) {
            changes++;
            actions = awaitingChange;
            awaitingChange = new ArrayList<>();
        }
        actions.forEach(Runnable::run);
    }

    /** Whether this node is shutting down or adopted, and so takes over no work. */
    public boolean isLeaving() {
        return leaving;
    }

    public void markLeaving() {
        leaving = true;
    }

    /** The peer of that name, registered or not. */
    public Peer peer(String name) {
        return peers.get(name);
    }

    /** Whether another node of that name is registered. */
    public boolean isLive(String name) {
        Peer peer = peers.find(name);
        return peer != null && peer.isLive();
    }

    /** Whether the link to a node is up. */
    public boolean isReachable(String name) {
        Peer peer = peers.find(name);
        return peer != null && peer.isReachable();
    }

    /** Whether the link has yet to reach a node's process, or the view is incomplete. */
    public boolean isExpected(String name) {
        Peer peer = peers.find(name);
        return peer == null ? !complete : peer.isExpected();
    }

    /** The incarnation of a node that the link last connected to; 0 if there was none. */
    public long incarnation(String name) {
        Peer peer = peers.find(name);
        return peer == null ? 0 : peer.incarnation();
    }

    /** A number that changes whenever the link to a node goes up or down. */
    public long stream(String name) {
        Peer peer = peers.find(name);
        return peer == null ? 0 : peer.stream.get();
    }

    /** The other registered nodes. */
    public List<Peer> live() {
        return peers.all().stream().filter(Peer::isLive).toList();
    }

    /** The other nodes that are registered, or lost with their stores. */
    public List<Peer> liveOrLost() {
        return peers.all().stream().filter(peer -> peer.hasStore || peer.isLive()).toList();
    }

    /** The names of the other registered nodes, sorted. */
    public List<String> liveNodes() {
        return peers.all().stream().filter(Peer::isLive).map(Peer::name).sorted().toList();
    }

    /** The sorted names of all nodes that are not shutting down, this one included. */
    public List<String> stayingNodes() {
        List<String> names = new ArrayList<>();
        for (Peer peer : peers.all()) {
            if (peer.isStaying()) {
                names.add(peer.name());
            }
        }
        if (!leaving) {
            names.add(self);
        }
        Collections.sort(names);
        return names;
    }

    /** The sorted names of the reachable nodes that can take over this node's state. */
    public List<String> successors() {
        return stayingNodes().stream().filter(this::isReachable).toList();
    }

    /** Whether no other node is staying, reachable or not. */
    public boolean isLast() {
        return peers.all().stream().noneMatch(Peer::isStaying);
    }
}
