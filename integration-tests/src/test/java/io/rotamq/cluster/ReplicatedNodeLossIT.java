package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.Await;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.Type;
import io.rotamq.testkit.WillMessage;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes with {@code cluster.replicas: 3}, one of which is lost with its disk. */
class ReplicatedNodeLossIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String REPLICATED = "cluster.replicas=3";

    @TempDir private Path directory;
    @AutoClose private ThreeNodes nodes;

    private void start(String... settings) {
        nodes = ThreeNodes.start(directory, settings);
        awaitSettled();
    }

    private void awaitSettled() {
        nodes.awaitWhole();
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() ->
                        nodes.all().stream()
                                .allMatch(node ->
                                        node.cluster().at("/replication/settled").asBoolean(true)));
    }

    private static ConnectPacket persistent(String clientId) {
        return ConnectPacket.v5(clientId).resume().lasting(3_600);
    }

    private void subscribeAndLeave(String clientId, String filter) {
        RawClient client = nodes.n1.client(persistent(clientId));
        client.subscribe(filter, 2);
        client.leave();
    }

    private static List<String> texts(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    private static void publish(BrokerNode node, String topic, int from, int to) {
        RawClient publisher = node.v5();
        for (int first = from; first < to; first += 50) {
            List<String> window = texts(first, Math.min(to, first + 50));
            window.forEach(text ->
                    publisher.send(
                            PublishPacket.of(topic, text).qos(1, 1 + Integer.parseInt(text))));
            window.forEach(_ -> assertThat(publisher.read(PATIENCE).code()).isZero());
        }
    }

    /** Retries while the broker says so; it must never answer with an empty session. */
    private static RawClient resume(BrokerNode node, String clientId) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (System.nanoTime() < deadline) {
            RawClient client = node.open().level(5).send(persistent(clientId));
            Received connack = client.read(PATIENCE);
            if (connack.code() == 0) {
                assertThat(connack.sessionPresent()).isTrue();
                return client;
            }
            assertThat(connack.code()).isEqualTo(0x88);
            Await.elapsed(Duration.ofMillis(100));
        }
        throw new AssertionError(clientId + " does not get its session");
    }

    /** QoS 1 may repeat messages. */
    private static Set<String> receive(RawClient client, int count) {
        Set<String> texts = new LinkedHashSet<>();
        while (texts.size() < count) {
            Received delivery = client.read(PATIENCE);
            texts.add(delivery.text());
            client.acknowledge(delivery);
        }
        return texts;
    }

    private void awaitAdoption() {
        await().atMost(PATIENCE).until(() -> total("rotamq_adoption_completed_total") > 0);
    }

    private double total(String metric) {
        return nodes.n2.admin().metric(metric) + nodes.n3.admin().metric(metric);
    }

    private void queue600() {
        subscribeAndLeave("device", "commands");
        subscribeAndLeave("worker", "$share/pool/jobs");
        publish(nodes.n1, "commands", 0, 200);
        publish(nodes.n1, "jobs", 0, 200);
        publish(nodes.n2, "jobs", 200, 400);
    }

    private void loseFirstNode() throws IOException {
        nodes.n1.kill();
        Files.move(directory.resolve("N1"), directory.resolve("lost"));
    }

    private void publish200AndReceive800() {
        publish(nodes.n2, "commands", 200, 300);
        publish(nodes.n2, "jobs", 400, 500);
        RawClient device = resume(nodes.n3, "device");
        assertThat(receive(device, 300)).containsExactlyElementsOf(texts(0, 300));
        assertThat(receive(resume(nodes.n3, "worker"), 500)).hasSameElementsAs(texts(0, 500));
        device.leave();
    }

    @Test
    void deliversAll800MessagesAndKeepsExchangesWillsAndRetainedMessages() throws IOException {
        start(REPLICATED);
        queue600();
        subscribeAndLeave("auditor", "audit/#");
        RawClient sensor =
                nodes.n1.client(
                        persistent("sensor").will(WillMessage.of("audit/will", "gone").qos(2)));
        sensor.publish(PublishPacket.of("state", "on").qos(1, 1).retain());
        sensor.send(PublishPacket.of("audit/reading", "once").qos(2, 7)).expect(Type.PUBREC, 7);

        loseFirstNode();
        publish200AndReceive800();
        awaitAdoption();

        RawClient back = resume(nodes.n2, "sensor");
        back.publish(PublishPacket.of("audit/reading", "once").qos(2, 7).dup());
        back.publish("audit/end", "end", 2);
        assertThat(resume(nodes.n3, "auditor").receive(3))
                .map(Received::text)
                .containsExactly("once", "gone", "end");
        back.subscribe("state", 1);
        assertThat(back.receive().text()).isEqualTo("on");
    }

    @Test
    @Tag("full")
    void turnsReplicationOnAndTakesAWipedNodeBack() throws Exception {
        start();
        queue600();
        for (BrokerNode node : nodes.all()) {
            node.stop();
            node.start(REPLICATED);
            nodes.awaitWhole();
        }
        awaitSettled();
        resume(nodes.n1, "device").close();
        streams(
                "",
                HttpRequest.newBuilder()
                        .POST(
                                HttpRequest.BodyPublishers.ofString(
                                        "{\"name\":\"wills\",\"topics\":[\"wills\"]}")));
        nodes.n1.client(persistent("sensor").will(WillMessage.of("wills", "gone").qos(1).delay(1)));
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> nodes.n2.v5().publish("wills", "first", 1).code() == 0);
        awaitSettled();

        loseFirstNode();
        publish200AndReceive800();
        awaitAdoption();

        await().atMost(PATIENCE)
                .until(() -> streams("/wills/messages", HttpRequest.newBuilder()).contains("gone"));
        nodes.n1.start(REPLICATED);
        awaitSettled();
        resume(nodes.n1, "device").expectNothingFrom(nodes.n1.v5());
    }

    @Test
    @Tag("full")
    void aPausedNodeThatWasAdoptedRestartsWithNothingStale() {
        start(REPLICATED);
        nodes.n1.stop();
        nodes.n1.start("mqtt.port=" + FreePort.take(), "admin.port=" + FreePort.take());
        awaitSettled();
        queue600();
        RawClient stale = nodes.n1.client(persistent("stale"));

        nodes.n1.suspend();
        try {
            publish200AndReceive800();
            awaitAdoption();
        } finally {
            nodes.n1.unsuspend();
        }

        stale.readUntilClosed(PATIENCE);
        awaitSettled();
        resume(nodes.n1, "stale");
        resume(nodes.n1, "device").expectNothingFrom(nodes.n1.v5());
    }

    @Test
    @Tag("full")
    void survivorsWithoutMemorySaySoAndKeepTheData() throws IOException {
        start(REPLICATED, "limits.memory=1MiB");
        nodes.n1.stop();
        nodes.n1.start("limits.memory=64MiB");
        awaitSettled();
        subscribeAndLeave("device", "commands");
        RawClient publisher = nodes.n1.v5();
        texts(0, 30).forEach(text -> publisher.publish("commands", text + "x".repeat(60_000), 1));

        loseFirstNode();
        await().atMost(PATIENCE).until(() -> total("rotamq_adoption_failed_total") > 0);

        assertThat(nodes.n2.admin().ready().text() + nodes.n3.admin().ready().text())
                .contains("cannot adopt N1", "limits.memory");
        nodes.n1.start("limits.memory=64MiB");
        assertThat(receive(resume(nodes.n1, "device"), 30)).hasSize(30);
    }

    @Test
    @Tag("full")
    void losesNothingWhenTheAdopterDiesHalfway() throws IOException {
        start(REPLICATED);
        queue600();
        List<RawClient> idle =
                texts(0, 1_500).stream()
                        .map(id -> nodes.n1.open().level(5).send(persistent("idle" + id)))
                        .toList();
        idle.forEach(client -> assertThat(client.read(PATIENCE).code()).isZero());
        loseFirstNode();
        BrokerNode adopter =
                await().atMost(PATIENCE)
                        .pollInterval(Duration.ofMillis(30))
                        .until(
                                () ->
                                        Stream.of(nodes.n2, nodes.n3)
                                                .filter(ReplicatedNodeLossIT::isHalfway)
                                                .findAny(),
                                Optional::isPresent)
                        .orElseThrow();

        adopter.kill();
        adopter.start();

        publish200AndReceive800();
        awaitAdoption();
        List<RawClient> back =
                texts(0, 1_500).stream()
                        .map(id -> nodes.n2.open().level(5).send(persistent("idle" + id)))
                        .toList();
        for (int i = 0; i < back.size(); i++) {
            Received connack = back.get(i).read(PATIENCE);
            if (connack.code() == 0) {
                assertThat(connack.sessionPresent()).isTrue();
            } else {
                resume(nodes.n2, "idle" + i);
            }
        }
    }

    private static boolean isHalfway(BrokerNode node) {
        double left = node.admin().metric("rotamq_adoption_sessions");
        return left > 0 && left < 1_500;
    }

    private String streams(String path, HttpRequest.Builder request) throws Exception {
        request.uri(URI.create(nodes.n2.admin().url() + "/api/v1/streams" + path))
                .header("Content-Type", "application/json");
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
        }
    }
}
