package io.rotamq.core.plaingroup;

import io.rotamq.core.job.retry.DeadLetterSink;
import io.rotamq.core.job.retry.RetryDelays;
import io.rotamq.core.plaingroup.strategy.DispatchAttempt;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Clock;
import io.rotamq.core.store.MessageRef;
import org.jspecify.annotations.Nullable;

/** What dispatching needs from the shard that it runs on. */
public interface GroupPort {
    /** Milliseconds of the core's clock. */
    long now();

    /** Runs the action on this shard at that time. By default it is left to the periodic tick. */
    default void schedule(long at, Runnable action) {}

    /**
     * Posts a message to the worker's shard, behind everything posted there before.
     *
     * @param grant the worker's grant when it was chosen
     * @param epoch the window epoch of the claimed credit, or {@link
     *     DispatchAttempt#QUEUED_OFFLINE}
     * @param keyLock the lock on its routing key; null if there is none
     * @param ref its reference to the stored message; null if it is not stored
     */
    void deliver(
            Worker worker,
            Grant grant,
            Message message,
            long epoch,
            @Nullable KeyLock keyLock,
            @Nullable MessageRef ref);

    /** Returns the credit that was claimed for a message which is not sent after all. */
    void unclaim(Worker worker, long epoch);

    /** Deletes the store reference of a message that was dropped or completed. */
    default void drop(@Nullable MessageRef ref) {}

    /**
     * Tells the node that owns the group's key queues that a local delivery has released its key.
     */
    default void reportUnlocked(Group group, long identity) {}

    /** As {@link Clock#wallMillis}. */
    default long wallMillis() {
        return now();
    }

    /** The node's delays outside the lists of retries; null if delays end with the process. */
    default @Nullable RetryDelays retryDelays() {
        return null;
    }

    /** Stores the end of a delay, by the wall clock, with the message's backlog record. */
    default void storeDelay(MessageRef ref, Message message, long due) {}

    /** Where the shard publishes dead letters; by default they have no subscribers. */
    default DeadLetterSink deadLetters() {
        return (_, _, done) -> done.accept(DeadLetterSink.Outcome.UNMATCHED);
    }

    /** Posts a message to the group's owner shard, for its backlog. */
    void enqueue(Group group, Message message, @Nullable MessageRef ref);

    /** Tells the session that offered a delivery that another worker has taken it. */
    void offerTaken(RedeliveryOffer offer);

    /** Tells every shard to resume the publishers that this back-pressure slowed. */
    void backpressureReleased(Backpressure backpressure);

    /**
     * Decides which node owns the key queues of a {@code key_shared} group. There is one owner at a
     * time, so that each key has at most one message in flight in the whole cluster.
     */
    interface KeyOwnerResolver {
        /**
         * The group has begun to order by key, and is paused. Once the owner is known, {@link
         * GroupOwner#resumeDispatch} must be called exactly once. Called on any thread; must not
         * block.
         */
        void resolve(Group group);
    }
}
