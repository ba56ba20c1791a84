package io.rotamq.bridges;

import static io.rotamq.bridges.Site.bridge;
import static io.rotamq.testkit.ApiBroker.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.port.DropReason;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.process.FreePort;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Pausing, reloading, removing and watching a bridge to another RotaMQ. */
@Timeout(120)
class BridgeOperationsIT {
    private static final String UP_AND_DOWN = "{pattern: up}, {pattern: down, direction: in}";

    private final int nowhere = FreePort.take();
    @TempDir Path directory;
    private Site remote;

    @BeforeEach
    void startRemote() throws Exception {
        remote = new Site(directory.resolve("remote"), "", "storage.enabled=false");
    }

    @AfterEach
    void stopRemote() {
        remote.close();
    }

    @Test
    void aPauseOutlastsARestartAndBothSidesQueueMeanwhile() throws Exception {
        try (Site site = new Site(directory, bridge(remote.port, UP_AND_DOWN)).connected()) {
            String clientId = site.status().at("/connection/client-id").asString();
            Series up = new Series(remote.subscriber("up"));
            assertThat(site.command("pause", "far").out()).contains("Paused bridge far");
            Series.publish(site.client(), "up", 0, 30);
            Series.publish(remote.client(), "down", 0, 30);

            site.restart();

            assertThat(site.command("list").out()).containsPattern("far +paused +\\S+ +30 ");
            assertThat(site.api().send("GET", "/metrics", "").body())
                    .contains(
                            "rotamq_bridge_paused{bridge=\"far\"} 1",
                            "rotamq_bridge_queued_messages{bridge=\"far\"} 30");
            Series down = new Series(site.subscriber("down"));
            site.command("resume", "far");
            up.receiveUntil(30).assertNoRepeats();
            down.receiveUntil(30).assertNoRepeats();
            assertThat(site.command("show", "far").out()).contains("connected", clientId);
        }
    }

    @Test
    void aChangeKeepsTheQueueAndSendsItUnderItsOldTopics() throws Exception {
        try (Site site =
                new Site(directory, bridge(nowhere, "{pattern: old, remote-prefix: a/}"))) {
            RawClient far = remote.subscriber("#");
            site.client().publish("old", "queued", 1);

            site.restart(bridge(nowhere, "{pattern: new}"));
            site.client().publish("old", "no longer bridged", 1);
            site.client().publish("new", "queued", 1);
            site.reload(bridge(remote.port, "{pattern: newer}", "max-inflight: 5"));
            site.client().publish("newer", "live", 1);

            assertThat(far.receive(3))
                    .map(Received::topic)
                    .containsExactly("a/old", "new", "newer");
        }
    }

    @Tag("full")
    @Test
    void reloadsDuringTrafficRepeatNothing() throws Exception {
        try (Site site = new Site(directory, bridge(remote.port, UP_AND_DOWN)).connected()) {
            Series up = new Series(remote.subscriber("up"));
            Series down = new Series(site.subscriber("down"));
            for (int i = 0; i < 3; i++) {
                Series.publish(site.client(), "up", 100 * i, 100 * i + 100);
                Series.publish(remote.client(), "down", 100 * i, 100 * i + 100);
                site.reload(bridge(remote.port, UP_AND_DOWN, "keep-alive: " + (30 + i)));
            }
            up.receiveUntil(300).assertNoRepeats();
            down.receiveUntil(300).assertNoRepeats();
        }
    }

    @Test
    void anInvalidReloadChangesNothing() throws Exception {
        try (Site site = new Site(directory, bridge(remote.port, UP_AND_DOWN)).connected()) {
            assertThatThrownBy(() ->
                            site.reload(
                                    bridge(
                                            nowhere,
                                            UP_AND_DOWN,
                                            "username: u",
                                            "password-file: missing")))
                    .hasMessageContainingAll("bridge far: password-file", "missing");
            assertThat(site.status().at("/addresses/0").asString()).endsWith(":" + remote.port);
            assertThat(site.command("show", "other").err()).contains("no bridge named other");
            assertThat(site.command("pause", "a/b").status()).isEqualTo(2);
        }
    }

    @Tag("full")
    @Test
    void aRemovedBridgeSendsItsQueueLeavesItsGroupAndGoes() throws Exception {
        String topics = "{pattern: up}, {pattern: jobs, direction: in, share: pool}";
        try (Site site = new Site(directory, bridge(remote.port, topics)).connected()) {
            assertThat(remote.api().broker.node().groups()).isOne();
            site.reload(bridge(nowhere, topics));
            site.await("/state", "connecting");
            Series.publish(site.client(), "up", 0, 10);
            Series up = new Series(remote.subscriber("up"));
            site.reload(bridge(remote.port, topics));

            site.reload("");

            up.receiveUntil(10);
            eventually(() -> assertThat(site.api().get("/bridges").path("items")).isEmpty());
            assertThat(remote.api().broker.node().groups()).isZero();
            assertThat(site.command("list").out()).contains("No bridges");
        }
    }

    @Tag("full")
    @Test
    void aBridgeThatIsMissingAtAStartKeepsItsQueueButAddsNothing() throws Exception {
        try (Site site = new Site(directory, bridge(nowhere, "{pattern: up}"))) {
            RawClient far = remote.subscriber("up");
            site.client().publish("up", "kept", 1);

            site.restart("");
            site.await("/state", "removed");
            RawClient near = site.client();
            eventually(() ->
                    assertThat(site.api().get("/explain?topic=up").toString())
                            .doesNotContain("$bridge/far"));
            near.publish("up", "unbridged", 1);
            site.reload(bridge(remote.port, "{pattern: up}"));
            near.publish("up", "live", 1);

            assertThat(far.receive(2)).map(Received::text).containsExactly("kept", "live");
        }
    }

