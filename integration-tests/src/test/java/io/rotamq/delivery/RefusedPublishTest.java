package io.rotamq.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.DropReason;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.Type;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An MQTT 3 publisher is not acknowledged for a message that the broker refuses. */
class RefusedPublishTest {
    @TempDir static Path data;
    @AutoClose private static TestBroker broker;

    @BeforeAll
    static void start() {
        broker = TestBroker.durable(data);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$delayed/1h/jobs/a",
                "$delayed/1/$SYS/a",
                "$share/pool/jobs/a",
                "$SYS/a",
                "jobs/a\tb"
            })
    void theConnectionIsClosedWithoutAnAcknowledgement(String topic) {
        for (int qos = 1; qos <= 2; qos++) {
            RawClient publisher = broker.v4().send(PublishPacket.of(topic, "job").qos(qos, 1));

            assertThat(publisher.readUntilClosed(RawClient.PATIENCE)).isEmpty();
        }
    }

    @Test
    void earlierPublishesAreAcknowledgedFirstAndLaterOnesDoNotOvertake() {
        RawClient subscriber = broker.client(ConnectPacket.v5("stored").lasting(60));
        subscriber.subscribe("order/#", 1);

        RawClient publisher =
                broker.v4()
                        .send(
                                PublishPacket.of("order/a", "before").qos(1, 1),
                                PublishPacket.of("$delayed/1h/order/a", "refused").qos(1, 2),
                                PublishPacket.of("order/a", "after").qos(1, 3));

        publisher.expect(Type.PUBACK, 1);
        assertThat(publisher.readUntilClosed(RawClient.PATIENCE)).isEmpty();
        assertThat(subscriber.receive().text()).isEqualTo("before");
        subscriber.expectNothingFrom(broker.v5());
    }

    @Test
    void aRefusalAtQos0IsCountedAndTheConnectionStays() {
        broker.v4().send(PublishPacket.of("$delayed/x/a", "")).ping();

        assertThat(broker.dropped(DropReason.NOT_DELAYED)).isPositive();
    }
}
