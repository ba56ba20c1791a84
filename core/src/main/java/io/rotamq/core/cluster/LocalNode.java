package io.rotamq.core.cluster;

import io.rotamq.core.durable.Journal;
import io.rotamq.core.link.Frame;
import io.rotamq.core.retained.RetainedStore;
import io.rotamq.core.session.Routes;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.SessionPort;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.GroupOwner;
import io.rotamq.core.share.Member;
import io.rotamq.core.share.Pending;
import io.rotamq.core.strategy.Message;
import org.jspecify.annotations.Nullable;

/** The node as its part in the cluster sees it; any thread. */
public interface LocalNode {
    int shards();

    /** Does something on a shard's loop. */
    void execute(int shard, Runnable action);

    Routes routes();

    /** Members of the group changed, or can take work; something may wait. */
    void wantsWork(Group group);

    /** The member can take work; something may wait. */
    void wantsWork(Member member);

    /** The last member of the group has left. */
    void ended(Group group);

    /** Its retained messages. */
    RetainedStore retained();

    /** The shard that has the session of a client; -1 if there is none. */
    int shardOf(String clientId);

    /** The part of a shard in the cluster; used by that shard. */
    Crossing crossing(int shard);

    /** A shard as its part in the cluster sees it; used on the shard alone. */
    public interface LocalShard extends SessionPort {
        /** The session of a client, if it is on this shard. */
        @Nullable Session session(String clientId);

        /** The backlogs of the groups that the shard owns. */
        GroupOwner groups();

        /** Gives a message back to its group, but not at once: a group may be at work just now. */
        void takeBackLater(Group group, Pending pending);

        /** Gives a message to the plain subscribers of all shards. */
        void plain(Message message, Taken taken);

        /** A change of a retained message that another node made; true if it was not known. */
        boolean retain(Message message, Frame.Version version);

        /** Orders messages by their arrival here. */
        long nextArrival();

        /** How far the journal is written; to be asked before something is done that may write. */
        long written();

        /** Does something at once, or after the commit if anything was written since. */
        void afterCommit(long since, Journal.Action action);

        /** Whether something new may be accepted that has to be stored. */
        boolean canStore();

        /** Gives the store what was written so far. */
        void handOver();

        /** Does something later on this shard. */
        void later(Runnable action);

        /** What became of a message for plain subscribers. */
        interface Taken {
            /** Every shard has it, and what has to be stored is safe. */
            void taken();

            /** It is not known whether it is stored. */
            void failed();
        }
    }
}
