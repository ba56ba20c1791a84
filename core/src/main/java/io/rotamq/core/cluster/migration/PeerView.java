package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.registry.NodeRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The liveness of the other nodes, and the link to them. Any thread. */
final class PeerView {
    private final Cluster cluster;

    /** For an unregistered node, when its claimed wills were first found. */
    private final Map<String, Long> missedSince = new ConcurrentHashMap<>();

    PeerView(Cluster cluster) {
        this.cluster = cluster;
    }

    String self() {
        return cluster.ports().node();
    }

    boolean isReachable(String node) {
        return cluster.membership().isReachable(node);
    }

    /** Whether the link has yet to reach the node's current process. */
    boolean isExpected(String node) {
        return cluster.membership().isExpected(node);
    }

    /** The incarnation last connected to; 0 if none. */
    long process(String node) {
        return cluster.membership().incarnation(node);
    }

    /** Whether the record's node is back as another process than the one that wrote it. */
    boolean hasRestarted(OwnerRecord record) {
        if (record.node().equals(self())) {
            return record.incarnation() != cluster.ports().incarnation();
        }
        NodeRecord process = cluster.replicated().process(record.node());
        return process != null && process.incarnation() > record.incarnation();
    }

    /**
     * Whether the process that has claimed these wills may yet publish them, or have done so. One
     * that has only lost its lease gets {@code cluster.peer-wait} to come back and say so.
     */
    boolean isPublishing(ClaimedWills claimed, long now) {
        String node = claimed.node();
        if (claimed.isEmpty() || node.equals(self())) {
            return !claimed.isEmpty() && claimed.incarnation() == cluster.ports().incarnation();
        }
        NodeRecord registered = cluster.replicated().process(node);
        if (registered != null) {
            return registered.incarnation() <= claimed.incarnation();
        }
        return process(node) <= claimed.incarnation()
                && now - missedSince.computeIfAbsent(node, _ -> now)
                        < cluster.settings().peerWait();
    }

    /** The node has just lost its registration. */
    void lost(String node) {
        missedSince.remove(node);
    }

    /** Changes whenever the link goes up or down; no frame is lost in between. */
    long stream(String node) {
        return cluster.membership().stream(node);
    }

    /**
     * Milliseconds since anything was received from the node; {@link Long#MAX_VALUE} if unknown.
     */
    long silence(String node) {
        return cluster.ports().link().silence(node);
    }

    boolean isSilent(String node) {
        return silence(node) > cluster.settings().takeoverWait();
    }

    /** Whether the node is registered. */
    boolean isLive(String node) {
        return node.equals(self()) || cluster.isLive(node);
    }

    /** The registered nodes, this one included, sorted; without adopted ones. */
    List<String> live() {
        List<String> all = new ArrayList<>(cluster.membership().liveNodes());
        all.add(self());
        all.removeAll(cluster.replicated().adopters().keySet());
        if (!cluster.ports().adopter().isEmpty()) {
            all.remove(self());
        }
        Collections.sort(all);
        return all;
    }

    /** Whether this view includes that revision of the registry. */
    boolean hasApplied(long revision) {
        return cluster.membership().hasApplied(revision);
    }

    /** False if the link does not take the frame now. */
    boolean send(String node, Frame frame) {
        return cluster.ports().link().send(node, frame) == Link.Sent.QUEUED;
    }

    /** Whether another node has the session in its store. */
    boolean isStored(SessionOwners.Known owner) {
        return owner.persistent() && cluster.replicated().contains(owner.holder());
    }

    /** Whether a registered process is fetching the session. */
    boolean isMoving(SessionOwners.Known owner) {
        SessionOwners.Move move = owner.move();
        if (move == null) {
            return false;
        }
        if (owner.node().equals(self())) {
            return move.incarnation() == cluster.ports().incarnation();
        }
        NodeRecord process = cluster.replicated().process(owner.node());
        return !hasApplied(owner.epoch())
                || (process != null && process.incarnation() == move.incarnation());
    }

    /** Why this node takes no client yet; null if it does. */
    @Nullable String admissionObstacle() {
        return cluster.replicated().admissionObstacle();
    }

    /** Why a session with this owner cannot be claimed yet; null if it can. */
    @Nullable String claimBlocker(SessionOwners.@Nullable Known owner) {
        if (!cluster.replicated().isAnnounced()) {
            return "this node is not registered yet: connect again";
        }
        if (owner == null || !owner.persistent()) {
            return null;
        }
        if (isMoving(owner) || !hasApplied(owner.epoch())) {
            return "the session is moving between nodes: connect again";
        }
        return isStored(owner) && !isReachable(owner.holder())
                ? "the session is on node "
                        + owner.holder()
                        + ", which cannot be reached: connect again"
                : null;
    }
}
