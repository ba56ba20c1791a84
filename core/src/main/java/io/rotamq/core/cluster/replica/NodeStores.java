package io.rotamq.core.cluster.replica;

import io.rotamq.core.port.Store;
import java.util.Set;

/**
 * The replicated stores of the cluster's nodes, one per node name. Opening a store fences its
 * previous writer. A node opens its own at each start, also with a new disk, and finds what the
 * last writer left. Writes wait through elections and fail only once the writer is fenced or
 * closed. Thread-safe.
 */
public interface NodeStores {
    /** The store of another node, with this node as its writer. */
    interface Adopted extends AutoCloseable {
        /** Becomes {@link Store.State.Failed} when the owner or another adopter fences it. */
        Store store();

        /** Above that of every earlier writer of the store. */
        long epoch();

        /**
         * Commits what is queued, records that nothing is left to adopt, and closes. Deletes no
         * entry. Blocks for a bounded time; if it fails, the store stays adoptable.
         */
        void complete();

        /** Releases the store, which stays adoptable. Blocks for a bounded time; idempotent. */
        @Override
        void close();
    }

    /**
     * The other nodes whose stores this node can adopt now: it leads their Raft groups, which a
     * running owner does itself, and no adoption is open here or was completed since the owner last
     * started. Whether the owner has been gone long enough is the caller's decision. Cheap.
     */
    Set<String> adoptable();

    /**
     * Whether a node has a replicated store whose adoption has not been completed, so that its
     * state will come back if it dies. Known on all nodes, slightly delayed. Cheap.
     */
    boolean isRecoverable(String node);

    /**
     * Fences the writer of a node's store and opens it. Blocks for a bounded time.
     *
     * @throws io.rotamq.core.port.StoreException if it is not adoptable or has no quorum
     */
    Adopted adopt(String node);

    /**
     * Runs an action once, on a thread of its own, when this node's store has been fenced. The
     * store has failed by then, and the node must start again.
     */
    void onFenced(Runnable action);
}
