package io.rotamq.tools.client;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler.ClientHandshakeStateEvent;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Objects;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * One network connection that sends and receives MQTT packets and answers none by itself. Its
 * methods may be called from any thread, except {@code open} from the event loop, on which the
 * listener runs.
 */
public final class Connection {
    private static final int MAX_PACKET_BYTES = 64 * 1024;
    private static final int MAX_FIXED_HEADER_BYTES = 5;
    private static final int CONNECT_TIMEOUT_MILLIS = 10_000;

    private static final WriteBufferWaterMark WRITE_BUFFER =
            new WriteBufferWaterMark(128 << 10, 256 << 10);

    private final Channel channel;

    /**
     * For {@link #connect}.
     *
     * @param webSocketPath null for MQTT directly over TCP or TLS
     * @param mqtt5 whether the CONNECT will be of version 5
     * @param bridgeBit whether to mark it as that of a Mosquitto bridge
     */
    public record Options(
            int maxPacketBytes, @Nullable String webSocketPath, boolean mqtt5, boolean bridgeBit) {}

    /** A PUBLISH above the size limit. */
    public record Oversized(String topic, int qos, int packetId, int bytes) {}

    /** Receives a connection's events in order. */
    public interface Listener {
        /** A packet arrived. It is on the heap and need not be released. */
        void received(MqttMessage packet);

        /** The connection ended; called once. */
        void closed(String cause);

        /** CONNECT may be sent. */
        default void opened() {}

        /** Bytes have arrived, or a full socket has taken more: the broker is alive. */
        default void progressed() {}

        /** {@link #isWritable} has become true. */
        default void writable() {}

        /** A message was skipped; only after {@link #connect}. */
        default void skipped(Oversized message) {}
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
        return open(
                loop,
                endpoint,
                listener,
                CONNECT_TIMEOUT_MILLIS,
                pipeline -> pipeline.addLast(new MqttDecoder(MAX_PACKET_BYTES)));
    }

    /**
     * The same for a worker, which takes many jobs, and larger ones.
     *
     * @param patienceMillis shortens the wait for the connection, unless it is 0
     */
    public static Connection open(
            EventLoopGroup loop,
            Endpoint endpoint,
            int maxPacketBytes,
            long patienceMillis,
            Listener listener)
            throws IOException {
        return open(
                loop,
                endpoint,
                listener,
                patienceMillis > 0
                        ? (int) Math.min(patienceMillis, CONNECT_TIMEOUT_MILLIS)
                        : CONNECT_TIMEOUT_MILLIS,
                pipeline ->
                        pipeline.addLast(
                                new PacketFramer(maxPacketBytes + MAX_FIXED_HEADER_BYTES, true),
                                new PublishDecoder(),
                                new MqttDecoder(maxPacketBytes)));
    }

