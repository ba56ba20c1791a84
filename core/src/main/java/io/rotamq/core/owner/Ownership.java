package io.rotamq.core.owner;

import io.rotamq.core.registry.Registry.Entry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * That this node owns a session, from when it was acquired: changes of its record follow each
 * other, each under the epoch that the one before made. Owned by the session's shard.
 */
public final class Ownership {
    /** How long to wait before the registry is asked again, in milliseconds. */
    private static final long RETRY = 500;

    private final String clientId;
    private final Owners owners;
    private final Consumer<Runnable> shard;
    private final Later later;
    private final Deque<Step> steps = new ArrayDeque<>(0);
    private long epoch;

    /** The record as it was wanted last. */
    private String latest;

    private boolean busy;
    private boolean lost;

    /** Whether the first step may have been made already. */
    private boolean inDoubt;

    /** Runs something on the shard later. */
    public interface Later {
        void schedule(long millis, Runnable action);
    }

    /**
     * A change that is to be made.
     *
     * @param record null to remove it
     * @param done run if it was made; not if somebody else owns the session
     */
    private record Step(@Nullable OwnerRecord record, @Nullable Runnable done) {}

    /**
     * @param acquired the record with which it was acquired
     * @param shard runs what the registry's threads have to say on the session's shard
     */
    public Ownership(
            String clientId,
            OwnerRecord acquired,
            long epoch,
            Owners owners,
            Consumer<Runnable> shard,
            Later later) {
        this.latest = acquired.toString();
        this.clientId = clientId;
        this.epoch = epoch;
        this.owners = owners;
        this.shard = shard;
        this.later = later;
    }

    public long epoch() {
        return epoch;
    }

    /** Whether somebody else owns the session. */
    public boolean isLost() {
        return lost;
    }

    /** The record is this now, unless it was so before. */
    public void record(OwnerRecord record) {
        String text = record.toString();
        if (text.equals(latest)) {
            return;
        }
        Step last = steps.peekLast();
        if (last != null && last.done() == null && last.record() != null) {
            steps.removeLast();
        }
        add(new Step(record, null));
    }

    /**
     * Claims what the record held: {@code granted} runs if nobody did before, once in the whole
     * cluster.
     */
    public void claim(OwnerRecord without, Runnable granted) {
        add(new Step(without, granted));
    }

    /** The session is over. */
    public void release() {
        add(new Step(null, null));
    }

    private void add(Step step) {
        latest = String.valueOf(step.record());
        steps.add(step);
        next();
    }

    private void next() {
        Step step = steps.peek();
        if (busy || step == null) {
            return;
        }
        if (lost) {
            steps.clear();
            return;
        }
        busy = true;
        owners.change(
                clientId,
                step.record(),
                epoch,
                new Owners.Changed() {
                    @Override
                    public void changed(long made) {
                        shard.accept(() -> Ownership.this.changed(made));
                    }

                    @Override
                    public void conflicted(@Nullable Entry present) {
                        shard.accept(() -> Ownership.this.conflicted(present));
                    }

                    @Override
                    public void failed(String reason) {
                        shard.accept(() -> later.schedule(RETRY, Ownership.this::retry));
                    }
                });
    }

    private void changed(long made) {
        Step step = steps.remove();
        busy = false;
        inDoubt = false;
        epoch = made;
        if (step.done() != null) {
            step.done().run();
        }
        next();
    }

    /** Somebody else wrote the record: what was to be done with it is theirs. */
    private void conflicted(@Nullable Entry present) {
        OwnerRecord wanted = steps.element().record();
        String value = present == null ? null : present.value();
        if (inDoubt && Objects.equals(value, wanted == null ? null : wanted.toString())) {
            // It was this node's own write, whose answer did not come.
            changed(present == null ? epoch : present.revision());
            return;
        }
        busy = false;
        lost = true;
        steps.clear();
    }

    private void retry() {
        busy = false;
        inDoubt = true;
        next();
    }
}
