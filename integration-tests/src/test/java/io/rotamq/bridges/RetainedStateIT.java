package io.rotamq.bridges;

import static io.rotamq.bridges.Site.bridge;
import static io.rotamq.testkit.ApiBroker.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.cluster.TcpRelay;
import io.rotamq.durability.SmallDisk;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.process.FakeClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the remote broker has changed or lost of its retained messages during an outage. */
class RetainedStateIT extends RetainedFixture {
    @ParameterizedTest
    @CsvSource({"in, 5, true", "in, 3.1.1, true", "in, 3.1.1, false", "both, 5, true"})
    void aRemoteChangeAtQos0DuringAnOutageArrivesAndNothingElseIsRepeated(
            String direction, String protocol, boolean bit) throws Exception {
        RawClient far = remote.client();
        retain(far, "s/a", "same", 0);
        retain(far, "s/b", "old", 0);
        connect(direction, "protocol: " + protocol, "bridge-bit: " + bit);
        awaitOnBothSides(Map.of("s/a", "same", "s/b", "old"));
        cut();

        retain(far, "s/b", "new", 0);
        line.refuse(false);

        awaitOnBothSides(Map.of("s/a", "same", "s/b", "new"));
        site.await("/counts/received", 3);
    }

    @ParameterizedTest
    @CsvSource({"in, 5", "both, 3.1.1"})
    void aRemoteDeletionAtQos0DuringAnOutageArrivesAlsoAfterARestart(
            String direction, String protocol) throws Exception {
        RawClient far = remote.client();
        retain(far, "s/a", "kept", 0);
        retain(far, "s/gone", "old", 1);
        connect(direction, "protocol: " + protocol);
        awaitOnBothSides(Map.of("s/a", "kept", "s/gone", "old"));
        cut();

        retain(far, "s/gone", "", 0);
        site.restart();
        line.refuse(false);

        awaitOnBothSides(Map.of("s/a", "kept"));
    }

    /** After a refusal, the new session begins with a connection that the bridge discards. */
    @ParameterizedTest
    @CsvSource({"auto, 0", "auto, 1", "auto, 2", "3.1.1, 1"})
    void whatARemoteBrokerHasLostWithTheSessionIsKept(String protocol, int refusals)
            throws Exception {
        retain(remote.client(), "s/a", "last copy", 1);
        connect("in", "protocol: " + protocol);
        site.await("/counts/received", 1);
        assertThat(site.command("pause", "far").status()).isZero();
        remote.kill();
        remote.start();
        RawClient far = remote.client();
        retain(far, "s/gone", "old", 0); // with QoS 1, the cut could repeat it
        line.refuseNext(refusals);
        assertThat(site.command("resume", "far").status()).isZero();
        site.connected().await("/counts/received", 2);
        assertThat(site.status().at("/counts/sessions-lost").asInt()).isEqualTo(1);
        cut();

        retain(far, "s/gone", "", 0);
        line.refuse(false);

        site.await("/counts/received", 3);
        awaitHere(Map.of("s/a", "last copy"));
        site.await("/counts/sessions-lost", 1);
    }

    /** The next CONNACK reports the session that the lost one began. */
    @ParameterizedTest
    @CsvSource({"in, 5", "both, 3.1.1"})
    void aLastCopyIsRecoverableAfterALostConnAckHidTheLossOfTheSession(
            String direction, String protocol) throws Exception {
        retain(remote.client(), "s/a", "last copy", 1);
        connect(direction, "protocol: " + protocol);
        awaitHere(Map.of("s/a", "last copy"));
        cut();
        remote.kill();
        remote.start();
        line.loseNextAnswer();
        line.refuse(false);
        awaitHere(Map.of());
        site.await("/dead-letters", 1);
        assertThat(site.command("dead-letters", "far").out())
                .contains("s/a", "no longer retains it", "last copy");

        assertThat(site.command("dead-letters", "far", "--redrive", "all").status()).isZero();

        assertThat(retained(site::client)).isEqualTo(Map.of("s/a", "last copy"));
        RawClient far = remote.client();
        retain(far, "s/gone", "old", 0);
        awaitHere(Map.of("s/a", "last copy", "s/gone", "old"));
        cut();
        retain(far, "s/gone", "", 0);
        line.refuse(false);
        awaitHere(Map.of("s/a", "last copy"));
        site.await("/dead-letters", 1);
    }

