package io.rotamq.core.strategy;

/**
 * A session's current connection, as other threads see it.
 *
 * @param remoteAddress the client's address
 * @param window the number of QoS 1 and 2 deliveries that may be in flight
 * @param largest the client's Maximum Packet Size, in bytes
 */
public record Attachment(String remoteAddress, int window, long largest) {
    /** For a client without a Maximum Packet Size. */
    public Attachment(String remoteAddress, int window) {
        this(remoteAddress, window, Long.MAX_VALUE);
    }
}
