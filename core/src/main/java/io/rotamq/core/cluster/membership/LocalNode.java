package io.rotamq.core.cluster.membership;

import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.publish.retained.RetainedStore;
import io.rotamq.core.publish.route.Routes;
import java.util.concurrent.atomic.AtomicInteger;

/** The operations of the local node that the cluster code needs. Any thread. */
public interface LocalNode {
    int shards();

    /** Runs an action on a shard's event loop. */
    void execute(int shard, Runnable action);

    Routes routes();

    /** Schedules the dispatch of a group's backlog, after its workers or their credit changed. */
    void requestDispatch(Group group);

    /** Schedules the dispatch of queued messages to a worker that has credit again. */
    void requestDispatch(Worker worker);

    /** Schedules the clean-up of a group whose last worker has left. */
    void groupEnded(Group group);

    RetainedStore retained();

    /** The shard that owns a client's session; -1 if there is none. */
    int shardOf(String clientId);

    /** Runs an action on a shard after every shard has processed its current mailbox. */
    default void afterAllShards(int shard, Runnable action) {
        AtomicInteger left = new AtomicInteger(shards());
        Runnable countDown =
                () -> {
                    if (left.decrementAndGet() == 0) {
                        execute(shard, action);
                    }
                };
        for (int i = 0; i < shards(); i++) {
            execute(i, countDown);
        }
    }
}
