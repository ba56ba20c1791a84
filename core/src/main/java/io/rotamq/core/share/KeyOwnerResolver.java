package io.rotamq.core.share;

/**
 * Decides which node owns the key queues of a {@code key_shared} group. There is one owner at a
 * time, so that each key has at most one message in flight in the whole cluster.
 */
public interface KeyOwnerResolver {
    /**
     * The group has begun to order by key, and is paused. Once the owner is known, {@link
     * GroupOwner#resumeDispatch} must be called exactly once. Called on any thread; must not block.
     */
    void resolve(Group group);
}
