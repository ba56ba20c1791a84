package io.rotamq.bridges;

import static io.rotamq.bridges.Site.bridge;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.bridges.ScriptedBroker.Frame;
import io.rotamq.bridges.ScriptedBroker.Peer;
import io.rotamq.core.port.DropReason;
import io.rotamq.testkit.Bytes;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Remote brokers that are slow, silent, old or malformed. */
@Timeout(120)
class FaultyRemoteIT {
    private static final String TOPICS = "{pattern: 'up/#'}, {pattern: 'down/#', direction: in}";

    @AutoClose private final ScriptedBroker remote = new ScriptedBroker();
    @TempDir Path directory;

    FaultyRemoteIT() throws IOException {}

    private Site site(String... options) throws Exception {
        return new Site(
                directory, bridge(remote.port(), TOPICS, options), "limits.max-packet-size=64KiB");
    }

    private static void publish(Site site, String... topics) {
        RawClient client = site.client();
        List.of(topics).forEach(topic -> client.publish(topic, "", 1));
    }

    @Test
    void sendsNoMoreThanTheReceiveMaximum() throws Exception {
        try (Site site = site()) {
            Peer peer = remote.next().accept("210002");
            publish(site, "up/1", "up/2", "up/3");
            Frame first = peer.expectPublish("up/1");
            peer.expectPublish("up/2");

            peer.send(PublishPacket.of("down/x", "").qos(1, 7).encode(5));
            assertThat(peer.read().type()).as("the next packet").isEqualTo(ScriptedBroker.PUBACK);

            peer.acknowledge(first, 0);
            peer.expectPublish("up/3");
            site.await("/queue/messages", 2);
            assertThat(site.status().at("/queue/bytes").asLong()).as("in flight").isPositive();
        }
    }

    @Test
    void aMissingAcknowledgementStallsNothing() throws Exception {
        try (Site site = site("ack-timeout: 200ms")) {
            Peer peer = remote.next().accept("210001");
            publish(site, "up/1", "up/2");
            Frame lost = peer.expectPublish("up/1");

            peer = remote.next().accept("");
            Frame again = peer.expectPublish("up/1");

            assertThat(again.first() & 8).as("DUP").isNotZero();
            assertThat(again.packetId()).isEqualTo(lost.packetId());
            peer.expectPublish("up/2");
            site.awaitText("/last-error/text", "has not acknowledged a message");
        }
    }

    @Test
    void aRefusalForNowIsRetriedAndOneForGoodCanBeRedriven() throws Exception {
        try (Site site = site()) {
            Peer peer = remote.next().accept("210001");
            publish(site, "up/full", "up/forbidden", "up/fine");

            peer.acknowledge(peer.expectPublish("up/full"), 0x97);
            site.awaitText("/problem", "refuses messages for now (PUBACK 0x97 (quota exceeded))");
            peer.acknowledge(peer.expectPublish("up/full"), 0);
            peer.acknowledge(peer.expectPublish("up/forbidden"), 0x87);
            peer.acknowledge(peer.expectPublish("up/fine"), 0);

            site.await("/dead-letters", 1);
            assertThat(site.command("dead-letters", "far").out())
                    .contains("up/forbidden", "remote", "not authorized");
            Thread answer = Thread.ofVirtual().start(() -> acknowledge(peer, "up/forbidden"));
            assertThat(site.command("dead-letters", "far", "--redrive", "all").out())
                    .contains("redriven: 1; 0 left");
            answer.join();
            site.await("/counts/sent", 3);
        }
    }

    @Test
    void messagesThatOvertookARefusedOneFollowItAgain() throws Exception {
        try (Site site = site()) {
            Peer peer = remote.next().accept("");
            publish(site, "up/1", "up/2");
            Frame first = peer.expectPublish("up/1");
            Frame second = peer.expectPublish("up/2");

            peer.acknowledge(first, 0x97);
            peer.acknowledge(second, 0);

            acknowledge(peer, "up/1");
            acknowledge(peer, "up/2");
            site.await("/queue/messages", 0);
            site.await("/counts/sent", 2);
        }
    }

    @Test
    void aFullMqtt3BrokerThatDisconnectsCostsNoMessage() throws Exception {
        try (Site site = site("protocol: 3.1.1", "max-inflight: 1")) {
            publish(site, "up/1", "up/2");
            Peer peer = remote.next();
            for (int i = 0; i < 8; i++) {
                peer.accept("").expectPublish("up/1");
                peer.socket.close();
                peer = remote.next();
            }
            site.awaitText("/problem", "it is full, or refuses a message on up/1");

            acknowledge(peer.accept(""), "up/1");
            acknowledge(peer, "up/2");
            site.await("/counts/sent", 2);
            site.await("/dead-letters", 0);
        }
    }

