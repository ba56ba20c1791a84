package io.rotamq.core.durablegroup.pace;

import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.peer.PeerMessage.PermitDemand;
import io.rotamq.core.stream.peer.PeerMessage.PermitGrant;
import io.rotamq.core.stream.peer.StreamPeer;
import io.rotamq.core.stream.peer.StreamPeers;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The pace of a group in a cluster. Each delivery needs a permit from one coordinator, the leader
 * of the first partition that has one. A permit that cannot be used at once is given back, so an
 * idle leader holds none. Without limits nothing is sent.
 */
public final class SharedPace extends Pace {
    private static final int MAX_WANTED = 1_024;

    private final long groupId;
    private final StreamPeers peers;
    private final IntSupplier countUntracked;
    private final PermitCoordinator own;

    private @Nullable StreamPeer coordinator;
    private @Nullable PermitDemand reported;
    private List<Long> epochs = List.of();
    private int untracked;

    /** Numbers the periods with one coordinator. The next three figures are of the current one. */
    private long term;

    private boolean answered;
    private long received;
    private long unused;

    private int permits;
    private int wanted;
    private int usedOfGrant;
    private boolean usedInRound;
    private boolean refused;

    /**
     * @param countUntracked the jobs that this node's workers have from leaders that are gone
     */
    public SharedPace(long groupId, StreamPeers peers, EventLoop loop, IntSupplier countUntracked) {
        this.groupId = groupId;
        this.peers = peers;
        this.countUntracked = countUntracked;
        this.own = new PermitCoordinator(groupId, peers, loop, this);
    }

    @Override
    void limitsChanged() {
        unused += permits;
        permits = 0;
        own.limitsChanged();
        peersChanged();
    }

    /** A session or a partition's leader has changed. */
    public void peersChanged() {
        StreamPeer next = isLimited() ? PermitCoordinator.among(peers) : null;
        if (coordinator != null && !coordinator.equals(next)) {
            peers.send(coordinator, PermitDemand.withdrawal(groupId));
        }
        if (next == null || !next.equals(coordinator)) {
            coordinator = next;
            term++;
            answered = false;
            received = 0;
            unused = 0;
            permits = 0;
        }
        epochs = peers.epochs();
        untracked = isLimited() ? countUntracked.getAsInt() : 0;
        own.peersChanged();
        report();
    }

    public void tick() {
        if (untracked > 0) {
            untracked = countUntracked.getAsInt();
        }
        if (!answered) {
            reported = null; // The coordinator may not have known the group yet.
        }
        report();
    }

    public void receive(StreamPeer from, PermitDemand demand) {
        own.receive(from, demand);
    }

    public void receive(StreamPeer from, PermitGrant grant) {
        if (from.equals(coordinator) && grant.term() == term) {
            answered = true;
            received += grant.permits();
            permits += grant.permits();
            usedOfGrant = 0;
            wake.run();
        }
    }

    @Override
    boolean hasPermit() {
        refused |= permits == 0;
        return permits > 0;
    }

    @Override
    void usePermit() {
        permits--;
        usedOfGrant++;
        usedInRound = true;
    }

    /** How many deliveries wait is unknown, so it asks for twice what it has just used. */
    @Override
    public void roundEnded(boolean complete) {
        if (!isLimited()) {
            return;
        }
        if (complete || !usedInRound) {
            unused += permits;
            permits = 0;
        }
        wanted = refused ? Math.clamp(2L * usedOfGrant, 1, MAX_WANTED) : 0;
        refused = false;
        usedInRound = false;
        report();
    }

    private void report() {
        if (coordinator == null) {
            return;
        }
        PermitDemand demand =
                new PermitDemand(
                        groupId,
                        term,
                        epochs,
                        received,
                        unused,
                        running + permits + untracked,
                        wanted);
        if (!demand.equals(reported)) {
            reported = demand;
            peers.send(coordinator, demand);
        }
    }
}
