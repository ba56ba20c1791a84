package io.rotamq.worker.store;

import io.rotamq.worker.event.DeviceKey;
import java.util.List;
import java.util.Optional;

/**
 * Checkpoints, parked records and dead letters, shared by all workers of a pool. Thread-safe. Every
 * method may throw {@link StoreException}.
 *
 * @param <T> what effects write through
 */
public interface CheckpointStore<T extends Transaction> {
    /**
     * Waits for ownership of the devices, which are distinct and sorted, creating those that are
     * new.
     */
    Lease<T> acquire(List<DeviceKey> keys);

    /** Whether all of its leases {@linkplain Lease#reachesOtherRows do}. */
    default boolean reachesOtherRows() {
        return false;
    }

    /** Whether a rollback undoes effects. Only then may several records share a transaction. */
    boolean rollsBackEffects();

    /**
     * Running devices whose next record is parked, or whose gap dates from {@code cutoff} or
     * earlier.
     */
    List<DeviceKey> due(long cutoff, int limit);

    Optional<Checkpoint> checkpoint(DeviceKey key);

    /** The checkpoints of stopped devices. */
    List<Checkpoint> stopped(int limit);

    /** Dead letters, oldest first. */
    List<DeadLetter> deadLetters(int limit);

    void deleteDeadLetter(long id);

    /** Empty for a store that does not outlive its process. */
    default Optional<StoreIdentity> identity() {
        return Optional.empty();
    }
}
