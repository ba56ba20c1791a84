package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Outgoing;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.Type;
import io.rotamq.testkit.WebSocketClient;
import io.rotamq.testkit.WillMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that are old, ignore limits, or send what other clients cannot take. */
@Timeout(120)
class ClientQuirksTest {
    @AutoClose
    private static final TestBroker broker =
            TestBroker.withWebSocket("mqtt.receive-maximum=1", "mqtt.control-characters=allow");

    @AutoClose private static final TestBroker strict = TestBroker.administered();

    @AutoClose private final CapturedLog log = new CapturedLog();

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aBurstBeyondTheReceiveMaximumIsDeliveredOnceWhenSlowed(int qos, @TempDir Path data) {
        try (TestBroker slow = TestBroker.durable(data, "mqtt.receive-maximum-overrun=slow")) {
            RawClient member = slow.client(ConnectPacket.v5("member").lasting(60));
            member.subscribe("$share/g/t", 1);
            List<String> sent = IntStream.rangeClosed(1, 500).mapToObj(Integer::toString).toList();
            RawClient publisher = slow.v5();

            publisher.send(
                    sent.stream()
                            .map(n -> PublishPacket.of("t", n).qos(qos, Integer.parseInt(n)))
                            .toArray(Outgoing[]::new));

            assertThat(member.receive(500)).extracting(Received::text).isEqualTo(sent);
            for (int id = 1; id <= 500; id++) {
                assertThat(publisher.expect(qos == 1 ? Type.PUBACK : Type.PUBREC, id).code())
                        .isZero();
            }
            member.expectNothingFrom(publisher);
        }
    }

    @Test
    void theLogOfAnOverrunNamesTheSetting() {
        broker.client(ConnectPacket.v5("burst"))
                .send(PublishPacket.of("t", "").qos(2, 1), PublishPacket.of("t", "").qos(2, 2));

        log.awaitLine(
                "reason=receive_maximum_exceeded client=\"burst\"",
                "mqtt.receive-maximum-overrun: slow");
    }

    @Test
    void anAllowedControlCharacterPassesAndItsPublisherIsLogged() {
        RawClient subscriber = broker.v5();
        subscriber.subscribe("lf/#", 1);

        broker.client(ConnectPacket.v5("sloppy")).publish("lf/a\n", "x", 1);

        assertThat(subscriber.receive().topic()).isEqualTo("lf/a\n");
        log.awaitLine("control_characters client=\"sloppy\"", "lf/a\\u000a");
    }

    @Test
    void aWillWithAnAllowedControlCharacterIsLoggedToo() {
        broker.client(ConnectPacket.v5("dying").will(WillMessage.of("will\t", ""))).reset();

        log.awaitLine("control_characters client=\"dying\"");
    }

    @Test
    void controlCharactersInMessagesAreRefused() {
        RawClient subscriber = strict.v5();
        subscriber.subscribe("t/#", 1);
        RawClient client = strict.v5();

        assertThat(client.publish("t/a\n", "x", 1).code()).isEqualTo(0x90);
        assertThat(client.publish(PublishPacket.of("t/a", "x").qos(1, 7).user("k", "v\t")).code())
                .isEqualTo(0x83);
        assertThat(client.publish("$delayed/0/t/a\t", "x", 1).code()).isEqualTo(0x90);
        strict.v4().send(PublishPacket.of("t/\uFFFF", "x").qos(1, 1)).expectClosed();
        try (Admin admin = strict.admin()) {
            assertThat(admin.publish("{\"topic\": \"t/a\\nb\", \"payload\": \"x\"}").text())
                    .contains("control character");
        }
        client.publish(
                PublishPacket.of("t/ü", "line\n")
                        .qos(1, 8)
                        .with(Property.CORRELATION_DATA, new byte[] {1, -1})
                        .user("k", "v"));

        assertThat(subscriber.receive().topic()).isEqualTo("t/ü");
        subscriber.expectNothingFrom(client);
    }

    @Test
    void controlCharactersInNamesAreRefused() {
        assertThat(strict.open().tryConnect(ConnectPacket.v5("a\r")).code()).isEqualTo(0x85);
        assertThat(strict.open().tryConnect(ConnectPacket.v5("a").credentials("u\n", "p")).code())
                .isEqualTo(0x86);
        assertThat(
                        strict.open()
                                .tryConnect(ConnectPacket.v5("a").will(WillMessage.of("w\n", "")))
                                .code())
                .isEqualTo(0x90);
        assertThat(
                        strict.v5()
                                .trySubscribe(
                                        SubscribePacket.id(1)
                                                .filter("a\n", 0)
                                                .filter("$share/g\t/a", 0))
                                .codes())
                .containsExactly(0x8F, 0x8F);
    }

    @Test
    void aClientThatCannotTakeAConnackIsClosedAndTakesOverNothing() {
        RawClient first = broker.client(ConnectPacket.v5("tiny"));

        broker.open()
                .send(ConnectPacket.v5("tiny").with(Property.MAXIMUM_PACKET_SIZE, 2))
                .expectClosed();

        first.ping();
        log.awaitLine("connect_refused reason=packet_too_large client=\"tiny\"");
    }

    @Test
    void aClientThatCannotTakeItsAssignedIdentifierIsClosedWithoutAPacket() {
        RawClient client =
                broker.open().send(ConnectPacket.v5("").with(Property.MAXIMUM_PACKET_SIZE, 20));

        assertThat(client.readUntilClosed(RawClient.PATIENCE)).isEmpty();
    }

    @Test
    void mqtt31MayUseItsOwnSubprotocolAndSetTheUnusedFlag() throws IOException {
        byte[] connect = ConnectPacket.v3("old").encode();
        connect[11] |= 1;
        try (WebSocketClient client =
                WebSocketClient.connect(broker.webSocketPort(), "/mqtt", "mqttv3.1")) {
            assertThat(client.response()).containsIgnoringCase("sec-websocket-protocol: mqttv3.1");
            assertThat(client.send(WebSocketClient.BINARY, connect).readPacket(3).code()).isZero();
        }
    }
}
