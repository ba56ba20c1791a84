package io.rotamq.cluster.etcd;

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
import io.rotamq.cluster.etcd.EtcdOptions.Endpoint;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC connection to one etcd member. All callbacks run on a single-threaded executor. Calls
 * require a leader, so a member without one fails them instead of blocking.
 */
final class EtcdChannel {
    /** Only a sanity limit: the expiry of a lease with many keys arrives as one message. */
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
            EtcdOptions settings,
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

    /** Sets the auth token of later calls; null for none. */
    void useToken(@Nullable String token) {
        calls = withToken(token);
    }

    /** Without the token: etcd rejects even a login that carries an expired one. */
    AuthGrpc.AuthStub auth(Duration deadline) {
        return AuthGrpc.newStub(withToken(null))
                .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
    }

    KVGrpc.KVStub kv() {
        return KVGrpc.newStub(calls).withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    LeaseGrpc.LeaseStub lease() {
        return LeaseGrpc.newStub(calls)
                .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Streams have no deadline; their users detect time-outs. */
    LeaseGrpc.LeaseStub leaseStream() {
        return LeaseGrpc.newStub(calls);
    }

    WatchGrpc.WatchStub watchStream() {
        return WatchGrpc.newStub(calls);
    }

    /** Closes the connection. Calls in flight fail through their callbacks. */
    void close() {
        channel.shutdownNow();
    }

    boolean awaitTermination(Duration deadline) throws InterruptedException {
        return channel.awaitTermination(deadline.toMillis(), TimeUnit.MILLISECONDS);
    }
}
