package io.rotamq.core.memory;

import io.rotamq.core.plaingroup.GroupOwner;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import java.util.function.LongConsumer;

/** Gives the memory reclaimer access to the backlogs and sessions of one shard. */
public record ShardQueues(EventLoop loop, GroupOwner groups, SessionLifecycle sessions)
        implements MemoryReclaimer.Queues {
    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public void measure(LongConsumer sizes) {
        groups.measure(sizes);
        sessions.all().forEach(entry -> sizes.accept(entry.session().heldBytes()));
    }

    @Override
    public void trim(long share) {
        groups.trim(share);
        for (SessionEntry entry : sessions.all()) {
            if (entry.session().trim(share)) {
                sessions.endFull(entry);
            }
        }
    }
}
