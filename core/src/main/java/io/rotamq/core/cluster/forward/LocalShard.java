package io.rotamq.core.cluster.forward;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.plaingroup.BacklogEntry;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.GroupOwner;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.SessionPort;
import io.rotamq.core.store.Journal;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The operations of one shard that forwarding needs. Called only on that shard. */
public interface LocalShard extends SessionPort {
    /** The session of a client, if it is on this shard. */
    @Nullable Session session(String clientId);

    /** The backlogs of the groups that the shard owns. */
    GroupOwner groups();

    /** Returns a message to its group through the mailbox, as the group may be dispatching. */
    void requeueLater(Group group, BacklogEntry pending);

    /** Delivers a message to the non-shared subscribers of all shards. */
    void deliverNonShared(Message message, NonSharedCallback callback);

    /** Applies a peer's change of a retained message; true if the change was new here. */
    boolean retain(Message message, Frame.Version version);

    /** The next arrival number, which orders messages on this node. */
    long nextArrival();

    /** Exceeds the arrival numbers that any shard has given out so far. */
    long arrivalsEnd();

    /** The journal's write position, to be passed to {@link #afterCommit}. */
    long written();

    /** Runs an action after the commit, or at once if nothing was written since that position. */
    void afterCommit(long since, Journal.Action action);

    /** Whether the store accepts new messages. */
    boolean canStore();

    /** Submits the journal's pending writes to the store. */
    void flushJournal();

    /** Runs an action in a later turn of this shard. */
    void later(Runnable action);

    /** The outcome of a delivery to non-shared subscribers. */
    interface NonSharedCallback {
        /** Every shard has the message, and its records are committed. */
        void committed();

        /** The commit failed, so the message may not be stored. */
        void failed();
    }

    /** Every node of a cluster has one. */
    default MessageStore store() {
        return Objects.requireNonNull(messageStore());
    }
}
