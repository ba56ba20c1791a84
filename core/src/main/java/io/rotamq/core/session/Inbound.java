package io.rotamq.core.session;

import java.util.stream.IntStream;

/**
 * The QoS 2 publishes of a client that are the broker's and wait for their PUBREL, by packet
 * identifier. Owned by the session's shard.
 */
public final class Inbound {
    private final SessionState state;

    Inbound(SessionState state) {
        this.state = state;
    }

    /** Whether a message of that identifier waits for its PUBREL. */
    public boolean owns(int packetId) {
        return state.inbound.get(packetId);
    }

    /**
     * A message is the broker's [MQTT-4.3.3-10]; its record is in the store, or {@linkplain
     * #recordOwned follows}.
     */
    public void own(int packetId) {
        state.replay(new Change.Owned(packetId, true));
    }

    /** It is not: the message could not be stored. */
    public void disown(int packetId) {
        state.replay(new Change.Owned(packetId, false));
    }

    /** Writes down that the message is the broker's, together with the message. */
    public void recordOwned(int packetId) {
        state.execute(new Change.Owned(packetId, true));
    }

    /** PUBREL [MQTT-4.3.3-11]; false if there is no such message. */
    public boolean release(int packetId) {
        return state.execute(Handlers.pubrel(state, packetId));
    }

    IntStream all() {
        return state.inbound.stream();
    }
}
