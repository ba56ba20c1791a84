package io.rotamq.core.cluster;

import io.rotamq.core.durable.Journal;
import io.rotamq.core.link.Frame;
import io.rotamq.core.retained.RetainedStore;
import io.rotamq.core.route.Routes;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.SessionPort;
import io.rotamq.core.share.BacklogEntry;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.GroupOwner;
import io.rotamq.core.share.Member;
import io.rotamq.core.strategy.Message;
import org.jspecify.annotations.Nullable;

/** The operations of the local node that the cluster code needs. Any thread. */
public interface LocalNode {
    int shards();

    /** Runs an action on a shard's event loop. */
    void execute(int shard, Runnable action);

    Routes routes();

    /** Schedules the dispatch of a group's backlog, after its members or their credit changed. */
    void wantsWork(Group group);

    /** Schedules the dispatch of queued messages to a member that has credit again. */
    void wantsWork(Member member);

    /** Schedules the clean-up of a group whose last member has left. */
    void ended(Group group);

    RetainedStore retained();

    /** The shard that owns a client's session; -1 if there is none. */
    int shardOf(String clientId);

    /** The part of a shard in the cluster; used by that shard. */
    ClusterShard crossing(int shard);

    /** The operations of one shard that forwarding needs. Called only on that shard. */
    public interface LocalShard extends SessionPort {
        /** The session of a client, if it is on this shard. */
        @Nullable Session session(String clientId);

        /** The backlogs of the groups that the shard owns. */
        GroupOwner groups();

        /** Returns a message to its group through the mailbox, as the group may be dispatching. */
        void takeBackLater(Group group, BacklogEntry pending);

        /** Delivers a message to the plain subscribers of all shards. */
        void deliverPlain(Message message, PlainCallback callback);

        /** Applies a peer's change of a retained message; true if the change was new here. */
        boolean retain(Message message, Frame.Version version);

        /** The next arrival number, which orders messages on this node. */
        long nextArrival();

        /** The journal's write position, to be passed to {@link #afterCommit}. */
        long written();

        /**
         * Runs an action after the commit, or at once if nothing was written since that position.
         */
        void afterCommit(long since, Journal.Action action);

        /** Whether the store accepts new messages. */
        boolean canStore();

        /** Submits the journal's pending writes to the store. */
        void flushJournal();

        /** Runs an action in a later turn of this shard. */
        void later(Runnable action);

        /** The outcome of a delivery to plain subscribers. */
        interface PlainCallback {
            /** Every shard has the message, and its records are committed. */
            void committed();

            /** The commit failed, so the message may not be stored. */
            void failed();
        }
    }
}
