package io.rotamq.bridges;

import static io.rotamq.bridges.Site.bridge;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.cluster.TcpRelay;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.Props;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Bridges to a real Mosquitto. */
@Timeout(120)
class MosquittoRemoteIT {
    private static final String UP_AND_DOWN = "{pattern: up}, {pattern: down, direction: in}";

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({"auto, true, 5.0", "3.1.1, true, 3.1.1", "3.1.1, false, 3.1.1"})
    void carriesBothWaysUnderPrefixesWithoutAnEcho(String protocol, boolean bit, String version)
            throws Exception {
        String topics =
                "{pattern: '#', direction: both, local-prefix: here/, remote-prefix: site7/}";
        try (RemoteMosquitto remote = new RemoteMosquitto(directory);
                Site site =
                        new Site(
                                directory,
                                bridge(
                                        remote.port,
                                        topics,
                                        "protocol: " + protocol,
                                        "bridge-bit: " + bit))) {
            site.await("/connection/protocol", version);
            RawClient near = site.subscriber("#");
            RawClient far = remote.subscriber("#");

            site.client().publish(PublishPacket.of("here/a", "same").qos(1, 1).retain());
            Received out = far.receive();
            remote.client().publish("site7/a", "same", 1);
            remote.client().publish("site7/b", "last", 2);

            assertThat(out.topic()).isEqualTo("site7/a");
            assertThat(out.retain()).isTrue();
            assertThat(near.receive(3))
                    .map(Received::topic)
                    .containsExactly("here/a", "here/a", "here/b");
            site.client().publish("here/end", "", 0);
            assertThat(far.receive(3))
                    .map(Received::topic)
                    .containsExactly("site7/a", "site7/b", "site7/end");
        }
    }

    @Test
    void propertiesExpiryAndRetainedMessagesCrossInBothDirections() throws Exception {
        try (RemoteMosquitto remote = new RemoteMosquitto(directory);
                Site site = new Site(directory, "")) {
            site.client().publish(rich("up"));
            remote.client().publish(rich("down"));
            RawClient near = site.subscriber("down");
            RawClient far = remote.subscriber("up");

            site.reload(bridge(remote.port, UP_AND_DOWN));

            for (Received message : List.of(near.receive(), far.receive())) {
                Props properties = message.properties();
                assertThat(message.retain()).isTrue();
                assertThat(properties.number(Property.MESSAGE_EXPIRY)).isBetween(500L, 600L);
                assertThat(properties.number(Property.PAYLOAD_FORMAT)).isOne();
                assertThat(properties.text(Property.CONTENT_TYPE)).isEqualTo("text/plain");
                assertThat(properties.text(Property.RESPONSE_TOPIC)).isEqualTo("answers");
                assertThat(properties.binary(Property.CORRELATION_DATA))
                        .isEqualTo("id".getBytes(UTF_8));
                assertThat(properties.users())
                        .startsWith(new Props.Pair("k", "ü"), new Props.Pair("k", "2"));
            }
        }
    }

