package io.rotamq.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;

/**
 * Keeps a connection from TLS, WebSocket and MQTT until the {@link AdmissionQueue} admits it. It
 * reads the first bytes meanwhile, to notice a client that has given up. Owned by the connection's
 * loop; {@link #admit} and {@link #close} may be called on any thread.
 */
final class WaitingConnection extends ChannelInboundHandlerAdapter {
    /** Enough for a ClientHello, or for a CONNECT with a token. */
    private static final int READ_AHEAD_BYTES = 8 * 1024;

    private static final byte DISCONNECT = (byte) 0xE0;

    private final AdmissionQueue queue;
    private final Channel channel;
    private final boolean plainTcp;
    private final ByteBuf received = Unpooled.buffer(0);
    private boolean inputEnded;

    WaitingConnection(AdmissionQueue queue, Channel channel, boolean plainTcp) {
        this.queue = queue;
        this.channel = channel;
        this.plainTcp = plainTcp;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (queue.enter(this)) {
            proceed();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        received.writeBytes(in);
        in.release();
        if (received.readableBytes() >= READ_AHEAD_BYTES) {
            channel.config().setAutoRead(false);
        }
    }

    /** The TLS handler would ask for more input. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {}

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof ChannelInputShutdownEvent)) {
            context.fireUserEventTriggered(event);
        } else if (plainTcp && hasPipelined()) {
            inputEnded = true;
        } else {
            close();
        }
    }

    /** Whether the client has sent more than its CONNECT, without waiting for the CONNACK. */
    private boolean hasPipelined() {
        int shortfall = PacketReader.shortfall(received);
        return shortfall < 0 && received.getByte(received.writerIndex() + shortfall) != DISCONNECT;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        queue.leave(this);
        context.fireChannelInactive();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        received.release();
    }

    void admit() {
        channel.eventLoop().execute(this::proceed);
    }

    /** Bypasses the pipeline, in which no handshake has begun. */
    void close() {
        channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise()));
    }

    private void proceed() {
        ChannelHandlerContext context = channel.pipeline().context(this);
        if (context == null || !channel.isActive()) {
            return;
        }
        ByteBuf early =
                received.isReadable()
                        ? channel.alloc()
                                .directBuffer(received.readableBytes())
                                .writeBytes(received)
                        : null;
        channel.pipeline().remove(this);
        if (!inputEnded) {
            channel.config().setAutoRead(true);
        }
        context.fireChannelActive();
        if (early != null) {
            context.fireChannelRead(early).fireChannelReadComplete();
        }
        if (inputEnded) {
            context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
    }
}
