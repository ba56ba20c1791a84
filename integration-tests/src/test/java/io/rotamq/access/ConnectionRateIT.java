package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code limits.rate.connections} delays new connections, and locks nobody out. */
@Timeout(120)
class ConnectionRateIT {
    @TempDir Path directory;

    private ConfiguredBroker broker(String rate) throws Exception {
        return new ConfiguredBroker(
                directory, "storage.enabled: false\nlimits.rate.connections: " + rate);
    }

    @Test
    void abandonedSocketsUseNoneOfTheRateAndTakeNoSessionOver() throws Exception {
        try (ConfiguredBroker broker = broker("1/h")) {
            RawClient device = broker.client(ConnectPacket.v5("device"));
            broker.client(ConnectPacket.v5("second"));

            List<RawClient> abandoned =
                    IntStream.range(0, 50)
                            .mapToObj(i -> broker.open().send(ConnectPacket.v5("device")))
                            .toList();
            abandoned.forEach(RawClient::finishSending);

            abandoned.forEach(RawClient::expectClosed);
            assertThat(device.ping().isOpen()).isTrue();
        }
    }

    @Test
    void aNewConnectionDoesNotWaitBehindALongQueue() throws Exception {
        try (ConfiguredBroker broker = broker("5/s")) {
            IntStream.range(0, 400).forEach(i -> broker.open());

            assertThat(broker.login(ConnectPacket.v5("impatient"))).isZero();
        }
    }

    @Test
    void whatAClientSentBeforeItClosedIsHandledOnceItIsAdmitted() throws Exception {
        try (ConfiguredBroker broker = broker("5/s")) {
            RawClient reader = broker.client(ConnectPacket.v5("reader"));
            reader.subscribe("t", 0);
            List<String> ids = IntStream.range(0, 9).mapToObj(i -> "c" + i).toList();

            ids.forEach(id ->
                    broker.open()
                            .send(ConnectPacket.v5(id), PublishPacket.of("t", id))
                            .finishSending());

            assertThat(reader.receive(9)).extracting(Received::text).hasSameElementsAs(ids);
        }
    }

    @Test
    @Tag("full")
    void devicesThatRedialWithoutAConnackAllGetIn() throws Exception {
        Queue<RawClient> connected = new ConcurrentLinkedQueue<>();
        try (ExecutorService devices = Executors.newVirtualThreadPerTaskExecutor();
                ConfiguredBroker broker = broker("10/s")) {
            IntStream.range(0, 100)
                    .forEach(i ->
                            devices.execute(
                                    () -> connected.add(dial(broker.port("mqtt"), "d" + i))));

            await().atMost(Duration.ofSeconds(30)).until(() -> connected.size() == 100);
            assertThat(connected).allMatch(device -> device.ping().isOpen());
        } finally {
            connected.forEach(RawClient::close);
        }
    }

    private static RawClient dial(int port, String id) {
        while (true) {
            RawClient device = RawClient.connect(port).send(ConnectPacket.v5(id));
            if (device.poll(Duration.ofSeconds(4)) != null) {
                return device;
            }
            device.close();
        }
    }
}
