package io.rotamq.cluster;

import static io.rotamq.cluster.Balance.eachOnce;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.Await;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.WillMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients and nodes that come back, here or elsewhere. */
@Tag("full") // waits for leases; NodeFailureIT and ClusterWillTest cover the wills
class RejoinIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    @TempDir private static Path directory;
    private static ThreeNodes nodes;

    @AutoClose private final Crew crew = new Crew();
    private final String id = Fresh.id();

    @BeforeAll
    static void start() {
        nodes = ThreeNodes.start(directory, "session.max-queued-messages=100000");
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @AfterEach
    void makeWhole() {
        if (nodes.n3.pid() == 0) {
            nodes.n3.start();
        }
        nodes.awaitWhole();
    }

    private WillMessage will(String payload) {
        return WillMessage.of(crew.topic, payload).qos(1);
    }

    @Test
    @Tag("C120")
    @DisplayName("C120: nothing is lost of what is on its way while a client hops between nodes")
    void losesNothingWhileItHops() {
        RawClient first = nodes.n1.client(ConnectPacket.v5(id).lasting(3_600));
        first.subscribe(crew.topic, 1);
        List<Consumer> stays = new ArrayList<>(List.of(crew.take(first)));
        Feed feed = crew.feed(nodes.n3, "p");
        CompletableFuture<Void> publishing =
                CompletableFuture.runAsync(
                        () -> feed.publish(300, () -> feed.count() < 900),
                        Thread.ofPlatform().daemon()::start);
        int hops = 0;
        while (!publishing.isDone()) {
            int seen = stays.getLast().count();
            await().atMost(PATIENCE)
                    .until(() -> stays.getLast().count() > seen + 50 || publishing.isDone());
            BrokerNode to = hops++ % 2 == 0 ? nodes.n2 : nodes.n1;
            RawClient client = to.open();
            Received connack = client.connect(ConnectPacket.v5(id).lasting(3_600));
            assertThat(connack.sessionPresent()).as("session at hop %s", hops).isTrue();
            stays.add(crew.take(client));
        }
        publishing.join();
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(Balance.missing(feed.sent(), stays)).isEmpty());
        assertThat(hops).isGreaterThan(2);
    }

    @Test
    @DisplayName("the will fires once also when the killed node is back before it was missed")
    void publishesTheWillOfAClientOfANodeThatIsQuicklyBack() {
        List<Consumer> watching = List.of(crew.plain(nodes.n1), crew.plain(nodes.n2));
        nodes.n3.client(ConnectPacket.v5(Fresh.id()).will(will("died")));
        nodes.n3.client(ConnectPacket.v5(Fresh.id()).lasting(3_600).will(will("died too")));
        nodes.n3.kill();
        nodes.n3.start();
        nodes.awaitWhole();
        watching.forEach(each -> eachOnce(List.of("died", "died too"), each));
    }

    @Test
    @Tag("C60")
    @DisplayName("who comes back elsewhere in time has no will published, nor has its node")
    void forgetsADelayedWillOfWhoComesBackElsewhere() {
        Consumer watching = crew.plain(nodes.n1);
        WillMessage delayed = will("delayed").delay(4);
        ConnectPacket connect = ConnectPacket.v5(Fresh.id()).lasting(3_600).will(delayed);
        nodes.n3.client(connect).reset();

        nodes.n2.client(connect);
        nodes.n3.kill();
        Await.elapsed(Duration.ofSeconds(9));
        eachOnce(List.of(), watching);
    }
}
