package io.rotamq.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.Operation;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Enforces the connection limit by closing further connections as soon as they are accepted. All
 * listeners share one instance. Thread-safe.
 */
@Sharable
final class ConnectionLimiter extends ChannelInboundHandlerAdapter {
    private static final EventType REFUSED =
            new EventType("connect_refused", "too_many_connections", true);

    private final ShardLoop loop;
    private final String explanation;
    private final int limit;
    private final TransportCounters counters;
    private final AtomicInteger open = new AtomicInteger();
    private final ChannelFutureListener onClose = closed -> onClose();

    ConnectionLimiter(TransportLimits limits, TransportCounters counters, ShardLoop loop) {
        this.limit = limits.maxConnections();
        this.loop = loop;
        this.explanation =
                limit + " connections are open: raise limits.max-connections or ulimit -n";

        this.counters = counters;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel connection = (Channel) message;
        if (open.incrementAndGet() > limit) {
            open.decrementAndGet();
            counters.refused.increment();
            Identity peer = peer(connection);
            loop.submit(
                    () ->
                            loop.shard()
                                    .meter()
                                    .reject(Operation.CONNECT, REFUSED, peer, explanation));
            connection.unsafe().closeForcibly();
            return;
        }
        counters.accepted.increment();
        connection.closeFuture().addListener(onClose);
        context.fireChannelRead(message);
    }

    private static Identity peer(Channel connection) {
        String address =
                connection.remoteAddress() instanceof InetSocketAddress remote
                        ? MqttConnection.text(remote)
                        : "unknown";
        return new Identity("", null, new ConnectionInfo("", address, null));
    }

    private void onClose() {
        counters.closed.increment();
        if (open.decrementAndGet() == 0) {
            synchronized (this) {
                notifyAll();
            }
        }
    }

    /** Waits until all connections are closed; false on timeout or interrupt. */
    synchronized boolean awaitAllClosed(Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        try {
            while (open.get() > 0) {
                long millis = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
                if (millis <= 0) {
                    return false;
                }
                wait(millis);
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    int open() {
        return open.get();
    }
}