    private static Connection open(
            EventLoopGroup loop,
            Endpoint endpoint,
            Listener listener,
            int timeoutMillis,
            Consumer<ChannelPipeline> decoders)
            throws IOException {
        BrokerAddress address = endpoint.address();
        Consumer<ChannelPipeline> handlers =
                decoders.andThen(pipeline ->
                        pipeline.addLast(MqttEncoder.INSTANCE, new Inbound(listener, "MQTT 5")));
        ChannelFuture connected =
                bootstrap(loop, endpoint, listener, handlers)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMillis)
                        .connect(address.host(), address.port())
                        .awaitUninterruptibly();
        if (!connected.isSuccess()) {
            throw new IOException(
                    "cannot connect to " + address + ": " + describe(connected.cause()),
                    connected.cause());
        }
        return new Connection(connected.channel());
    }

    /**
     * Opens a connection without blocking. The listener is told {@link Listener#opened} after the
     * handshakes, or else {@link Listener#closed}.
     *
     * @param host the resolved host of the endpoint
     */
    public static Connection connect(
            EventLoopGroup loop,
            Endpoint endpoint,
            InetAddress host,
            Options options,
            Listener listener) {
        Inbound inbound = new Inbound(listener, "MQTT");
        ChannelFuture connecting =
                bootstrap(
                                loop,
                                endpoint,
                                listener,
                                pipeline -> addHandlers(pipeline, endpoint, options, inbound))
                        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_BUFFER)
                        .connect(host, endpoint.address().port());
        connecting.addListener(result -> {
            if (!result.isSuccess()) {
                listener.closed(describe(result.cause()));
            } else if (endpoint.tls() == null && options.webSocketPath() == null) {
                listener.opened();
            }
        });
        return new Connection(connecting.channel());
    }

    private static void addHandlers(
            ChannelPipeline pipeline, Endpoint endpoint, Options options, Inbound inbound) {
        String path = options.webSocketPath();
        inbound.awaitsWebSocket = path != null;
        if (path != null) {
            WebSocketTunnel.addTo(pipeline, endpoint, path, options.maxPacketBytes());
        }
        if (options.bridgeBit()) {
            pipeline.addLast(new BridgeBit());
        }
        pipeline.addLast(
                new PacketFramer(options.maxPacketBytes(), options.mqtt5()),
                new MqttDecoder(options.maxPacketBytes()),
                MqttEncoder.INSTANCE,
                inbound);
    }

    private static Bootstrap bootstrap(
            EventLoopGroup loop,
            Endpoint endpoint,
            Listener listener,
            Consumer<ChannelPipeline> handlers) {
        BrokerAddress address = endpoint.address();
        return new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .handler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                channel.pipeline().addLast(new ProgressHandler(listener));
                                SslContext tls = endpoint.tls();
                                if (tls != null) {
                                    channel.pipeline()
                                            .addLast(
                                                    tls.newHandler(
                                                            channel.alloc(),
                                                            address.host(),
                                                            address.port()));
                                }
                                handlers.accept(channel.pipeline());
                            }
                        });
    }

    /** False while so much is unsent that no more should be written. */
    public boolean isWritable() {
        return channel.isWritable();
    }

    /** How many bytes must be sent before it is writable again. */
    public long backlog() {
        return channel.isActive() ? channel.bytesBeforeWritable() : 0;
    }

    /** Sends a packet without waiting. */
    public void send(MqttMessage packet) {
        channel.writeAndFlush(packet);
    }

    /** Queues a packet until the next {@link #flush} or {@link #send}. */
    public void write(MqttMessage packet) {
        channel.write(packet);
    }

    /** Queues packets that are already encoded, and takes over the buffer. */
    public void write(ByteBuf packets) {
        channel.write(packets);
    }

    /** A buffer for {@link #write(ByteBuf)}. */
    public ByteBuf buffer(int bytes) {
        return channel.alloc().ioBuffer(bytes);
    }

    /** Sends the queued packets. */
    public void flush() {
        channel.flush();
    }

    /** Stops or resumes reading, so that TCP slows the broker down. */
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

    /** Sets the top bit of the protocol level in CONNECT, which the encoder cannot. */
    private static final class BridgeBit extends ChannelOutboundHandlerAdapter {
        private static final int PROTOCOL_NAME_BYTES = 6;

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            if (!(message instanceof ByteBuf connect)) {
                context.write(message, promise); // the request for a WebSocket
                return;
            }
            int at = connect.readerIndex() + 1;
            while (connect.getByte(at) < 0) { // the Remaining Length
                at++;
            }
            at += 1 + PROTOCOL_NAME_BYTES;
            context.write(connect.setByte(at, connect.getByte(at) | 0x80), promise);
            context.pipeline().remove(this);
        }
    }

    private static final class Inbound extends SimpleChannelInboundHandler<MqttMessage> {
        private final Listener listener;
        private final String protocol;
        private @Nullable String cause;

        private boolean awaitsWebSocket;

        /** Whether the latest frame has given a packet. */
        private boolean decoded;

        Inbound(Listener listener, String protocol) {
            this.listener = listener;
            this.protocol = protocol;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
            if (message instanceof Oversized oversized) {
                listener.skipped(oversized);
            } else if (PacketFramer.END.equals(message)) {
                if (!decoded) {
                    fail(context, "the reply is not valid MQTT: a packet is cut short");
                }
                decoded = false;
            } else {
                decoded = true;
                super.channelRead(context, message);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (awaitsWebSocket
                    ? event == ClientHandshakeStateEvent.HANDSHAKE_COMPLETE
                    : event instanceof SslHandshakeCompletionEvent tls && tls.isSuccess()) {
                listener.opened();
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (context.channel().isWritable()) {
                listener.writable();
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, MqttMessage packet) {
            if (packet.decoderResult().isFailure()) {
                fail(
                        context,
                        "the reply is not valid "
                                + protocol
                                + ": "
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
