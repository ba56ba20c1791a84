package io.rotamq.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** More readers than one loop has scratch buffers, with payloads around every size threshold. */
class MixedPayloadsTest {
    private static final int[] SIZES = {
        0, 1, 100, 2_048, 2_049, 16_383, 16_384, 32_768, 32_769, 300_000
    };
    private static final int READERS = 20;
    private static final int BURST = 16;

    /** More than the kernel buffers for one socket, so that writes to slow readers are partial. */
    private static final int TOTAL_BYTES = 5 << 20;

    @AutoClose
    private final TestBroker broker =
            TestBroker.start("node.shards=1", "session.max-inflight=1000");

    private final List<RawClient> fast = new ArrayList<>();
    private final List<RawClient> slow = new ArrayList<>();

    @AfterEach
    void closeSlowReaders() {
        slow.forEach(RawClient::close);
    }

    @Test
    void fastAndSlowReadersGetEveryPayloadIntactAndInOrder() throws IOException {
        for (int i = 0; i < READERS; i++) {
            boolean isSlow = i % 7 == 0;
            RawClient reader = isSlow ? smallSocket() : broker.client(4 + i % 2);
            (isSlow ? slow : fast).add(reader);
            reader.subscribe("mixed", 1);
        }
        RawClient publisher = broker.v5();
        Random random = new Random(1);
        List<byte[]> sent = new ArrayList<>();
        for (int bytes = 0; bytes < TOTAL_BYTES; ) {
            PublishPacket[] burst = new PublishPacket[BURST];
            for (int i = 0; i < BURST; i++) {
                byte[] payload = new byte[SIZES[random.nextInt(SIZES.length)]];
                random.nextBytes(payload);
                sent.add(payload);
                bytes += payload.length;
                burst[i] = PublishPacket.of("mixed", "").payload(payload).qos(1, sent.size());
            }
            publisher.send(burst);
            fast.forEach(reader -> expect(reader, sent.subList(sent.size() - BURST, sent.size())));
        }
        slow.forEach(reader -> expect(reader, sent));
    }

    private static void expect(RawClient reader, List<byte[]> payloads) {
        for (byte[] payload : payloads) {
            assertThat(Arrays.mismatch(reader.receive().payload(), payload))
                    .as("first wrong byte of %d", payload.length)
                    .isEqualTo(-1);
        }
    }

    private RawClient smallSocket() throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4_096);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), broker.port()));
        RawClient client = RawClient.on(socket);
        client.connect(ConnectPacket.v5(Fresh.id()));
        return client;
    }
}
