package io.rotamq.cluster;

import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerCallHandler;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.rotamq.cluster.tls.ReloadingSslContext;
import io.rotamq.cluster.wire.Hello;
import io.rotamq.formats.limit.UnknownPeers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The link's threads, listening socket and outgoing connections. gRPC runs directly on these
 * threads, and each outgoing connection on its peer's thread, which avoids most thread switches.
 *
 * <p>On the shards' own loops the link would save a little CPU, but a shard that waits for its disk
 * would stop the heartbeats.
 */
final class LinkTransport {
    /** The largest MQTT message, plus room for framing. */
    static final int LARGEST_BATCH = (256 << 20) + (1 << 20);

    private static final int CONNECT_MILLIS = 1000;
    private static final long KEEPALIVE_SECONDS = 10;

    /** Any process that connects can name a node, so the names that are remembered are limited. */
    private static final int ASSIGNED_LIMIT = 1024;

    private final boolean epoll = Epoll.isAvailable();
    private final Map<String, EventLoop> assigned = new HashMap<>();
    private final LinkSettings settings;
    private final EventLoopGroup group;
    private final List<EventLoop> loops = new ArrayList<>();

    private final @Nullable ReloadingSslContext serverTls;
    private final @Nullable ReloadingSslContext clientTls;

    LinkTransport(LinkSettings settings) throws IOException {
        this.settings = settings;
        LinkTls tls = settings.tls();
        serverTls =
                tls == null
                        ? null
                        : ReloadingSslContext.forServer(
                                "link listener",
                                tls.authorities(),
                                tls.certificate(),
                                tls.privateKey(),
                                tls.password());
        clientTls =
                tls == null
                        ? null
                        : ReloadingSslContext.forClient(
                                "link client",
                                tls.authorities(),
                                tls.certificate(),
                                tls.privateKey(),
                                tls.password());
        this.group =
                new MultiThreadIoEventLoopGroup(
                        settings.threads(),
                        new LinkThreadFactory(),
                        epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        for (int i = 0; i < settings.threads(); i++) {
            loops.add(group.next());
        }
    }

    /**
     * The thread that serves a peer; always the same for a name. Peers take the threads in turn.
     */
    synchronized EventLoop loop(String node) {
        if (assigned.size() < ASSIGNED_LIMIT) {
            assigned.putIfAbsent(node, loops.get(assigned.size() % loops.size()));
        }
        return assigned.getOrDefault(node, loops.get(Math.floorMod(node.hashCode(), loops.size())));
    }

    Server listen(ServerCallHandler<byte[], byte[]> handler, UnknownPeers unknown)
            throws IOException {
        NettyServerBuilder builder =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(settings.host(), settings.port()))
                        .bossEventLoopGroup(group)
                        .workerEventLoopGroup(group)
                        .channelFactory(() -> listeningSocket(unknown))
                        .withChildOption(ChannelOption.TCP_NODELAY, true)
                        .directExecutor()
                        .maxInboundMessageSize(LARGEST_BATCH)
                        // Nodes compress nothing, and a few bytes could unpack to such a batch.
                        .decompressorRegistry(
                                DecompressorRegistry.emptyInstance()
                                        .with(Codec.Identity.NONE, false))
                        .permitKeepAliveTime(KEEPALIVE_SECONDS / 2, TimeUnit.SECONDS)
                        .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                        .keepAliveTimeout(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                        .addStreamTracerFactory(InboundActivity.FACTORY)
                        .addService(StreamMethod.service(handler));
        if (serverTls != null) {
            builder.sslContext(serverTls);
        }
        return builder.build().start();
    }

    private ServerChannel listeningSocket(UnknownPeers unknown) {
        ServerChannel socket =
                epoll ? new EpollServerSocketChannel() : new NioServerSocketChannel();
        socket.pipeline().addFirst(new UnknownPeerLimiter(unknown));
        return socket;
    }

    /** Each stream gets a new connection, so that a broken one cannot affect its successor. */
    ManagedChannel connect(String host, int port, EventLoop loop) {
        NettyChannelBuilder builder =
                NettyChannelBuilder.forAddress(host, port)
                        .eventLoopGroup(loop)
                        .channelType(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
                        .withOption(ChannelOption.TCP_NODELAY, true)
                        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                        .directExecutor()
                        .disableRetry()
                        .disableServiceConfigLookUp()
                        .proxyDetector(address -> null) // peers are reached directly
                        .maxInboundMessageSize(Hello.LIMIT)
                        .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                        .keepAliveTimeout(KEEPALIVE_SECONDS, TimeUnit.SECONDS);
        if (clientTls == null) {
            builder.usePlaintext();
        } else {
            builder.sslContext(clientTls);
        }
        return builder.build();
    }

    Runnable prepareReload() throws IOException {
        if (serverTls == null || clientTls == null) {
            return () -> {};
        }
        List<Runnable> steps = List.of(serverTls.prepareReload(), clientTls.prepareReload());
        return () -> steps.forEach(Runnable::run);
    }

    void stop() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
}
