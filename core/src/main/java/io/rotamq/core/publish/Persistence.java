package io.rotamq.core.publish;

import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.publish.retained.RetainedWriter;
import io.rotamq.core.publish.route.Routes;
import org.jspecify.annotations.Nullable;

/** Begins the writes of an admitted message. Owned by one shard. */
public final class Persistence {
    private final @Nullable MessageStore messageStore;
    private final PublishPort shards;
    private final RetainedWriter retained;

    public Persistence(
            @Nullable MessageStore messageStore, PublishPort shards, RetainedWriter retained) {
        this.messageStore = messageStore;
        this.shards = shards;
        this.retained = retained;
    }

    /**
     * Retains the message if asked to, and returns its commit; null if it needs none.
     *
     * @param posted bit set of the shards that get the message through their mailboxes
     */
    @Nullable PendingCommit begin(
            Routes.Match match, Message message, long posted, boolean mustStore) {
        boolean retain = message.publish().retain();
        boolean persistent =
                message.qos() > 0
                        && (mustStore
                                || retain
                                || mayHavePersistentSubscriber(match, message)
                                || hasDurableGroup(match));
        PendingCommit commit = persistent ? begin(message, posted) : null;
        if (retain) {
            if (commit != null) {
                commit.mustCommit();
            }
            retained.publish(message);
        }
        return commit;
    }

    /** Whether the acknowledgement would promise a retained message that there is no room for. */
    boolean cannotRetain(Message message) {
        return message.publish().retain() && !retained.admits(message);
    }

    boolean cannotRetainWill(Message will) {
        return will.publish().retain() && !retained.admitsWill(will);
    }

    /** Null without a store. */
    @Nullable PendingCommit begin(Message message, long posted) {
        return messageStore == null
                ? null
                : new PendingCommit(shards, messageStore, message, posted & shards.durableShards());
    }

    boolean mayHavePersistentSubscriber(Routes.Match match, Message message) {
        return message.qos() > 0 && (match.shards() & shards.durableShards()) != 0;
    }

    static boolean hasDurableGroup(Routes.Match match) {
        for (Group group : match.groups()) {
            if (group.isDurable()) {
                return true;
            }
        }
        return false;
    }
}
