package io.rotamq.tools.bench.load;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttVersion;
import io.rotamq.tools.client.Connection;
import io.rotamq.tools.client.Endpoint;
import io.rotamq.tools.client.Packets;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client that connects, subscribes, pings and disconnects; subclasses publish or receive. It can
 * reconnect once closed. Confined to its loop, apart from the methods that return a future.
 */
class LoadClient implements FrameDecoder.Receiver {
    private static final int SESSION_EXPIRY_SECONDS = 86_400;

    final LoadLoop loop;
    final ClientSettings settings;
    private final Endpoint endpoint;
    private final String clientId;
    private final int receiveMaximum;
    private @Nullable Channel channel;
    private @Nullable ByteBuf replies;
    private CompletableFuture<MqttMessage> response = new CompletableFuture<>();
    private boolean closing;

    LoadClient(LoadLoop loop, Endpoint endpoint, String name, int receiveMaximum) {
        this.loop = loop;
        this.settings = loop.settings;
        this.endpoint = endpoint;
        this.clientId = settings.clientPrefix() + name;
        this.receiveMaximum = receiveMaximum;
    }

    /** Completes on the loop with a positive CONNACK. */
    final CompletableFuture<MqttMessage> connect(boolean persistent) {
        return request(
                "CONNACK",
                () -> {
                    closing = false;
                    ChannelFuture opened =
                            loop.open(
                                    endpoint,
                                    new FrameDecoder(this, settings.mqtt5()),
                                    new Handler());
                    channel = opened.channel();
                    opened.addListener(result -> {
                        if (result.isSuccess()) {
                            channel().writeAndFlush(connectPacket(persistent));
                        } else {
                            fail("cannot connect: " + Connection.describe(result.cause()));
                        }
                    });
                });
    }

    /** Runs {@code send} on the loop, and completes there with the broker's positive response. */
    final CompletableFuture<MqttMessage> request(String expected, Runnable send) {
        CompletableFuture<MqttMessage> result = new CompletableFuture<>();
        long millis = settings.timeout().toMillis();
        loop.executor.execute(() -> {
            response = result;
            Future<?> timer =
                    loop.executor.schedule(
                            () -> fail("no " + expected + " within " + millis + " ms"),
                            millis,
                            TimeUnit.MILLISECONDS);
            result.whenComplete((_, _) -> timer.cancel(false));
            send.run();
        });
        return result;
    }

    /** Sends DISCONNECT and closes the connection, if there is one. */
    final CompletableFuture<?> disconnect() {
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        loop.executor.execute(() -> {
            closing = true;
            if (channel == null || !channel.isActive()) {
                closed.complete(true);
                return;
            }
            flushReplies();
            channel.writeAndFlush(MqttMessage.DISCONNECT);
            channel.close().addListener(_ -> closed.complete(true));
        });
        return closed;
    }

    final Channel channel() {
        return requireNonNull(channel);
    }

    /** Buffers an acknowledgement until the end of the read. */
    final void reply(int type, int packetId) {
        replies().writeInt(type << 24 | 2 << 16 | packetId);
    }

    /** The buffer of packets that are sent at the end of the read. */
    final ByteBuf replies() {
        if (replies == null) {
            replies = channel().alloc().ioBuffer(512);
        }
        return replies;
    }

    final void flushReplies() {
        ByteBuf pending = replies;
        replies = null;
        if (pending != null) {
            channel().writeAndFlush(pending, channel().voidPromise());
        }
    }

    /** Receives a positive CONNACK or SUBACK, and may still {@link #fail}. */
    void onAccepted(MqttMessage packet) {}

    String describeRefusal(MqttMessage packet) {
        return "refused with " + Packets.describeReason(packet);
    }

    /** Adds to the properties of an MQTT 5 CONNECT. */
    void onConnect(MqttProperties properties) {}

    /** A read has ended or the socket's writability has changed. */
    void onReady() {}

    /** Closes the connection and reports why, to the pending request or else to the run. */
    final void fail(String cause) {
        String message = endpoint.address() + ": " + cause;
        if (!response.completeExceptionally(new IOException(message)) && !closing) {
            loop.connectionLost(message);
        }
        if (!closing && channel != null && channel.isRegistered()) {
            closing = true;
            channel.close();
        }
    }

    private MqttMessage connectPacket(boolean persistent) {
        if (settings.mqtt5()) {
            MqttMessage connect =
                    Packets.connect(
                            endpoint,
                            clientId,
                            !persistent,
                            persistent ? SESSION_EXPIRY_SECONDS : 0,
                            receiveMaximum);
            onConnect(Packets.properties(connect));
            return connect;
        }
        return MqttMessageBuilders.connect()
                .protocolVersion(MqttVersion.MQTT_3_1_1)
                .clientId(clientId)
                .cleanSession(!persistent)
                .keepAlive(Packets.KEEP_ALIVE_SECONDS)
                .username(endpoint.username())
                .password(endpoint.password())
                .build();
    }

    private void keepAlive(MqttMessage connAck) {
        long millis =
                500L
                        * Packets.property(
                                connAck,
                                MqttProperties.SERVER_KEEP_ALIVE,
                                Packets.KEEP_ALIVE_SECONDS);
        if (millis > 0) {
            Future<?> pings =
                    loop.executor.scheduleWithFixedDelay(
                            () -> channel().writeAndFlush(MqttMessage.PINGREQ),
                            millis,
                            millis,
                            TimeUnit.MILLISECONDS);
            channel().closeFuture().addListener(_ -> pings.cancel(false));
        }
    }

    private void accept(MqttMessage packet, boolean positive) {
        if (positive) {
            onAccepted(packet);
            response.complete(packet);
        } else {
            fail(describeRefusal(packet));
        }
    }

    private final class Handler extends SimpleChannelInboundHandler<MqttMessage> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, MqttMessage packet) {
            if (packet.decoderResult().isFailure()) {
                fail("malformed packet: " + Connection.describe(packet.decoderResult().cause()));
                return;
            }
            switch (packet.fixedHeader().messageType()) {
                case CONNACK -> {
                    keepAlive(packet);
                    accept(packet, Packets.reasonCode(packet) == 0);
                }
                case SUBACK -> accept(packet, Packets.reasonCode(packet) < Packets.FAILURE);
                case PINGRESP -> {}
                default -> fail("the broker sent " + Packets.describeReason(packet));
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            flushReplies();
            onReady();
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            onReady();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            failIfCurrent(context, "the broker closed the connection");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            failIfCurrent(context, Connection.describe(cause));
        }

        private void failIfCurrent(ChannelHandlerContext context, String cause) {
            if (context.channel().equals(channel)) {
                fail(cause);
            }
        }
    }
}