    @Test
    void whatARemoteBrokerHasLostSinceItsLastSaveIsRecoverableButReplacesNothingNewer()
            throws Exception {
        remote.close();
        line.close();
        remote =
                new RemoteMosquitto(
                        directory, "persistence true", "persistence_location " + directory + "/");
        line = TcpRelay.to(remote.port);
        String topics = "{pattern: '#', direction: in, local-prefix: s/, remote-prefix: far/}";
        site.reload(bridge(line.port(), topics));
        site.connected();
        cut();
        remote.stop();
        remote.start();
        retain(remote.client(), "far/a", "unsaved", 1);
        retain(remote.client(), "far/b", "unsaved", 1);
        line.refuse(false);
        awaitHere(Map.of("s/a", "unsaved", "s/b", "unsaved"));
        cut();
        remote.kill();
        remote.start();
        line.refuse(false);
        awaitHere(Map.of());
        site.await("/dead-letters", 2);
        site.restart();
        retain(remote.client(), "far/b", "newer", 1);
        awaitHere(Map.of("s/b", "newer"));
        site.connected();

        assertThat(site.command("dead-letters", "far", "--redrive", "all").status()).isZero();

        assertThat(retained(site::client)).isEqualTo(Map.of("s/a", "unsaved", "s/b", "newer"));
    }

    @Test
    void aLaterRedriveOfATopicReplacesAnEarlierOne() throws Exception {
        connect("in");
        RawClient far = remote.client();
        for (String state : List.of("first", "second")) {
            retain(far, "s/a", state, 0);
            awaitHere(Map.of("s/a", state));
            cut();
            retain(far, "s/a", "", 0);
            line.refuse(false);
            awaitHere(Map.of());
        }
        site.await("/dead-letters", 2);

        for (var letter : site.api().get("/bridges/far/dead-letters").path("items")) {
            String id = letter.path("id").asString();
            assertThat(site.command("dead-letters", "far", "--redrive", id).status()).isZero();
        }

        assertThat(retained(site::client)).isEqualTo(Map.of("s/a", "second"));
    }

    @Test
    void aDeletionWaitsForItsDeadLetterAndSparesANewerMessage() throws Exception {
        String yaml = bridge(line.port(), "{pattern: 's/#', direction: in}");
        Path file = Files.writeString(directory.resolve("process.yaml"), yaml);
        RawClient far = remote.client();
        retain(far, "s/a", "old", 0);
        retain(far, "s/gone", "old", 0);
        List<String> large = IntStream.range(0, 10).mapToObj(i -> "s/" + i).toList();
        large.forEach(topic -> retain(far, topic, "x".repeat(900_000), 0));
        try (SmallDisk disk = SmallDisk.mount(Files.createDirectory(directory.resolve("d")), 256);
                BrokerProcess broker =
                        disk.start(
                                "--config=" + file,
                                BrokerProcess.ADMINISTERED,
                                "storage.reserve=128MiB");
                Admin admin = broker.admin()) {
            Supplier<RawClient> near = clientsOf(broker.port());
            eventually(() -> assertThat(retained(near)).hasSize(large.size() + 2));
            // These letters use up the part of the reserve that a nearly full disk gives them.
            line.refuse(true);
            large.forEach(topic -> retain(far, topic, "", 0));
            disk.fill(30); // below half of the reserve, also after a flush has freed a log
            eventually(() -> assertThat(admin.ready().text()).startsWith("degraded"));
            line.refuse(false);
            eventually(() -> assertThat(retained(near)).containsOnlyKeys("s/a", "s/gone"));
            line.refuse(true);
            retain(far, "s/a", "", 0);
            retain(far, "s/gone", "", 0);
            line.refuse(false);
            eventually(() ->
                    assertThat(Cli.output("bridges", "show", "far", "--admin", admin.url()))
                            .containsPattern("s/(a|gone) is to be deleted"));
            assertThat(retained(near)).containsOnlyKeys("s/a", "s/gone");
            retain(far, "s/a", "newer", 1);

            disk.empty();

            String letters = "rotamq_bridge_dead_letters_total{bridge=\"far\"}";
            eventually(() -> assertThat(admin.metric(letters)).isEqualTo(large.size() + 2));
            eventually(() -> assertThat(retained(near)).isEqualTo(Map.of("s/a", "newer")));
        }
    }

