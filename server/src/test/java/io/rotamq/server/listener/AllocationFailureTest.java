package io.rotamq.server.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.Epoll;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Direct memory runs out while output is copied from a scratch buffer. */
class AllocationFailureTest {
    private final CountDownLatch failed = new CountDownLatch(1);
    private volatile boolean exhausted;

    /** The smaller payload fails after a partial write, the larger when it is appended. */
    @ParameterizedTest
    @ValueSource(ints = {32_000, 40_000})
    void affectsNoOtherConnectionOfTheLoop(int size) throws Exception {
        assumeTrue(Epoll.isAvailable(), "only epoll uses scratch buffers");
        try (Rig rig = Rig.start();
                Socket socket = new Socket()) {
            socket.setReceiveBufferSize(2_048);
            socket.connect(listen(rig));
            RawClient victim = RawClient.on(socket);
            victim.connect(ConnectPacket.v5("reader"));
            victim.subscribe("private", 0);
            RawClient publisher = rig.client();

            exhausted = true;
            publisher.send(message("private", 3_000), message("private", size));
            assertThat(failed.await(30, TimeUnit.SECONDS)).isTrue();

            // The same identifier selects the same loop.
            RawClient next = rig.client(ConnectPacket.v5("reader"));
            next.subscribe("public", 0);
            publisher.send(message("public", 4_000));
            assertThat(next.delivery().topic()).isEqualTo("public");
        }
    }

    private static PublishPacket message(String topic, int size) {
        return PublishPacket.of(topic, "").payload(new byte[size]);
    }

    /** The listener closes with the rig's loops. */
    private SocketAddress listen(Rig rig) throws InterruptedException {
        return new ServerBootstrap()
                .group(rig.loops.group())
                .channelFactory(rig.loops.sockets().ipv4())
                .childOption(ChannelOption.ALLOCATOR, new FailingAllocator())
                .childOption(ChannelOption.SO_SNDBUF, 2_048)
                .childHandler(
                        new ConnectionInitializer(
                                new Endpoint("mqtt", "127.0.0.1", 0, false, null),
                                rig.loops,
                                new TransportLimits(
                                        10, Rig.OUTBOUND_BUFFER, Rig.CLOSE_TIMEOUT, Rig.SIZES),
                                null))
                .bind("127.0.0.1", 0)
                .sync()
                .channel()
                .localAddress();
    }

    private final class FailingAllocator extends PooledByteBufAllocator {
        @Override
        public ByteBuf directBuffer(int capacity) {
            if (exhausted) {
                failed.countDown();
                throw new OutOfMemoryError("injected");
            }
            return super.directBuffer(capacity);
        }
    }
}
