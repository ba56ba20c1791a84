package io.rotamq.bench.fault;

import io.netty.channel.EventLoopGroup;
import io.rotamq.bench.fault.history.Event;
import io.rotamq.tools.client.BrokerAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * What the clients of a run share.
 *
 * @param thread runs all clients, so that the history has one order
 */
record ClientContext(
        ScheduledExecutorService thread,
        EventLoopGroup sockets,
        List<BrokerAddress> nodes,
        Consumer<Event> history,
        Consumer<RuntimeException> onBug) {
    /** Runs the task on the clients' thread. Tasks with the same delay keep their order. */
    void after(Duration delay, Runnable task) {
        thread.schedule(
                () -> {
                    try {
                        task.run();
                    } catch (RuntimeException e) { // the executor would swallow it
                        onBug.accept(e);
                    }
                },
                delay.toNanos(),
                TimeUnit.NANOSECONDS);
    }

    void every(Duration interval, Runnable task) {
        after(
                interval,
                () -> {
                    task.run();
                    every(interval, task);
                });
    }
}
