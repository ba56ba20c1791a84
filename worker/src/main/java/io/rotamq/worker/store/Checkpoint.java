package io.rotamq.worker.store;

import io.rotamq.worker.event.DeviceKey;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of one device and generation.
 *
 * @param next the sequence number to commit next, or {@link #UNKNOWN} before the bootstrap
 * @param history the gate's digests of recent records; opaque to stores
 * @param parked the number of records in the gap buffer
 * @param waitingSince epoch milliseconds since which parked records have waited for {@code next}
 * @param stopReason why the device is stopped, or null while it runs
 */
public record Checkpoint(
        DeviceKey key,
        long next,
        byte[] history,
        int parked,
        long waitingSince,
        @Nullable String stopReason) {
    public static final long UNKNOWN = -1;

    /** The state of a device seen for the first time. */
    public static Checkpoint initial(DeviceKey key) {
        return new Checkpoint(key, UNKNOWN, new byte[0], 0, 0, null);
    }
}
