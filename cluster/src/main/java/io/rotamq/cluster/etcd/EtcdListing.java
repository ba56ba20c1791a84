package io.rotamq.cluster.etcd;

import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.grpc.Status;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.rotamq.cluster.etcd.EtcdOptions.Endpoint;
import io.rotamq.core.cluster.registry.Registry.Entry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads a few keys once, with no lease and no write, for a node that has not joined yet. */
public final class EtcdListing {
    private EtcdListing() {}

    /** The entries whose keys begin so; empty if no endpoint answers. Blocks. */
    public static Optional<List<Entry>> read(
            EtcdOptions settings, @Nullable SslContext tls, String beginning) {
        EtcdKeys keys = new EtcdKeys(settings.prefix());
        EtcdKeys range = new EtcdKeys(settings.prefix() + beginning);
        RangeRequest request =
                RangeRequest.newBuilder().setKey(range.first()).setRangeEnd(range.end()).build();
        EventLoopGroup loop =
                new MultiThreadIoEventLoopGroup(
                        1,
                        new DefaultThreadFactory("rotamq-registry-list", true),
                        NioIoHandler.newFactory());
        try {
            for (Endpoint endpoint : settings.endpoints()) {
                EtcdChannel channel = new EtcdChannel(endpoint, settings, tls, loop, loop);
                RangeResponse response = call(channel, settings, request, loop);
                channel.close();
                if (response != null) {
                    return Optional.of(response.getKvsList().stream().map(keys::entry).toList());
                }
            }
            return Optional.empty();
        } finally {
            loop.shutdownGracefully(100, 1_000, TimeUnit.MILLISECONDS);
        }
    }

    private static @Nullable RangeResponse call(
            EtcdChannel channel, EtcdOptions settings, RangeRequest request, EventLoopGroup loop) {
        CompletableFuture<@Nullable RangeResponse> response = new CompletableFuture<>();
        Consumer<Status> failure = _ -> response.complete(null);
        EtcdAuth auth = new EtcdAuth(channel, settings.login(), settings.callTimeout());
        Runnable list =
                () -> channel.kv().range(request, new EtcdReply<>(response::complete, failure));
        loop.execute(() -> auth.logIn(list, failure));
        return response.completeOnTimeout(
                        null, 2 * settings.callTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
