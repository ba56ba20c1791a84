package io.rotamq.bridges;

import static io.rotamq.bridges.Site.bridge;
import static io.rotamq.testkit.ApiBroker.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.cluster.TcpRelay;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** This broker, a Mosquitto, and a line between them that can be cut. */
@Timeout(120)
abstract class RetainedFixture {
    @TempDir Path directory;
    RemoteMosquitto remote;
    TcpRelay line;
    Site site;

    @BeforeEach
    void start() throws Exception {
        remote = new RemoteMosquitto(directory);
        line = TcpRelay.to(remote.port);
        site = new Site(directory, "");
    }

    @AfterEach
    void stop() {
        site.close();
        line.close();
        remote.close();
    }

    void connect(String direction, String... options) throws Exception {
        String topics = "{pattern: 's/#', direction: " + direction + "}";
        site.reload(bridge(line.port(), topics, options));
        site.connected();
    }

    void cut() {
        line.refuse(true);
        site.await("/state", "connecting");
    }

    /** Returns once the broker has handled it. */
    static void retain(RawClient client, String topic, String state, int qos) {
        PublishPacket packet = PublishPacket.of(topic, state).retain();
        client.publish(qos == 0 ? packet : packet.qos(qos, 1));
        client.publish("unbridged", "", 1);
    }

    static Map<String, String> retained(Supplier<RawClient> broker) {
        Map<String, String> state = new TreeMap<>();
        try (RawClient client = broker.get()) {
            client.subscribe("s/#", 0);
            client.subscribe("end", 0);
            client.publish("end", "", 0);
            for (Received each = client.receive();
                    !each.topic().equals("end");
                    each = client.receive()) {
                if (each.retain()) {
                    state.put(each.topic(), each.text());
                }
            }
        }
        return state;
    }

    static Supplier<RawClient> clientsOf(int port) {
        return () -> {
            RawClient client = RawClient.connect(port);
            client.connect(ConnectPacket.v5(Fresh.id()));
            return client;
        };
    }

    void awaitHere(Map<String, String> state) {
        eventually(() -> assertThat(retained(site::client)).isEqualTo(state));
    }

    void awaitOnBothSides(Map<String, String> state) {
        eventually(() -> {
            assertThat(retained(site::client)).as("here").isEqualTo(state);
            assertThat(retained(remote::client)).as("there").isEqualTo(state);
        });
    }
}
