package io.rotamq.core.stream.peer;

import io.rotamq.core.port.loop.EventLoop;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs an action on a shard once for any number of requests, which batches the work of a loop turn.
 */
public final class CoalescedTask {
    private final AtomicBoolean requested = new AtomicBoolean();
    private final EventLoop loop;
    private final Runnable task;

    public CoalescedTask(EventLoop loop, Runnable action) {
        this.loop = loop;
        this.task =
                () -> {
                    requested.set(false);
                    action.run();
                };
    }

    /** Any thread. */
    public void request() {
        if (!requested.get() && requested.compareAndSet(false, true)) {
            loop.execute(task);
        }
    }
}
