package io.rotamq.storage;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Commit;
import io.rotamq.core.port.Store.Failure;
import org.jspecify.annotations.Nullable;

/** A write that is queued for the storage thread. Its methods run on that thread. */
abstract class WriteRequest {
    private final long bytes;

    /** Set if the request is left out of its group commit. */
    private @Nullable Failure failure;

    /**
     * @param bytes its size for the queue limit
     */
    WriteRequest(long bytes) {
        this.bytes = bytes;
    }

    /** A request that writes a ready batch. */
    static WriteRequest of(Batch batch, Commit commit) {
        return new WriteRequest(batch.size()) {
            @Override
            Batch batch() {
                return batch;
            }

            @Override
            int waiters() {
                return commit.waiters();
            }

            @Override
            void committed() {
                batch.giveBack();
                commit.committed();
            }

            @Override
            void failed(Failure failure) {
                batch.giveBack();
                commit.failed(failure);
            }
        };
    }

    final long bytes() {
        return bytes;
    }

    /** How many clients may be waiting for it, as far as that is known. */
    int waiters() {
        return 1;
    }

    /** Whether it lets other data go, and so may use a part of the disk's reserve. */
    boolean freesSpace() {
        return false;
    }

    /** Whether it may wait for the commit of a later request. */
    boolean isDeferrable() {
        return false;
    }

    /**
     * Called in queue order just before the write, to add entries that depend on earlier requests.
     */
    void prepare() {}

    /** Reverts {@link #prepare} if the request is not written. Called in reverse queue order. */
    void undo() {}

    abstract Batch batch();

    abstract void committed();

    abstract void failed(Failure failure);

    final void refuse(Failure reason) {
        failure = reason;
    }

    final boolean isRefused() {
        return failure != null;
    }

    /** Reports the result to the submitter. */
    final void complete() {
        Failure reason = failure;
        if (reason == null) {
            committed();
        } else {
            failed(reason);
        }
    }
}
