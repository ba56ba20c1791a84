package io.rotamq.core.migration;

import io.rotamq.core.lifecycle.ClusterSessions.ClaimListener;
import io.rotamq.core.lifecycle.ClusterSessions.Registration;
import io.rotamq.core.lifecycle.ClusterSessions.WillPublisher;
import io.rotamq.mqtt.Will;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * This node's ownership of one session. Changes of the owner record are written one at a time, each
 * conditional on the epoch of the previous one. Owned by the session's shard.
 *
 * <p>A will is published once in the cluster [MQTT-3.1.2-10] because the registry decides who
 * publishes it: a will that was in the record when another node overwrote it belongs to that node,
 * and any other belongs to this one. It stays in the record as one of the {@link ClaimedWills}
 * until its publish is committed.
 */
final class Ownership implements Registration {
    private static final long RETRY_MILLIS = 500;

    private final String clientId;
    private final SessionOwners owners;
    private final PeerView peers;
    private final MigrationLoop loop;

    /** Pending changes; the first is in flight. */
    private final Deque<Step> steps = new ArrayDeque<>(0);

    /** Fingerprints of the wills that another node has removed from the record. */
    private final List<Long> takenWills = new ArrayList<>(0);

    private OwnerRecord written;
    private long epoch;
    private boolean lost;
    private @Nullable Runnable onSettled;
    private @Nullable ClaimListener claimListener;
    private @Nullable Will withdrawn;

    /** Whether the first change may already have been applied. */
    private boolean inDoubt;

    /** The claimed wills in the record, and those in the change that is in flight. */
    private ClaimedWills claimed;

    private ClaimedWills claiming = ClaimedWills.NONE;

    /** The publishes, and the decision on the previous will, for which the claimed wills stay. */
    private int holds;

    private boolean undecided;

    /** Whether another node has claimed the previous connection's will from this acquisition. */
    private boolean previousWillClaimed;

    /** Whether the removal of the record waits for the holds. */
    private boolean parked;

    /**
     * A pending change of the record.
     *
     * @param record null to remove it
     * @param due null unless the change claims a will
     */
    private record Step(@Nullable OwnerRecord record, @Nullable Due due) {}

    private record Due(Will will, long fingerprint, WillPublisher publisher) {}

    Ownership(
            String clientId,
            OwnerRecord written,
            long epoch,
            SessionOwners owners,
            PeerView peers,
            MigrationLoop loop) {
        this.clientId = clientId;
        this.written = written.withClaimed(ClaimedWills.NONE);
        this.claimed = written.claimed();
        this.epoch = epoch;
        this.owners = owners;
        this.peers = peers;
        this.loop = loop;
    }

    /**
     * Publishes the wills that another process had claimed, and keeps that of the previous
     * connection claimed until {@link #previousWillDecided}.
     */
    void begin(ClaimedWills inherited, boolean overwritten) {
        if (claimed.isEmpty()) {
            return;
        }
        previousWillClaimed = overwritten;
        undecided = true;
        hold();
        inherited.wills().forEach(this::publishPrevious);
    }

    /** Publishes the will of an earlier connection, which the acquisition took from the record. */
    void publishPrevious(Will will) {
        if (!previousWillClaimed) {
            loop.publish(will, clientId, hold());
        }
    }

    void previousWillDecided() {
        if (undecided) {
            undecided = false;
            endHold();
        }
    }

    private Runnable hold() {
        holds++;
        owners.changeBegins();
        return this::endHold;
    }

    private void endHold() {
        holds--;
        if (holds == 0 && parked) {
            parked = false;
            start();
        } else if (steps.isEmpty() && hasPublishedWills()) {
            add(new Step(written, null));
        }
        owners.changeEnds();
    }

    private boolean hasPublishedWills() {
        return holds == 0 && !lost && !claimed.isEmpty();
    }

    long epoch() {
        return epoch;
    }

