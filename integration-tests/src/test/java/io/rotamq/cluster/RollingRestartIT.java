package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.Await;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Type;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The nodes are stopped and started, one after the other. */
@ExtendWith(SharedCluster.class)
class RollingRestartIT {
    private static final Duration PATIENCE = Duration.ofSeconds(40);
    private static final Duration PAUSE = Duration.ofMillis(20);

    /** At the node that stops; the soak takes more. */
    private static final int SESSIONS = Integer.getInteger("cluster.sessions", 200);

    private static ThreeNodes nodes;

    private final String topic = Fresh.topic();

    /** What publishers were told is safe. */
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();

    private volatile boolean publishing = true;

    private final List<RoamingClient> wanderers = new ArrayList<>();

    @BeforeAll
    static void use(ThreeNodes shared) {
        nodes = shared;
    }

    @AfterEach
    void end() {
        publishing = false;
        wanderers.forEach(RoamingClient::close);
    }

    private static ConnectPacket lasting() {
        return ConnectPacket.v5(Fresh.id()).lasting(3_600);
    }

    @Test
    @Tag("C117")
    @DisplayName("a rolling restart loses nothing of QoS 1; clients are told to go and come back")
    void losesNothingInARollingRestart() {
        String share = "rolling";
        nodes.n1.admin().rule(share, "*", "\"strategy\":\"least_inflight\"");
        RoamingClient plain = roaming(0, topic);
        List<RoamingClient> members =
                IntStream.range(0, 3)
                        .mapToObj(i -> roaming(i, "$share/" + share + "/" + topic))
                        .toList();
        nodes.all().forEach(node -> node.awaitMembers(share, topic, 3));
        List<CompletableFuture<Void>> publishers =
                IntStream.range(0, 3)
                        .mapToObj(i ->
                                CompletableFuture.runAsync(
                                        () -> publish(i), Thread.ofPlatform().daemon()::start))
                        .toList();
        awaitAcknowledged(50);
        for (BrokerNode node : nodes.all()) {
            node.stop();
            awaitAcknowledged(20);
            node.start();
            nodes.awaitWhole();
            awaitAcknowledged(20);
        }
        publishing = false;
        publishers.forEach(CompletableFuture::join);
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(missing(List.of(plain))).isEmpty());
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(missing(members)).isEmpty());
        assertThat(plain.farewells()).isNotEmpty().isSubsetOf(0x8B, 0x9C);
        assertThat(plain.sessionsLost()).isZero();
        for (BrokerNode node : nodes.all()) {
            assertThat(node.admin().group(share, topic)).contains("least_inflight");
        }
    }

    @Test
    @DisplayName("a node that stops leaves neither its backlogs nor its many sessions behind")
    @Tag("full") // the rolling restart and ClusterMoveTest cover the hand-over
    void handsOverAllThatWaits() {
        ConnectPacket worker = lasting();
        leaveSubscribed(nodes.n2, worker, "$share/g/" + topic);
        List<ConnectPacket> devices =
                Stream.generate(RollingRestartIT::lasting).limit(SESSIONS).toList();
        devices.forEach(device -> leaveSubscribed(nodes.n1, device, topic + "/all"));
        Feed jobs = new Feed(nodes.n1.v5(), "job", topic, 1);
        jobs.publish(900);
        new Feed(nodes.n1.v5(), "news", topic + "/all", 1).publish(1);

        nodes.n1.stop();
        try (Consumer back = Consumer.of(nodes.n3.client(worker))) {
            await().atMost(PATIENCE).until(() -> back.count() >= jobs.count());
            assertThat(back.texts()).containsExactlyInAnyOrderElementsOf(jobs.sent());
            for (ConnectPacket device : devices) {
                try (RawClient client = nodes.n2.client(device)) {
                    assertThat(client.read(PATIENCE).text()).isEqualTo("news:0");
                }
            }
        } finally {
            nodes.n1.start();
            nodes.awaitWhole();
        }
    }

    private static void leaveSubscribed(BrokerNode node, ConnectPacket connect, String filter) {
        RawClient client = node.client(connect);
        client.subscribe(filter, 1);
        client.leave();
    }

    private RoamingClient roaming(int place, String filter) {
        RoamingClient roaming = RoamingClient.start(nodes.all(), place, lasting(), filter);
        wanderers.add(roaming);
        return roaming;
    }

    private void awaitAcknowledged(int more) {
        int before = acknowledged.size();
        await().atMost(PATIENCE).until(() -> acknowledged.size() >= before + more);
    }

    private Set<String> missing(List<RoamingClient> receivers) {
        Set<String> missing = new HashSet<>(acknowledged);
        receivers.forEach(each -> missing.removeAll(each.texts()));
        return missing;
    }

    /** One message after the other; where the node is gone the same again at the next one. */
    private void publish(int first) {
        int number = 0;
        for (int place = first; publishing; place = (place + 1) % 3) {
            try (RawClient client = nodes.all().get(place).v5()) {
                while (publishing) {
                    String text = first + ":" + number;
                    client.send(PublishPacket.of(topic, text).qos(1, 1));
                    int code = client.await(Type.PUBACK, 1).code();
                    if (code < 0x80) {
                        acknowledged.add(text);
                        number++;
                    }
                    Await.elapsed(PAUSE);
                }
            } catch (AssertionError | UncheckedIOException e) {
                Await.elapsed(PAUSE); // to the next one
            }
        }
    }
}
