package io.rotamq.core.cluster.link;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Carries opaque messages of separate features over the {@link Link}, with its guarantees: order
 * per peer and sending thread, and no delivery guarantee. A peer without a listener for the
 * channel, or of an older version, ignores the message. Any thread.
 */
public final class Channels {
    // These numbers are part of the link protocol.
    public static final int ADMIN = 1;
    public static final int STREAMS = 2;
    public static final int ADOPTION = 3;
    public static final int REPLICATION = 4;
    public static final int ATTEMPTS = 5;
    public static final int ACCESS = 6;
    public static final int REVISIONS = 7;

    /** Called on one link thread at a time for each peer; must not block. */
    public interface Listener {
        void received(String node, byte[] body);

        /**
         * As {@link Link.Listener#up}. Not repeated for links that were up before {@link #listen}.
         */
        default void up(String node, long incarnation) {}

        /** As {@link Link.Listener#down}. */
        default void down(String node) {}
    }

    private final Link link;
    private final Map<Integer, Listener> listeners = new ConcurrentHashMap<>();

    public Channels(Link link) {
        this.link = link;
    }

    /** Sets the channel's only listener. */
    public void listen(int channel, Listener listener) {
        if (listeners.putIfAbsent(channel, listener) != null) {
            throw new IllegalStateException("channel " + channel + " already has a listener");
        }
    }

    /** Never blocks. The body must not be changed afterwards. */
    public Link.Sent send(String node, int channel, byte[] body) {
        return link.send(node, new Frame.Opaque(channel, body));
    }

    public void received(String node, Frame.Opaque frame) {
        Listener listener = listeners.get(frame.channel());
        if (listener != null) {
            listener.received(node, frame.body());
        }
    }

    public void up(String node, long incarnation) {
        listeners.values().forEach(listener -> listener.up(node, incarnation));
    }

    public void down(String node) {
        listeners.values().forEach(listener -> listener.down(node));
    }
}
