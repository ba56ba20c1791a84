package io.rotamq.core.link;

/**
 * Carries frames between this node and its peers: in order for each peer and sending thread, in
 * batches, within bounds. It promises no more: when a stream breaks, what was on it may have
 * arrived or not, and {@link Listener#down} is told. Whoever needs an answer waits for one and
 * repeats itself.
 *
 * <p>There are two streams between two nodes, one with the frames of each; {@link Listener#up} and
 * {@link Listener#down} speak of this node's own. So a frame of a peer may be received while there
 * is no stream to it. A peer takes a stream only from a process that its own {@link #connect} has
 * named: {@code up} says that this is so.
 */
public interface Link {
    /** What became of a frame. */
    enum Sent {
        /** It will go, unless the stream breaks. */
        QUEUED,
        /** So much waits for this peer that no more is taken. */
        FULL,
        /** There is no stream to this peer just now, or its breaker is open. */
        DOWN
    }

    /** Hears of one peer's frames and streams on one thread at a time; must not wait. */
    interface Listener {
        void received(String node, Frame frame);

        /**
         * There is a stream to the peer now.
         *
         * @param incarnation tells its processes apart: what was sent to another one is lost
         */
        void up(String node, long incarnation);

        /**
         * The stream is gone. What was sent on it has arrived, or arrives very soon, or never does;
         * nothing of it arrives after the next {@link #up} of this peer.
         */
        void down(String node, String reason);
    }

    /** Whom to tell; before anything else. */
    void listen(Listener listener);

    /**
     * A peer that there should be a stream to from now on.
     *
     * @param address where it listens, as {@code host:port}
     */
    void connect(String node, long incarnation, String address);

    /** No stream to this peer any more. */
    void disconnect(String node);

    /** Sends a frame; any thread, never waits. */
    Sent send(String node, Frame frame);

    /**
     * Milliseconds since anything came on a stream of the peer, if only a sign of life, which it
     * gives however busy its shards are; {@link Long#MAX_VALUE} if that is not known. Any thread.
     */
    long silence(String node);

    /**
     * Milliseconds since frames to or from the peer were last held up by a link that was alive but
     * slow; {@link Long#MAX_VALUE} if they never were. Such a delay is no reason to resend. Any
     * thread.
     */
    default long sinceCongested(String node) {
        return Long.MAX_VALUE;
    }
}
