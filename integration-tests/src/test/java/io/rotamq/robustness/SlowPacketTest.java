package io.rotamq.robustness;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Await;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.Type;
import io.rotamq.testkit.WillMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One packet takes several keep alives on a slow line. Bytes that move count as life. */
@Execution(ExecutionMode.CONCURRENT)
class SlowPacketTest {
    private static final int STEPS = 50;
    private static final Duration STEP = Duration.ofMillis(100);

    @AutoClose private static final TestBroker broker = TestBroker.start();
    @AutoClose private final Socket socket = new Socket();
    private final String topic = Fresh.topic();

    private RawClient slowClient() throws IOException {
        socket.setReceiveBufferSize(4096);
        socket.setSoTimeout(30_000);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), broker.port()));
        RawClient client = RawClient.on(socket);
        client.connect(
                ConnectPacket.v5(topic).keepAlive(2).will(WillMessage.of(topic + "/will", "gone")));
        return client;
    }

    private RawClient willWatcher() {
        RawClient watcher = broker.v5();
        watcher.subscribe(topic + "/will", 0);
        return watcher;
    }

    private PublishPacket large(int bytes) {
        return PublishPacket.of(topic, "").payload(new byte[bytes]);
    }

    @Test
    void aClientThatIsStillSendingStaysConnected() throws IOException {
        byte[] packet = large(900_000).qos(1, 7).encode(5);
        RawClient client = slowClient();

        for (int i = 0; i < STEPS; i++) {
            Await.elapsed(STEP);
            client.send(
                    Arrays.copyOfRange(
                            packet, packet.length * i / STEPS, packet.length * (i + 1) / STEPS));
        }

        client.expect(Type.PUBACK, 7);
    }

    /** The kernel's buffer takes all of the smaller one at once. */
    @ParameterizedTest
    @ValueSource(ints = {200_000, 900_000})
    void aClientThatIsStillReceivingStaysConnected(int bytes) throws IOException {
        RawClient publisher = broker.v5();
        RawClient client = slowClient();
        client.subscribe(topic, 0);
        publisher.publish(large(bytes));

        int length = large(bytes).encode(5).length;
        for (int i = 0; i < STEPS; i++) {
            Await.elapsed(STEP);
            int part = length * (i + 1) / STEPS - length * i / STEPS;
            assertThat(socket.getInputStream().readNBytes(part)).hasSize(part);
        }

        client.ping();
    }

    @Test
    void oneThatStopsSendingInTheMiddleTimesOut() throws IOException {
        RawClient client = slowClient();

        client.send(Arrays.copyOf(large(900_000).encode(5), 400_000));

        client.expectDisconnect(0x8D);
    }

    @Test
    void oneThatStopsReceivingInTheMiddleTimesOut() throws IOException {
        RawClient watcher = willWatcher();
        slowClient().subscribe(topic, 0);
        watcher.publish(large(900_000));
        for (int i = 0; i < 10; i++) {
            Await.elapsed(STEP);
            socket.getInputStream().skipNBytes(10_000);
        }

        assertThat(watcher.receive().text()).isEqualTo("gone");
    }
}
