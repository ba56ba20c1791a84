package io.rotamq.loadtesting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.rotamq.clients.Certificate;
import io.rotamq.qualify.FaultyProxy;
import io.rotamq.testkit.TestBroker;
import io.rotamq.tools.client.Packets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every scenario, the verification against planted faults, the reports and bad input. */
class BenchCommandIT {
    private static final String ONE_TO_ONE = "fanout --subscribers 1 --messages 20 --json";

    @TempDir static Path directory;
    @AutoClose static TestBroker broker;
    static Certificate pem;

    @BeforeAll
    static void start() throws Exception {
        pem = Certificate.make(directory, "broker");
        broker =
                TestBroker.durable(
                        directory.resolve("data"),
                        Stream.concat(
                                        Stream.of("tls.enabled=true", "admin.enabled=true"),
                                        pem.settings().stream())
                                .toArray(String[]::new));
        broker.admin().rule("ordered", "*", "\"strategy\": \"key_shared\", \"key\": \"topic\"");
        String stream =
                "{\"name\": \"s\", \"topics\": [\"s/#\"], \"key\": \"topic\","
                        + " \"client-subscriptions\": true}";
        BenchRun.createStream(broker, stream);
    }

    @ParameterizedTest
    @CsvSource({
        "share --groups 2 --threads 2, 200",
        "share --qos 2 --mqtt 3.1.1 --size 70KiB --inflight 3, 100",
        "fanout --qos 0 --subscribers 3, 300",
        "fanin --publishers 7 --rate 0, 200",
        "keyed --share ordered --keys 8 --rate 0, 100",
        "durable --subscribers 2 --backlog, 200",
        "durable --subscribers 3 --own-topics --mqtt 3, 100",
        "stream --topic-prefix s/ --type key_shared --keys 16 --backlog, 100",
        "stream --topic-prefix s/ --type key_shared --keys 16 --backlog --arrivals sequential, 100",
        "stream --topic-prefix s/ --share explicit --settle explicit --receive-maximum 2, 100"
    })
    void accountsForEveryMessageAndLeavesNoSession(String scenario, long deliveries) {
        BenchRun run = BenchRun.against(broker.port(), scenario + " --messages 100 --json");

        assertThat(run.status()).as(run.toString()).isZero();
        assertThat(run.count("delivered")).isEqualTo(deliveries);
        assertThat(run.result("latency-ms/samples").longValue()).isEqualTo(deliveries);
        assertThat(Stream.of("missing", "duplicates", "out-of-order", "foreign").map(run::count))
                .containsOnly(0L);
        assertThat(run.result("warnings")).isEmpty();
        await().until(() -> broker.sessions() == 0);
    }

    @Test
    void opensTlsConnectionsOnlyToATrustedBroker() {
        String conn = "conn --connections 3 --hold 0 --json --pid " + ProcessHandle.current().pid();
        BenchRun run = BenchRun.against(broker.tlsPort(), conn + " --ca-file " + pem.certificate());

        assertThat(run.result("connections").intValue()).isEqualTo(3);
        assertThat(run.result("cost/broker-resident-bytes").longValue()).isPositive();
        assertThat(BenchRun.against(broker.tlsPort(), conn + " --tls").err())
                .contains("TLS failed");
    }

    @Test
    void countsMissingDuplicateAndReorderedMessages() {
        FaultyProxy.Fault fault =
                (link, _, packet) -> {
                    int number = packet instanceof MqttPublishMessage ? link.deliveries.size() : 0;
                    if (number == 10) {
                        link.inject(link.deliveries.get(0));
                        link.send(link.deliveries.get(2));
                        link.send(link.deliveries.get(3));
                    }
                    return number >= 3 && number <= 7 ? null : packet;
                };
        try (FaultyProxy proxy = new FaultyProxy(broker.port(), fault)) {
            BenchRun run =
                    BenchRun.against(
                            broker.port(),
                            ONE_TO_ONE
                                    + " --drain-limit 2s --subscribe-at 127.0.0.1:"
                                    + proxy.port());

            assertThat(run.status()).isOne();
            assertThat(Stream.of("duplicates", "out-of-order", "missing").map(run::count))
                    .containsExactly(1L, 2L, 3L);
        }
    }

