package io.rotamq.core.session;

import io.rotamq.core.share.Group;
import java.util.List;

/**
 * Pauses dispatch in order-preserving groups until a disconnected member has returned its messages,
 * so that its successor does not receive newer ones first. Owned by the session's shard.
 */
final class Fence {
    /** The epoch of a fence that waits for no claimed messages. */
    static final long NO_EPOCH = Long.MIN_VALUE;

    private final SessionPort port;
    private final List<Group> groups;
    private final long epoch;
    private int underWay;

    /**
     * Pauses the groups until {@link #lift}.
     *
     * @param epoch the window epoch of the lost connection
     * @param underWay the number of credits claimed under that epoch whose messages have not
     *     reached the session
     */
    Fence(SessionPort port, List<Group> groups, long epoch, int underWay) {
        this.port = port;
        this.groups = groups;
        this.epoch = epoch;
        this.underWay = underWay;
        groups.forEach(Group::awaitReturns);
    }

    /**
     * A claimed message has reached the session and was returned. The last one lifts the fence.
     *
     * @return whether the fence was lifted
     */
    boolean arrived(long claimed) {
        if (claimed != epoch || --underWay > 0) {
            return false;
        }
        lift();
        return true;
    }

    /** Resumes the groups. Their owner shards see this after the returned messages. */
    void lift() {
        groups.forEach(port::returned);
    }
}
