package io.rotamq.compatibility;

import static io.rotamq.compatibility.SampleBroker.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * Writes and reads back what streams keep beside their records: the gate's ids, checkpoints and
 * parked messages, the delays of jobs, and delayed messages.
 */
final class SampleRows {
    /** One delayed message is due after this time, which the recording does not wait for. */
    private static final Duration SHORT_DELAY = Duration.ofMinutes(3);

    private static final String DECLARATIONS =
            """
            groups create once once/# --key=topic-level:2 --deduplicate=user-property:id --deduplicate-window=7d
            groups create meters meters/# --key=topic-level:2 --sequence=user-property:id --sequence-first=1 --gap-timeout=1s --on-gap=stop
            groups create retried retried/# --key=topic-level:2
            groups create later later/#
            """;

    private final SampleBroker broker;
    private final RawClient publisher;

    SampleRows(SampleBroker broker) throws IOException {
        this.broker = broker;
        this.publisher = broker.client("rows-publisher");
    }

    void fill() throws IOException {
        DECLARATIONS.lines().forEach(broker::json);
        publish("once/a", "first");
        List.of("1", "2").forEach(number -> publish("meters/current", number));
        List.of("1", "3", "4").forEach(number -> publish("meters/stopped", number));
        await().until(() -> gaps().at("/0/stopped").asBoolean(false));

        RawClient worker = broker.worker("retried");
        List.of("delayed", "behind").forEach(job -> publish("retried/a", job));
        worker.send(
                AckPacket.puback(worker.delivery().packetId())
                        .code(0x80)
                        .user("rotamq-settle", "retry 24h"));
        worker.ping().leave();

        publish("$delayed/3456000/later/pending", "pending");
        publish("$delayed/" + SHORT_DELAY.toSeconds() + "/later/due", "due");
        publish("$delayed/" + SHORT_DELAY.toSeconds() + "/later/cancelled", "cancelled");
        broker.json("delayed cancel --yes --topic=later/cancelled");
    }

    /** What holds however long after the short delay the sample is opened. Consumes the state. */
    void assertWhole() throws IOException {
        await().untilAsserted(
                        () -> assertThat(gaps().findValuesAsString("key")).containsOnly("stopped"));
        assertThat(gaps().at("/0/next").asInt()).isEqualTo(2);
        assertThat(gaps().at("/0/parked").asInt()).isEqualTo(2);
        assertThat(gaps().at("/0/stopped").asBoolean()).isTrue();
        List.of("2", "3").forEach(number -> publish("meters/current", number));
        broker.json("streams gaps meters --skip=stopped");
        List<Received> readings = broker.worker("meters").receive(6);
        assertThat(texts(readings, "meters/current")).containsExactly("1", "2", "3");
        assertThat(texts(readings, "meters/stopped")).containsExactly("1", "3", "4");

        await().until(() -> delayedTopics().stream().allMatch("later/pending"::equals));
        assertThat(broker.json("streams read later").findValuesAsString("topic"))
                .contains("later/due")
                .doesNotContain("later/cancelled");
        assertThat(broker.worker("later").receive().text()).isEqualTo("due");
    }

    /** What holds in the first day after the recording. */
    void assertUnexpired() throws IOException {
        List.of("first", "second").forEach(id -> publish("once/a", id));
        assertThat(broker.worker("once").receive(2))
                .map(Received::text)
                .containsExactly("first", "second");

        RawClient worker = broker.worker("retried");
        publish("retried/b", "other key");
        assertThat(worker.receive().text()).as("ahead of the delayed key").isEqualTo("other key");
        assertThat(broker.json("streams show retried").path("messages").asInt()).isEqualTo(3);

        assertThat(delayedTopics()).containsExactly("later/pending");
    }

    private JsonNode gaps() {
        return broker.json("streams gaps meters").path("items");
    }

    private List<String> delayedTopics() {
        return broker.json("delayed list").findValuesAsString("topic");
    }

    private void publish(String topic, String id) {
        assertThat(publisher.publish(PublishPacket.of(topic, id).qos(1, 1).user("id", id)).code())
                .as(topic)
                .isLessThan(0x80);
    }

    private static List<String> texts(List<Received> deliveries, String topic) {
        return deliveries.stream()
                .filter(each -> each.topic().equals(topic))
                .map(Received::text)
                .toList();
    }
}
