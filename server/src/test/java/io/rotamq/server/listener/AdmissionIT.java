package io.rotamq.server.listener;

import static io.rotamq.server.listener.HeldLogins.checked;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.epoll.Epoll;
import io.rotamq.server.listener.admission.Stage;
import io.rotamq.server.listener.admission.StageStatus;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.Bytes;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Outgoing;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Type;
import io.rotamq.testkit.WillMessage;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens to clients that wait for admission, on every kind of listener. */
@Timeout(120)
class AdmissionIT {
    private static Certificates server;
    private static TlsFiles tls;

    private final HeldLogins logins = new HeldLogins();
    @AutoClose private Rig rig;

    @BeforeAll
    static void makeCertificate(@TempDir Path folder) throws Exception {
        server = Certificates.ec(folder, "server");
        tls =
                new TlsFiles(
                        Files.writeString(folder.resolve("tls.pem"), server.certificatePem()),
                        Files.writeString(folder.resolve("tls.key"), server.keyPem()),
                        null,
                        null,
                        TlsFiles.ClientCertificates.NONE,
                        List.of("TLSv1.2", "TLSv1.3"),
                        List.of(),
                        Duration.ofHours(1));
    }

    private void start(String transport) throws Exception {
        assumeTrue(transport.equals("nio") || Epoll.isAvailable());
        rig =
                Rig.withPrecheck(
                        transport.equals("nio") ? Transport.nio() : Transport.epoll(), tls, logins);
    }

    private void start() throws Exception {
        rig = Rig.withPrecheck(Transport.best(), tls, logins);
    }

    private StageStatus status(Stage stage) {
        return rig.loops.admission().status().stream()
                .filter(each -> each.stage() == stage)
                .findFirst()
                .orElseThrow();
    }

    private void awaitWaiting(Stage stage, int clients) {
        await().until(() -> status(stage).waiting() == clients);
    }

    private void takeThePermit() {
        rig.open().send(checked(ConnectPacket.v5("holder")));
        await().until(() -> logins.begun.contains("holder"));
    }

    private RawClient enqueue(ConnectPacket connect) {
        int before = status(Stage.PASSWORD).waiting();
        RawClient client = rig.open().send(checked(connect));
        awaitWaiting(Stage.PASSWORD, before + 1);
        return client;
    }

