package io.rotamq.core.cluster.migration;

import io.rotamq.core.session.lifecycle.ClusterSessions.WillPublisher;
import io.rotamq.mqtt.Will;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which wills of one {@link Ownership} this node publishes. Owned by the session's shard.
 *
 * <p>A will is published once in the cluster [MQTT-3.1.2-10] because the registry decides who
 * publishes it: a will that was in the record when another node overwrote it belongs to that node,
 * and any other belongs to this one. It stays in the record as one of the {@link ClaimedWills} for
 * as long as there is a <em>hold</em>: a publish that is not committed, or the open decision on the
 * previous connection's will.
 */
final class WillClaims {
    private final String clientId;
    private final SessionOwners owners;
    private final MigrationLoop loop;
    private final Runnable holdEnded;

    /** Fingerprints of the wills that another node has removed from the record. */
    private final List<Long> taken = new ArrayList<>(0);

    /** The claims that were published ahead of their writes. */
    private final List<Claim> publishedEarly = new ArrayList<>(0);

    /** The claimed wills in the record, and those in the write that is in flight. */
    private ClaimedWills recorded;

    private ClaimedWills inFlight = ClaimedWills.NONE;
    private int holds;
    private boolean previousUndecided;

    /** Whether another node has claimed the previous connection's will from this acquisition. */
    private boolean previousTaken;

    /** A due will that waits for the write that claims it. */
    record Claim(Will will, long fingerprint, WillPublisher publisher) {}

    WillClaims(
            String clientId,
            ClaimedWills recorded,
            SessionOwners owners,
            MigrationLoop loop,
            Runnable holdEnded) {
        this.clientId = clientId;
        this.recorded = recorded;
        this.owners = owners;
        this.loop = loop;
        this.holdEnded = holdEnded;
    }

    /**
     * Publishes the wills that another process had claimed, and keeps that of the previous
     * connection claimed until {@link #previousDecided}.
     *
     * @param overwritten whether another node has claimed the acquisition's wills in turn
     */
    void begin(ClaimedWills inherited, boolean overwritten) {
        assert holds == 0 : "the claims begin with the acquisition";
        if (recorded.isEmpty()) {
            return;
        }
        previousTaken = overwritten;
        previousUndecided = true;
        hold();
        inherited.wills().forEach(this::publishPrevious);
    }

    /** Publishes the will of an earlier connection, which the acquisition took from the record. */
    void publishPrevious(Will will) {
        if (!previousTaken) {
            loop.publish(will, clientId, hold());
        }
    }

    void previousDecided() {
        if (previousUndecided) {
            previousUndecided = false;
            endHold();
        }
    }

    /** A will has fallen due. A new owner that asks for it first publishes it instead. */
    Claim claim(Will will, long fingerprint, WillPublisher publisher) {
        owners.dueWills().add(fingerprint);
        return new Claim(will, fingerprint, publisher);
    }

    /** Chooses the claimed wills of the next write: those that are held, and the new one. */
    void prepare(@Nullable Claim claim) {
        Will will =
                claim == null || claim.fingerprint() == 0 || isTaken(claim.fingerprint())
                        ? null
                        : claim.will();
        inFlight = owners.claim((isHeld() ? recorded : ClaimedWills.NONE).and(will));
    }

    ClaimedWills inFlight() {
        return inFlight;
    }

    /**
     * That write is in the record.
     *
     * @param newWill whether the record now has the will of a connection, which no node has taken
     * @param overwritten whether another node has claimed the wills of this write in turn
     */
    void written(@Nullable Claim claim, boolean newWill, boolean overwritten) {
        recorded = inFlight;
        if (newWill) {
            taken.clear();
        }
        if (overwritten && claim != null && !isTaken(claim.fingerprint())) {
            owners.dueWills().take(claim.fingerprint());
            markTaken(claim.fingerprint());
        }
        decide(claim);
    }

    /** Publishes a due will, unless another node has taken it from the record. */
    void decide(@Nullable Claim claim) {
        if (claim != null
                && !publishedEarly.remove(claim)
                && !taken.remove(Long.valueOf(claim.fingerprint()))) {
            owners.dueWills().take(claim.fingerprint());
            claim.publisher().publish(hold());
        }
    }

    /** Publishes a due will that no other node has seen, without waiting for its write. */
    void publishUnrecorded(Claim claim) {
        if (!isTaken(claim.fingerprint())
                && !publishedEarly.contains(claim)
                && owners.dueWills().take(claim.fingerprint())) {
            publishedEarly.add(claim);
            claim.publisher().publish(hold());
        }
    }

    /** Publishes the wills that a process, which is gone now, had claimed from this node. */
    void inherit(ClaimedWills abandoned) {
        recorded = abandoned;
        abandoned.wills().forEach(will -> loop.publish(will, clientId, hold()));
    }

    void markTaken(long fingerprint) {
        if (fingerprint != 0) {
            taken.add(fingerprint);
        }
    }

    /** The record no longer shows whether another node has the wills that count as taken. */
    void countUncertain() {
        taken.forEach(_ -> loop.countUncertainWill());
    }

    boolean isTaken(long fingerprint) {
        return taken.contains(fingerprint);
    }

    /** Whether another node has published a will since the acquisition. */
    boolean isAnyTaken() {
        return !taken.isEmpty();
    }

    boolean isHeld() {
        return holds > 0;
    }

    /** Whether the record has claimed wills that it no longer needs. */
    boolean arePublished() {
        return !isHeld() && !recorded.isEmpty();
    }

    private Runnable hold() {
        holds++;
        owners.changeBegins();
        return this::endHold;
    }

    private void endHold() {
        assert holds > 0 : "a hold ends once";
        holds--;
        holdEnded.run();
        owners.changeEnds();
    }
}
