package io.rotamq.core.migration;

import io.rotamq.core.lifecycle.ClusterSessions.Registration;
import io.rotamq.mqtt.Will;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * That this node owns a session, from when it was acquired: changes of its record follow each
 * other, each under the epoch that the one before made. Owned by the session's shard.
 *
 * <p>A will is published once in the cluster [MQTT-3.1.2-10] because the registry is the only
 * judge: the will that stood in the record when another node wrote it is that node's, all others
 * are this one's.
 */
final class Ownership implements Registration {
    /** How long to wait before the registry is asked again, in milliseconds. */
    private static final long RETRY_MILLIS = 500;

    private final String clientId;
    private final SessionOwners owners;
    private final MigrationLoop loop;

    /** The first of them is under way. */
    private final Deque<Step> steps = new ArrayDeque<>(0);

    /** Seals of wills that another node has taken out of the record. */
    private final List<Long> takenWills = new ArrayList<>(0);

    private OwnerRecord written;
    private long epoch;
    private boolean lost;
    private @Nullable Runnable onSettled;

    /** Whether the first step may have been made already. */
    private boolean inDoubt;

    /**
     * A change that is to be made.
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

    /** Whether a change has found that the record is somebody else's, or gone. */
    boolean isLost() {
        return lost;
    }

    @Override
    public boolean isSettled() {
        return steps.isEmpty();
    }

    @Override
    public boolean hasExposed(Will will) {
        long seal = written.with(0, will).willFingerprint();
        return seal != 0
                && (seal == written.willFingerprint()
                        || seal == sealUnderWay()
                        || takenWills.contains(seal));
    }

    private long sealUnderWay() {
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

    /** The client that it was acquired for has not been let in: it has no will yet. */
    void withdrawWill() {
        record(written.expiry(), null);
    }

    @Override
    public void claim(long expiry, Will will, Runnable publish) {
        long seal = written.with(expiry, will).willFingerprint();
        owners.dueWills().add(seal);
        add(new Step(written.with(expiry, null), seal, publish));
    }

    /** Whether the session still counts as a replicated source's. */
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

    /** The session is over. */
    void release() {
        add(new Step(null, 0, null));
    }

    private void add(Step step) {
        if (lost) {
            settle(step);
            return;
        }
        steps.add(step);
        if (steps.size() == 1) {
            owners.changeBegins();
            write();
        }
    }

    private void write() {
        owners.change(
                clientId,
                steps.element().record(),
                epoch,
                new SessionOwners.Changed() {
                    @Override
                    public void changed(long made) {
                        loop.execute(
                                () -> {
                                    done(made);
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

    private void done(long made) {
        Step step = steps.element();
        OwnerRecord record = step.record();
        inDoubt = false;
        epoch = made;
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
            // This node's own write, whose answer did not come.
            done(own);
            next();
            return;
        }
        forfeit(written.willFingerprint());
        if (inDoubt && own == 0) {
            forfeit(sealUnderWay());
            takenWills.forEach(_ -> loop.countUncertainWill());
        }
        inDoubt = false;
        written = written.with(written.expiry(), null);
        if (present != null && present.serial() == written.serial()) {
            // This node was taken for dead: the will is gone, the session is not.
            epoch = revision;
        } else {
            lost = true;
            while (!steps.isEmpty()) {
                settle(steps.remove());
            }
        }
        next();
    }

    private void forfeit(long seal) {
        if (seal != 0) {
            takenWills.add(seal);
        }
    }
}
