package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.WillMessage;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real Mosquitto bridges to the broker with its default settings. */
@Timeout(120)
class MosquittoBridgeIT {
    private static final String STATE = "$SYS/broker/connection/edge/state";

    @AutoClose private final TestBroker broker = TestBroker.start();
    @TempDir Path directory;
    private @Nullable Process mosquitto;

    @AfterEach
    void killMosquitto() throws InterruptedException {
        if (mosquitto != null) {
            mosquitto.destroyForcibly().waitFor();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mqttv31", "mqttv311", "mqttv50"})
    void carriesMessagesBothWaysWithoutLoops(String version) throws Exception {
        RawClient central = broker.v5();
        central.subscribe(STATE, 1);
        central.subscribe("site/up", 1);
        broker.v5().publish(PublishPacket.of("site/ready", "ready").qos(1, 1).retain());
        int port = startMosquitto(version, "both");
        assertThat(central.receive().text()).isEqualTo("1");
        try (RawClient edge = connect(port)) {
            edge.connect(ConnectPacket.v5("local"));
            edge.subscribe(
                    "site/#", SubscribePacket.NO_LOCAL | SubscribePacket.RETAIN_AS_PUBLISHED | 1);
            assertThat(edge.receive().text()).isEqualTo("ready");

            edge.publish("site/up", "up", 1);
            assertThat(central.receive().text()).isEqualTo("up");
            central.publish(PublishPacket.of("site/down", "down").qos(1, 9).retain());

            Received next = edge.receive();
            assertThat(next.text()).as("no echo of the edge's own message").isEqualTo("down");
            assertThat(next.retain()).isTrue();
        }
        killMosquitto();
        assertThat(central.receive().text()).isEqualTo("0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mqttv31", "mqttv311", "mqttv50"})
    void anOutboundOnlyBridgeForwardsInOrder(String version) throws Exception {
        RawClient central = broker.v5();
        central.subscribe(STATE, 1);
        central.subscribe("site/#", 1);
        int port = startMosquitto(version, "out");
        assertThat(central.receive().text()).isEqualTo("1");
        try (RawClient edge = connect(port)) {
            edge.connect(ConnectPacket.v5("local"));

            edge.publish("site/a", "first", 1);
            edge.publish("site/b", "second", 1);

            assertThat(central.receive(2)).map(Received::text).containsExactly("first", "second");
        }
    }

    @Test
    void aClientCannotPublishTheStateOfAnother() {
        assertThat(broker.v5().publish(STATE, "0", 1).code()).isEqualTo(0x87);
    }

    @Test
    void anAclThatOmitsTheStateTopicStillLetsABridgeConnect() throws Exception {
        try (SecuredBroker secured = new SecuredBroker(directory, "{topic: 'site/#'}")) {
            RawClient bridge =
                    secured.client(
                            "north", ConnectPacket.v5("edge").will(WillMessage.of(STATE, "0")));

            assertThat(bridge.publish(STATE, "1", 1).code()).isEqualTo(0x87);
        }
    }

    private static RawClient connect(int port) {
        return await().atMost(RawClient.PATIENCE)
                .ignoreExceptions()
                .until(() -> RawClient.connect(port), Objects::nonNull);
    }

    private int startMosquitto(String version, String direction) throws IOException {
        int port = FreePort.take();
        String configuration =
                """
                listener %d 127.0.0.1
                allow_anonymous true
                connection central
                address 127.0.0.1:%d
                remote_clientid edge
                bridge_protocol_version %s
                topic site/# %s 1
                """
                        .formatted(port, broker.port(), version, direction);
        Path file = Files.writeString(directory.resolve("mosquitto.conf"), configuration);
        Path debian = Path.of("/usr/sbin/mosquitto"); // not on the PATH of ordinary users
        mosquitto =
                new ProcessBuilder(
                                Files.exists(debian) ? debian.toString() : "mosquitto",
                                "-c",
                                file.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("mosquitto.log").toFile())
                        .start();
        return port;
    }
}
