package io.rotamq.bridge;

import io.netty.channel.EventLoop;
import io.rotamq.bridge.local.LocalNode;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * What the bridges of a node share. As an executor it is their thread.
 *
 * @param maxPacketBytes the largest packet that this broker takes
 */
record BridgeContext(LocalNode local, EventLoop loop, int maxPacketBytes) implements Executor {

    /** Shards and the registry may still answer after the bridges have stopped. */
    @Override
    public void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            if (!loop.isShuttingDown()) {
                throw e;
            }
        }
    }

    /** Monotonic milliseconds. */
    long now() {
        return local.clock().millis();
    }
}
