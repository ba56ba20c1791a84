package io.rotamq.loadtesting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.rotamq.clients.Certificate;
import io.rotamq.qualify.FaultyProxy;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.Workspace;
import io.rotamq.tools.client.Packets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The fleet against RotaMQ and Mosquitto, each check against a planted fault, and bad input. */
class FleetCommandIT {
    private static final String QUICK =
            "fleet --json --spread 0 --retry-delay 100ms --reading-interval 300ms ";

    @TempDir static Path directory;
    @AutoClose static TestBroker broker;
    static Certificate server;
    static Certificate device;

    @BeforeAll
    static void start() {
        server = Certificate.make(directory, "broker");
        device = Certificate.make(directory, "device");
        broker =
                TestBroker.durable(
                        directory.resolve("data"),
                        Commands.of(
                                        server.settings(),
                                        "tls.enabled=true",
                                        "tls.client-certificate=required",
                                        "tls.client-ca=" + device.certificate())
                                .toArray(String[]::new));
    }

    @Test
    void bringsEveryDeviceBackAfterEachEventAndLeavesNothingBehind() {
        try (TestBroker own = TestBroker.start()) {
            Path html = directory.resolve("fleet.html");
            BenchRun run =
                    BenchRun.against(
                            own.port(),
                            QUICK + "--devices 20 --cuts 1 --event true --html " + html);

            assertThat(run.status()).as(run.toString()).isZero();
            assertThat(run.result("events"))
                    .map(event -> event.get("name").asString() + " " + event.get("returned"))
                    .containsExactly("first connect 20", "cut 20", "true 0");
            assertThat(run.result("verifications").intValue()).isEqualTo(3);
            assertThat(run.result("acknowledged").intValue()).isGreaterThan(20);
            assertThat(run.result("events/1/bystanders/ack-latency-ms/samples").intValue())
                    .isPositive();
            assertThat(run.result("warnings")).isEmpty();
            assertThat(html).content().contains("20 of 20 devices back", "<polyline");
            await().until(() -> own.sessions() == 0 && own.retained() == 0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--tls-version 1.2 --clean", "--resume-tls --tls-group x25519"})
    void connectsWithClientCertificates(String options) {
        BenchRun run =
                BenchRun.against(
                        broker.tlsPort(),
                        QUICK
                                + "--name tls --devices 3 --cuts 1 --ca-file %s --cert %s --key %s %s"
                                        .formatted(
                                                server.certificate(),
                                                device.certificate(),
                                                device.key(),
                                                options));

        assertThat(run.status()).as(run.toString()).isZero();
        assertThat(run.result("events/1/returned").intValue()).isEqualTo(3);
    }

    @Test
    void refusesABrokerThatItDoesNotTrust() {
        BenchRun run =
                BenchRun.against(broker.tlsPort(), QUICK + "--ca-file " + device.certificate());

        assertThat(run.status()).isEqualTo(2);
        assertThat(run.err()).contains("TLS failed");
    }

    @Test
    void readsAllStatusesFromAMosquittoThatDropsSome() throws IOException {
        int port = FreePort.take();
        Path file =
                Files.write(
                        directory.resolve("mosquitto.conf"),
                        List.of(
                                "allow_anonymous true",
                                "max_queued_messages 10",
                                "listener " + port + " 127.0.0.1"));
        try (Workspace workspace = new Workspace(directory.resolve("mosquitto"))) {
            workspace.spawn("log", Commands.of("mosquitto", "-c", file)).awaitOutput("running");

            BenchRun run =
                    BenchRun.against(
                            port,
                            "fleet --json --spread 0 --retry-delay 100ms --devices 60 --cuts 1");

            assertThat(run.status()).as(run.toString()).isZero();
            assertThat(run.result("verifications").intValue()).isEqualTo(2);
        }
    }

    @Test
    void givesEachDeviceItsLoginAndKeepsItToItsNode() {
        Set<String> atSecond = ConcurrentHashMap.newKeySet();
        FaultyProxy.Fault record =
                (_, _, packet) -> {
                    if (packet instanceof MqttConnectMessage connect) {
                        byte[] password = connect.payload().passwordInBytes();
                        atSecond.add(
                                connect.payload().userName()
                                        + " "
                                        + new String(password, StandardCharsets.UTF_8));
                    }
                    return packet;
                };
        try (FaultyProxy second = new FaultyProxy(broker.port(), record)) {
            BenchRun run =
                    BenchRun.against(
                            broker.port(),
                            QUICK
                                    + "--name a --devices 4 --cuts 1 -u {id} -P pw-{id} --same-node"
                                    + " --nodes 127.0.0.1:"
                                    + second.port());

            assertThat(run.status()).as(run.toString()).isZero();
            assertThat(run.out()).doesNotContain("pw-");
            assertThat(atSecond)
                    .containsExactlyInAnyOrder(
                            "a-1 pw-a-1", "a-3 pw-a-3", "a-inspector pw-a-inspector");
        }
    }

    @Test
    void retriesAfterATimeOutAndARefusal() {
        AtomicInteger attempts = new AtomicInteger();
        BenchRun run =
                through(
                        "--name retry --connect-timeout 5s",
                        (link, _, packet) -> {
                            int attempt =
                                    isConnect(packet, "retry-1") ? attempts.incrementAndGet() : 0;
                            if (attempt == 2) {
                                link.send(
                                        connAck(
                                                MqttConnectReturnCode
                                                        .CONNECTION_REFUSED_SERVER_UNAVAILABLE));
                            }
                            return attempt == 1 || attempt == 2 ? null : packet;
                        });

        assertThat(run.status()).as(run.toString()).isZero();
        assertThat(run.result("events/0/attempts/timed-out").intValue()).isPositive();
        assertThat(run.result("events/0/attempts/refused").intValue()).isOne();
    }

    @Test
    void failsWhenADeviceNeverComesBack() {
        BenchRun run =
                through(
                        "--name out --recovery-timeout 3s",
                        (link, _, packet) -> {
                            if (isConnect(packet, "out-1")) {
                                link.send(
                                        connAck(
                                                MqttConnectReturnCode
                                                        .CONNECTION_REFUSED_NOT_AUTHORIZED));
                                return null;
                            }
                            return packet;
                        });

        assertFails(run, "of 3 devices were back; .*CONNACK 0x05 \\(not authorized\\)");
    }

    @Test
    void findsALostSession() {
        BenchRun run =
                through(
                        "--name session --cuts 1",
                        (_, _, packet) ->
                                packet instanceof MqttConnAckMessage
                                        ? connAck(MqttConnectReturnCode.CONNECTION_ACCEPTED)
                                        : packet);

        assertFails(run, "cut: session-0 and 2 more came back without Session Present");
    }

    @Test
    void findsAStatusThatStaysOffline() {
        BenchRun run =
                through(
                        "--name status --timeout 3s",
                        (_, toClient, packet) ->
                                !toClient && isPublish(packet, "status/status/status-1")
                                        ? Packets.publish(
                                                Packets.packetId(packet),
                                                "status/status/status-1",
                                                "offline",
                                                1,
                                                true,
                                                0)
                                        : packet);

        assertFails(run, "status-1 had no retained status online");
    }

    @Test
    void findsAStatusThatOneNodeLacksAndSkipsANodeThatIsDown() {
        FaultyProxy.Fault hide =
                (_, toClient, packet) ->
                        toClient && isPublish(packet, "n/status/n-1") ? null : packet;
        try (FaultyProxy second = new FaultyProxy(broker.port(), hide)) {
            String address = "127.0.0.1:" + second.port();
            BenchRun run =
                    BenchRun.against(
                            broker.port(),
                            QUICK
                                    + "--name n --devices 3 --timeout 3s --nodes %s,127.0.0.1:%d"
                                            .formatted(address, FreePort.take()));

            assertFails(run, "n-1 had no retained status online at .*" + address);
            assertThat(run.result("errors")).hasSize(1);
        }
    }

    @Test
    void readsTheStatusesElsewhereIfANodeHangs() {
        try (FaultyProxy hung = new FaultyProxy(broker.port(), (_, _, _) -> null)) {
            BenchRun run =
                    BenchRun.against(
                            broker.port(),
                            QUICK
                                    + "--name h --devices 1 --same-node --timeout 9s"
                                    + " --connect-timeout 5s --nodes 127.0.0.1:"
                                    + hung.port());

            assertThat(run.status()).as(run.toString()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "c, c/cmd/c-2/check, c-2 did not receive a command",
        "r, r/data/r-0, acknowledged readings and jobs did not reach the worker",
        "j, j/data/j-publisher, acknowledged readings and jobs did not reach the worker"
    })
    void findsAnAcknowledgedMessageThatIsLost(String name, String topic, String error) {
        BenchRun run =
                through(
                        "--timeout 3s --cuts 1 --name " + name,
                        (_, toClient, packet) ->
                                toClient && isPublish(packet, topic) ? null : packet);

        assertFails(run, error);
    }

    @Test
    void reportsABystanderThatIsCutOff() {
        AtomicInteger jobs = new AtomicInteger();
        BenchRun run =
                through(
                        "--name by",
                        (link, toClient, packet) -> {
                            if (!toClient
                                    && isPublish(packet, "by/data/by-publisher")
                                    && jobs.incrementAndGet() == 1) {
                                link.send(MqttMessage.DISCONNECT);
                                return null;
                            }
                            return packet;
                        });

        assertThat(run.status()).as(run.toString()).isZero();
        assertThat(run.result("events/0/bystanders/publisher-drops").intValue()).isOne();
        assertThat(run.result("warnings").toString()).contains("the publisher was cut off");
    }

    @Test
    void failsWhenTheCommandOfAnEventFails() {
        assertFails(
                BenchRun.against(broker.port(), QUICK + "--name e --devices 1 --event false"),
                "false: the command ended with status 1");
    }

    @ParameterizedTest
    @CsvSource({
        "--devices 0, --devices must be",
        "--cuts -1, --cuts must be",
        "--name a/b, --name must not contain",
        "--name $a, --name must not start",
        "--keep-alive 10ms, --keep-alive in seconds must be",
        "--retry-delay 0, --retry-delay must be more than 0",
        "--resume-tls, needs --tls",
        "--tls --tls-version 1.1, --tls-version must be",
        "--tls --tls-group none, --tls-group must be",
        "--nodes mqtts://127.0.0.1, either all nodes use TLS",
        "-P secret, needs --username",
        "--stdin --cuts 1, cannot be combined"
    })
    void refusesBadOptions(String options, String message) {
        BenchRun run = BenchRun.against(broker.port(), "fleet " + options);

        assertThat(run.status()).isEqualTo(2);
        assertThat(run.err()).contains(message).doesNotContain("Exception");
    }

    private static BenchRun through(String options, FaultyProxy.Fault fault) {
        try (FaultyProxy proxy = new FaultyProxy(broker.port(), fault)) {
            return BenchRun.against(proxy.port(), QUICK + "--devices 3 " + options);
        }
    }

    private static void assertFails(BenchRun run, String error) {
        assertThat(run.status()).as(run.toString()).isOne();
        assertThat(run.result("errors"))
                .map(JsonNode::asString)
                .anySatisfy(each -> assertThat(each).containsPattern(error));
    }

    private static boolean isConnect(MqttMessage packet, String clientId) {
        return packet instanceof MqttConnectMessage connect
                && connect.payload().clientIdentifier().equals(clientId);
    }

    private static boolean isPublish(MqttMessage packet, String topic) {
        return packet instanceof MqttPublishMessage publish
                && publish.variableHeader().topicName().equals(topic);
    }

    private static MqttMessage connAck(MqttConnectReturnCode code) {
        return MqttMessageBuilders.connAck().returnCode(code).build();
    }
}
