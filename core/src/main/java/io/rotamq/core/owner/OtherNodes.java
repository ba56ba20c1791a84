package io.rotamq.core.owner;

import io.rotamq.core.link.Frame;
import java.util.List;

/** The other nodes, as this one sees them now. Any thread. */
public interface OtherNodes {
    /** Whether there is a stream to the node. */
    boolean isReachable(String node);

    /** Whether a stream to it has not been there yet, but is to be. */
    boolean isExpected(String node);

    /** The process of the node that a stream led to last; 0 if none did. */
    long process(String node);

    /** Changes whenever the stream to the node comes or goes: until then no frame is lost. */
    long stream(String node);

    /**
     * Milliseconds since the node gave a sign of life; {@link Long#MAX_VALUE} if that is not known.
     */
    long silence(String node);

    /** Whether the registry has the node. */
    boolean isLive(String node);

    /** The names of all nodes that the registry has, this one included, in order. */
    List<String> live();

    /** Sends a frame; false if the link does not take it now. */
    boolean send(String node, Frame frame);

    /** Whether all this is as of that revision of the registry, or a later one. */
    boolean knows(long revision);
}
