package io.rotamq.core.stream.peer;

/**
 * One session with a node, or this node itself. Messages arrive once and in order until the session
 * ends. Any shard.
 */
public interface StreamPeer {
    String node();

    /** Does nothing once the session has ended. */
    void send(long stream, PeerMessage message);

    /** Whether so much is unacknowledged that no further deliveries should be made. */
    default boolean isCongested() {
        return false;
    }
}
