package io.rotamq.core.strategy;

/**
 * A session's current connection, as other threads see it.
 *
 * @param remoteAddress the client's address
 * @param window the number of QoS 1 and 2 deliveries that may be in flight
 * @param maximumPacketSize the client's Maximum Packet Size, in bytes
 */
public record ConnectionDetails(String remoteAddress, int window, long maximumPacketSize) {
    /** For a client without a Maximum Packet Size. */
    public ConnectionDetails(String remoteAddress, int window) {
        this(remoteAddress, window, Long.MAX_VALUE);
    }
}
