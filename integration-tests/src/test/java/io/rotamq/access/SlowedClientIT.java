package io.rotamq.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.clients.Certificate;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.TcpSocket;
import io.rotamq.testkit.Type;
import io.rotamq.testkit.WillMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.eclipse.paho.client.mqttv3.MqttAsyncClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client over its rate stays connected and loses nothing. The user "stuck" never catches up. */
@Timeout(120)
class SlowedClientIT {
    private static final String DISCONNECT = "e0 00";
    private static final String RECEIVED = "rotamq_transport_bytes_received_total";

    /** Of these, 64 are as much as one connection holds. */
    private static final String PADDING = " ".repeat(64 * 1024);

    @TempDir static Path directory;
    @AutoClose private static ConfiguredBroker broker;
    private static Certificate certificate;

    @BeforeAll
    static void start() throws Exception {
        certificate = Certificate.make(directory, "localhost");
        broker =
                new ConfiguredBroker(
                        directory,
                        """
                        tls: {enabled: true, certificate: %s, private-key: %s}
                        websocket.enabled: true
                        limits.rate.users: [{user: stuck, messages: 1/h}, {user: paho, messages: 40/s}]
                        """
                                .formatted(certificate.certificate(), certificate.key()));
    }

    private static RawClient reader(String filter) {
        RawClient reader = broker.client(ConnectPacket.v5(""));
        reader.subscribe(filter, 0);
        return reader;
    }

    /** The CONNACK is not awaited, since it waits for the user's rate. */
    private static void takeOver(String id) {
        broker.open().send(ConnectPacket.v5(id).credentials("stuck", "x"));
    }

    private static ConnectPacket stuck(String id) {
        return ConnectPacket.v5(id).credentials("stuck", "x").will(WillMessage.of(id, "will"));
    }

    private static RawClient withTls(Socket socket) throws IOException {
        return broker.track(
                RawClient.on(
                        certificate
                                .context()
                                .getSocketFactory()
                                .createSocket(socket, "127.0.0.1", socket.getPort(), true)));
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(String::valueOf).toList();
    }

    private static List<String> texts(RawClient reader, int count) {
        return reader.receive(count).stream().map(each -> each.text().strip()).toList();
    }

    @Test
    void pahoStaysConnectedOnEveryTransport() throws Exception {
        List<MqttAsyncClient> clients = new ArrayList<>();
        List<RawClient> readers = new ArrayList<>();
        for (String uri :
                List.of(
                        "tcp://127.0.0.1:" + broker.port("mqtt"),
                        "ssl://127.0.0.1:" + broker.port("tls"),
                        "ws://127.0.0.1:" + broker.port("websocket") + "/mqtt")) {
            String id = uri.substring(0, uri.indexOf(':'));
            readers.add(reader(id));
            MqttConnectOptions options = new MqttConnectOptions();
            options.setUserName("paho");
            options.setKeepAliveInterval(4);
            options.setMaxInflight(1_000);
            if (id.equals("ssl")) {
                options.setSocketFactory(certificate.context().getSocketFactory());
            }
            MqttAsyncClient client = new MqttAsyncClient(uri, id, new MemoryPersistence());
            clients.add(client);
            client.connect(options).waitForCompletion();
            for (String number : numbers(480)) {
                client.publish(id, number.getBytes(UTF_8), 0, false);
            }
        }

        readers.forEach(reader -> assertThat(texts(reader, 480)).isEqualTo(numbers(480)));

        for (MqttAsyncClient client : clients) {
            assertThat(client.isConnected()).as(client.getClientId()).isTrue();
            client.disconnect().waitForCompletion();
            client.close();
        }
    }

    @Test
    void acknowledgementsOvertakeThePublishesThatWait() {
        RawClient worker = broker.client(stuck("acknowledges").with(Property.RECEIVE_MAXIMUM, 1));
        worker.subscribe("work", 2);
        numbers(5).forEach(n -> worker.send(PublishPacket.of("results", n)));
        RawClient source = broker.client(ConnectPacket.v5("source"));

        IntStream.range(0, 4).forEach(i -> source.publish("work", String.valueOf(i), 1 + i % 2));

        assertThat(texts(worker, 4)).isEqualTo(numbers(4));
    }

    @Test
    void aSettlementTakesEffectAheadOfThePublishesThatWait() {
        broker.run("streams create jobs --topic jobs/# --partitions 1");
        broker.run("streams subscribe jobs workers --type key_shared");
        RawClient worker = broker.client(stuck("settles"));
        worker.subscribe(
                SubscribePacket.id(1)
                        .filter("$share/workers/jobs/#", 1)
                        .user("settle", "explicit"));
        numbers(5).forEach(n -> worker.send(PublishPacket.of("results", n)));
        RawClient source = broker.client(ConnectPacket.v5("source"));
        numbers(3).forEach(n -> source.publish("jobs/a", n, 1));

        for (String number : numbers(3)) {
            Received job = worker.receive();
            assertThat(job.text()).isEqualTo(number);
            worker.send(PublishPacket.of(job.properties().users().getLast().value(), "done"));
        }
    }

