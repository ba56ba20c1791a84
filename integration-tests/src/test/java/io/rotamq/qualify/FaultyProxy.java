package io.rotamq.qualify;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.rotamq.tools.client.Packets;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An MQTT proxy on loopback that passes every packet through a fault. It has one thread. */
public final class FaultyProxy implements AutoCloseable {
    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Map<String, Link> links = new HashMap<>();
    private final Fault fault;
    private final int brokerPort;
    private final Channel listener;

    /** Returns the packet to forward, or null to drop it. */
    public interface Fault {
        @Nullable MqttMessage apply(Link link, boolean toClient, MqttMessage packet);
    }

    /** One client connection. */
    public final class Link {
        /** The deliveries that the broker has sent on it, the current one included. */
        public final List<MqttPublishMessage> deliveries = new ArrayList<>();

        /** The client's name in the report, such as w1. */
        String name = "";

        boolean resumed;
        private final Channel client;
        private final Set<Integer> injected = new HashSet<>();

        private Link(Channel client) {
            this.client = client;
        }

        /** The latest connection of another client. */
        Link peer(String name) {
            return links.get(name);
        }

        public void send(MqttMessage packet) {
            client.writeAndFlush(
                    packet instanceof MqttPublishMessage publish ? copy(publish) : packet);
        }

        /** Sends a delivery that the broker does not know of, and hides the answer from it. */
        public void inject(MqttPublishMessage publish) {
            int id = 60_000 + injected.size();
            injected.add(id);
            send(Faults.withPacketId(publish, id));
        }

        private void fromClient(MqttMessage packet, ChannelFuture broker) {
            if (packet instanceof MqttConnectMessage connect) {
                name = connect.payload().clientIdentifier().replaceFirst("qualify.{8}\\d+", "");
                resumed = !connect.variableHeader().isCleanSession();
                links.put(name, this);
            }
            MqttMessage forwarded =
                    injected.contains(Packets.packetId(packet))
                            ? null
                            : fault.apply(this, false, packet);
            if (forwarded != null) {
                broker.addListener(_ -> broker.channel().writeAndFlush(forwarded));
            }
        }

        private void fromBroker(MqttMessage packet) {
            if (packet instanceof MqttPublishMessage publish) {
                deliveries.add(publish);
            }
            MqttMessage forwarded = fault.apply(this, true, packet);
            if (forwarded != null) {
                send(forwarded);
            }
        }
    }

    public FaultyProxy(int brokerPort, Fault fault) {
        this.brokerPort = brokerPort;
        this.fault = fault;
        listener =
                new ServerBootstrap()
                        .group(loop)
                        .channel(NioServerSocketChannel.class)
                        .childHandler(initializer(this::accept))
                        .bind(InetAddress.getLoopbackAddress(), 0)
                        .syncUninterruptibly()
                        .channel();
    }

    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private void accept(Channel client) {
        Link link = new Link(client);
        ChannelFuture broker =
                new Bootstrap()
                        .group(loop)
                        .channel(NioSocketChannel.class)
                        .handler(initializer(channel -> read(channel, link::fromBroker)))
                        .connect(InetAddress.getLoopbackAddress(), brokerPort);
        read(client, packet -> link.fromClient(packet, broker));
        client.closeFuture().addListener(_ -> broker.channel().close());
        broker.channel().closeFuture().addListener(_ -> client.close());
    }

    private static void read(Channel channel, Consumer<MqttMessage> handler) {
        channel.pipeline()
                .addLast(
                        new MqttDecoder(),
                        MqttEncoder.INSTANCE,
                        new SimpleChannelInboundHandler<MqttMessage>() {
                            @Override
                            protected void channelRead0(
                                    ChannelHandlerContext context, MqttMessage packet) {
                                handler.accept(
                                        packet instanceof MqttPublishMessage publish
                                                ? copy(publish)
                                                : packet);
                            }

                            @Override
                            public void exceptionCaught(
                                    ChannelHandlerContext context, Throwable cause) {
                                if (!(cause instanceof SocketException)) { // a reset is no news
                                    context.fireExceptionCaught(cause);
                                }
                            }
                        });
    }

    private static MqttPublishMessage copy(MqttPublishMessage publish) {
        return publish.replace(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(publish.payload())));
    }

    private static ChannelInitializer<Channel> initializer(Consumer<Channel> action) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                action.accept(channel);
            }
        };
    }
}
