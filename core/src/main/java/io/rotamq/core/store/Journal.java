package io.rotamq.core.store;

import io.rotamq.core.admin.latency.Latency;
import io.rotamq.core.admin.latency.LatencyRecorder;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.Store.Failure;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Batches one shard's writes to the store, and runs actions when they are committed. A batch is
 * submitted at the end of the event loop's turn, and before the shard tells another shard anything
 * that depends on it. The store commits batches in order of submission, across all shards. Owned by
 * the shard.
 *
 * <p>Batches are {@linkplain Batch#essential essential}: free space is checked before new work is
 * accepted, not when its consequences are written. So a commit fails only if the whole store fails,
 * and then every waiting action fails.
 */
public final class Journal {
    /**
     * With this many uncommitted batches, the end of a turn submits no more, unless the store
     * {@linkplain Store#isCollecting collects} them.
     */
    private static final int MAXIMUM_UNCOMMITTED = 4;

    private final Store store;
    private final Host host;
    private final LatencyRecorder latencies;
    private final Deque<Batch> pool = new ArrayDeque<>();
    private final Deque<PendingAction> awaitingCommit = new ArrayDeque<>();
    private final Deque<Runnable> awaitingSubmit = new ArrayDeque<>();
    private Batch open = new Batch();
    private long written;
    private long committed;
    private int uncommitted;
    private int openWaiters;
    private @Nullable Failure failure;

    /** What the journal needs from its shard. */
    public interface Host {
        /** Schedules a turn of the event loop. */
        void wake();

        /**
         * Must call {@link SubmittedBatch#complete} on the shard. Called by the store's threads.
         */
        void completed(SubmittedBatch submitted);
    }

    /** An action that waits for the commit of everything written before it. */
    public interface Action {
        void committed();

        /** The store has failed, and it is unknown what was committed. */
        default void failed() {}

        /** An action that runs even if the store has failed. */
        static Action eitherWay(Runnable action) {
            return new Action() {
                @Override
                public void committed() {
                    action.run();
                }

                @Override
                public void failed() {
                    action.run();
                }
            };
        }
    }

    private record PendingAction(long position, Action action) {}

    public Journal(Store store, Host host, LatencyRecorder latencies) {
        this.latencies = latencies;
        this.store = store;
        this.host = host;
    }

    /** A submitted batch, until the shard has processed its outcome. */
    public final class SubmittedBatch implements Store.Commit {
        private final Batch batch;
        private final long position;
        private final long submittedAt = latencies.now();
        private final int waiters = openWaiters;
        private @Nullable Failure failure;

        private SubmittedBatch(Batch batch, long position) {
            this.batch = batch;
            this.position = position;
        }

        @Override
        public int waiters() {
            return waiters;
        }

        @Override
        public void committed() {
            host.completed(this);
        }

        @Override
        public void failed(Failure why) {
            failure = why;
            host.completed(this);
        }

        /** Runs the actions that waited for this batch; on the shard. */
        public void complete() {
            Journal.this.complete(this);
        }
    }

    /** Whether the store can accept new work. */
    public boolean accepts() {
        return failure == null && store.state() instanceof Store.State.Accepting;
    }

    /** Whether a replicated store has no quorum, so that commits wait. */
    public boolean isUnavailable() {
        return store.state() instanceof Store.State.Unavailable;
    }

    /** Whether the store has failed for good. */
    public boolean hasFailed() {
        return failure != null || store.state() instanceof Store.State.Failed;
    }

    /** Returns the batch to write one record to; call once per record. */
    public Batch record() {
        if (open.isEmpty()) {
            host.wake();
        }
        written++;
        return open;
    }

    /** Runs the action once everything written so far is committed, which may be at once. */
    public void afterCommit(Action action) {
        if (failure != null) {
            action.failed();
        } else if (committed == written) {
            action.committed();
        } else {
            awaitingCommit.add(new PendingAction(written, action));
            openWaiters += open.isEmpty() ? 0 : 1;
        }
    }

    /** Position of the latest record. */
    public long written() {
        return written;
    }

    /** The size of the batch that is not submitted yet. */
    public int openBytes() {
        return open.size();
    }

    /** The position of the latest committed record. */
    public long committed() {
        return committed;
    }

    /** Runs the action once everything written so far is submitted to the store. */
    public void afterSubmit(Runnable action) {
        if (open.isEmpty()) {
            action.run();
        } else {
            awaitingSubmit.add(action);
        }
    }

    /** Submits the open batch at the end of a turn, unless too many are uncommitted. */
    public void endTurn() {
        if (uncommitted < MAXIMUM_UNCOMMITTED || store.isCollecting()) {
            flush();
        }
    }

    /** Submits the open batch. */
    public void flush() {
        if (open.isEmpty()) {
            return;
        }
        Batch batch = open;
        if (failure == null) {
            Batch next = pool.poll();
            open = next == null ? new Batch() : next;
            uncommitted++;
            store.write(batch.essential(), new SubmittedBatch(batch, written));
            openWaiters = 0;
        } else {
            batch.clear();
        }
        for (Runnable action = awaitingSubmit.poll();
                action != null;
                action = awaitingSubmit.poll()) {
            action.run();
        }
    }

    private void complete(SubmittedBatch submitted) {
        uncommitted--;
        submitted.batch.clear();
        if (pool.size() < MAXIMUM_UNCOMMITTED) {
            pool.add(submitted.batch);
        }
        if (submitted.failure != null) {
            failure = submitted.failure;
        } else if (failure == null) {
            committed = submitted.position;
            latencies.record(Latency.COMMIT, latencies.now() - submitted.submittedAt);
        }
        runDueActions();
        endTurn();
    }

    private void runDueActions() {
        boolean failed = failure != null;
        while (!awaitingCommit.isEmpty()
                && (failed
                        || Objects.requireNonNull(awaitingCommit.peek()).position() <= committed)) {
            Action action = awaitingCommit.remove().action();
            if (failed) {
                action.failed();
            } else {
                action.committed();
            }
        }
    }
}
