package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.migration.WillClaims.Claim;
import io.rotamq.core.session.lifecycle.ClusterSessions.ClaimListener;
import io.rotamq.core.session.lifecycle.ClusterSessions.Registration;
import io.rotamq.core.session.lifecycle.ClusterSessions.WillPublisher;
import io.rotamq.mqtt.Will;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * This node's ownership of one session. Changes of the owner record are written one at a time, each
 * conditional on the epoch of the previous one. {@link WillClaims} decides on the wills that they
 * take from the record. Owned by the session's shard.
 */
final class Ownership implements Registration {
    private static final long RETRY_MILLIS = 500;

    private final String clientId;
    private final SessionOwners owners;
    private final PeerView peers;
    private final MigrationLoop loop;
    private final WillClaims wills;

    /** Pending changes; the first is in flight. */
    private final Deque<Step> steps = new ArrayDeque<>(0);

    private State state = State.IDLE;
    private OwnerRecord written;
    private long epoch;

    /** Revisions begin again after a wipe, so an older epoch may be that of another's record. */
    private int wipesBeforeEpoch;

    private int wipesBeforeWrite;
    private @Nullable Runnable onSettled;
    private @Nullable ClaimListener claimListener;
    private @Nullable Will withdrawn;

    /** That of the latest change, so that a later one does not bring the former user back. */
    private @Nullable String user;

    /** How far the first pending change has come. */
    private enum State {
        /** No write is in flight. */
        IDLE,
        /** The removal of the record waits until its claimed wills are published. */
        AWAITING_WILLS,
        WRITING,
        /** The registry has not answered, so the change may already have been applied. */
        IN_DOUBT,
        /** The record belongs to another node, or is gone. */
        LOST;

        boolean allows(State next) {
            return switch (this) {
                case IDLE -> next == WRITING || next == AWAITING_WILLS;
                case AWAITING_WILLS -> next == WRITING;
                case WRITING -> next == IDLE || next == IN_DOUBT || next == LOST;
                case IN_DOUBT -> next == IDLE || next == LOST;
                case LOST -> false;
            };
        }
    }

    /**
     * A pending change of the record.
     *
     * @param record null to remove it
     * @param claim null unless the change claims a will
     */
    private record Step(@Nullable OwnerRecord record, @Nullable Claim claim) {}

    Ownership(
            String clientId,
            OwnerRecord written,
            long epoch,
            SessionOwners owners,
            PeerView peers,
            MigrationLoop loop) {
        this.clientId = clientId;
        this.written = written.withClaimed(ClaimedWills.NONE);
        this.wills = new WillClaims(clientId, written.claimed(), owners, loop, this::holdEnded);
        this.user = written.user();
        this.epoch = epoch;
        this.wipesBeforeEpoch = owners.wipes();
        this.owners = owners;
        this.peers = peers;
        this.loop = loop;
    }

    WillClaims wills() {
        return wills;
    }

    long epoch() {
        return epoch;
    }

    /** Whether a write has found that the record belongs to another node, or is gone. */
    boolean isLost() {
        return state == State.LOST;
    }

    @Override
    public boolean isSettled() {
        return steps.isEmpty() && !wills.isHeld();
    }

    @Override
    public boolean hasExposed(Will will) {
        long fingerprint = written.with(0, will).willFingerprint();
        return fingerprint != 0
                && (fingerprint == written.willFingerprint()
                        || fingerprint == fingerprintInFlight()
                        || wills.isTaken(fingerprint));
    }

    private long fingerprintInFlight() {
        OwnerRecord next = steps.isEmpty() ? null : steps.element().record();
        return next == null ? 0 : next.willFingerprint();
    }

    @Override
    public void record(String sessionUser, long expiry, @Nullable Will will) {
        user = sessionUser;
        record(expiry, will);
    }

