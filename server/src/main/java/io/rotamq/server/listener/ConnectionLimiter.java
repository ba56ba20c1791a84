package io.rotamq.server.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.Operation;
import io.rotamq.formats.limit.FairLimit;
import io.rotamq.server.listener.admission.PendingLogin;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Enforces the connection limit, and that on the memory of connections that have not logged in. A
 * new connection displaces one of those, so that strangers cannot lock the devices out. If there is
 * none, it is closed as soon as it is accepted. All listeners share one instance. Thread-safe.
 */
@Sharable
final class ConnectionLimiter extends ChannelInboundHandlerAdapter {
    private static final EventType REFUSED =
            new EventType("connect_refused", "too_many_connections", true);

    /** Accepting pauses while so many displaced connections still have their descriptors. */
    private static final int MAX_CLOSING = 16;

    private final FairLimit pendingLogins;
    private final Queue<Channel> paused = new ConcurrentLinkedQueue<>();
    private final AtomicInteger closing = new AtomicInteger();
    private final ShardLoop loop;
    private final String explanation;
    private final int limit;
    private final TransportCounters counters;
    private final AtomicInteger open = new AtomicInteger();

    /** The open connections that have not been displaced. */
    private final AtomicInteger admitted = new AtomicInteger();

    /** A connection's share of the limit, which its displacement or its close gives back. */
    private final class Permit implements ChannelFutureListener {
        private final AtomicBoolean held = new AtomicBoolean(true);

        void release() {
            if (held.getAndSet(false)) {
                admitted.decrementAndGet();
            }
        }

        @Override
        public void operationComplete(ChannelFuture closed) {
            release();
            onClose();
        }
    }

    ConnectionLimiter(TransportLimits limits, TransportCounters counters, ShardLoop loop) {
        this.pendingLogins = new FairLimit(Runtime.getRuntime().maxMemory() / 4);
        this.limit = limits.maxConnections();
        this.loop = loop;
        this.explanation =
                limit + " connections are open: raise limits.max-connections or ulimit -n";

        this.counters = counters;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel connection = (Channel) message;
        if (admitted.incrementAndGet() > limit && !pendingLogins.evictOne()) {
            admitted.decrementAndGet();
            report(connection);
            connection.unsafe().closeForcibly();
            return;
        }
        open.incrementAndGet();
        counters.accepted.increment();
        Permit permit = new Permit();
        connection.closeFuture().addListener(permit);
        FairLimit.Claim claim = pendingLogins.claim(() -> displace(connection, permit));
        connection
                .pipeline()
                .addFirst(
                        new PendingLogin(
                                claim, () -> ProxyHeaderDecoder.clientAddress(connection)));
        context.fireChannelRead(message);
        if (closing.get() >= MAX_CLOSING) {
            context.channel().config().setAutoRead(false);
            paused.add(context.channel());
            resumeIfRoom(); // they may all have closed meanwhile
        }
    }

    private void displace(Channel connection, Permit permit) {
        permit.release();
        closing.incrementAndGet();
        report(connection);
        // Below TLS and WebSocket, which would wait for the peer.
        connection
                .eventLoop()
                .execute(() -> {
                    connection.unsafe().close(connection.voidPromise());
                    closing.decrementAndGet();
                    resumeIfRoom();
                });
    }

    private void resumeIfRoom() {
        if (closing.get() < MAX_CLOSING) {
            for (Channel listening = paused.poll(); listening != null; listening = paused.poll()) {
                listening.config().setAutoRead(true);
            }
        }
    }

    private void report(Channel connection) {
        counters.refused.increment();
        Identity peer = peer(connection);
        String cause =
                open.get() >= limit
                        ? explanation
                        : "connections that have not logged in fill a quarter of the heap";
        loop.submit(() -> loop.shard().meter().reject(Operation.CONNECT, REFUSED, peer, cause));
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
