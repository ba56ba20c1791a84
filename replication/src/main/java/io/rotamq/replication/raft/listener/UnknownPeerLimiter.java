package io.rotamq.replication.raft.listener;

import io.rotamq.formats.limit.UnknownPeers;
import java.net.InetSocketAddress;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Tells {@link UnknownPeers} of a listening socket's connections and their bytes, since gRPC has no
 * limit of connections. Ratis has its own copy of Netty, so it cannot share the link's handler.
 * Owned by the socket's thread.
 */
final class UnknownPeerLimiter extends ChannelInboundHandlerAdapter {
    private final UnknownPeers peers;

    UnknownPeerLimiter(UnknownPeers peers) {
        this.peers = peers;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel channel = (Channel) message;
        UnknownPeers.Connection connection =
                channel.remoteAddress() instanceof InetSocketAddress remote
                        ? peers.accept(remote, () -> cut(channel))
                        : null;
        if (connection == null) {
            channel.unsafe().closeForcibly();
            return;
        }
        channel.pipeline()
                .addFirst(
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelRead(ChannelHandlerContext inner, Object bytes) {
                                connection.received(((ByteBuf) bytes).readableBytes());
                                inner.fireChannelRead(bytes);
                            }
                        });
        context.fireChannelRead(channel); // only a registered channel can be closed
        channel.closeFuture().addListener(_ -> connection.forget());
        connection.received(0);
    }

    /** Below gRPC, which would wait for the open calls. */
    private static void cut(Channel channel) {
        channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise()));
    }
}
