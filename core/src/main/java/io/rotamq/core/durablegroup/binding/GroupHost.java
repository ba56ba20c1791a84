package io.rotamq.core.durablegroup.binding;

import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.stream.model.Callback;
import java.util.stream.IntStream;

/** The node's shards and groups, as streams need them. Any thread. */
public interface GroupHost {
    int shards();

    EventLoop loop(int shard);

    Routes routes();

    /** Schedules the clean-up of a group whose last worker has left. */
    void groupEnded(Group group);

    void requestDispatch(Group group);

    /** Runs an action on a shard after every shard has processed its current mailbox. */
    default void afterEachShard(EventLoop on, Runnable action) {
        Callback.<Integer, Boolean>all(
                IntStream.range(0, shards()).boxed().toList(),
                (shard, done) -> loop(shard).execute(() -> done.done(true)),
                Callback.of(_ -> on.execute(action), _ -> {}));
    }
}
