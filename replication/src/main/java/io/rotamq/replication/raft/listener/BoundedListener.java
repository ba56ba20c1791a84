package io.rotamq.replication.raft.listener;

import io.rotamq.formats.limit.UnknownPeers;
import org.apache.ratis.thirdparty.io.grpc.Codec;
import org.apache.ratis.thirdparty.io.grpc.DecompressorRegistry;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFactory;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.ReflectiveChannelFactory;
import org.apache.ratis.thirdparty.io.netty.channel.ServerChannel;
import org.apache.ratis.util.NettyUtils;

/** Limits the connections and the messages of Ratis' server. */
public final class BoundedListener {
    /** Only with event loops of our own does gRPC take a listening socket. They are daemons. */
    private static final EventLoopGroup LOOPS =
            NettyUtils.newEventLoopGroup(
                    "raft-listener", Math.min(4, Runtime.getRuntime().availableProcessors()), true);

    private BoundedListener() {}

    public static NettyServerBuilder of(
            NettyServerBuilder server, UnknownPeers unknown, int maxMessageBytes) {
        ChannelFactory<ServerChannel> sockets =
                new ReflectiveChannelFactory<>(NettyUtils.getServerChannelClass(LOOPS));
        return server.bossEventLoopGroup(LOOPS)
                .workerEventLoopGroup(LOOPS)
                .channelFactory(() -> {
                    ServerChannel socket = sockets.newChannel();
                    socket.pipeline().addFirst(new UnknownPeerLimiter(unknown));
                    return socket;
                })
                .maxInboundMessageSize(maxMessageBytes)
                .decompressorRegistry(
                        DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false));
    }
}
