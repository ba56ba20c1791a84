package io.rotamq.worker.store;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Exclusive ownership of some devices for one transaction, used by one thread. Closing it without a
 * commit rolls back.
 *
 * <p>A longer lease would send most records through the store to their owner, since under round
 * robin every worker receives every device.
 *
 * @param <T> what effects write through
 */
public interface Lease<T extends Transaction> extends AutoCloseable {
    T transaction();

    /** The checkpoint of an owned device, as of the start of the lease. */
    Checkpoint checkpoint(DeviceKey key);

    /**
     * Whether it has {@link #ceiling}, and {@link #commit} also stores checkpoints that it does not
     * own. Each of those belongs to a device that it owns, which keeps other leases from it.
     */
    default boolean reachesOtherRows() {
        return false;
    }

    /**
     * The checkpoint of that device with the lowest generation from the key's on, leaving out those
     * whose {@code next} is unknown.
     */
    default @Nullable Checkpoint ceiling(DeviceKey key) {
        throw new UnsupportedOperationException("this store reads only what a lease owns");
    }

    /** Parked records with {@code from <= sequence < to}, in ascending order. */
    List<Event> parked(DeviceKey key, long from, long to);

    /** The lowest parked sequence number of a device that has parked records. */
    long firstParked(DeviceKey key);

    /** Adds a record that is not parked yet. */
    void park(Event event);

    /** Deletes the parked records below {@code sequence} and returns their number. */
    int unparkBelow(DeviceKey key, long sequence);

    void deadLetter(Message message, String reason);

    /** Commits the checkpoints together with all other writes, unless the lease has been lost. */
    void commit(List<Checkpoint> checkpoints);

    /**
     * Whether a failure during this lease is an outage or contention rather than the record's
     * fault.
     */
    boolean isTransient(Exception failure);

    /** Whether the store may have ended this lease because its holder was silent for too long. */
    default boolean hasExpired() {
        return false;
    }

    /**
     * Rolls back from another thread, while an effect runs, so that others can own the devices. The
     * holder must still close the lease.
     *
     * @return false, with no change, if this store would gain nothing by it
     */
    default boolean abort() {
        return false;
    }

    @Override
    void close();
}
