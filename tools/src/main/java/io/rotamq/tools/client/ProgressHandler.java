package io.rotamq.tools.client;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelProgressiveFuture;
import io.netty.channel.ChannelProgressiveFutureListener;
import io.netty.channel.ChannelPromise;

/**
 * Reports bytes that move, below TLS and WebSocket framing, so that a large packet on a slow line
 * is not taken for silence. On the channel's event loop.
 */
final class ProgressHandler extends ChannelDuplexHandler {

    private final Connection.Listener listener;

    /** The socket's buffer takes a write at once even if the line is dead. */
    private boolean flushing;

    ProgressHandler(Connection.Listener listener) {
        this.listener = listener;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        listener.progressed();
        context.fireChannelRead(bytes);
    }

    @Override
    public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
        context.write(bytes, context.newProgressivePromise().addListener(new Write(promise)));
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        boolean nested = flushing;
        flushing = true;
        try {
            context.flush();
        } finally {
            flushing = nested;
        }
    }

    private final class Write implements ChannelProgressiveFutureListener {
        private final ChannelPromise promise;

        Write(ChannelPromise promise) {
            this.promise = promise;
        }

        @Override
        public void operationProgressed(ChannelProgressiveFuture write, long done, long total) {
            if (!flushing) {
                listener.progressed();
            }
        }

        @Override
        public void operationComplete(ChannelProgressiveFuture write) {
            if (write.isSuccess()) {
                promise.trySuccess();
            } else {
                promise.tryFailure(write.cause());
            }
        }
    }
}
