package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Numbered;
import io.rotamq.testkit.RawClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Queues that are larger than any node's memory change nodes whole and in order. */
@Tag("full")
@Timeout(900)
class PagingScenariosTest {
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
            nodes.all()
                    .forEach(
                            node ->
                                    await().atMost(Duration.ofMinutes(2))
                                            .until(
                                                    () ->
                                                            !node.admin()
                                                                    .ready()
                                                                    .text()
                                                                    .contains("degraded")));
            fill(nodes.n3);
            nodes.n3.kill();
            drain(nodes.n1);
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
