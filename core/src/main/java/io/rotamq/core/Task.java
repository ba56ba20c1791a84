package io.rotamq.core;

import io.rotamq.core.plaingroup.BacklogEntry;
import io.rotamq.core.plaingroup.Backpressure;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.RedeliveryOffer;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.publish.PendingCommit;
import io.rotamq.core.session.Session;
import io.rotamq.core.store.Journal;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.store.StoredMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request from one shard to another. A bare {@link Message} in a mailbox is for the shard's
 * non-shared subscriptions; it is not wrapped, to avoid an allocation.
 */
sealed interface Task {
    /** Delivers a group's message to a worker on this shard. */
    record Deliver(
            Worker worker,
            Grant grant,
            Message message,
            long epoch,
            @Nullable KeyLock lock,
            @Nullable MessageRef ref)
            implements Task {}

    /** Releases an unused credit that was claimed for a worker on this shard. */
    record Unclaim(Worker worker, long epoch) implements Task {}

    /** A message for the backlog of a group that this shard owns. */
    record Enqueue(Group group, Message message, @Nullable MessageRef ref) implements Task {}

    /** Returns messages that a worker did not finish to their group. */
    record Requeue(Group group, List<BacklogEntry> messages) implements Task {}

    /** Dispatches a group's backlog, or cleans up a group that has ended. */
    record Drain(Group group) implements Task {}

    /** Resumes a group that was paused until its unfinished messages were returned. */
    record ResumeDispatch(Group group) implements Task {}

    /** Dispatches the messages queued for one worker, which has credit again. */
    record DispatchTo(Worker worker) implements Task {}

    /** Unlocks the routing key of a delivery that has ended. */
    record Unlock(KeyLock lock) implements Task {}

    /** Locks the routing key of a delivery that began on another node. */
    record AdoptLock(KeyLock lock) implements Task {}

    /** Marks a key lock as remote, because its delivery has migrated to another node. */
    record LockMigrated(KeyLock lock) implements Task {}

    /** Applies changed group rules to a worker whose client may be offline. */
    record RulesChanged(Worker worker) implements Task {}

    /** Another worker has taken over a message that a worker on this shard had not acknowledged. */
    record TakenOver(Session holder, RedeliveryOffer offer) implements Task {}

    /** Resumes the publishers that this back-pressure had throttled. */
    record ResumePublishers(Backpressure backpressure) implements Task {}

    /** An operator removes a session. */
    record Kick(String clientId) implements Task {}

    /** The store has reported the outcome of one of this shard's batches. */
    record BatchCompleted(Journal.SubmittedBatch batch) implements Task {}

    /** Every shard has submitted its records of a message that was published on this shard. */
    record RecordsSubmitted(PendingCommit commit) implements Task {}

    /** A message is committed, so the deliveries that wait for it can proceed. */
    record Committed(StoredMessage stored) implements Task {}

    /** Runs an action on the shard's event loop. */
    record Run(Runnable action) implements Task {}
}
