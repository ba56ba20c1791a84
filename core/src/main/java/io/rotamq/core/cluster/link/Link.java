package io.rotamq.core.cluster.link;

/**
 * Carries frames between this node and its peers, in batches and with bounded queues. Order is kept
 * per peer and sending thread. Delivery is not guaranteed: when a stream breaks, its frames may or
 * may not have arrived, and {@link Listener#down} is called. Senders that need an answer must
 * retry.
 *
 * <p>Two nodes have two streams, one in each direction. {@link Listener#up} and {@link
 * Listener#down} refer to the outgoing one, so a frame can arrive from a peer that is down. A node
 * accepts a stream only from a process named in its own {@link #connect}, so {@code up} also means
 * that the peer knows this process.
 */
public interface Link {
    /** The result of {@link #send}. */
    enum Sent {
        /** The frame will be sent, unless the stream breaks. */
        QUEUED,
        /** The queue for this peer is full. */
        FULL,
        /** There is no stream to this peer, or its circuit breaker is open. */
        DOWN
    }

    /** Called on one thread at a time for each peer; must not block. */
    interface Listener {
        void received(String node, Frame frame);

        /**
         * The stream to the peer is up.
         *
         * @param incarnation identifies the peer's process; frames sent to another process are lost
         */
        void up(String node, long incarnation);

        /**
         * The stream is down. Its frames may still arrive shortly, but never after the peer's next
         * {@link #up}.
         */
        void down(String node, String reason);
    }

    /** Sets the listener. Called before any other method. */
    void listen(Listener listener);

    /**
     * Opens a stream to a peer, and reopens it whenever it breaks.
     *
     * @param address where the peer listens, as {@code host:port}
     */
    void connect(String node, long incarnation, String address);

    /** Closes the stream to a peer and stops reconnecting. */
    void disconnect(String node);

    /** Sends a frame. Any thread; never blocks. */
    Sent send(String node, Frame frame);

    /**
     * Milliseconds since anything was received from the peer, including heartbeats, which it sends
     * however busy its shards are; {@link Long#MAX_VALUE} if unknown. Any thread.
     */
    long silence(String node);

    /** The milliseconds of {@link #silence} after which a peer is down. */
    default long silenceLimit() {
        return 1_000;
    }

    /**
     * Milliseconds since frames to or from the peer were last held up while the link stayed up,
     * because it was slow or a node stalled; {@link Long#MAX_VALUE} if they never were. Such a
     * delay is no reason to resend. Any thread.
     */
    default long sinceCongested(String node) {
        return Long.MAX_VALUE;
    }
}
