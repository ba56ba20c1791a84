package io.rotamq.cluster;

import org.jspecify.annotations.Nullable;

/**
 * The state of the link to one peer.
 *
 * @param address where the peer listens
 * @param sending whether the outgoing stream is up
 * @param receiving whether the incoming stream is up
 * @param breaker the state of the circuit breaker
 * @param queuedBytes the bytes waiting to be sent
 * @param roundTripNanos of the latest heartbeat; 0 before the first
 * @param sent totals over all outgoing streams
 * @param received totals over all incoming streams
 * @param events counts of connections and failures
 * @param lastFailure why the outgoing stream last failed; null if it never has
 */
public record PeerStatus(
        String node,
        long incarnation,
        String address,
        boolean sending,
        boolean receiving,
        Breaker breaker,
        long queuedBytes,
        long roundTripNanos,
        Traffic sent,
        Traffic received,
        Events events,
        @Nullable String lastFailure) {

    /** The state of the circuit breaker that limits connection attempts. */
    public enum Breaker {
        /** Attempts are allowed. */
        CLOSED,
        /** Attempts are suspended. */
        OPEN,
        /** One trial attempt is allowed. */
        HALF_OPEN
    }

    /**
     * The traffic in one direction.
     *
     * @param batches the number of gRPC messages
     */
    public record Traffic(long frames, long batches, long bytes) {}

    /**
     * Counts of connections and failures.
     *
     * @param ups outgoing streams that were established
     * @param downs outgoing streams that broke
     * @param failures failed connection attempts
     * @param full frames refused because the queue was full
     * @param lost queued frames discarded because their stream broke
     * @param unknown received frames of an unknown type, which were skipped
     * @param bad incoming streams ended because they could not be decoded
     */
    public record Events(
            long ups, long downs, long failures, long full, long lost, long unknown, long bad) {}
}
