package io.rotamq.cluster;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.WatchGrpc;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.rotamq.cluster.EtcdSettings.Endpoint;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One connection to one member of etcd. Everything is answered on the executor, which is a single
 * thread. A member that knows no leader says so instead of letting its caller wait.
 */
final class EtcdChannel {
    /**
     * A bound against nonsense only: an ended lease that many keys hang on comes as one message.
     */
    private static final int LARGEST_MESSAGE = 1 << 29;

    private static final Metadata.Key<String> TOKEN =
            Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final ManagedChannel channel;
    private final Duration timeout;
    private Channel calls;

    EtcdChannel(
            Endpoint endpoint,
            EtcdSettings settings,
            @Nullable SslContext tls,
            EventLoopGroup network,
            Executor loop) {
        NettyChannelBuilder builder =
                NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port())
                        .eventLoopGroup(network)
                        .channelType(NioSocketChannel.class)
                        .executor(loop)
                        .disableRetry()
                        .maxInboundMessageSize(LARGEST_MESSAGE);
        if (endpoint.encrypted()) {
            builder.sslContext(Objects.requireNonNull(tls));
        } else {
            builder.usePlaintext();
        }
        channel = builder.build();
        timeout = settings.callTimeout();
        calls = withToken(null);
    }

    private Channel withToken(@Nullable String token) {
        Metadata headers = new Metadata();
        headers.put(HAS_LEADER, "true");
        if (token != null) {
            headers.put(TOKEN, token);
        }
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Calls from now on are those of a user; null for none. */
    void useToken(@Nullable String token) {
        calls = withToken(token);
    }

    /** Without the token: etcd rejects even a login that carries an expired one. */
    AuthGrpc.AuthStub auth(Duration deadline) {
        return AuthGrpc.newStub(withToken(null))
                .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
    }

    KVGrpc.KVStub kv() {
        return kv(timeout);
    }

    KVGrpc.KVStub kv(Duration deadline) {
        return KVGrpc.newStub(calls).withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
    }

    LeaseGrpc.LeaseStub lease() {
        return LeaseGrpc.newStub(calls)
                .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Streams without a time-out: their users look after them. */
    LeaseGrpc.LeaseStub leaseStream() {
        return LeaseGrpc.newStub(calls);
    }

    WatchGrpc.WatchStub watchStream() {
        return WatchGrpc.newStub(calls);
    }

    /** Ends it and all calls; these still hear of it. */
    void close() {
        channel.shutdownNow();
    }

    boolean awaitTermination(Duration deadline) throws InterruptedException {
        return channel.awaitTermination(deadline.toMillis(), TimeUnit.MILLISECONDS);
    }
}
