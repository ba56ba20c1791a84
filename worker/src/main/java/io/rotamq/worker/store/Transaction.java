package io.rotamq.worker.store;

/** The transaction that an effect runs in. Valid only during the call. */
public interface Transaction {
    /**
     * Greater than the token of every earlier commit and every expired lease of this device and
     * generation. An external system rejects a former owner by refusing tokens below the highest it
     * has seen for the device.
     */
    long fencingToken();
}
