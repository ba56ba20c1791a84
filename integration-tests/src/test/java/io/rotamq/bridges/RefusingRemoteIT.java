package io.rotamq.bridges;

import static io.rotamq.bridges.Site.bridge;
import static io.rotamq.testkit.ApiBroker.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.bridges.ScriptedBroker.Frame;
import io.rotamq.bridges.ScriptedBroker.Peer;
import io.rotamq.core.port.DropReason;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Remote brokers that refuse one topic, one filter or the session, as those of clouds do. */
@Timeout(120)
class RefusingRemoteIT {
    private static final String TOPICS = "{pattern: 'up/#'}, {pattern: down, direction: in}";

    @AutoClose private final ScriptedBroker remote = new ScriptedBroker();
    private final List<String> published = new CopyOnWriteArrayList<>();
    private volatile Predicate<Frame> disconnects = frame -> frame.contains("denied");
    private volatile Predicate<Frame> ignores = _ -> false;
    @TempDir Path directory;

    RefusingRemoteIT() throws IOException {}

    /** The remote broker sends one message on {@code down} to each subscription to that. */
    private Site site(String connAckProperties, String topics, String... options) throws Exception {
        remote.serve(peer -> serve(peer, connAckProperties));
        return new Site(directory, bridge(remote.port(), topics, options));
    }

    private void serve(Peer peer, String connAckProperties) throws IOException {
        peer.connAck(connAckProperties);
        for (Frame frame = peer.read(); !disconnects.test(frame); frame = peer.read()) {
            if (!ignores.test(frame)) {
                peer.grant(frame);
            }
            if (frame.type() == ScriptedBroker.PUBLISH) {
                published.add(frame.topic());
            } else if (frame.type() == ScriptedBroker.SUBSCRIBE && frame.contains("down")) {
                peer.send(PublishPacket.of("down", "").encode(peer.level == 5 ? 5 : 4));
            }
        }
    }

    private void assertBothDirectionsFlow(Site site) {
        site.connected().client().publish("up/fine", "", 1);
        eventually(() -> assertThat(published).contains("up/fine"));
        eventually(() -> assertThat(site.status().at("/counts/received").asInt()).isPositive());
    }

    @Test
    void aSubscriptionThatEndsTheConnectionIsLeftOutAndNamed() throws Exception {
        try (Site site = site("", "{pattern: 'denied/#', direction: in}, " + TOPICS)) {
            assertBothDirectionsFlow(site);
            site.awaitText("/problem", "closes the connection over the subscription to denied/#");

            disconnects = _ -> false;
            site.command("resume", "far");
            eventually(() -> assertThat(site.status().hasNonNull("problem")).isFalse());
        }
    }

    @Test
    void aNotificationThatEndsTheConnectionIsLeftOutAndNamed() throws Exception {
        try (Site site = site("", TOPICS, "notification.topic: denied/state")) {
            assertBothDirectionsFlow(site);
            site.awaitText("/problem", "over the notification on denied/state");
        }
    }

