package io.rotamq.core.port;

/** Opens the logs of stream partitions. */
@FunctionalInterface
public interface Logs {
    /**
     * The log of this name, empty if it is new. May read the local disk, so shards never call it.
     *
     * @throws StoreException when the log cannot be opened
     */
    Log open(String name);
}
