package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.core.cluster.registry.RendezvousHash;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.KeyLedger;
import io.rotamq.testkit.KeyWorker;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.Type;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Order per key in a group that spans the nodes; its lanes are at N3 whenever that is there. */
class CrossNodeKeyOrderIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<String> KEYS =
            IntStream.range(0, 30).mapToObj(i -> "key" + i).toList();

    /**
     * Messages of each key that publishers are ahead of the members, so that lanes are never empty.
     */
    private static final int AHEAD = 20;

    @TempDir private static Path directory;
    private static ThreeNodes nodes;

    private final String root =
            Stream.generate(Fresh::topic)
                    .filter(CrossNodeKeyOrderIT::isKeptByN3)
                    .findFirst()
                    .orElseThrow();
    private final String filter = root + "/+";
    private final String group = "$share/g/" + filter;
    private final KeyLedger ledger = new KeyLedger();
    private final List<RawClient> publishers = List.of(nodes.n1.v5(), nodes.n2.v5());
    private final AtomicInteger published = new AtomicInteger();
    private volatile boolean publishing = true;

    @BeforeAll
    static void start() {
        nodes =
                ThreeNodes.start(
                        directory,
                        "sharing.default-strategy=key_shared",
                        "sharing.key=topic-level:2");
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static boolean isKeptByN3(String root) {
        return RendezvousHash.owner("$share/g/" + root + "/+", List.of("N1", "N2", "N3"))
                .equals("N3");
    }

    @Test
    @DisplayName("each key keeps its order while members and the node with the lanes come and go")
    void keepsTheOrderOfEachKey() {
        KeyWorker first = worker(nodes.n1);
        KeyWorker second = worker(nodes.n2);
        KeyWorker third = worker(nodes.n3);
        CompletableFuture<Void> feed =
                CompletableFuture.runAsync(this::feed, Thread.ofPlatform().daemon()::start);
        awaitProgress();
        assertThat(KEYS.stream().map(ledger::doneBy).distinct()).hasSizeGreaterThan(1);

        third.leave();
        nodes.n3.stop();
        awaitProgress();
        second.kill();
        nodes.n3.start();
        nodes.awaitWhole();
        KeyWorker fourth = worker(nodes.n3);
        awaitProgress();

        publishing = false;
        feed.join();
        awaitDone(published.get());
        first.leave();
        fourth.leave();
        ledger.mustHaveFinished(KEYS, published.get());
    }

    @Test
    @DisplayName(
            "when the node with the lanes is killed the group waits for it, and keeps its order")
    @Tag("full") // waits for the lease; simulated in ClusterKeyQueueLossTest
    void waitsForTheKeeperAndLosesNothing() {
        RawClient member = nodes.n1.client(ConnectPacket.v5(Fresh.id()).lasting(600));
        member.subscribe(group, 1);
        RawClient atKeeper = nodes.n3.v5();
        publish(atKeeper, "held", 1);
        publish(atKeeper, "held", 2);
        Received held = member.read(PATIENCE);
        assertThat(held.text()).isEqualTo("held 1");

        nodes.n3.kill();
        publish(publishers.getLast(), "held", 3);
        await().atMost(PATIENCE)
                .until(() -> !nodes.n1.peer(nodes.n3).path("registered").asBoolean());
        member.acknowledge(held);

        nodes.n3.start();
        nodes.awaitWhole();

        String next = finishNext(member);
        // That the first had been taken may not have been on its disk yet.
        assertThat(next.equals("held 1") ? finishNext(member) : next).isEqualTo("held 2");
        assertThat(finishNext(member)).isEqualTo("held 3");
    }

    private static String finishNext(RawClient member) {
        Received next = member.read(PATIENCE);
        member.acknowledge(next);
        return next.text();
    }

    private KeyWorker worker(BrokerNode node) {
        return KeyWorker.start(node::client, ConnectPacket.v5(Fresh.id()), group, ledger, 60);
    }

    private void feed() {
        while (publishing) {
            int number = published.incrementAndGet();
            for (int key = 0; key < KEYS.size(); key++) {
                publish(publishers.get(key % publishers.size()), KEYS.get(key), number);
            }
            awaitDone(number - AHEAD);
        }
    }

    private void publish(RawClient publisher, String key, int number) {
        publisher.send(
                PublishPacket.of(root + "/" + key, KeyLedger.payload(key, number)).qos(1, 1));
        assertThat(publisher.await(Type.PUBACK, 1).code()).isZero();
    }

    private void awaitProgress() {
        awaitDone(published.get() + AHEAD);
    }

    private void awaitDone(int number) {
        await().pollDelay(Duration.ZERO)
                .atMost(PATIENCE)
                .until(() -> KEYS.stream().allMatch(key -> ledger.done(key) >= number));
    }
}
