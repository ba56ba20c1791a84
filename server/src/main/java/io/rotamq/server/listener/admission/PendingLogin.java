package io.rotamq.server.listener.admission;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.rotamq.formats.limit.FairLimit;
import io.rotamq.mqtt.Connect;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts a connection and its input against the limit of those that have not logged in. It is first
 * in the pipeline until then. Owned by the connection's loop once that has registered it.
 */
public final class PendingLogin extends ChannelInboundHandlerAdapter {
    private static final int CONNECTION_BYTES = 4 << 10;

    /** The input stays buffered beside the strings that were decoded from it. */
    private static final int HEAP_PER_BYTE = 4;

    private static final int USER_PROPERTY_BYTES = 80;

    private final FairLimit.Claim claim;
    private final Supplier<@Nullable SocketAddress> client;
    private long bytes = CONNECTION_BYTES;

    /** The client's address may change, when a proxy names it. */
    public PendingLogin(FairLimit.Claim claim, Supplier<@Nullable SocketAddress> client) {
        this.client = client;
        this.claim = claim;
    }

    /** The CONNECT is decoded, and is kept until it is answered. */
    public static void received(Channel channel, Connect connect) {
        PendingLogin login = channel.pipeline().get(PendingLogin.class);
        int properties = connect.properties().userProperties().size();
        if (login != null && properties > 0) {
            login.add((long) USER_PROPERTY_BYTES * properties);
        }
    }

    public static void succeeded(Channel channel) {
        if (channel.pipeline().get(PendingLogin.class) != null) {
            channel.pipeline().remove(PendingLogin.class);
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.fireChannelActive();
        add(0);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        int length = ((ByteBuf) message).readableBytes();
        context.fireChannelRead(message);
        add((long) HEAP_PER_BYTE * length);
    }

    private void add(long more) {
        bytes += more;
        if (client.get() instanceof InetSocketAddress address) {
            claim.hold(address.getAddress(), bytes);
        }
    }

    /** Also when the connection has closed. */
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        claim.release();
    }
}