    void record(long expiry, @Nullable Will will) {
        OwnerRecord wanted = written.with(expiry, will).withUser(user);
        if (steps.size() > 1 && steps.getLast().claim() == null) {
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
        if (will != null && !wills.isAnyTaken()) {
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
        add(
                new Step(
                        written.with(expiry, null).withUser(user),
                        wills.claim(will, fingerprint, publish)));
    }

    /** Claims and publishes a will of which the session knows nothing. */
    void claim(long expiry, Will will) {
        claim(expiry, will, settled -> loop.publish(will, clientId, settled));
    }

    @Override
    public boolean isClaiming() {
        return !steps.isEmpty()
                && steps.stream().anyMatch(step -> step.claim() != null || beginsStoring(step));
    }

    /** Until that write, another node would take the session for a clean one, and not fetch it. */
    private boolean beginsStoring(Step step) {
        OwnerRecord record = step.record();
        return record != null && record.isPersistent() && !written.isPersistent();
    }

    @Override
    public void awaitClaims(ClaimListener listener) {
        claimListener = listener;
        if (state == State.IN_DOUBT || owners.writeBlocker() != null) {
            listener.delayed();
        }
    }

    /**
     * Another node asks for the session. A due will that was not in the record which it overwrote
     * is published now, so that it precedes the client's return even if the registry is slow here.
     */
    void superseded(Frame.SessionRequest take) {
        boolean presumedDead = take.will() == SessionFetcher.WILL_PUBLISHED;
        if (epoch > take.epoch() || !(presumedDead || SessionFetcher.showsRecordedWill(take))) {
            return;
        }
        // The will that a peer has published is the written one, or that of the write in flight.
        long seen = presumedDead ? fingerprintInFlight() : take.will();
        for (Step step : List.copyOf(steps)) {
            Claim claim = step.claim();
            if (claim != null
                    && claim.fingerprint() != seen
                    && claim.fingerprint() != written.willFingerprint()) {
                wills.publishUnrecorded(claim);
            }
        }
    }

    /** Whether the session still belongs to the node that it is migrating from. */
    boolean isProvisional() {
        return written.source() != null;
    }

    /**
     * The commit point of a migration; it has failed if the ownership is then still provisional.
     */
    void commit(Runnable then) {
        if (isLost()) {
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

    private void enter(State next) {
        assert state.allows(next) : "an ownership does not go from " + state + " to " + next;
        state = next;
    }

    private void add(Step step) {
        if (isLost()) {
            wills.decide(step.claim());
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
        if (step.record() == null && wills.isHeld()) {
            enter(State.AWAITING_WILLS);
        } else {
            enter(State.WRITING);
            wills.prepare(step.claim());
            write();
        }
    }

    private void holdEnded() {
        if (state == State.AWAITING_WILLS && !wills.isHeld()) {
            start();
        } else if (needsCleanUp()) {
            add(new Step(written, null));
        }
    }

    /** Whether it takes a write of its own to remove the published wills from the record. */
    private boolean needsCleanUp() {
        return steps.isEmpty() && !isLost() && wills.arePublished();
    }

    private void write() {
        assert state == State.WRITING || state == State.IN_DOUBT : "no write while " + state;
        OwnerRecord record = steps.element().record();
        wipesBeforeWrite = owners.wipes();
        owners.change(
                clientId,
                record == null ? null : record.withClaimed(wills.inFlight()),
                wipesBeforeWrite == wipesBeforeEpoch ? epoch : SessionOwners.NO_EPOCH,
                new SessionOwners.Changed() {
                    @Override
                    public void changed(long revision) {
                        loop.execute(() -> {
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
        if (state == State.IN_DOUBT) {
            loop.schedule(RETRY_MILLIS, this::write);
        } else {
            enter(State.IN_DOUBT);
            write();
        }
    }

    private void next() {
        if (claimListener != null && !isClaiming()) {
            loop.execute(claimListener::decided);
            claimListener = null;
        }
        if (needsCleanUp()) {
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
        Step step = steps.element();
        OwnerRecord record = step.record();
        enter(record == null ? State.LOST : State.IDLE);
        continueFrom(revision);
        written = record == null ? written.with(0, null) : record;
        // The step stays first meanwhile, so that a change which a will causes waits for next().
        wills.written(step.claim(), written.will() != null, overwritten);
        steps.remove();
    }

    private void continueFrom(long revision) {
        epoch = revision;
        wipesBeforeEpoch = wipesBeforeWrite;
    }

    private void conflicted(@Nullable OwnerRecord present, long revision) {
        long own = present == null ? 0 : present.lastWriteOf(written.serial(), revision);
        if (own == epoch && own == revision && wipesBeforeWrite != wipesBeforeEpoch) {
            // The registry was restored from a backup that has this record.
            continueFrom(revision);
            write();
            return;
        }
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
        wills.markTaken(written.willFingerprint());
        if (state == State.IN_DOUBT && own == 0) {
            wills.markTaken(fingerprintInFlight());
            wills.countUncertain();
        }
        written = written.with(written.expiry(), null);
        if (present != null && presumedDead) {
            // The will is gone, but the session is not.
            enter(State.IDLE);
            continueFrom(revision);
            wills.inherit(present.claimed());
        } else {
            enter(State.LOST);
            while (!steps.isEmpty()) {
                wills.decide(steps.remove().claim());
            }
        }
        next();
    }
}