    @Tag("full")
    @Test
    void deletingItsSessionEmptiesTheQueueAndKeepsItsIdentity() throws Exception {
        try (Site site = new Site(directory, bridge(remote.port, "{pattern: up}")).connected()) {
            String clientId = site.status().at("/connection/client-id").asString();
            site.command("pause", "far");
            site.client().publish("up", "purged", 1);

            site.api().broker.node().kick("$bridge/far");

            site.awaitDropped(DropReason.SESSION_ENDED, 1);
            site.await("/state", "paused");
            site.command("resume", "far");
            site.await("/connection/client-id", clientId);
            assertThat(site.api().open().tryConnect(ConnectPacket.v5("$bridge/far")).code())
                    .isEqualTo(0x85);
        }
    }

    @Tag("full")
    @Test
    void inAnOutageQos0IsDroppedUnlessRetainedAndExpiryRunsOn() throws Exception {
        try (Site site = new Site(directory, bridge(nowhere, "{pattern: '#'}"))) {
            site.awaitText("/problem", "nothing listens");
            RawClient far = remote.subscriber("#");
            RawClient near = site.client();
            near.publish("live", "", 0);
            near.publish(PublishPacket.of("state", "on").retain());
            near.publish(PublishPacket.of("brief", "").qos(1, 1).with(Property.MESSAGE_EXPIRY, 1));
            near.publish(
                    PublishPacket.of("lasting", "").qos(1, 2).with(Property.MESSAGE_EXPIRY, 600));
            eventually(() ->
                    assertThat(site.status().at("/queue/oldest-seconds").asInt()).isPositive());
            site.api().call("POST", "/publish", "{'topic': 'last', 'qos': 1}");

            site.reload(bridge(remote.port, "{pattern: '#'}"));

            assertThat(far.receive().topic()).isEqualTo("state");
            assertThat(far.receive().properties().number(Property.MESSAGE_EXPIRY))
                    .isBetween(500L, 599L);
            site.awaitDropped(DropReason.OFFLINE, 1);
            site.awaitDropped(DropReason.EXPIRED, 1);
        }
    }

    @Test
    void bothSidesAgreeOnARetainedTopicThatBothHad() throws Exception {
        try (Site site = new Site(directory, "")) {
            site.client().publish(PublishPacket.of("mode", "near").qos(1, 1).retain());
            remote.client().publish(PublishPacket.of("mode", "far").qos(1, 1).retain());

            site.reload(bridge(remote.port, "{pattern: mode, direction: both}"));
            site.await("/counts/sent", 1);
            site.await("/counts/received", 1);

            assertThat(site.subscriber("mode").receive().text()).isEqualTo("near");
            assertThat(remote.subscriber("mode").receive().text()).isEqualTo("near");
        }
    }

    @Tag("full")
    @Test
    void limitsOnClientsDoNotBreakABridgeAndOverlapsCrossOnce() throws Exception {
        try (Site site =
                new Site(
                        directory,
                        bridge(
                                remote.port,
                                "{pattern: 'a/#'}, {pattern: '+/b', remote-prefix: x/}"),
                        "subscriptions.overlap=separate",
                        "session.max-expiry=0",
                        "mqtt.client-id-pattern=[a-zA-Z0-9-]+",
                        "mqtt.server-keep-alive=1",
                        "events.presence=true")) {
            RawClient far = remote.subscriber("#");
            site.connected().command("pause", "far");
            RawClient near = site.client();
            near.publish("a/b", "", 1);
            near.publish("c/b", "", 1);

            site.restart();
            site.command("resume", "far");

            assertThat(far.receive(2)).map(Received::topic).containsExactly("a/b", "x/c/b");
        }
    }

    @Test
    void aTraceShowsTheCrossing() throws Exception {
        try (Site site =
                new Site(directory, bridge(remote.port, "{pattern: up, remote-prefix: x/}"))
                        .connected()) {
            String id =
                    site.api().call("POST", "/traces", "{'filter': 'up'}").path("id").asString();
            site.client().publish("up", "", 1);

            eventually(() ->
                    assertThat(site.api().get("/traces/" + id).toString())
                            .contains("the remote broker of $bridge/far has it as x/up"));
        }
    }

    @Test
    void aCycleOfThreeEndsAfterOneRound() throws Exception {
        int first = FreePort.take();
        try (Site b = new Site(directory.resolve("b"), bridge(remote.port, "{pattern: '#'}"));
                Site a =
                        new Site(first, directory.resolve("a"), bridge(b.port, "{pattern: '#'}"))) {
            remote.reload(bridge(first, "{pattern: '#'}"));
            RawClient atB = b.subscriber("#");

            a.client().publish("round", "", 1);
            a.awaitDropped(DropReason.BRIDGE_LOOP, 1);
            a.client().publish("end", "", 1);

            assertThat(atB.receive(2)).map(Received::topic).containsExactly("round", "end");
            assertThat(a.api().get("/overview").path("losses")).isEmpty();
        }
    }

    @Tag("full")
    @Test
    void aCycleThatRenamesEndsAtTheHopLimit() throws Exception {
        try (Site site =
                new Site(
                        directory,
                        bridge(remote.port, "{pattern: '#', remote-prefix: x/}", "max-hops: 4"))) {
            remote.reload(bridge(site.port, "{pattern: '#'}"));

            site.client().publish("round", "", 1);

            site.awaitDropped(DropReason.BRIDGE_LOOP, 1);
            site.await("/counts/sent", 2);
            assertThat(site.api().get("/overview").at("/losses/0/fix").asString())
                    .contains("max-hops");
        }
    }
}
