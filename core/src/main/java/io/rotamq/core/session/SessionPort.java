package io.rotamq.core.session;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.plaingroup.BacklogEntry;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Meter;
import io.rotamq.core.publish.index.Replay;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.store.Receipts;
import io.rotamq.core.store.StoredMessage;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** What a session needs from the shard that owns it. */
public interface SessionPort {
    /** Index of the shard. */
    int index();

    /** Milliseconds of the core's clock. */
    long now();

    /** The shard's message store; null if the node has no store. */
    default @Nullable MessageStore messageStore() {
        return null;
    }

    /** Null on a standalone node, to which no other sends QoS 2 messages again. */
    default @Nullable Receipts sessionReceipts() {
        return null;
    }

    /** Whether those receipts go back to the beginning of the client's session. */
    default boolean hasAllReceipts(String clientId) {
        return false;
    }

    /** The retained messages that match, for a replay that has moved here with its session. */
    default Replay<Message> retained(TopicFilter filter) {
        throw new UnsupportedOperationException("only a node's shard receives sessions");
    }

    /**
     * Whether a session's previous owner cannot be heard now, but is expected back.
     *
     * @param node tests the {@linkplain Receipts#scope hash} of its name
     */
    default boolean isAway(LongPredicate node) {
        return false;
    }

    /** The name of the node, which its adopter takes over; empty on a standalone broker. */
    default String nodeName() {
        return "";
    }

    /** Whether a stream may have receipts of the session's QoS 2 publishes. */
    default boolean streamsKeepReceipts() {
        return false;
    }

    /** A session of the shard has become durable. */
    default void durableSessionStarted() {}

    /** A durable session has ended. */
    default void durableSessionEnded() {}

    /** Asks for a call of {@link Session#sendCommitted} once the message is committed. */
    default void awaitCommit(Session session, StoredMessage stored) {}

    /** The session has credit again, after other nodes were told that it had none. */
    default void sendCreditUpdate(Session session) {}

    /** Asks for periodic calls of {@link Session#purge}, until it returns false. */
    default void schedulePurges(Session session) {}

    /** Closes the session's connection, if it has one; an MQTT 5 client is told why. */
    default void disconnect(Session session, ReasonCode code, String reason) {}

    CoreSettings settings();

    Meter meter();

    MemoryBudget memory();

    /** For what workers send before a group takes their claims. */
    MemoryBudget claimMemory();

    /** Returns messages that a worker did not complete to their group. */
    void returnToGroup(Group group, List<BacklogEntry> messages);

    /** Asks a group with a backlog to dispatch again, because its workers have changed. */
    void requestDispatch(Group group);

    /** Asks a group with a backlog to dispatch to a worker that has credit again. */
    void requestDispatch(Worker worker);

    /** Releases the key lock of a delivery that has ended, in whatever way. */
    void unlock(KeyLock keyLock);

    /**
     * Locks the routing key of a delivery that has migrated here with its session.
     *
     * @return the lock; null if the group does not order by key
     */
    default @Nullable KeyLock adoptLock(Group group, Message message) {
        return null;
    }

    /** A delivery that locks a routing key has migrated to another node. */
    default void migrateLock(KeyLock keyLock) {}

    /** Deletes a store reference that is no longer needed. */
    default void drop(@Nullable MessageRef ref) {}

    /** Resumes a paused group, after the messages that were returned to it. */
    void resumeDispatch(Group group);

    /** The last worker of the group has left. */
    void groupEnded(Group group);
}