    @Test
    void aFloodIsHeldWithinABoundAndItsClientStillHearsFromTheBroker() throws Exception {
        double before = broker.metric(RECEIVED);
        RawClient flooder = broker.client(stuck("flood").keepAlive(3));

        CompletableFuture<Void> flood =
                CompletableFuture.runAsync(() ->
                        numbers(1_000)
                                .forEach(_ -> flooder.send(PublishPacket.of("nobody", PADDING))));

        IntStream.range(0, 3).forEach(_ -> flooder.expect(Type.PINGRESP));
        assertThat(flood).isNotDone();
        assertThat(broker.metric(RECEIVED) - before).isLessThan(5 << 20);
        flooder.reset();
        // Until the broker notices, the flood takes memory that other tests count on.
        await().until(() -> !isSlowed("flood"));
    }

    /**
     * Two messages are handled before the limit applies. Of 67, the next 64 fill the connection, so
     * that the last one and the DISCONNECT are still in the broker's socket.
     */
    @ParameterizedTest
    @CsvSource({
        "mqtt, 5, takeover",
        "mqtt, 5, reset",
        "mqtt, 5, kick",
        "mqtt, 67, takeover",
        "tls, 67, takeover",
        "tls, 67, close",
        "mqtt, 67, reset",
        "tls, 67, reset"
    })
    void howeverItsConnectionEndsWhatItSentIsHandled(String listener, int count, String end)
            throws Exception {
        String id = listener + count + end;
        RawClient reader = broker.client(ConnectPacket.v5(""));
        reader.subscribe(id, 1);
        // Reset below TLS, whose close first ends the stream in order: the rate would still apply.
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), broker.port(listener));
        RawClient tcp = broker.track(RawClient.on(socket));
        RawClient writer = listener.equals("tls") ? withTls(socket) : tcp;
        writer.connect(stuck(id));
        writer.send(PublishPacket.of(id, "0").qos(1, 1)).expect(Type.PUBACK);
        for (int n = 1; n < count - 1; n++) {
            writer.send(PublishPacket.of(id, n + PADDING).qos(1, n + 1));
        }
        await().until(() -> isSlowed(id));
        awaitReceived(socket);
        awaitUnread(socket, bytes -> bytes == 0);
        // Small, so that it fits any receive window: a reset discards what the client still has.
        writer.send(PublishPacket.of(id, String.valueOf(count - 1)).qos(1, count)).send(DISCONNECT);
        awaitReceived(socket);
        awaitUnread(socket, bytes -> count == 67 ? bytes > 0 : bytes == 0);

        switch (end) {
            case "takeover" -> takeOver(id);
            case "kick" -> broker.run("clients disconnect " + id);
            case "close" -> {
                writer.finishSending();
                takeOver(id);
            }
            default -> tcp.reset();
        }

        assertThat(texts(reader, count)).isEqualTo(numbers(count));
        reader.expectNothingFrom(broker.client(ConnectPacket.v5("")));
    }

    private static void awaitReceived(Socket socket) {
        await().until(() ->
                TcpSocket.of(socket).stream().anyMatch(own -> own.unacknowledgedBytes() == 0));
    }

    private static void awaitUnread(Socket socket, LongPredicate bytes) {
        await().until(() ->
                TcpSocket.peerOf(socket).stream()
                        .mapToLong(TcpSocket::unreadBytes)
                        .anyMatch(bytes));
    }

    private static boolean isSlowed(String id) {
        return broker.json("clients list --state rate-limited")
                .findValuesAsString("client-id")
                .contains(id);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aConsumerThatLeavesDoesNotLingerAndItsWillComesLast(boolean normally) {
        String id = "consumer-" + normally;
        RawClient reader = reader(id);
        RawClient worker = broker.client(stuck(id));
        worker.subscribe("anything", 1);
        numbers(5).forEach(n -> worker.send(PublishPacket.of(id, n)));

        worker.send(normally ? DISCONNECT : "c0 00").finishSending();

        assertThat(texts(reader, 5)).isEqualTo(numbers(5));
        worker.readUntilClosed(RawClient.PATIENCE);
        assertThat(reader.deliveriesUntilCanary(broker.client(ConnectPacket.v5(""))))
                .extracting(Received::text)
                .isEqualTo(normally ? List.of() : List.of("will"));
    }

    @Test
    void whatABannedClientLeavesIsCountedAndNotDelivered() throws Exception {
        String drops = "rotamq_messages_dropped_total{reason=\"connection_closed\"}";
        double before = broker.metric(drops);
        RawClient banned = broker.client(stuck("banned"));
        numbers(5).forEach(n -> banned.send(PublishPacket.of("spam", n)));
        banned.ping();

        broker.run("clients ban client-id banned");

        banned.expectDisconnect(0x87);
        await().untilAsserted(() -> assertThat(broker.metric(drops)).isEqualTo(before + 3));
    }

    @Test
    void aShutdownStoresWhatWaits(@TempDir Path other) throws Exception {
        try (ConfiguredBroker stopping = new ConfiguredBroker(other, "limits.rate.messages: 1/h")) {
            stopping.run("streams create kept --topic kept --partitions 1");
            stopping.run("streams subscribe kept readers --type failover");
            RawClient writer = stopping.client(ConnectPacket.v5("writer"));
            IntStream.range(0, 5)
                    .forEach(i ->
                            writer.send(PublishPacket.of("kept", String.valueOf(i)).qos(1, i + 1)));
            writer.send("c0 00").await(Type.PINGRESP, 0);

            stopping.restart();

            RawClient reader = stopping.client(ConnectPacket.v5("reader"));
            reader.subscribe("$share/readers/kept", 1);
            assertThat(texts(reader, 5)).isEqualTo(numbers(5));
        }
    }
}