    /** Whether another node has published the will since the acquisition. */
    boolean isWillTaken() {
        return !takenWills.isEmpty();
    }

    /** Whether a write has found that the record belongs to another node, or is gone. */
    boolean isLost() {
        return lost;
    }

    @Override
    public boolean isSettled() {
        return steps.isEmpty() && holds == 0;
    }

    @Override
    public boolean hasExposed(Will will) {
        long fingerprint = written.with(0, will).willFingerprint();
        return fingerprint != 0
                && (fingerprint == written.willFingerprint()
                        || fingerprint == fingerprintInFlight()
                        || takenWills.contains(fingerprint));
    }

    private long fingerprintInFlight() {
        OwnerRecord next = steps.isEmpty() ? null : steps.element().record();
        return next == null ? 0 : next.willFingerprint();
    }

    @Override
    public void record(long expiry, @Nullable Will will) {
        OwnerRecord wanted = written.with(expiry, will);
        if (steps.size() > 1 && steps.getLast().due() == null) {
            steps.removeLast();
        }
        OwnerRecord latest = steps.isEmpty() ? written : steps.getLast().record();
        if (latest != null && !wanted.toString().equals(latest.toString())) {
            add(new Step(wanted, null));
        }
    }

    /** Removes the will of a client whose connection may not be accepted after all. */
    void withdrawWill() {
        withdrawn = written.will();
        record(written.expiry(), null);
    }

    /** Runs {@code then} once a withdrawn will is back in the record, or the record is lost. */
    void restoreWill(Runnable then) {
        Will will = withdrawn;
        withdrawn = null;
        if (will != null && !isWillTaken()) {
            record(written.expiry(), will);
        }
        if (will == null || steps.isEmpty()) {
            then.run();
        } else {
            onSettled = then;
        }
    }

    @Override
    public void claim(long expiry, Will will, WillPublisher publish) {
        long fingerprint = written.with(expiry, will).willFingerprint();
        owners.dueWills().add(fingerprint);
        add(new Step(written.with(expiry, null), new Due(will, fingerprint, publish)));
    }

    /** Claims and publishes a will of which the session knows nothing. */
    void claim(long expiry, Will will) {
        claim(expiry, will, settled -> loop.publish(will, clientId, settled));
    }

    @Override
    public boolean isClaiming() {
        return !steps.isEmpty() && steps.stream().anyMatch(step -> step.due() != null);
    }

    @Override
    public void awaitClaims(ClaimListener listener) {
        claimListener = listener;
        if (inDoubt || owners.writeBlocker() != null) {
            listener.delayed();
        }
    }

    boolean isPersistent() {
        return written.isPersistent();
    }

    /** Whether the session still belongs to the replicated node that it is migrating from. */
    boolean isProvisional() {
        return written.source() != null;
    }

    /**
     * The commit point of a migration; it has failed if the ownership is then still provisional.
     */
    void commit(Runnable then) {
        if (lost) {
            then.run();
        } else if (steps.isEmpty()) {
            onSettled = then;
            add(new Step(written.withSource(null), null));
        } else {
            onSettled = () -> commit(then);
        }
    }

    /** Gives a provisional ownership back to the source. */
    void rollBack(long expiry, boolean keepWill) {
        add(new Step(written.rolledBack(expiry, keepWill ? written.will() : null), null));
    }

    /** Removes the record, because the session has ended. */
    void release() {
        add(new Step(null, null));
    }

    private void add(Step step) {
        if (lost) {
            settle(step);
            return;
        }
        assert step.record() == null || step.record().serial() == written.serial()
                : "all changes belong to one acquisition";
        steps.add(step);
        if (steps.size() == 1) {
            owners.changeBegins();
            start();
        }
    }

