package io.rotamq.server.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection so that the peer can read the last packets. Closing a socket with unread
 * input sends a reset, which makes the peer's kernel discard data such as the DISCONNECT with the
 * reason. So the output is shut down first, and input is discarded until the peer closes too or the
 * close deadline passes.
 *
 * <p>Added at the head of the pipeline, so that TLS and WebSocket send their close messages first.
 */
final class LingeringClose extends ChannelDuplexHandler {
    private @Nullable ChannelPromise closed;

    private LingeringClose() {}

    /** Begins to close; everything has been written. */
    static void of(Channel channel, boolean inputEnded) {
        if (!inputEnded && channel.isActive()) {
            channel.pipeline().addFirst(new LingeringClose());
            channel.config().setAutoRead(true);
        }
        channel.close();
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (closed == null && context.channel() instanceof DuplexChannel socket) {
            closed = promise;
            socket.shutdownOutput();
        } else {
            context.close(promise);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ReferenceCountUtil.release(message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        ChannelPromise promise = closed;
        boolean ended =
                event instanceof ChannelInputShutdownEvent
                        || event instanceof ChannelInputShutdownReadComplete;
        if (ended && promise != null) {
            context.close(promise);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}