    @Test
    void withoutStorageADeletionArrivesAndIsNoLoss() throws Exception {
        site.close();
        site = new Site(directory.resolve("volatile"), "", "storage.enabled=false");
        RawClient far = remote.client();
        retain(far, "s/gone", "old", 0);
        connect("in");
        awaitHere(Map.of("s/gone", "old"));
        cut();
        retain(far, "s/gone", "", 0);

        line.refuse(false);

        awaitHere(Map.of());
        assertThat(site.api().get("/overview").path("losses")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void aClockJumpDoesNotChangeWhichSessionAMessageCameIn(int days) throws Exception {
        Path home = Files.createDirectory(directory.resolve("process"));
        String yaml = bridge(line.port(), "{pattern: 's/#', direction: in}");
        Path file = Files.writeString(home.resolve("rotamq.yaml"), yaml);
        FakeClock clock = new FakeClock(home.resolve("clock"));
        retain(remote.client(), "s/a", "last copy", 0);
        try (CliProcess broker = CliProcess.broker(home, clock.wrapper(), "--config=" + file)) {
            Supplier<RawClient> near = clientsOf(broker.port("mqtt"));
            eventually(() -> assertThat(retained(near)).containsOnlyKeys("s/a"));
            line.refuse(true);
            remote.kill();
            remote.start();
            RawClient far = remote.client();
            retain(far, "s/gone", "old", 0);
            line.refuse(false);
            eventually(() -> assertThat(retained(near)).containsOnlyKeys("s/a", "s/gone"));
            line.refuse(true);

            clock.set(Duration.ofDays(days));
            eventually(() -> assertThat(broker.log()).contains("The clock has jumped"));
            retain(far, "s/gone", "", 0);
            line.refuse(false);

            eventually(() -> assertThat(retained(near)).containsOnlyKeys("s/a"));
        }
    }

    @Test
    void aReplayThatTheRemoteBrokerCutsShortDeletesNothing() throws Exception {
        remote.close();
        line.close();
        remote = new RemoteMosquitto(directory, "max_queued_messages 40");
        line = TcpRelay.to(remote.port);
        connect("in", "max-inflight: 2");
        RawClient far = remote.client();
        RawClient near = site.subscriber("s/#");
        Map<String, String> state = new TreeMap<>();
        for (int i = 0; i < 60; i++) {
            state.put("s/" + i, "on");
            retain(far, "s/" + i, "on", 1);
            near.receive();
        }
        cut();

        retain(far, "s/0", "", 0);
        line.refuse(false);

        assertThat(Stream.generate(near::receive).filter(each -> each.text().isEmpty()).findFirst())
                .map(Received::topic)
                .contains("s/0");
        state.remove("s/0");
        assertThat(retained(site::client)).isEqualTo(state);
    }

    @Test
    void withBothDirectionsAMessageFromHereThatTheRemoteBrokerLacksIsSentAgain() throws Exception {
        connect("both");
        retain(site.client(), "s/a", "on", 1);
        site.await("/counts/sent", 1);
        cut();
        retain(remote.client(), "s/a", "", 0);

        line.refuse(false);

        awaitOnBothSides(Map.of("s/a", "on"));
    }

    @Test
    void theRemoteQueueDoesNotOverwriteALaterChange() throws Exception {
        connect("in", "max-inflight: 2");
        cut();
        RawClient far = remote.client();
        Series.publish(far, "s/event", 0, 50);
        retain(far, "s/a", "queued", 1);
        retain(far, "s/a", "later", 0);

        line.refuse(false);

        eventually(
                () -> assertThat(site.status().at("/counts/received").asInt()).isGreaterThan(51));
        awaitOnBothSides(Map.of("s/a", "later"));
    }
}
