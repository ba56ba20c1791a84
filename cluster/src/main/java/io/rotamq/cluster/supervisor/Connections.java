package io.rotamq.cluster.supervisor;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.rotamq.cluster.tls.ReloadingSslContext;
import io.rotamq.formats.address.Peer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Blocking calls to the peers' etcd members and supervisors, with mutual TLS. Thread-safe. */
final class Connections implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** A connection outlasts a few time-outs, so that a slow handshake can finish. */
    private static final int MAX_TIMEOUTS = 5;

    private static final String SERVICE = "rotamq.Supervisor";
    private static final MethodDescriptor<String, String> REPORT = method("Report");

    /** Takes a peer, and answers with the report that the called node gets at its address. */
    private static final MethodDescriptor<String, String> RELAY = method("Relay");

    private final SupervisorSettings settings;
    private final InetAddress listening;
    private final ReloadingSslContext tls;
    private final EventLoopGroup network;
    private final Map<String, Connection> open = new ConcurrentHashMap<>();
    private @Nullable Server server;

    private record Connection(ManagedChannel channel, AtomicInteger timeouts) {}

    Connections(SupervisorSettings settings) throws IOException {
        this.settings = settings;
        listening = InetAddress.getByName(settings.host());
        SupervisorSettings.Tls files = settings.tls();
        tls =
                ReloadingSslContext.forClient(
                        "supervisor", files.ca(), files.certificate(), files.key(), null);
        network =
                new MultiThreadIoEventLoopGroup(
                        1,
                        new DefaultThreadFactory("rotamq-supervisor-io", true),
                        NioIoHandler.newFactory());
    }

    private static MethodDescriptor<String, String> method(String name) {
        return MethodDescriptor.newBuilder(new Text(), new Text())
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(SERVICE + "/" + name)
                .build();
    }

    InetAddress listening() {
        return listening;
    }

    /** Where this machine reaches its own ports, whatever the others call it. */
    InetAddress local() {
        return listening.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : listening;
    }

    void serve(Peer self, Supplier<MemberReport> report) throws IOException {
        SupervisorSettings.Tls files = settings.tls();
        ServerServiceDefinition service =
                ServerServiceDefinition.builder(SERVICE)
                        .addMethod(
                                REPORT,
                                ServerCalls.asyncUnaryCall((_, answer) -> {
                                    answer.onNext(StateFormat.write(report.get()));
                                    answer.onCompleted();
                                }))
                        .addMethod(
                                RELAY,
                                ServerCalls.asyncUnaryCall((peer, answer) ->
                                        Thread.startVirtualThread(() -> relay(peer, answer))))
                        .build();
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(listening, self.port(Peer.Port.SUPERVISOR)))
                        .bossEventLoopGroup(network)
                        .workerEventLoopGroup(network)
                        .channelType(NioServerSocketChannel.class)
                        .directExecutor()
                        .maxConnectionIdle(1, TimeUnit.MINUTES)
                        .sslContext(
                                ReloadingSslContext.forServer(
                                        "supervisor listener",
                                        files.ca(),
                                        files.certificate(),
                                        files.key(),
                                        null))
                        .addService(service)
                        .build()
                        .start();
    }

    private void relay(String peer, StreamObserver<String> answer) {
        try {
            answer.onNext(call(Peer.parse(peer), Peer.Port.SUPERVISOR, REPORT, "", TIMEOUT));
            answer.onCompleted();
        } catch (IOException | IllegalArgumentException e) {
            answer.onError(Status.NOT_FOUND.withDescription(e.getMessage()).asException());
        }
    }

    /** The report of whichever node runs at that peer's address. */
    MemberReport reportAt(Peer peer) throws IOException {
        return parse(call(peer, Peer.Port.SUPERVISOR, REPORT, "", TIMEOUT));
    }

    /**
     * The same as another node gets it; empty if that one is of a release that cannot tell.
     *
     * @throws IOException if either does not answer
     */
    Optional<MemberReport> reportThrough(Peer witness, Peer peer) throws IOException {
        Duration timeout = TIMEOUT.multipliedBy(2);
        try {
            return Optional.of(
                    parse(call(witness, Peer.Port.SUPERVISOR, RELAY, peer.toString(), timeout)));
        } catch (IOException e) {
            if (Status.fromThrowable(e).getCode() == Status.Code.UNIMPLEMENTED) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static MemberReport parse(String report) throws IOException {
        try {
            return StateFormat.report(report);
        } catch (IllegalArgumentException e) {
            throw new IOException("its report cannot be read: " + e.getMessage(), e);
        }
    }

    <Q, A> A etcd(Peer peer, MethodDescriptor<Q, A> method, Q request, Duration timeout)
            throws IOException {
        return call(peer, Peer.Port.ETCD_CLIENT, method, request, timeout);
    }

    private <Q, A> A call(
            Peer peer, Peer.Port port, MethodDescriptor<Q, A> method, Q request, Duration timeout)
            throws IOException {
        String address = peer.address(port);
        Connection connection =
                open.computeIfAbsent(
                        address, _ -> new Connection(connect(peer, port), new AtomicInteger()));
        try {
            Channel channel = connection.channel();
            A answer =
                    ClientCalls.blockingUnaryCall(
                            channel,
                            method,
                            CallOptions.DEFAULT.withDeadlineAfter(
                                    timeout.toMillis(), TimeUnit.MILLISECONDS),
                            request);
            connection.timeouts().set(0);
            return answer;
        } catch (StatusRuntimeException e) {
            // A new channel has no back-off, and resolves the name again.
            if (e.getStatus().getCode() == Status.Code.UNAVAILABLE
                    || (isTimeout(e) && connection.timeouts().incrementAndGet() >= MAX_TIMEOUTS)) {
                open.remove(address, connection);
                connection.channel().shutdown(); // other threads' calls go on
            }
            throw new IOException(describe(e), e);
        }
    }

    static boolean isTimeout(Exception failure) {
        return Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED;
    }

    private static String describe(StatusRuntimeException failure) {
        if (isTimeout(failure)) {
            return "no answer";
        }
        if (failure.getStatus().getCode() == Status.Code.NOT_FOUND) {
            return String.valueOf(failure.getStatus().getDescription());
        }
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return String.valueOf(root.getMessage());
    }

    private ManagedChannel connect(Peer peer, Peer.Port port) {
        // A report is wanted from whoever has the address, which may be another process.
        NettyChannelBuilder builder =
                port != Peer.Port.SUPERVISOR && settings.self().filter(peer::equals).isPresent()
                        ? NettyChannelBuilder.forAddress(
                                        new InetSocketAddress(local(), peer.port(port)))
                                .overrideAuthority(peer.address(port))
                        : NettyChannelBuilder.forAddress(peer.host(), peer.port(port));
        return builder.eventLoopGroup(network)
                .channelType(NioSocketChannel.class)
                .directExecutor()
                .disableRetry()
                .disableServiceConfigLookUp()
                .proxyDetector(_ -> null)
                .sslContext(tls)
                .build();
    }

    @Override
    public void close() {
        open.values().forEach(connection -> connection.channel().shutdownNow());
        if (server != null) {
            server.shutdownNow();
        }
        network.shutdownGracefully(0, 1, TimeUnit.SECONDS)
                .awaitUninterruptibly(2, TimeUnit.SECONDS);
    }

    private static final class Text implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String value) {
            return new ByteArrayInputStream(value.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String parse(InputStream stream) {
            try {
                return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
