package io.rotamq.tools.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.mqtt.MqttMessage;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ConnectionTest implements Connection.Listener {
    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final Semaphore opened = new Semaphore(0);
    private final Semaphore progress = new Semaphore(0);

    ConnectionTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        server.close();
        var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    private Connection connect(String host, @Nullable String webSocketPath) {
        return Connection.connect(
                loop,
                new Endpoint(new BrokerAddress(host, server.getLocalPort()), null, null, null),
                server.getInetAddress(),
                new Connection.Options(1_000, webSocketPath, true, false),
                this);
    }

    @Test
    void asksAHostWithAnUnderscoreForAWebSocket() throws IOException {
        connect("old_broker", "/mqtt");
        try (Socket peer = server.accept()) {
            BufferedReader request =
                    new BufferedReader(new InputStreamReader(peer.getInputStream(), UTF_8));

            assertThat(request.lines().takeWhile(line -> !line.isEmpty()))
                    .contains("GET /mqtt HTTP/1.1", "host: old_broker:" + server.getLocalPort());
        }
    }

    @Test
    void aPartOfAPacketIsProgress() throws Exception {
        connect("localhost", null);
        try (Socket peer = server.accept()) {
            peer.getOutputStream().write(0x20);

            assertThat(progress.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void aWriteIsProgressOnlyIfItHadToWaitForTheBroker() throws Exception {
        Connection connection = connect("localhost", null);
        try (Socket peer = server.accept()) {
            opened.acquire();
            connection.send(MqttMessage.PINGREQ);
            loop.submit(() -> {}).sync();
            assertThat(progress.availablePermits()).isZero();

            connection.write(Unpooled.wrappedBuffer(new byte[32 << 20]));
            connection.flush();
            loop.submit(() -> {}).sync();
            peer.getInputStream().skipNBytes(16 << 20);

            assertThat(progress.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Override
    public void opened() {
        opened.release();
    }

    @Override
    public void progressed() {
        progress.release();
    }

    @Override
    public void received(MqttMessage packet) {}

    @Override
    public void closed(String cause) {}
}
