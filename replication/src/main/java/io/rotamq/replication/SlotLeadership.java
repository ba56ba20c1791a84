package io.rotamq.replication;

import io.rotamq.core.cluster.replica.Slots;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.PeerRecord;
import io.rotamq.replication.raft.GroupWriter;
import io.rotamq.replication.raft.Replica;
import io.rotamq.replication.raft.StorePhase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the slots that this node leads and tells the listener, on a thread of its own. */
final class SlotLeadership implements Slots, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SlotLeadership.class);
    private static final Duration RESIGN_WAIT = Duration.ofSeconds(2);

    private final LocalPeer local;
    private final Runnable wakeCoordinator;

    private final ControlLoop loop = new ControlLoop(ControlLoop.PERIOD);

    private final Map<GroupName, Term> open = new ConcurrentHashMap<>();
    private final Set<GroupName> moving = ConcurrentHashMap.newKeySet();
    private final Map<Integer, String> leaders = new ConcurrentHashMap<>();
    private volatile boolean serving;
    private volatile boolean demoted;
    private volatile Demand demand = Demand.UNMAPPED;

    private static final class Term {
        final GroupWriter writer;
        final Leadership leadership;
        @Nullable CompletableFuture<Boolean> resigned;

        Term(int slot, GroupWriter writer) {
            this.writer = writer;
            this.leadership =
                    new Leadership(slot, writer.epoch(), writer.store(), writer.store()::log);
        }
    }

    SlotLeadership(LocalPeer local, Runnable wakeCoordinator) {
        this.local = local;
        this.wakeCoordinator = wakeCoordinator;
    }

    @Override
    public void start(Listener listener) {
        serving = true;
        wakeCoordinator.run();
        loop.start(
                "rotamq-slots",
                () -> local.topology().slotNames().forEach(slot -> update(slot, listener)));
    }

    @Override
    public int count() {
        return local.records().slotCount();
    }

    @Override
    public int limit() {
        return Math.max(local.settings().slots(), Math.max(count(), local.topology().slots()));
    }

    @Override
    public void require(Demand next) {
        demand = next;
        wakeCoordinator.run();
    }

    /** How many slots the cluster needs; 0 if this node serves none. */
    int needed() {
        Demand now = demand;
        int unmapped = count() > 0 ? count() : local.settings().slots();
        return serving ? Math.max(Math.max(1, now.first()), now.unmapped() ? unmapped : 0) : 0;
    }

    @Override
    public @Nullable String leader(int slot) {
        return leaders.get(slot);
    }

    boolean isServing() {
        return serving;
    }

    void setDemoted(boolean now) {
        demoted = now;
        wakeCoordinator.run();
    }

    /** Whether this node should lead. One that should not still serves the slots that it has. */
    boolean isEligible() {
        return serving && !demoted;
    }

    /** A group has another leader, or its leader has become ready. Any thread. */
    void leaderChanged() {
        loop.wake();
    }

    boolean isOpen(GroupName group) {
        return open.containsKey(group);
    }

    /** While its leadership is being transferred, a slot is kept closed. */
    void setMoving(GroupName group, boolean moves) {
        if (moves ? moving.add(group) : moving.remove(group)) {
            loop.wake();
        }
    }

    private void update(GroupName.Slot slot, Listener listener) {
        Term term = open.get(slot);
        boolean wanted = serving && !moving.contains(slot);
        if (term == null) {
            if (wanted) {
                tryOpen(slot, listener);
            }
        } else if (!term.writer.refresh()
                || term.writer.store().state() instanceof Store.State.Failed
                || (term.resigned != null && term.resigned.isDone())) {
            term.writer.close();
            open.remove(slot);
            LOG.info("No longer leading {}", slot);
            listener.revoked(term.leadership);
            wakeCoordinator.run(); // which transfers the leadership
        } else if (!wanted && term.resigned == null) {
            CompletableFuture<Boolean> resigned =
                    new CompletableFuture<Boolean>()
                            .completeOnTimeout(
                                    false, RESIGN_WAIT.toMillis(), TimeUnit.MILLISECONDS);
            term.resigned = resigned;
            resigned.thenRun(loop::wake);
            listener.resigning(term.leadership, () -> resigned.complete(true));
        }
        announceLeader(slot, listener);
    }

    private void tryOpen(GroupName.Slot slot, Listener listener) {
        Replica replica = local.ledReplica(slot);
        if (replica == null) {
            return;
        }
        // A new slot must not acknowledge with its first voter alone.
        boolean isNew = local.isUnused(slot) || replica.phase() != StorePhase.ACTIVE;
        if ((isNew && !local.isFormed(slot)) || !local.tryUse(slot, replica)) {
            return;
        }
        Term term;
        try {
            term =
                    new Term(
                            slot.number(),
                            replica.openWriter(StorePhase.ACTIVE, GroupWriter.Lifetime.ONE_TERM));
        } catch (StoreException e) {
            LOG.debug("Cannot open {}: {}", slot, e.getMessage());
            return;
        }
        open.put(slot, term);
        LOG.info("Leading {} in term {}", slot, replica.term());
        listener.elected(term.leadership);
    }

    private void announceLeader(GroupName.Slot slot, Listener listener) {
        String id = local.leader(slot);
        String node = id == null ? null : PeerRecord.nodeOf(id);
        String before =
                node == null ? leaders.remove(slot.number()) : leaders.put(slot.number(), node);
        if (!Objects.equals(node, before)) {
            listener.leaderChanged(slot.number(), node);
        }
    }

    /** Closes all slots and waits, within bounds, until those that can move have moved. */
    void resign() {
        if (serving) {
            serving = false;
            loop.wake();
            new Interval(RESIGN_WAIT.multipliedBy(2))
                    .await(() -> open.isEmpty() && movable().isEmpty());
        }
    }

    /** The slots that this node leads although another node could. */
    List<String> movable() {
        return local.topology().slotNames().stream()
                .filter(this::canMove)
                .map(GroupName::toString)
                .toList();
    }

    private boolean canMove(GroupName slot) {
        Replica replica = local.ledReplica(slot);
        return replica != null
                && replica.responsiveFollowers().stream()
                        .anyMatch(peer ->
                                local.topology().reports(peer, PeerRecord.Flag.LEADS_SLOTS));
    }

    @Override
    public void close() {
        loop.close();
    }
}
