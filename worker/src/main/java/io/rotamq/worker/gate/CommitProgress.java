package io.rotamq.worker.gate;

import io.rotamq.worker.store.Lease;
import io.rotamq.worker.store.StoreException;
import org.jspecify.annotations.Nullable;

/**
 * Lets a dispatcher see which record of a transaction is being applied, and abort the transaction
 * from another thread. Thread-safe.
 */
public final class CommitProgress {
    private @Nullable Lease<?> lease;
    private int index;
    private int ticks;
    private boolean aborted;
    private boolean leaseExpired;

    synchronized void applying(Lease<?> lease, int index) {
        checkNotAborted();
        this.lease = lease;
        this.index = index;
        ticks = 0;
    }

    /** From now on the transaction cannot be aborted. */
    synchronized void applied() {
        lease = null;
    }

    synchronized void checkNotAborted() {
        if (aborted) {
            throw new StoreException("the transaction was aborted", null);
        }
    }

    synchronized void leaseExpired() {
        leaseExpired = true;
    }

    /** The index of the record that has now seen exactly this many ticks, or -1. */
    public synchronized int tick(int limit) {
        return lease != null && ++ticks == limit ? index : -1;
    }

    /** Rolls the transaction back if it is still at this record, and says whether it did. */
    public synchronized boolean abort(int record) {
        aborted = aborted || (lease != null && index == record && lease.abort());
        return aborted;
    }

    /** Whether the transaction failed because an effect outlasted the lease. */
    public synchronized boolean hasLeaseExpired() {
        return leaseExpired;
    }
}
