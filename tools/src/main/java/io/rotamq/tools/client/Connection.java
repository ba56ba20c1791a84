package io.rotamq.tools.client;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.ssl.SslContext;
import io.rotamq.worker.annotation.Internal;
import java.io.IOException;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * One network connection that sends and receives MQTT packets and answers none by itself. Its
 * methods may be called from any thread, except {@code open} from the event loop, on which the
 * listener runs.
 */
public final class Connection {
    private static final int MAX_PACKET_BYTES = 64 * 1024;
    private static final int CONNECT_TIMEOUT_MILLIS = 10_000;

    private final Channel channel;

    /** Receives a connection's events in order. */
    public interface Listener {
        /** A packet arrived. It is on the heap and need not be released. */
        void received(MqttMessage packet);

        /** The connection ended; called once. */
        void closed(String cause);
    }

    private Connection(Channel channel) {
        this.channel = channel;
    }

    /**
     * Opens the TCP connection. A failed TLS handshake is reported to the listener.
     *
     * @throws IOException if the broker cannot be reached
     */
    public static Connection open(EventLoopGroup loop, Endpoint endpoint, Listener listener)
            throws IOException {
        return open(loop, endpoint, MAX_PACKET_BYTES, listener);
    }

    /** The same with another limit on the size of received packets. */
    @Internal
    public static Connection open(
            EventLoopGroup loop, Endpoint endpoint, int maxPacketBytes, Listener listener)
            throws IOException {
        BrokerAddress address = endpoint.address();
        ChannelInitializer<Channel> pipeline =
                new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        SslContext tls = endpoint.tls();
                        if (tls != null) {
                            channel.pipeline()
                                    .addLast(
                                            tls.newHandler(
                                                    channel.alloc(),
                                                    address.host(),
                                                    address.port()));
                        }
                        channel.pipeline()
                                .addLast(
                                        new MqttDecoder(maxPacketBytes),
                                        MqttEncoder.INSTANCE,
                                        new Inbound(listener));
                    }
                };
        ChannelFuture connected =
                new Bootstrap()
                        .group(loop)
                        .channel(NioSocketChannel.class)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                        .handler(pipeline)
                        .connect(address.host(), address.port())
                        .awaitUninterruptibly();
        if (!connected.isSuccess()) {
            throw new IOException(
                    "cannot connect to " + address + ": " + describe(connected.cause()),
                    connected.cause());
        }
        return new Connection(connected.channel());
    }

    /** Sends a packet without waiting. */
    public void send(MqttMessage packet) {
        channel.writeAndFlush(packet);
    }

    /** Queues a packet until the next {@link #flush} or {@link #send}. */
    @Internal
    public void write(MqttMessage packet) {
        channel.write(packet);
    }

    /** Sends the queued packets. */
    @Internal
    public void flush() {
        channel.flush();
    }

    /** Stops or resumes reading, so that TCP slows the broker down. */
    @Internal
    public void setReading(boolean reading) {
        channel.config().setAutoRead(reading);
    }

    /** Closes the socket without a DISCONNECT. */
    public void close() {
        channel.close();
    }

    /** The root cause of a network failure, for a message. */
    public static String describe(Throwable failure) {
        String prefix = "";
        Throwable root = failure;
        for (Throwable each = failure; each != null; each = each.getCause()) {
            root = each;
            if (each instanceof SSLException) {
                prefix = "TLS failed: ";
            }
        }
        return prefix
                + Objects.requireNonNullElse(root.getMessage(), root.getClass().getSimpleName());
    }

    private static final class Inbound extends SimpleChannelInboundHandler<MqttMessage> {
        private final Listener listener;
        private @Nullable String cause;

        Inbound(Listener listener) {
            this.listener = listener;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, MqttMessage packet) {
            if (packet.decoderResult().isFailure()) {
                fail(
                        context,
                        "the reply is not valid MQTT 5: "
                                + describe(packet.decoderResult().cause()));
            } else if (packet instanceof MqttPublishMessage publish) {
                listener.received(
                        publish.replace(
                                Unpooled.wrappedBuffer(ByteBufUtil.getBytes(publish.payload()))));
            } else {
                listener.received(packet);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            fail(context, describe(failure));
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            listener.closed(cause == null ? "the broker closed the connection" : cause);
        }

        private void fail(ChannelHandlerContext context, String why) {
            if (cause == null) {
                cause = why;
            }
            context.close();
        }
    }
}
