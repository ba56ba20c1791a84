package io.rotamq.compatibility;

import static io.rotamq.compatibility.SampleBroker.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * Writes and reads back a paused bridge with a paged queue, a dead letter and a generated remote
 * client identifier. Its remote broker starts empty each time.
 */
final class SampleBridge implements AutoCloseable {
    /** The file with the identifier that the remote broker saw during the recording. */
    static final String CLIENT_ID = "bridge.client-id";

    private static final List<String> QUEUED =
            IntStream.rangeClosed(1, 60).mapToObj(String::valueOf).toList();

    private final Path directory;
    private final CliProcess process;

    SampleBridge(Path directory) throws IOException {
        this.directory = directory;
        this.process =
                CliProcess.broker(
                        directory,
                        List.of(),
                        "--set=storage.enabled=false",
                        "--set=limits.max-packet-size=1KiB");
    }

    /** The bridge's part of a configuration file. */
    String configuration() throws IOException {
        return """
        storage.queues.resident-messages: 8
        bridges:
          - name: cloud
            addresses: ["mqtt://127.0.0.1:%d"]
            topics:
              - {pattern: "up/#", direction: out, remote-prefix: site/}
              - {pattern: "down/#", direction: in}
        """
                .formatted(process.port("mqtt"));
    }

    void fill(SampleBroker broker) throws IOException {
        await().ignoreExceptions().untilAsserted(() -> assertState(broker, "connected"));
        Files.writeString(directory.resolve(CLIENT_ID), remoteClientIds().getFirst());
        RawClient publisher = broker.client("bridge-publisher");
        publisher.publish("up/oversized", "x".repeat(2_000), 1);
        await().untilAsserted(() -> assertDeadLetter(broker));
        broker.json("bridges pause cloud");
        await().untilAsserted(() -> assertState(broker, "paused"));
        QUEUED.forEach(text -> publisher.publish(PublishPacket.of("up/a", text).qos(1, 1)));
    }

    /** Consumes the queue. */
    void assertWhole(SampleBroker broker) throws IOException {
        await().untilAsserted(() -> assertState(broker, "paused"));
        SampleBroker remote = SampleBroker.open(process);
        RawClient receiver = remote.subscriber("receiver", "site/up/#");

        broker.json("bridges resume cloud");

        assertThat(receiver.receive(QUEUED.size())).map(Received::text).isEqualTo(QUEUED);
        assertThat(remoteClientIds()).contains(Files.readString(directory.resolve(CLIENT_ID)));
        RawClient local = broker.subscriber("bridge-receiver", "down/#");
        await().until(() -> remote.json("clients subscriptions").toString().contains("down/#"));
        receiver.publish("down/a", "inbound", 1);
        assertThat(local.receive().text()).isEqualTo("inbound");
    }

    /** Holds until the dead letter's retention ends. */
    static void assertDeadLetter(SampleBroker broker) {
        assertThat(broker.json("bridges dead-letters cloud").toString()).contains("up/oversized");
    }

    private static void assertState(SampleBroker broker, String state) {
        JsonNode bridge = broker.json("bridges show cloud");
        assertThat(bridge.path("state").asString()).as(bridge.toString()).isEqualTo(state);
    }

    private List<String> remoteClientIds() throws IOException {
        return SampleBroker.open(process).json("clients list").findValuesAsString("client-id");
    }

    @Override
    public void close() {
        process.close();
    }
}
