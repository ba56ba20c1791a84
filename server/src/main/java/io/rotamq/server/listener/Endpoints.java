package io.rotamq.server.listener;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.rotamq.core.connection.ratelimit.Rate;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.Meter;
import io.rotamq.server.listener.admission.Stage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The listeners. They accept clients from {@link #bind} until {@link #stopAccepting}, and assign
 * connections to the loops round-robin.
 */
public final class Endpoints {
    private static final EventType SLOWED = EventType.warning("connections_rate_limited");
    private static final int BACKLOG = 4_096;
    private static final int ACCEPTS_PER_TURN = 1_024;

    private final EventLoops loops;
    private final TransportLimits limits;
    private final @Nullable TlsContexts tls;
    private final ConnectionLimiter limiter;
    private final List<Channel> listening = new ArrayList<>();
    private final List<BoundEndpoint> bound = new ArrayList<>();

    private Endpoints(EventLoops loops, TransportLimits limits, @Nullable TlsContexts tls) {
        this.loops = loops;
        this.limits = limits;
        this.tls = tls;
        ShardLoop first = loops.loop(0);
        this.limiter = new ConnectionLimiter(limits, loops.counters(), first);
        Rate rate = limits.connectionRate();
        if (rate != null) {
            Meter meter = first.shard().meter();
            String detail = "new connections wait: limits.rate.connections";
            loops.admission().limitRate(rate);
            loops.admission().onRateLimited(() -> meter.event(SLOWED, LogSubject.NODE, detail));
        }
    }

    /**
     * Binds all endpoints, or none if one fails.
     *
     * @param tls may be null if no endpoint uses TLS
     * @throws IOException if an address cannot be bound or a certificate cannot be used; the
     *     message is for the operator
     */
    public static Endpoints bind(
            List<Endpoint> wanted, @Nullable TlsFiles tls, TransportLimits limits, EventLoops loops)
            throws IOException {
        TlsContexts contexts = tls == null ? null : TlsContexts.load(tls, loops.counters());
        if (contexts != null) {
            contexts.onTrustChange(loops::reauthorize);
            loops.admission().setPermits(Stage.HANDSHAKE, TlsContexts.HANDSHAKES_IN_PROGRESS);
        }
        Endpoints endpoints = new Endpoints(loops, limits, contexts);
        try {
            for (Endpoint endpoint : wanted) {
                endpoints.listen(endpoint);
            }
        } catch (IOException e) {
            endpoints.stopAccepting();
            throw e;
        }
        return endpoints;
    }

    private void listen(Endpoint endpoint) throws IOException {
        TlsContexts contexts = endpoint.tls() ? tls : null;
        if (endpoint.tls() && contexts == null) {
            throw new IOException(endpoint.name() + ": no certificate is configured");
        }
        ChannelFuture done =
                bootstrap(endpoint, contexts)
                        .bind(endpoint.host(), endpoint.port())
                        .awaitUninterruptibly();
        if (!done.isSuccess()) {
            String why = done.cause() == null ? "interrupted" : done.cause().getMessage();
            throw new IOException(
                    "cannot listen on %s:%d (%s): %s"
                            .formatted(endpoint.host(), endpoint.port(), endpoint.name(), why),
                    done.cause());
        }
        listening.add(done.channel());
        int port = ((InetSocketAddress) done.channel().localAddress()).getPort();
        bound.add(new BoundEndpoint(endpoint.name(), endpoint.host(), port));
    }

    private ServerBootstrap bootstrap(Endpoint endpoint, @Nullable TlsContexts contexts) {
        ServerBootstrap bootstrap =
                new ServerBootstrap()
                        .group(loops.group())
                        .channelFactory(
                                endpoint.ipv4Only()
                                        ? loops.sockets().ipv4()
                                        : loops.sockets().dualStack())
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .option(ChannelOption.RECVBUF_ALLOCATOR, acceptInBatches())
                        .handler(limiter)
                        .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                        // Netty sets TCP_NODELAY itself; the option would repeat that system call.
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childOption(
                                ChannelOption.WRITE_BUFFER_WATER_MARK,
                                new WriteBufferWaterMark(
                                        limits.lowWaterMark(), limits.outboundBuffer()))
                        .childHandler(new ConnectionInitializer(endpoint, loops, limits, contexts));
        if (contexts == null) {
            bootstrap.childOption(ChannelOption.RECVBUF_ALLOCATOR, ReadBuffers.DEFAULT);
        }
        return bootstrap;
    }

    /**
     * By default epoll accepts one connection per turn. On a busy loop, clients would then grow old
     * in the kernel's backlog, where admission cannot see them.
     */
    private static RecvByteBufAllocator acceptInBatches() {
        return new ServerChannelRecvByteBufAllocator()
                .respectMaybeMoreData(false)
                .maxMessagesPerRead(ACCEPTS_PER_TURN);
    }

    /** The bound addresses, in configuration order. */
    public List<BoundEndpoint> bound() {
        return List.copyOf(bound);
    }

    /** Connections that are open now, before CONNECT or after. */
    public int open() {
        return limiter.open();
    }

    /** The CA certificates in force; none unless a listener asks for client certificates. */
    public List<X509Certificate> clientAuthorities() {
        return tls == null ? List.of() : tls.authorities().trusted();
    }

    /** Checks the certificate files for changes now. */
    public void reloadTls() {
        TlsContexts contexts = tls;
        if (contexts != null) {
            contexts.reload();
        }
    }

    /**
     * Validates the certificate files without changing anything; the result puts them in use.
     *
     * @throws IOException if they are unusable; the message is for the operator
     */
    public Runnable prepareReload() throws IOException {
        return tls == null ? () -> {} : tls.prepareReload();
    }

    /** No further connection is accepted; the open ones stay. */
    public void stopAccepting() {
        for (Channel channel : listening) {
            channel.close().awaitUninterruptibly();
        }
        TlsContexts contexts = tls;
        if (contexts != null) {
            contexts.stop();
        }
    }

    /** Waits until all connections are closed; false: some are still open. */
    public boolean awaitClosed(Duration limit) {
        return limiter.awaitAllClosed(limit);
    }
}