    private void start() {
        Step step = steps.element();
        if (step.record() == null && holds > 0) {
            parked = true;
            return;
        }
        Due due = step.due();
        Will will =
                due == null || due.fingerprint() == 0 || takenWills.contains(due.fingerprint())
                        ? null
                        : due.will();
        claiming = owners.claim((holds > 0 ? claimed : ClaimedWills.NONE).and(will));
        write();
    }

    private void write() {
        assert !lost : "a node that has lost a session does not write its record";
        OwnerRecord record = steps.element().record();
        owners.change(
                clientId,
                record == null ? null : record.withClaimed(claiming),
                epoch,
                new SessionOwners.Changed() {
                    @Override
                    public void changed(long revision) {
                        loop.execute(
                                () -> {
                                    done(revision, false);
                                    next();
                                });
                    }

                    @Override
                    public void conflicted(@Nullable OwnerRecord present, long revision) {
                        loop.execute(() -> Ownership.this.conflicted(present, revision));
                    }

                    @Override
                    public void failed(String reason) {
                        loop.execute(Ownership.this::retry);
                    }
                });
    }

    private void retry() {
        if (claimListener != null) {
            loop.execute(claimListener::delayed);
        }
        if (inDoubt) {
            loop.schedule(RETRY_MILLIS, this::write);
        } else {
            inDoubt = true;
            write();
        }
    }

    private void next() {
        if (claimListener != null && !isClaiming()) {
            loop.execute(claimListener::decided);
            claimListener = null;
        }
        if (steps.isEmpty() && hasPublishedWills()) {
            steps.add(new Step(written, null));
        }
        if (steps.isEmpty()) {
            owners.changeEnds();
            Runnable then = onSettled;
            onSettled = null;
            if (then != null) {
                then.run();
            }
        } else {
            start();
        }
    }

    /** With {@code overwritten}, another node has claimed the wills of this change in turn. */
    private void done(long revision, boolean overwritten) {
        assert !lost : "a lost ownership is never regained";
        Step step = steps.element();
        OwnerRecord record = step.record();
        inDoubt = false;
        epoch = revision;
        claimed = claiming;
        lost = record == null;
        written = record == null ? written.with(0, null) : record;
        if (written.will() != null) {
            takenWills.clear();
        }
        Due due = step.due();
        if (overwritten && due != null && !takenWills.contains(due.fingerprint())) {
            owners.dueWills().take(due.fingerprint());
            markWillTaken(due.fingerprint());
        }
        settle(step);
        steps.remove();
    }

    private void settle(Step step) {
        Due due = step.due();
        if (due != null && !takenWills.remove(Long.valueOf(due.fingerprint()))) {
            owners.dueWills().take(due.fingerprint());
            due.publisher().publish(hold());
        }
    }

    private void conflicted(@Nullable OwnerRecord present, long revision) {
        long own = present == null ? 0 : present.lastWriteOf(written.serial(), revision);
        if (own > epoch) {
            // This node's own write, whose answer was lost.
            done(own, own != revision);
            next();
            return;
        }
        boolean presumedDead = present != null && present.serial() == written.serial();
        if (present != null && presumedDead && peers.isPublishing(present.claimed(), loop.now())) {
            loop.schedule(RETRY_MILLIS, this::write);
            return;
        }

        markWillTaken(written.willFingerprint());
        if (inDoubt && own == 0) {
            markWillTaken(fingerprintInFlight());
            takenWills.forEach(_ -> loop.countUncertainWill());
        }
        inDoubt = false;
        written = written.with(written.expiry(), null);
        if (present != null
                && presumedDead) { // This node was presumed dead: the will is gone, but the session
            // is not.
            epoch = revision;
            claimed = present.claimed();
            claimed.wills().forEach(will -> loop.publish(will, clientId, hold()));
        } else {
            lost = true;
            while (!steps.isEmpty()) {
                settle(steps.remove());
            }
        }
        next();
    }

    private void markWillTaken(long fingerprint) {
        if (fingerprint != 0) {
            takenWills.add(fingerprint);
        }
    }
}
