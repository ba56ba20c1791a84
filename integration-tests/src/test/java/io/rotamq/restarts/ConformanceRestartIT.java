package io.rotamq.restarts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.rotamq.core.port.DropReason;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.Type;
import io.rotamq.testkit.WillMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Statements of the MQTT standards that need a store. */
class ConformanceRestartIT extends Restarted {

    @Test
    @Tag("mqtt5")
    @Tag("MQTT-4.3.2-4")
    @Tag("MQTT-4.3.3-8")
    @Tag("X5-4.1-b")
    void acknowledgedMessagesAndOpenExchangesSurviveAKill() {
        start(Ending.KILLED);
        assertSessionsSurviveRestart(lasting("publisher"), lasting("subscriber"));
    }

    @Test
    @Tag("mqtt311")
    @Tag("MQTT-4.1.0-1")
    void mqtt311SessionsSurviveARestart() {
        start();
        assertSessionsSurviveRestart(
                ConnectPacket.v4("publisher").resume(), ConnectPacket.v4("subscriber").resume());
    }

    private void assertSessionsSurviveRestart(ConnectPacket sender, ConnectPacket receiver) {
        subscriber(receiver, topic, 2).leave();
        PublishPacket exactlyOnce = PublishPacket.of(topic, "two").qos(2, 2);
        RawClient publisher = client(sender);
        publisher.send(PublishPacket.of(topic, "one").qos(1, 1), exactlyOnce);
        publisher.expect(Type.PUBACK, 1);
        publisher.expect(Type.PUBREC, 2);

        restart();

        RawClient subscriber = back(receiver);
        assertThat(texts(subscriber.receive(2))).containsExactly("one", "two");
        RawClient resumed = back(sender);
        resumed.send(exactlyOnce.dup()).expect(Type.PUBREC, 2);
        resumed.send(AckPacket.pubrel(2)).expect(Type.PUBCOMP, 2);
        resumed.publish(topic, "three", 2);
        assertThat(subscriber.receive().text()).as("no duplicate precedes it").isEqualTo("three");
    }

    @Test
    @Tag("mqtt5")
    @Tag("X5-4.1-d")
    void aRetainedMessageOutlivesItsPublishersSessionAndARestart() {
        start();
        publish(PublishPacket.of(topic, "state").qos(1, 1).retain());
        restart();
        Received retained = subscriber(ConnectPacket.v5("late"), topic, 1).receive();
        assertThat(retained.text()).isEqualTo("state");
        assertThat(retained.retain()).isTrue();
    }

    @Test
    @Tag("mqtt5")
    @Tag("X5-3.1.3.2.2-d")
    void aDelayedWillIsPublishedOnceAfterARestart() {
        start();
        subscriber(lasting("watcher"), topic, 1).leave();
        // The stop closes this connection, so the delay is pending when the broker goes down.
        client(lasting("device").will(WillMessage.of(topic, "offline").qos(1).delay(2)));
        restart();
        RawClient watcher = back(lasting("watcher"));
        assertThat(watcher.read(Duration.ofSeconds(30)).text()).isEqualTo("offline");
        nothingMoreAt(watcher);
    }

    @Test
    @Tag("mqtt311")
    @Tag("MQTT-4.8.0-2")
    void aStorageErrorClosesOnlyThePublishersConnection() throws IOException {
        assumeThat(Files.getFileStore(data).getUsableSpace())
                .as("free space, below the largest reserve")
                .isLessThan(1L << 40);
        start();
        subscriber(lasting("subscriber"), topic, 1).leave();
        down();
        try (TestBroker full = TestBroker.durable(data, "storage.reserve=1024GiB");
                RawClient other = full.v4();
                RawClient publisher = full.v4()) {
            publisher.send(PublishPacket.of(topic, "refused").qos(1, 1)).expectClosed();
            full.awaitDropped(DropReason.STORAGE, 1);
            other.ping();
        }
    }
}
