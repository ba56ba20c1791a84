package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Numbered;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Queues that are larger than any node's memory change nodes whole and in order. */
@Tag("full")
@Timeout(900)
class PagedMigrationIT {
    private static final int COUNT = 10_000;
    private static final int LATER = 200;

    private static final int KEYS = 50;
    private static final int PAYLOAD = 1_000;
    private static final String MEMORY = "limits.memory=8MiB";

    @TempDir Path directory;

    @Test
    void areHandedOverByANodeThatStops() {
        try (ThreeNodes nodes = ThreeNodes.start(directory, MEMORY)) {
            fill(nodes.n3);
            nodes.n3.stop();
            drain(nodes.n1);
        }
    }

    @Test
    void areAdoptedFromANodeThatIsKilled() {
        try (ThreeNodes nodes = ThreeNodes.start(directory, MEMORY, "cluster.replicas=3")) {
            awaitReplicas(nodes);
            fill(nodes.n3);
            nodes.n3.kill();
            drain(nodes.n1);
        }
    }

    @Test
    void keepTheirOrderWhenTheirNodeIsKilledUnderTraffic() {
        try (ThreeNodes nodes = ThreeNodes.start(directory, "cluster.replicas=3")) {
            awaitReplicas(nodes);
            RawClient paused = resume(nodes.n3, "paused");
            paused.subscribe("t", 1);
            Numbered.publish(nodes.n2.port(), _ -> "t", 0, COUNT, PAYLOAD);
            nodes.n3.kill();
            AtomicInteger stopAt = new AtomicInteger(Integer.MAX_VALUE);
            AtomicInteger published = new AtomicInteger(COUNT);
            RawClient publisher = nodes.n2.v5();
            CompletableFuture<Void> traffic =
                    CompletableFuture.runAsync(() -> {
                        while (published.get() < stopAt.get()) {
                            byte[] number =
                                    ByteBuffer.allocate(Integer.BYTES)
                                            .putInt(published.getAndIncrement())
                                            .array();
                            publisher.publish(PublishPacket.of("t", "").qos(1, 1).payload(number));
                        }
                    });

            RawClient resumed = resume(nodes.n1, "paused");
            stopAt.set(published.get() + LATER);
            traffic.join();

            receiveInOrder(resumed, published.get());
        }
    }

    @Test
    void surviveTheDeathOfAllNodesEarlyInATransfer() {
        try (ThreeNodes nodes = ThreeNodes.start(directory)) {
            RawClient paused = resume(nodes.n3, "paused");
            paused.subscribe("t", 1);
            Numbered.publish(nodes.n3.port(), _ -> "t", 0, 3_000, PAYLOAD);

            nodes.n1.open().send(ConnectPacket.v5("paused").lasting(3_600));
            paused.readUntilClosed(RawClient.PATIENCE);
            ThreeNodes.atOnce(nodes.all().stream().map(node -> node::kill));
            ThreeNodes.atOnce(nodes.all().stream().map(node -> node::start));
            nodes.awaitWhole();

            receiveInOrder(resume(nodes.n2, "paused"), 3_000);
        }
    }

    /** QoS 1 may repeat after a crash, but no message comes before its predecessor. */
    private static void receiveInOrder(RawClient client, int count) {
        for (int next = 0; next < count; ) {
            int number = Numbered.receive(client);
            assertThat(number).isLessThanOrEqualTo(next);
            next = Math.max(next, number + 1);
        }
    }

    private static void awaitReplicas(ThreeNodes nodes) {
        for (BrokerNode node : nodes.all()) {
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> !node.admin().ready().text().contains("degraded"));
        }
    }

    private static void fill(BrokerNode node) {
        node.admin().rule("keyed", "t/#", "\"strategy\": \"key_shared\", \"key\": \"topic\"");
        resume(node, "paused").subscribe("t/#", 1);
        for (String share : new String[] {"keyed", "balanced"}) {
            RawClient worker = resume(node, share);
            worker.subscribe("$share/" + share + "/t/#", 1);
            worker.leave();
        }
        Numbered.publish(node.port(), i -> "t/" + i % KEYS, 0, COUNT, PAYLOAD);
    }

    private static void drain(BrokerNode node) {
        RawClient paused = resume(node, "paused");
        Numbered.publish(node.port(), i -> "t/" + i % KEYS, COUNT, COUNT + LATER, PAYLOAD);
        for (int i = 0; i < COUNT + LATER; i++) {
            assertThat(Numbered.receive(paused)).isEqualTo(i);
        }
        receiveAll(resume(node, "keyed"), true);
        receiveAll(resume(node, "balanced"), false);
    }

    private static void receiveAll(RawClient worker, boolean inOrder) {
        BitSet seen = new BitSet();
        while (seen.cardinality() < COUNT + LATER) {
            int number = Numbered.receive(worker);
            assertThat(!inOrder || number < KEYS || seen.get(number - KEYS))
                    .as("%d follows its predecessor", number)
                    .isTrue();
            seen.set(number);
        }
    }

    private static RawClient resume(BrokerNode node, String clientId) {
        return await().atMost(Duration.ofMinutes(1))
                .pollInSameThread()
                .ignoreExceptions()
                .until(
                        () -> node.client(ConnectPacket.v5(clientId).lasting(3_600).keepAlive(0)),
                        _ -> true);
    }
}
