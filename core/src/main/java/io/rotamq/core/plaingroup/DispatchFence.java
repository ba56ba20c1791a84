package io.rotamq.core.plaingroup;

import java.util.List;
import java.util.function.Consumer;

/**
 * Pauses dispatch in order-preserving groups until a disconnected worker has returned its messages,
 * so that its successor does not receive newer ones first. Owned by the session's shard.
 */
public final class DispatchFence {
    /** The epoch of a fence that waits for no claimed messages. */
    public static final long NO_EPOCH = Long.MIN_VALUE;

    private final Consumer<Group> resume;
    private final List<Group> groups;
    private final long epoch;
    private int inTransit;

    /**
     * Pauses the groups until {@link #lift}.
     *
     * @param resume posts {@link GroupOwner#resumeDispatch} to the group's owner shard
     * @param epoch the window epoch of the lost connection
     * @param inTransit the number of credits claimed under that epoch whose messages have not
     *     reached the session
     */
    public DispatchFence(Consumer<Group> resume, List<Group> groups, long epoch, int inTransit) {
        this.resume = resume;
        this.groups = groups;
        this.epoch = epoch;
        this.inTransit = inTransit;
        groups.forEach(Group::pauseDispatch);
    }

    /**
     * A claimed message has reached the session and was returned. The last one lifts the fence.
     *
     * @return whether the fence was lifted
     */
    public boolean claimArrived(long claimed) {
        assert inTransit > 0 : "the fence waits for no claim";
        if (claimed != epoch || --inTransit > 0) {
            return false;
        }
        lift();
        return true;
    }

    /** Resumes the groups. Their owner shards see this after the returned messages. */
    public void lift() {
        groups.forEach(resume);
    }
}
