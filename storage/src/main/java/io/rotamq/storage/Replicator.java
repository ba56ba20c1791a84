package io.rotamq.storage;

import io.rotamq.core.port.Store;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Commits the writes of a replicated store in place of the local disk. Thread-safe. */
public interface Replicator {
    /**
     * Returns once a write batch is durable and {@linkplain ReplicaDatabase#apply applied} locally.
     *
     * @throws io.rotamq.core.port.StoreException if the writer has ended; the outcome is unknown
     */
    void commit(byte[] writeBatch);

    /** Why commits are blocked; null if they are not. Called for each message. */
    Store.@Nullable State outage();

    /** The disk space left for the store. */
    long freeBytes() throws IOException;

    /** The store is closing: commits must not wait long for a quorum any more. */
    void closing();

    /** RocksDB failed a read, so the replica's files should be checked. */
    default void readFailed() {}

    /**
     * The other nodes whose full disks make {@link #freeBytes} 0; empty if there are none, or if
     * the local disk is nearly full too.
     */
    default String nodesNearlyFull() {
        return "";
    }
}
