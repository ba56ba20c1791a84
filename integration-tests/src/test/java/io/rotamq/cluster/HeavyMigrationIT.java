package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many sessions with megabytes each change their node at once. */
@Tag("full") // large variants of SessionMigrationIT and RollingRestartIT
class HeavyMigrationIT {

    /** Of 5 MB each; the soak takes more, and a heap for them. */
    private static final int SESSIONS = Integer.getInteger("cluster.heavy", 8);

    private static final int MESSAGES = 25;
    private static final String PADDING = " ".repeat(200_000);

    @TempDir private static Path directory;
    private static ThreeNodes nodes;

    private final List<ConnectPacket> clients =
            Stream.generate(() -> ConnectPacket.v5(Fresh.id()).lasting(3_600))
                    .limit(SESSIONS)
                    .toList();

    @BeforeAll
    static void start() {
        nodes = ThreeNodes.start(directory);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private void queueAtTheFirstNode() {
        String topic = Fresh.topic();
        for (ConnectPacket connect : clients) {
            RawClient client = nodes.n1.client(connect);
            client.subscribe(topic, 2);
            client.leave();
        }
        RawClient publisher = nodes.n1.v5();
        IntStream.range(0, MESSAGES).forEach(i -> publisher.publish(topic, i + PADDING, 2));
    }

    private void assertAllGetEverythingAt(BrokerNode node) {
        ThreeNodes.atOnce(
                clients.stream().map(connect -> () -> assertGetsEverything(node, connect)));
    }

    private static void assertGetsEverything(BrokerNode node, ConnectPacket connect) {
        RawClient client = resume(node, connect);
        for (int i = 0; i < MESSAGES; i++) {
            assertThat(client.receive().text().strip()).isEqualTo(String.valueOf(i));
        }
        client.expectNothingFrom(node.v5());
        client.leave();
    }

    /** Comes again while it is told that its session is on its way. */
    private static RawClient resume(BrokerNode node, ConnectPacket connect) {
        for (int tries = 0; tries < 12; tries++) {
            RawClient client = node.open();
            Received connack = client.tryConnect(connect);
            if (connack.code() != 0x88) {
                assertThat(connack.sessionPresent()).as("%s", connack).isTrue();
                return client;
            }
        }
        throw new AssertionError("the session never arrived");
    }

    @Test
    void clientsThatAllComeToAnotherNodeGetEverythingOnceAndInOrder() {
        queueAtTheFirstNode();
        assertAllGetEverythingAt(nodes.n2);
    }

    @Test
    @Tag("full") // RollingRestartIT has the rolling restart with small queues
    void aRollingRestartLosesNothingOfLargeQueues() {
        queueAtTheFirstNode();
        for (BrokerNode node : nodes.all()) {
            node.stop();
            node.start();
            nodes.awaitWhole();
        }
        assertAllGetEverythingAt(nodes.n3);
    }

    @Test
    void aRestartOfAllNodesAtOnceLosesNothingOfLargeQueues() {
        queueAtTheFirstNode();
        ThreeNodes.atOnce(nodes.all().stream().map(node -> node::stop));
        ThreeNodes.atOnce(nodes.all().stream().map(node -> node::start));
        assertAllGetEverythingAt(nodes.n2);
    }
}
