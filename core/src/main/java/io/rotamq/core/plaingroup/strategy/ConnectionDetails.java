package io.rotamq.core.plaingroup.strategy;

import org.jspecify.annotations.Nullable;

/**
 * A session's current connection, as other threads see it.
 *
 * @param remoteAddress the client's address
 * @param window the number of QoS 1 and 2 deliveries that may be in flight
 * @param maximumPacketSize the client's Maximum Packet Size, in bytes
 * @param receiveMaximum the client's own limit, up to which the window may be widened
 * @param mqtt5 whether deliveries can carry properties; false if that is not known
 * @param capacity how many jobs the client says it can take
 * @param checkpointName null unless the client has asked for the progress of its durable groups
 */
public record ConnectionDetails(
        String remoteAddress,
        int window,
        long maximumPacketSize,
        int receiveMaximum,
        boolean mqtt5,
        WorkerCapacity capacity,
        @Nullable String checkpointName) {

    /** For a client that does not limit the size of packets. */
    public ConnectionDetails(String remoteAddress, int window) {
        this(remoteAddress, window, Long.MAX_VALUE);
    }

    /** For a window that cannot be widened. */
    public ConnectionDetails(String remoteAddress, int window, long maximumPacketSize) {
        this(
                remoteAddress,
                window,
                maximumPacketSize,
                window,
                false,
                WorkerCapacity.UNSTATED,
                null);
    }

    /** With a window of at least that size, as far as the client allows. */
    public ConnectionDetails widened(int wanted) {
        return new ConnectionDetails(
                remoteAddress,
                Math.clamp(wanted, window, receiveMaximum),
                maximumPacketSize,
                receiveMaximum,
                mqtt5,
                capacity,
                checkpointName);
    }

    public ConnectionDetails withCheckpointName(String name) {
        return new ConnectionDetails(
                remoteAddress, window, maximumPacketSize, receiveMaximum, mqtt5, capacity, name);
    }
}
