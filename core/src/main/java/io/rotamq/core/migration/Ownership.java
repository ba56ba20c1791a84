package io.rotamq.core.migration;

import io.rotamq.core.lifecycle.ClusterSessions.Registration;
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
 * and any other belongs to this one.
 */
final class Ownership implements Registration {
    private static final long RETRY_MILLIS = 500;

    private final String clientId;
    private final SessionOwners owners;
    private final MigrationLoop loop;

    /** Pending changes; the first is in flight. */
    private final Deque<Step> steps = new ArrayDeque<>(0);

    /** Fingerprints of the wills that another node has removed from the record. */
    private final List<Long> takenWills = new ArrayList<>(0);

    private OwnerRecord written;
    private long epoch;
    private boolean lost;
    private @Nullable Runnable onSettled;

    /** Whether the first change may already have been applied. */
    private boolean inDoubt;

    /**
     * A pending change of the record.
     *
     * @param record null to remove it
     * @param willFingerprint of a will that is due
     * @param publish publishes that will; null if there is none
     */
    private record Step(
            @Nullable OwnerRecord record, long willFingerprint, @Nullable Runnable publish) {}

    Ownership(
            String clientId,
            OwnerRecord written,
            long epoch,
            SessionOwners owners,
            MigrationLoop loop) {
        this.clientId = clientId;
        this.written = written;
        this.epoch = epoch;
        this.owners = owners;
        this.loop = loop;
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
        return steps.isEmpty();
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
        if (steps.size() > 1 && steps.getLast().publish() == null) {
            steps.removeLast();
        }
        OwnerRecord latest = steps.isEmpty() ? written : steps.getLast().record();
        if (latest != null && !wanted.toString().equals(latest.toString())) {
            add(new Step(wanted, 0, null));
        }
    }

    /** Removes the will of a client whose connection was not accepted after all. */
    void withdrawWill() {
        record(written.expiry(), null);
    }

    @Override
    public void claim(long expiry, Will will, Runnable publish) {
        long fingerprint = written.with(expiry, will).willFingerprint();
        owners.dueWills().add(fingerprint);
        add(new Step(written.with(expiry, null), fingerprint, publish));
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
            add(new Step(written.withSource(null), 0, null));
        } else {
            onSettled = () -> commit(then);
        }
    }

    /** Gives a provisional ownership back to the source. */
    void rollBack(long expiry, boolean keepWill) {
        add(new Step(written.rolledBack(expiry, keepWill ? written.will() : null), 0, null));
    }

    /** Removes the record, because the session has ended. */
    void release() {
        add(new Step(null, 0, null));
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
            write();
        }
    }

    private void write() {
        assert !lost : "a node that has lost a session does not write its record";
        owners.change(
                clientId,
                steps.element().record(),
                epoch,
                new SessionOwners.Changed() {
                    @Override
                    public void changed(long revision) {
                        loop.execute(
                                () -> {
                                    done(revision);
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
        if (inDoubt) {
            loop.schedule(RETRY_MILLIS, this::write);
        } else {
            inDoubt = true;
            write();
        }
    }

    private void next() {
        if (steps.isEmpty()) {
            owners.changeEnds();
            Runnable then = onSettled;
            onSettled = null;
            if (then != null) {
                then.run();
            }
        } else {
            write();
        }
    }

    private void done(long revision) {
        assert !lost : "a lost ownership is never regained";
        Step step = steps.element();
        OwnerRecord record = step.record();
        inDoubt = false;
        epoch = revision;
        lost = record == null;
        written = record == null ? written.with(0, null) : record;
        if (written.will() != null) {
            takenWills.clear();
        }
        settle(step);
        steps.remove();
    }

    private void settle(Step step) {
        Runnable publish = step.publish();
        if (publish != null && !takenWills.remove(Long.valueOf(step.willFingerprint()))) {
            owners.dueWills().take(step.willFingerprint());
            publish.run();
        }
    }

    private void conflicted(@Nullable OwnerRecord present, long revision) {
        long own = present == null ? 0 : present.lastWriteOf(written.serial(), revision);
        if (own > epoch) {
            // This node's own write, whose answer was lost.
            done(own);
            next();
            return;
        }
        markWillTaken(written.willFingerprint());
        if (inDoubt && own == 0) {
            markWillTaken(fingerprintInFlight());
            takenWills.forEach(_ -> loop.countUncertainWill());
        }
        inDoubt = false;
        written = written.with(written.expiry(), null);
        if (present != null && present.serial() == written.serial()) {
            // This node was presumed dead: the will is gone, but the session is not.
            epoch = revision;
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
