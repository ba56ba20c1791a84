package io.rotamq.server.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The broker's side of a connection, which the other tests cannot see. */
class AcceptedChannelTest {
    private static final TransportLimits LIMITS =
            new TransportLimits(10, Rig.OUTBOUND_BUFFER, Duration.ofHours(1), Rig.SIZES);

    private final CompletableFuture<WeakReference<Channel>> accepted = new CompletableFuture<>();

    static Stream<Transport> transports() {
        return Stream.of(Transport.best(), Transport.nio());
    }

    private RawClient connect(Rig rig, Transport transport) throws InterruptedException {
        Endpoint endpoint = new Endpoint("mqtt", "127.0.0.1", 0, false, null);
        Channel listener =
                new ServerBootstrap()
                        .group(rig.loops.group())
                        .channelFactory(transport.ipv4())
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        accepted.complete(new WeakReference<>(channel));
                                        channel.pipeline()
                                                .addLast(
                                                        new ConnectionInitializer(
                                                                endpoint, rig.loops, LIMITS, null));
                                    }
                                })
                        .bind(endpoint.host(), 0)
                        .sync()
                        .channel();
        RawClient client =
                rig.closing(
                        RawClient.connect(((InetSocketAddress) listener.localAddress()).getPort()));
        client.connect(ConnectPacket.v5(Fresh.id()));
        listener.close().sync();
        return client;
    }

    @ParameterizedTest
    @MethodSource("transports")
    void hasNoDelayWithoutAskingForIt(Transport transport) throws Exception {
        try (Rig rig = Rig.start(transport, 10, null)) {
            connect(rig, transport);

            assertThat(accepted.get().get().config().getOption(ChannelOption.TCP_NODELAY)).isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void isCollectedLongBeforeItsCloseDeadline(Transport transport) throws Exception {
        try (Rig rig = Rig.start(transport, 10, null)) {
            connect(rig, transport).leave();

            await().pollInterval(Duration.ofMillis(200))
                    .until(() -> {
                        System.gc();
                        return accepted.get().refersTo(null);
                    });
        }
    }
}
