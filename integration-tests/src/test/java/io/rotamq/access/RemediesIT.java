package io.rotamq.access;

import static io.rotamq.testkit.ApiBroker.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Outgoing;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.Type;
import io.rotamq.testkit.WillMessage;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** A client that is refused or disconnected is in {@code clients refusals}, with its remedy. */
class RemediesIT {
    private static final String LIMITS =
            """
            mqtt:
              max-qos: 1
              control-characters: allow
              retain-available: false
              wildcard-subscription-available: false
              subscription-identifiers-available: false
              client-id-pattern: '[^!]*'
            limits:
              max-packet-size: 2048
              max-connect-size: 1024
              max-client-id-length: 64
              max-subscriptions-per-session: 1
            sharing: {ack-timeout: 100ms, max-members: 1}
            websocket.enabled: true
            security.acl: [{topic: secret, permission: deny}, {topic: +}]
            """;

    @AutoClose private static ConfiguredBroker broker;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = new ConfiguredBroker(directory, LIMITS);
    }

    private static List<JsonNode> refusals(ConfiguredBroker of, String client, String reason) {
        return of.json("clients refusals --limit 1000")
                .path("items")
                .valueStream()
                .filter(each -> each.path("client-id").asString().equals(client))
                .filter(each -> each.path("reason").asString().equals(reason))
                .toList();
    }

    private static void awaitRemedy(String client, String reason, String remedy) {
        eventually(() ->
                assertThat(refusals(broker, client, reason))
                        .anyMatch(each -> each.path("remedy").asString("").contains(remedy)));
    }

    static Stream<Arguments> requests() {
        PublishPacket publish = PublishPacket.of("t", "x");
        return Stream.of(
                arguments(publish.payload(new byte[3000]), "packet_too_large", "max-packet-size"),
                arguments(
                        PublishPacket.of("t", "x").alias(999),
                        "topic_alias_invalid",
                        "mqtt.topic-alias-maximum"),
                arguments(PublishPacket.of("t", "x").qos(2, 1), "qos_not_supported", "max-qos"),
                arguments(
                        PublishPacket.of("t", "x").retain(),
                        "retain_not_supported",
                        "mqtt.retain-available"),
                arguments(
                        SubscribePacket.id(1).filter("a/#", 0),
                        "wildcard_subscriptions_not_supported",
                        "mqtt.wildcard-subscription-available"),
                arguments(
                        SubscribePacket.id(1).filter("a", 0).filter("b", 0),
                        "quota_exceeded",
                        "limits.max-subscriptions-per-session"),
                arguments(PublishPacket.of("a/b", "x"), "not_authorized", "rotamq acl add"),
                arguments(PublishPacket.of("secret", "x"), "not_authorized", "rotamq acl list"),
                arguments(ConnectPacket.v5("again"), "protocol_error", "the client's"));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void namesTheSettingThatARequestExceeds(Outgoing request, String reason, String remedy) {
        broker.client(ConnectPacket.v5(remedy)).send(request);

        awaitRemedy(remedy, reason, remedy);
    }

    @Test
    void countsAClientThatResendsWithTheAliasOfAnEarlierConnection() {
        for (int i = 0; i < 3; i++) {
            broker.client(ConnectPacket.v5("paho").lasting(600))
                    .send(PublishPacket.of("", "x").alias(1).qos(1, 1).dup())
                    .expectDisconnect(0x82);
        }

        assertThat(refusals(broker, "paho", "protocol_error"))
                .extracting(each -> each.path("count").asInt())
                .containsExactly(3);
        for (String command :
                List.of("refusals --operation connection --search paho", "show paho")) {
            assertThat(broker.run("clients " + command).out())
                    .contains("topic alias was never set", "mqtt.topic-alias-maximum: 0");
        }
    }

    @Test
    void namesTheLimitsOfAConnect() {
        broker.login(ConnectPacket.v5("x".repeat(65)));
        broker.login(ConnectPacket.v5("a!"));
        broker.open().send(ConnectPacket.v5("x".repeat(1100)));
        broker.open().send(ConnectPacket.v5("tiny").with(Property.MAXIMUM_PACKET_SIZE, 8));

        awaitRemedy("x".repeat(65), "client_identifier_not_valid", "limits.max-client-id-length");
        awaitRemedy("a!", "client_identifier_not_valid", "mqtt.client-id-pattern");
        awaitRemedy("", "packet_too_large", "limits.max-connect-size");
        awaitRemedy("tiny", "packet_too_large", "the client's Maximum Packet Size");
    }

    @Test
    void aDeniedWillAndABanEachHaveTheirOwn() {
        broker.login(ConnectPacket.v5("testator").will(WillMessage.of("secret", "gone")));
        broker.client(ConnectPacket.v5("outlaw"));

        assertThat(broker.run("clients ban client-id outlaw").out())
                .contains("Clients disconnected: 1.");
        assertThat(broker.run("clients ban user nobody").out())
                .contains("Clients disconnected: 0.");
        broker.login(ConnectPacket.v5("outlaw"));

        awaitRemedy("testator", "not_authorized", "its will's topic");
        awaitRemedy("outlaw", "not_authorized", "rotamq clients unban");
        awaitRemedy("outlaw", "banned", "rotamq clients unban");
    }

    @Test
    void aClientThatIsDisconnectedAgainAndAgainNeedsAttention() {
        for (int i = 0; i < 5; i++) {
            broker.client(ConnectPacket.v5("camera"))
                    .send(PublishPacket.of("t", "x").payload(new byte[3000]))
                    .expectDisconnect(0x95);
        }

        assertThat(broker.run("status").out())
                .contains(
                        "client camera: It was disconnected 5 times for packet_too_large",
                        "Raise limits.max-packet-size");
    }

    @Test
    void aWrongAndAMissingPasswordEachHaveTheirOwn(@TempDir Path directory) throws Exception {
        try (ConfiguredBroker closed = new ConfiguredBroker(directory, "storage.enabled: false")) {
            closed.run("users add pump --generate");

            closed.login(ConnectPacket.v5("wrong").credentials("pump", "guess"));
            closed.login(ConnectPacket.v5("nameless"));

            assertThat(refusals(closed, "wrong", "bad_user_name_or_password").toString())
                    .contains("rotamq users passwd");
            assertThat(refusals(closed, "nameless", "not_authorized").toString())
                    .contains("rotamq users add");
        }
    }

    @Test
    void namesTheLimitsOfAGroup() {
        broker.client(ConnectPacket.v4("silent")).subscribe("$share/g/job", 1);
        RawClient second = broker.client(ConnectPacket.v5("second"));
        second.trySubscribe(SubscribePacket.id(1).filter("$share/g/job", 1));
        second.publish("job", "x", 1);

        awaitRemedy("second", "quota_exceeded", "max-members");
        awaitRemedy("silent", "quota_exceeded", "ack-timeout");
    }

    @Test
    void takeoversAreSummedAndDisplaceNoOtherRefusal() {
        broker.client(ConnectPacket.v5("rare")).send(PublishPacket.of("t", "x").retain());
        awaitRemedy("rare", "retain_not_supported", "retain");
        for (int i = 0; i < 700; i++) {
            try (RawClient first = RawClient.connect(broker.port("mqtt"));
                    RawClient second = RawClient.connect(broker.port("mqtt"))) {
                first.connect(ConnectPacket.v5("device" + i));
                second.connect(ConnectPacket.v5("device" + i));
            }
        }
        for (int i = 0; i < 4; i++) {
            broker.client(ConnectPacket.v5("twin"));
        }

        assertThat(broker.json("clients refusals --search device --limit 1000").path("items"))
                .hasSizeBetween(1, 512);
        assertThat(refusals(broker, "rare", "retain_not_supported")).hasSize(1);
        assertThat(refusals(broker, "twin", "session_taken_over"))
                .extracting(each -> each.path("count").asInt())
                .containsExactly(3);
        awaitRemedy("twin", "session_taken_over", "Give each its own");
    }

    @Test
    void aClientsTextChoosesNoRemedyAndControlsNoTerminal() {
        broker.client(ConnectPacket.v5("odd\033[2J"))
                .send(SubscribePacket.id(1).filter("the group's filter has changed#\033[2J", 0))
                .expect(Type.SUBACK);

        awaitRemedy("odd\033[2J", "topic_filter_invalid", "Correct the client's subscription");
        assertThat(broker.run("clients refusals --search odd").out())
                .contains("[2J")
                .doesNotContain("\033");
    }

    @Test
    void listsAClientThatIsRejectedBelowMqtt() {
        try (RawClient client = RawClient.connect(broker.port("websocket"))) {
            client.send("GET /wrong HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(UTF_8));

            eventually(
                    () -> assertThat(refusals(broker, "", "websocket_upgrade_refused")).hasSize(1));
        }
    }

    @Test
    void listsAClientBeyondTheConnectionLimit(@TempDir Path directory) throws Exception {
        try (ConfiguredBroker full = new ConfiguredBroker(directory, "limits.max-connections: 1")) {
            full.client(ConnectPacket.v5("only"));
            full.open().expectClosed();

            eventually(() ->
                    assertThat(refusals(full, "", "too_many_connections").toString())
                            .contains("limits.max-connections", "127.0.0.1"));
        }
    }

    @Test
    void aCheckThatOutlastsTheConnectTimeoutIsAnsweredAndListed(@TempDir Path directory)
            throws Exception {
        try (HookService service = new HookService();
                ConfiguredBroker slow =
                        new ConfiguredBroker(
                                directory,
                                "security.http: {login.url: '%s', authorize.url: '%<s', timeout: 1m}"
                                        .formatted(service.url()),
                                "limits.connect-timeout=1s")) {
            service.answer(request ->
                    request.field("password").equals("quick")
                            ? HookService.Response.result("allow")
                            : HookService.HANG);
            RawClient mute = slow.open();
            RawClient v3 = slow.open().level(4).send(ConnectPacket.v4("v3").credentials("u", "p"));
            RawClient will =
                    slow.open()
                            .send(
                                    ConnectPacket.v5("will")
                                            .credentials("u", "quick")
                                            .will(WillMessage.of("status", "gone")));

            Received connack = slow.open().tryConnect(ConnectPacket.v5("v5").credentials("u", "p"));

            assertThat(connack.code()).isEqualTo(0x88);
            assertThat(connack.toString()).contains("limits.connect-timeout");
            assertThat(v3.expect(Type.CONNACK).code()).isEqualTo(3);
            assertThat(will.expect(Type.CONNACK).code()).isEqualTo(0x88);
            mute.expectClosed();
            for (String client : List.of("v5", "v3", "will", "")) {
                String reason = client.isEmpty() ? "connect_timeout" : "server_unavailable";
                assertThat(refusals(slow, client, reason).toString())
                        .contains("Raise limits.connect-timeout");
            }
        }
    }
}