    @Tag("full")
    @Test
    void aSubscriptionThatIsNeverAnsweredIsLeftOutAndNamed() throws Exception {
        ignores = frame -> frame.contains("ignored");
        try (Site site =
                site("", "{pattern: ignored, direction: in}, " + TOPICS, "ack-timeout: 5s")) {
            assertBothDirectionsFlow(site);
            site.awaitText("/problem", "does not answer the subscription to ignored");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    2A00 | pattern: denied, share: pool | shared subscriptions, so the subscription to $share/pool/denied
                    2800 | pattern: denied/+            | wildcard subscriptions, so the subscription to denied/+
                    """)
    void aSubscriptionThatConnackRulesOutIsNotSent(String property, String entry, String problem)
            throws Exception {
        try (Site site = site(property, "{direction: in, " + entry + "}, " + TOPICS)) {
            assertBothDirectionsFlow(site);
            site.awaitText("/problem", "it has no " + problem);
            site.await("/counts/connections", 1);
        }
    }

    @Tag("full")
    @Test
    void aDeniedTopicThatFillsTheWindowBlocksForLessThanAMinute() throws Exception {
        try (Site site = site("", TOPICS, "protocol: 3.1.1").connected()) {
            RawClient near = site.client();
            Series.publishInBulk(near, "up/denied", 0, 1_500);
            near.publish("up/fine", "a larger message", 1);

            await().atMost(Duration.ofMinutes(1)).until(() -> published.contains("up/fine"));

            site.await("/queue/messages", 0);
            site.await("/dead-letters", 1_500);
            site.awaitText("/problem", "closes the connection over messages on up/denied");
        }
    }

    @Test
    void anOperatorSkipsAMessageAndItsTopicThenBlocksNothing() throws Exception {
        try (Site site = site("", TOPICS, "protocol: 3.1.1").connected()) {
            assertThat(site.command("skip", "far").err())
                    .contains("no message holds up bridge far");
            RawClient near = site.client();
            near.publish("up/denied", "", 1);
            site.await("/blocking/topic", "up/denied");
            assertThat(site.command("show", "far").out()).contains("rotamq bridges skip far");
            assertThat(site.api().send("GET", "/metrics", "").body())
                    .contains("rotamq_bridge_blocked{bridge=\"far\"} 1");
            assertThat(site.command("skip", "far", "--topic", "up/other").status()).isNotZero();

            assertThat(site.command("skip", "far").out())
                    .contains("Skipped an outbound message of 0 B on up/denied");
            Series.publish(near, "up/denied", 0, 20);

            assertBothDirectionsFlow(site);
            site.await("/dead-letters", 21);
            assertThat(site.command("dead-letters", "far").out()).contains("operator has skipped");

            disconnects = _ -> false;
            assertThat(site.command("dead-letters", "far", "--redrive", "all").out())
                    .contains("redriven: 21");
        }
    }

    @Test
    void aDeniedTopicAtQos0DoesNotEndEveryConnection() throws Exception {
        try (Site site = site("", TOPICS, "protocol: 3.1.1").connected()) {
            RawClient near = site.client();
            eventually(() -> {
                near.publish("up/denied", "", 0);
                assertThat(site.status().at("/problem").asString(""))
                        .contains("over messages on up/denied");
            });
            int connections = site.status().at("/counts/connections").asInt();

            near.publish("up/denied", "", 0);

            assertBothDirectionsFlow(site);
            site.await("/counts/connections", connections);
        }
    }

    @Test
    void aDeniedRetainedMessageIsNotSentAfterEveryConnect() throws Exception {
        try (Site site = site("", TOPICS, "protocol: 3.1.1").connected()) {
            site.client().publish(PublishPacket.of("up/denied", "on").retain());

            site.awaitText("/problem", "over messages on up/denied");
            assertBothDirectionsFlow(site);
        }
    }

    @Test
    void code0x83IsRetriedInOrder() throws Exception {
        try (Site site = new Site(directory, bridge(remote.port(), TOPICS))) {
            Peer peer = remote.next().accept("");
            RawClient near = site.client();
            near.publish("up/1", "", 1);
            peer.acknowledge(peer.expectPublish("up/1"), 0x83);
            site.awaitText("/problem", "refuses messages for now (PUBACK 0x83");
            near.publish("up/2", "", 1);

            for (int code : new int[] {0x83, 0x83, 0x83, 0}) {
                peer.acknowledge(peer.expectPublish("up/1"), code);
            }
            peer.acknowledge(peer.expectPublish("up/2"), 0);

            site.await("/counts/sent", 2);
            site.await("/dead-letters", 0);
        }
    }

    @Test
    void aShorterSessionIsShownAndALostOneIsALoss() throws Exception {
        try (Site site = new Site(directory, bridge(remote.port(), TOPICS))) {
            Peer peer = remote.next().accept("1100000E10");
            site.await("/connection/session-expiry-seconds", 3_600);
            assertThat(site.command("show", "far").out()).contains("session for only 1h");
            assertThat(site.api().get("/overview").path("losses")).isEmpty();

            peer.socket.close();
            remote.next().accept("");

            site.await("/counts/sessions-lost", 1);
            site.awaitDropped(DropReason.BRIDGE_SESSION_LOST, 1);
            assertThat(site.api().get("/overview").at("/losses/0").toString())
                    .contains("$bridge/far", "lost the bridge's session");
            assertThat(site.connected().status().path("notices")).isEmpty();
        }
    }
}
