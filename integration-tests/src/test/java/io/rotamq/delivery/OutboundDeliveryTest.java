package io.rotamq.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.DropReason;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.Type;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Arrays;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Bursts, exact packet sizes, and acknowledgements that do not match their delivery. */
class OutboundDeliveryTest {
    @AutoClose private static final TestBroker broker = TestBroker.start();

    private final String topic = Fresh.topic();

    @Test
    void aShortQos0BurstIsAbsorbed() throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(16 * 1024);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), broker.port()));
        try (RawClient subscriber = RawClient.on(socket)) {
            subscriber.connect(ConnectPacket.v4(Fresh.id()));
            subscriber.subscribe(topic, 0);
            PublishPacket[] burst = new PublishPacket[1_001];
            Arrays.fill(burst, PublishPacket.of(topic, "").payload(new byte[1_000]));
            burst[0] = PublishPacket.of(topic, "").payload(new byte[600_000]);

            broker.v4().send(burst).ping();

            assertThat(broker.dropped(DropReason.SLOW_READER)).isZero();
            assertThat(subscriber.receive(1_001).getFirst().payload()).hasSize(600_000);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "$share/g/"})
    void aDowngradedMessageIsSizedWithoutAPacketIdentifier(String prefix) {
        String payload = "x".repeat(200);
        int size = PublishPacket.of(topic, payload).encode(5).length;
        RawClient subscriber =
                broker.client(
                        ConnectPacket.v5(Fresh.id()).with(Property.MAXIMUM_PACKET_SIZE, size));
        subscriber.subscribe(prefix + topic, 0);
        RawClient publisher = broker.v5();

        publisher.publish(topic, payload + "x", 1);
        publisher.publish(topic, payload, 1);

        assertThat(subscriber.delivery().raw()).hasSize(size);
    }

    @ParameterizedTest
    @CsvSource({
        "5, 1, PUBREC",
        "4, 1, PUBREC",
        "4, 2, PUBCOMP",
        "5, 1, PUBCOMP",
        "5, 2, PUBACK",
        "5, 2, PUBCOMP",
        "4, 1, PUBCOMP",
        "4, 2, PUBACK"
    })
    void theWrongKindOfAcknowledgementIsAProtocolError(int level, int qos, Type answer) {
        RawClient subscriber = broker.client(level);
        subscriber.subscribe(topic, qos);
        broker.v5().publish(topic, "x", qos);
        int id = subscriber.delivery().packetId();

        subscriber.send(
                switch (answer) {
                    case PUBACK -> AckPacket.puback(id);
                    case PUBREC -> AckPacket.pubrec(id);
                    default -> AckPacket.pubcomp(id);
                });

        subscriber.expectViolation(0x82);
    }

    @Test
    void aNegativePubrecForAQos1DeliveryIsAProtocolError() {
        RawClient subscriber = broker.v5();
        subscriber.subscribe(topic, 1);
        broker.v5().publish(topic, "x", 1);

        subscriber.send(AckPacket.pubrec(subscriber.delivery().packetId()).code(0x80));

        subscriber.expectViolation(0x82);
    }

    @Test
    void aPubackAfterThePubrelIsAProtocolError() {
        RawClient subscriber = broker.v5();
        subscriber.subscribe(topic, 2);
        broker.v5().publish(topic, "x", 2);
        int id = subscriber.delivery().packetId();
        subscriber.send(AckPacket.pubrec(id));
        subscriber.expect(Type.PUBREL, id);

        subscriber.send(AckPacket.puback(id));

        subscriber.expectViolation(0x82);
    }

    @Test
    void aNegativePubrecForAnUnknownIdentifierGetsNoPubrel() {
        RawClient client = broker.v5();

        client.send(AckPacket.pubrec(7).code(0x80), AckPacket.pubrec(8));

        assertThat(client.expect(Type.PUBREL, 8).code()).isEqualTo(0x92);
    }
}