    private static void acknowledge(Peer peer, String topic) {
        try {
            peer.acknowledge(peer.expectPublish(topic), 0);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void malformedPacketsEndOnlyTheirConnectionAndBlameNoMessage() throws Exception {
        Map<String, String> errors =
                Map.of(
                        "30FFFFFFFF7F", "more than four bytes",
                        "40FFFFFF7F", "a control packet has",
                        "3003 7FFF61", "not valid MQTT",
                        "3006 000161 FFFF7F", "not valid MQTT",
                        "3003 000000", "valid",
                        "3004 000123 00", "not valid MQTT",
                        "0000", "not valid MQTT",
                        "2003 000000", "unexpected CONNACK");
        try (Site site = site()) {
            publish(site, "up/1");
            Peer peer = remote.next();
            for (Map.Entry<String, String> each : errors.entrySet()) {
                peer.accept("").expectPublish("up/1");
                peer.send(each.getKey().replace(" ", ""));
                peer = remote.next();
                assertThat(site.status().at("/last-error/text").asString())
                        .as(each.getKey())
                        .contains(each.getValue());
            }
            peer.acknowledge(peer.accept("").expectPublish("up/1"), 0);
            site.await("/counts/sent", 1);
        }
    }

    @Test
    void anInboundMessageOverThePacketLimitBecomesADeadLetterAndBlocksNothing() throws Exception {
        try (Site site = site()) {
            RawClient near = site.subscriber("down/#");
            Peer peer = remote.next().accept("");

            peer.send(PublishPacket.of("down/large", "x".repeat(200_000)).qos(1, 1).encode(5));
            peer.send(PublishPacket.of("unasked", "").qos(1, 2).encode(5));
            peer.send(PublishPacket.of("down/small", "").qos(1, 3).encode(5));

            assertThat(near.receive().topic()).isEqualTo("down/small");
            assertThat(List.of(peer.read(), peer.read(), peer.read()))
                    .map(Frame::packetId)
                    .containsExactly(1, 2, 3);
            site.await("/dead-letters", 2);
            assertThat(site.dropped(DropReason.TOO_LARGE)).isZero();
        }
        try (Site site = new Site(directory, bridge(remote.port(), TOPICS))) {
            RawClient near = site.subscriber("down/#");
            remote.next().accept("");
            site.connected().await("/dead-letters", 2);

            assertThat(site.api().get("/bridges/far/dead-letters/errors").path("total").asInt())
                    .isEqualTo(2);
            assertThat(
                            site.api()
                                    .call(
                                            "POST",
                                            "/bridges/far/dead-letters/redrive",
                                            "{'all':true,'error':'another'}")
                                    .path("redriven")
                                    .asInt())
                    .isZero();
            for (JsonNode letter : site.api().get("/bridges/far/dead-letters").path("items")) {
                if (letter.path("topic").asString().equals("down/large")) {
                    site.command("dead-letters", "far", "--redrive", letter.path("id").asString());
                }
            }
            assertThat(near.receive().text()).hasSize(200_000);
        }
    }

    @Test
    void anInboundMessageTooLargeToReadStaysAtTheRemoteBroker() throws Exception {
        try (Site site = site()) {
            Peer peer = remote.next().accept("");

            peer.send(
                    PublishPacket.of("down/huge", "")
                            .payload(new byte[8 << 20])
                            .qos(1, 1)
                            .encode(5));
            peer.send(PublishPacket.of("down/small", "").qos(1, 2).encode(5));

            assertThat(peer.read().packetId()).as("the first PUBACK").isEqualTo(2);
            site.awaitText("/problem", "on down/huge exceeds limits.max-packet-size; it stays");
            assertThat(site.dropped(DropReason.TOO_LARGE)).isZero();
        }
    }

    @Test
    void anInboundMessageWithMegabytesOfUserPropertiesIsNotDecoded() throws Exception {
        try (Site site = site()) {
            Peer peer = remote.next().accept("");
            RawClient reader = site.client();
            reader.subscribe("down/#", 1);

            for (int count : List.of(300_000, 1_010)) {
                PublishPacket message = PublishPacket.of("down/" + count, "");
                peer.send(message.rawProperties("2600000000".repeat(count)).encode(5));
            }

            assertThat(reader.receive().topic()).isEqualTo("down/1010");
            assertThat(site.dropped(DropReason.TOO_LARGE)).isEqualTo(1);
        }
    }

    @Tag("full")
    @Test
    void aBrokerThatDoesNotReadDelaysNoLocalClient() throws Exception {
        try (Site site = site()) {
            remote.next().accept("");
            RawClient near = site.connected().client();
            byte[] payload = new byte[60_000];

            for (int i = 0; i < 500; i++) {
                near.send(PublishPacket.of("up/bulk", "").payload(payload));
            }
            near.publish("up/kept", "", 1);

            site.await("/queue/messages", 1);
            assertThat(site.dropped(DropReason.SLOW_READER)).isPositive();
        }
    }

    private Site siteWithShortBacklogs() throws Exception {
        return new Site(
                directory,
                bridge(remote.port(), TOPICS),
                "sharing.backlog.max-messages=1",
                "sharing.backlog.overflow=reject_new",
                "session.max-inflight=1");
    }

    @Test
    void noInboundMessageOvertakesOneThatThisBrokerRefusesForNow() throws Exception {
        try (Site site = siteWithShortBacklogs()) {
            RawClient worker = site.subscriber("$share/pool/down/job");
            RawClient watcher = site.subscriber("down/#");
            Bytes burst = new Bytes();
            for (int id = 1; id <= 5; id++) {
                String topic = id < 5 ? "down/job" : "down/done";
                burst.raw(PublishPacket.of(topic, Integer.toString(id)).qos(1, id).encode(5));
            }

            remote.next().accept("").send(burst.toArray());
            site.awaitText("/problem", "the backlog of a group is full");

            assertThat(worker.receive(4)).map(Received::text).containsExactly("1", "2", "3", "4");
            assertThat(watcher.receive(5))
                    .map(Received::text)
                    .containsExactly("1", "2", "3", "4", "5");
        }
    }

    @Tag("full")
    @Test
    void aBrokerThatFloodsIsNotReadWhileThisOneRefuses() throws Exception {
        try (Site site = siteWithShortBacklogs()) {
            site.subscriber("$share/stuck/down/#");
            Peer peer = remote.next().accept("");
            AtomicLong sent = new AtomicLong();
            Thread.ofVirtual().start(() -> flood(peer, sent));

            site.awaitText("/problem", "this broker refuses inbound messages for now");
            await().during(Duration.ofSeconds(1))
                    .untilAsserted(
                            () -> assertThat(sent.get()).as("messages of 100 kB").isLessThan(500));
        }
    }

    private static void flood(Peer peer, AtomicLong sent) {
        try {
            while (true) {
                peer.send(
                        PublishPacket.of("down/bulk", "")
                                .payload(new byte[100_000])
                                .qos(1, (int) sent.incrementAndGet())
                                .encode(5));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    @Tag("full")
    @Test
    void aSilentBrokerIsReplacedByTheNextAddress() throws Exception {
        try (ScriptedBroker second = new ScriptedBroker();
                Site site =
                        new Site(
                                directory,
                                bridge(
                                        "[127.0.0.1:%d, 127.0.0.1:%d]"
                                                .formatted(remote.port(), second.port()),
                                        TOPICS,
                                        "keep-alive: 1"))) {
            remote.next().accept("");
            remote.next().send("2003 008800".replace(" ", ""));
            second.next().accept("");

            site.await("/connection/address", "mqtt://127.0.0.1:" + second.port());
            site.awaitText("/last-error/text", "silent for longer than keep-alive");
        }
    }

    @Test
    void aBrokerThatTimesOutDuringALargeMessageIsExplained() throws Exception {
        try (Site site = site("keep-alive: 1")) {
            Peer peer = remote.next().accept("");
            site.client().publish("up/large", "x".repeat(60_000), 1);
            peer.expectPublish("up/large");
            for (int i = 0; i < 3; i++) {
                assertThat(peer.read().type()).isEqualTo(ScriptedBroker.PINGREQ);
            }

            peer.socket.close();

            site.awaitText("/last-error/text", "on a slow line, raise keep-alive");
        }
    }

    @Test
    void stepsDownToTheVersionThatTheBrokerHas() throws Exception {
        try (Site site = site()) {
            assertThat(remote.next().send("20020001").level).isEqualTo(5);
            assertThat(remote.next().send("20020001").level).isEqualTo(0x84);
            assertThat(remote.next().accept("").level).isEqualTo(4);
            site.await("/connection/protocol", "3.1.1");
        }
    }

    @Test
    void oneClosedConnectionDoesNotCostMqtt5() throws Exception {
        try (Site site = site()) {
            remote.next().socket.close();
            remote.next().send("20020000");
            remote.next().accept("");
            site.await("/connection/protocol", "5.0");
        }
    }

    @Test
    void theRemoteBrokersTextStaysText() throws Exception {
        try (Site site = site()) {
            remote.next().send("200B0087081F00051B5B324A0A");

            site.awaitText("/problem", "it refuses the login; check username and password-file");
            assertThat(site.command("show", "far").out()).contains("[2J").doesNotContain("\u001b");
        }
    }
}