    private Socket plain(String listener) throws Exception {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), rig.port(listener));
        socket.setSoTimeout((int) RawClient.PATIENCE.toMillis());
        return rig.closing(socket);
    }

    private SSLSocket secure(SSLContext context, String version) throws Exception {
        SSLSocket socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(plain("tls"), "localhost", rig.port("tls"), true);
        socket.setEnabledProtocols(new String[] {version});
        return socket;
    }

    /** Sends the packets in one write, over {@code tcp}, {@code websocket} or a version of TLS. */
    private AutoCloseable send(String carrier, Outgoing... packets) throws Exception {
        Bytes bytes = new Bytes();
        Arrays.stream(packets).forEach(packet -> bytes.raw(packet.encode(5)));
        return switch (carrier) {
            case "tcp" -> rig.open().send(bytes.toArray());
            case "websocket" ->
                    RawWebSocket.open(plain("websocket"))
                            .send(RawWebSocket.FIN | RawWebSocket.BINARY, bytes.toArray());
            default -> RawClient.on(secure(server.client(), carrier)).send(bytes.toArray());
        };
    }

    private AutoCloseable sendReading(String carrier) throws Exception {
        return send(
                carrier,
                checked(ConnectPacket.v5("sensor").will(WillMessage.of("t", "will"))),
                PublishPacket.of("t", "reading"),
                AckPacket.disconnect());
    }

    private RawClient subscriber() {
        RawClient client = rig.client();
        client.subscribe("t", 0);
        return client;
    }

    @ParameterizedTest
    @CsvSource({
        "epoll, tcp", "epoll, TLSv1.2", "epoll, TLSv1.3", "epoll, websocket",
        "nio, tcp", "nio, TLSv1.2", "nio, TLSv1.3", "nio, websocket"
    })
    void dropsAWaitingClientThatHasLeftWithoutAWillOrATakeover(String transport, String carrier)
            throws Exception {
        start(transport);
        RawClient subscriber = subscriber();
        RawClient device = rig.client(ConnectPacket.v5("device"));
        takeThePermit();
        AutoCloseable attempt =
                send(
                        carrier,
                        checked(ConnectPacket.v5("device").will(WillMessage.of("t", "will"))));
        awaitWaiting(Stage.PASSWORD, 1);

        attempt.close();
        awaitWaiting(Stage.PASSWORD, 0);
        logins.release();

        subscriber.expectNothingFrom(rig.client(checked(ConnectPacket.v5("next"))));
        assertThat(device.isOpen()).isTrue();
        assertThat(logins.begun).containsExactly("holder", "next");
        assertThat(status(Stage.PASSWORD).turnedAway()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "epoll, tcp", "epoll, TLSv1.2", "epoll, TLSv1.3", "epoll, websocket",
        "nio, tcp", "nio, TLSv1.2", "nio, TLSv1.3", "nio, websocket"
    })
    void servesAWaitingClientThatPublishedAndLeft(String transport, String carrier)
            throws Exception {
        start(transport);
        RawClient subscriber = subscriber();
        takeThePermit();

        sendReading(carrier).close();
        awaitWaiting(Stage.PASSWORD, 1);
        for (int i = 0; i < Rig.LOOPS; i++) {
            rig.client().ping(); // so every loop has had a turn to notice the close
        }
        logins.release();

        assertThat(subscriber.receive().text()).isEqualTo("reading");
        subscriber.expectNothingFrom(rig.client());
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void servesAClientThatPublishesAndLeavesRightAfterItsHandshake(String version)
            throws Exception {
        start();
        logins.release();
        RawClient subscriber = subscriber();

        for (int i = 0; i < 5; i++) {
            sendReading(version).close();
            assertThat(subscriber.receive().text()).isEqualTo("reading");
        }
    }

    @Test
    void refusesAClientThatHasWaitedTooLongAsBusy() throws Exception {
        start();
        takeThePermit();

        RawClient modern = enqueue(ConnectPacket.v5("modern"));
        RawClient old = enqueue(ConnectPacket.v4("old"));

        modern.expectRefused(0x89);
        old.expectRefused(3);
        assertThat(status(Stage.PASSWORD).turnedAway()).isEqualTo(2);
        assertThat(logins.begun).containsExactly("holder");
        logins.release();
        rig.client(checked(ConnectPacket.v5("modern")));
    }

    @Test
    void admitsAKnownWorkerAndABridgeFirst() throws Exception {
        start();
        RawClient worker = rig.client(ConnectPacket.v5("worker"));
        worker.subscribe("$share/g/jobs", 1);
        worker.leave();
        byte[] bridge = checked(ConnectPacket.v4("bridge")).encode();
        bridge[8] |= (byte) 0x80; // the protocol level, as Mosquitto's bridges send it
        takeThePermit();

        RawClient device = enqueue(ConnectPacket.v5("device"));
        enqueue(ConnectPacket.v5("worker"));
        rig.open().send(bridge);
        awaitWaiting(Stage.PASSWORD, 3);
        enqueue(ConnectPacket.v5("latest"));
        logins.release();

        assertThat(device.expect(Type.CONNACK).code()).isZero();
        assertThat(logins.begun.subList(1, 3)).containsExactlyInAnyOrder("worker", "bridge");
    }

    @Test
    void anEarlierAttemptThatStillWaitsDoesNotTakeTheSessionFromALaterOne() throws Exception {
        start();
        takeThePermit();
        RawClient first = enqueue(ConnectPacket.v5("device"));
        RawClient second = enqueue(ConnectPacket.v5("device"));

        RawClient last = rig.client(ConnectPacket.v5("device"));
        logins.release();

        first.expectRefused(0x89);
        second.expectRefused(0x89);
        assertThat(last.isOpen()).isTrue();
    }

    @Test
    void aLaterAttemptThatStillWaitsIsNotRefusedForAnEarlierOne() throws Exception {
        start();
        takeThePermit();
        RawClient later = enqueue(ConnectPacket.v5("holder"));

        logins.release();

        assertThat(later.expect(Type.CONNACK).code()).isZero();
    }

    private static byte[] clientHello() throws Exception {
        SSLEngine engine = server.client().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer sent = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), sent);
        return Arrays.copyOf(sent.array(), sent.position());
    }

    @Test
    void silentPeersAndUnfinishedHandshakesHoldNoPermit() throws Exception {
        start();
        rig.loops.admission().setPermits(Stage.HANDSHAKE, 1);
        byte[] hello = clientHello();

        for (int i = 0; i < 3; i++) {
            plain("mqtt");
            plain("tls");
            plain("tls").getOutputStream().write(hello, 0, hello.length / 2);
            Socket answered = plain("tls");
            answered.getOutputStream().write(hello);
            assertThat(answered.getInputStream().read()).as("a handshake record").isEqualTo(22);
        }

        RawClient.on(secure(server.client(), "TLSv1.3")).connect(ConnectPacket.v5("device"));
        await().until(() ->
                rig.loops.admission().status().stream()
                        .allMatch(each -> each.inProgress() + each.waiting() == 0));
        assertThat(rig.endpoints.open()).isEqualTo(13);
    }

    @Test
    void answersAWaitingHandshakeOnceThereIsAPermitAndDropsOneThatHasLeft() throws Exception {
        start();
        rig.loops.admission().setPermits(Stage.HANDSHAKE, 0);
        Socket patient = plain("tls");
        Socket impatient = plain("tls");
        patient.getOutputStream().write(clientHello());
        impatient.getOutputStream().write(clientHello());
        awaitWaiting(Stage.HANDSHAKE, 2);

        impatient.close();
        awaitWaiting(Stage.HANDSHAKE, 1);
        rig.loops.admission().setPermits(Stage.HANDSHAKE, 1);

        assertThat(patient.getInputStream().read()).as("a handshake record").isEqualTo(22);
        assertThat(status(Stage.HANDSHAKE).turnedAway()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void resumesTlsSessions(String version) throws Exception {
        start();
        CountingTrust trust = new CountingTrust();
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {trust}, null);

        for (int i = 0; i < 3; i++) {
            try (RawClient device = RawClient.on(secure(context, version))) {
                device.connect(ConnectPacket.v5("device"));
                device.leave();
            }
        }

        assertThat(trust.fullHandshakes).hasValue(1);
    }

    /** A server shows its certificate only in a full handshake. */
    private static final class CountingTrust implements X509TrustManager {
        final AtomicInteger fullHandshakes = new AtomicInteger();

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {
            assertThat(chain).containsExactly(server.certificate);
            fullHandshakes.incrementAndGet();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {
            throw new AssertionError("only a client uses this");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