    private static PublishPacket rich(String topic) {
        return PublishPacket.of(topic, "state")
                .qos(1, 1)
                .retain()
                .with(Property.MESSAGE_EXPIRY, 600)
                .with(Property.PAYLOAD_FORMAT, 1)
                .with(Property.CONTENT_TYPE, "text/plain")
                .with(Property.RESPONSE_TOPIC, "answers")
                .with(Property.CORRELATION_DATA, "id".getBytes(UTF_8))
                .user("k", "ü")
                .user("k", "2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "3.1.1"})
    void losesNothingAndKeepsOrderWhenTheLineIsCut(String protocol) throws Exception {
        try (RemoteMosquitto remote = new RemoteMosquitto(directory);
                TcpRelay line = TcpRelay.to(remote.port);
                Site site =
                        new Site(
                                        directory,
                                        bridge(line.port(), UP_AND_DOWN, "protocol: " + protocol))
                                .connected()) {
            Series up = new Series(remote.subscriber("up"));
            Series down = new Series(site.subscriber("down"));
            RawClient near = site.client();
            RawClient far = remote.client();

            for (int round = 0; round < 4; round++) {
                line.hold(round % 2 == 0);
                Series.publish(near, "up", round * 150, round * 150 + 150);
                Series.publish(far, "down", round * 150, round * 150 + 150);
                line.cut();
                line.hold(false);
                up.receiveUntil(round * 150 + 50);
            }

            up.receiveUntil(600);
            down.receiveUntil(600);
            site.await("/queue/messages", 0);
            site.await("/dead-letters", 0);
        }
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"5", "3.1.1"})
    void queuesBeyondASessionsLimitWhileMosquittoIsDown(String protocol) throws Exception {
        try (RemoteMosquitto remote =
                        new RemoteMosquitto(
                                directory,
                                "persistence true",
                                "persistence_location " + directory + "/");
                Site site =
                        new Site(
                                        directory,
                                        bridge(remote.port, UP_AND_DOWN, "protocol: " + protocol))
                                .connected()) {
            ConnectPacket consumer = ConnectPacket.v5("consumer").resume().lasting(600);
            remote.client(consumer).subscribe("up", 1);
            remote.stop();
            site.awaitText("/problem", "nothing listens at this address");

            Series.publishInBulk(site.client(), "up", 0, 1_500);
            site.await("/queue/messages", 1_500);
            remote.start();

            new Series(remote.client(consumer)).receiveUntil(1_500).assertNoRepeats();
        }
    }

    @Tag("full")
    @Test
    void subscribesAndSendsRetainedMessagesAgainAfterMosquittoWasKilled() throws Exception {
        try (RemoteMosquitto remote = new RemoteMosquitto(directory);
                Site site =
                        new Site(directory, bridge(remote.port, UP_AND_DOWN, "protocol: 3.1.1"))
                                .connected()) {
            site.client().publish(PublishPacket.of("up", "state").qos(1, 1).retain());
            site.await("/counts/sent", 1);
            RawClient near = site.subscriber("down");

            remote.kill();
            remote.start();

            assertThat(remote.subscriber("up").receive().text()).isEqualTo("state");
            remote.client().publish("down", "again", 1);
            assertThat(near.receive().text()).isEqualTo("again");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "3.1.1"})
    void aMessageOverMosquittosPacketLimitBecomesADeadLetterAndBlocksNothing(String protocol)
            throws Exception {
        try (RemoteMosquitto remote =
                        new RemoteMosquitto(
                                directory, "max_packet_size 400", "max_inflight_messages 2");
                Site site =
                        new Site(
                                        directory,
                                        bridge(
                                                remote.port,
                                                "{pattern: '#'}",
                                                "protocol: " + protocol))
                                .connected()) {
            Series up = new Series(remote.subscriber("up"));
            RawClient near = site.client();
            site.api().call("POST", "/bridges/far/pause", "");
            Series.publish(near, "up", 0, 20);
            near.publish("large", "x".repeat(400), 1);
            Series.publish(near, "up", 20, 40);
            site.api().call("POST", "/bridges/far/resume", "");

            up.receiveUntil(40);
            site.await("/dead-letters", 1);
            site.await("/queue/messages", 0);
            assertThat(site.api().get("/bridges/far/dead-letters").at("/items/0/topic").asString())
                    .isEqualTo("large");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "3.1.1"})
    void aShareTakesItsPartOfTheJobsAndNoJobRunsOnBothSides(String protocol) throws Exception {
        try (RemoteMosquitto remote = new RemoteMosquitto(directory);
                Site site =
                        new Site(
                                        directory,
                                        bridge(
                                                remote.port,
                                                "{pattern: jobs, direction: in, share: pool}",
                                                "protocol: " + protocol))
                                .connected()) {
            RawClient oldWorker = remote.subscriber("$share/pool/jobs");
            RawClient newWorker = site.subscriber("$share/pool/jobs");

            Series.publish(remote.client(), "jobs", 0, 20);

            List<Received> jobs = new ArrayList<>(oldWorker.receive(10));
            jobs.addAll(newWorker.receive(10));
            assertThat(jobs)
                    .map(job -> Integer.valueOf(job.text()))
                    .containsExactlyInAnyOrderElementsOf(IntStream.range(0, 20).boxed().toList());
        }
    }

    /** The next CONNACK reports the empty session that the lost one began. */
    @ParameterizedTest
    @ValueSource(strings = {"5", "3.1.1"})
    void aShareIsSubscribedAgainAfterALostConnAckHidTheLossOfTheSession(String protocol)
            throws Exception {
        String topics = "{pattern: jobs, direction: in, share: pool}";
        try (RemoteMosquitto remote = new RemoteMosquitto(directory);
                TcpRelay line = TcpRelay.to(remote.port);
                Site site =
                        new Site(directory, bridge(line.port(), topics, "protocol: " + protocol))
                                .connected()) {
            RawClient worker = site.subscriber("jobs");
            line.refuse(true);
            site.await("/state", "connecting");
            remote.kill();
            remote.start();
            line.loseNextAnswer();
            line.refuse(false);
            site.connected();

            remote.client().publish("jobs", "after", 1);

            assertThat(worker.receive().text()).isEqualTo("after");
        }
    }

    @Test
    void theNotificationTopicFollowsTheConnectionOnBothBrokers() throws Exception {
        String state = "$SYS/broker/connection/edge/state";
        try (RemoteMosquitto remote = new RemoteMosquitto(directory);
                Site site = new Site(directory, "")) {
            RawClient far = remote.subscriber(state);
            RawClient near = site.subscriber(state);

            site.reload(
                    bridge(
                            remote.port,
                            "{pattern: up}",
                            "client-id: edge",
                            "protocol: 3.1.1",
                            "notification.topic: " + state));
            site.connected().api().call("POST", "/bridges/far/pause", "");

            assertThat(far.receive(2)).map(Received::text).containsExactly("1", "0");
            assertThat(near.receive(3)).map(Received::text).containsExactly("0", "1", "0");
            assertThat(site.subscriber(state).receive().text()).isEqualTo("0");
        }
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"5", "3.1.1"})
    void losesNothingWhenThisBrokerIsKilled(String protocol) throws Exception {
        try (RemoteMosquitto remote = new RemoteMosquitto(directory);
                TcpRelay line = TcpRelay.to(remote.port)) {
            String file =
                    "--config="
                            + Files.writeString(
                                    directory.resolve("rotamq.yaml"),
                                    bridge(line.port(), UP_AND_DOWN, "protocol: " + protocol));
            ConnectPacket consumer = ConnectPacket.v5("consumer").resume().lasting(600);
            Series up = new Series(remote.subscriber("up"));
            try (BrokerProcess broker = BrokerProcess.start(directory.resolve("data"), file);
                    RawClient near = RawClient.connect(broker.port())) {
                near.connect(consumer);
                Series.publishInBulk(near, "up", 0, 100);
                up.receiveUntil(100);
                line.hold(true);
                Series.publishInBulk(near, "up", 100, 2_000);
                near.subscribe("down", 1);
                Series.publish(remote.client(), "down", 0, 500);
                line.hold(false);
                broker.kill();
            }
            Series.publish(remote.client(), "down", 500, 1_000);

            try (BrokerProcess broker = BrokerProcess.start(directory.resolve("data"), file);
                    RawClient near = RawClient.connect(broker.port())) {
                near.connect(consumer);
                up.receiveUntil(2_000);
                new Series(near).receiveUntil(1_000);
            }
        }
    }
}