    @Test
    void findsThatRoundRobinReordersAKey() {
        BenchRun run =
                BenchRun.against(
                        broker.port(),
                        "keyed --publishers 1 --keys 1 --rate 0 --messages 100 --max-delay 10ms");

        assertThat(run.status()).isOne();
        assertThat(run.out()).contains("FAILED: out of order");
    }

    @Test
    void saysWhenTheLoadCouldNotShowReordering() {
        BenchRun run = BenchRun.against(broker.port(), "keyed --rate 100 --messages 72");

        assertThat(run.out()).contains("this load could not show reordering");
    }

    @Test
    void chargesAStallToEveryMessageThatWasDueDuringIt() {
        FaultyProxy.Fault lateFirstAck =
                (link, _, packet) -> {
                    if (packet.fixedHeader().messageType() != MqttMessageType.PUBACK
                            || Packets.packetId(packet) != 1) {
                        return packet;
                    }
                    CompletableFuture.delayedExecutor(1200, TimeUnit.MILLISECONDS)
                            .execute(() -> link.send(packet));
                    return null;
                };
        try (FaultyProxy proxy = new FaultyProxy(broker.port(), lateFirstAck)) {
            BenchRun run =
                    BenchRun.against(
                            broker.port(),
                            ONE_TO_ONE
                                    + " --rate 1000 --inflight 1 --publish-to 127.0.0.1:"
                                    + proxy.port());

            assertThat(run.result("latency-ms/p50").doubleValue()).isGreaterThan(1100);
            assertThat(run.result("warnings").toString()).contains("rate was not reached");
            assertThat(run.err()).contains("measuring", "delivered");
        }
    }

    @Test
    void writesChartsEscapesTextAndOmitsCredentials() {
        Path html = directory.resolve("report.html");
        BenchRun run =
                BenchRun.against(
                        broker.port(),
                        "share --rate 200 --warmup 300ms --duration 0.3s --topic-prefix <b> -u me"
                                + " -P secret --json --html "
                                + html);

        assertThat(run.out()).as(run.err()).contains("<b>").doesNotContain("secret");
        assertThat(html)
                .content()
                .containsPattern("<polyline [^>]*points=\"\\d+,\\d+ ")
                .contains("Delivery latency, ms", "&lt;b&gt;")
                .doesNotContain("<b>", "secret");
    }

    @ParameterizedTest
    @CsvSource({
        "share --qos 3, --qos must be from 0 to 2",
        "share --size 4, --size must be from 20",
        "share --size 2MiB, Maximum Packet Size",
        "share --duration soon, --duration must be a time",
        "share --rate NaN, --rate must be",
        "fanin --publishers 0, --publishers must be",
        "share --topic-prefix a/#, --topic-prefix must not",
        "share --publishers 999999 --topics 999999, too many",
        "conn --html /, --html",
        "conn --pid 0, no process",
        "stream --keys 8, declare it as a durable group",
        "stream --arrivals sequential, needs --messages",
        "stream --arrivals late, --arrivals must be",
        "keyed --qos 0, needs --qos 1"
    })
    void refusesBadOptions(String arguments, String message) {
        BenchRun run = BenchRun.against(broker.port(), arguments);

        assertThat(run.status()).isEqualTo(2);
        assertThat(run.err()).contains(message).doesNotContain("Exception");
    }

    @Test
    void namesTheCauseWhenTheBrokerIsSilent() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            assertThat(BenchRun.against(silent.getLocalPort(), "share --timeout 100ms").err())
                    .contains("no CONNACK within 100 ms");
        }
    }
}
