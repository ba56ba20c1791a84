package io.rotamq.recovery;

import static io.rotamq.testkit.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Await;
import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Clients that stay connected and publish to the fleet's stream, several at each node so that they
 * reach both of its partitions. A refusal or a lost connection fails the test.
 */
final class SteadyPublishers implements AutoCloseable {
    private static final int PER_NODE = 4;
    private static final int MAX_MESSAGES = 2_000;

    private final List<Publisher> publishers = new ArrayList<>();
    private volatile boolean closed;

    private record Publisher(AtomicInteger acknowledged, CompletableFuture<Void> ended) {}

    SteadyPublishers(Fleet fleet, List<ClusterNode> nodes) {
        for (ClusterNode node : nodes) {
            for (int i = 0; i < PER_NODE; i++) {
                RawClient client = node.client(ConnectPacket.v5(Fresh.id()));
                AtomicInteger acknowledged = new AtomicInteger();
                publishers.add(
                        new Publisher(
                                acknowledged,
                                CompletableFuture.runAsync(
                                        () -> publish(fleet, client, acknowledged),
                                        Thread::startVirtualThread)));
            }
        }
    }

    private void publish(Fleet fleet, RawClient client, AtomicInteger acknowledged) {
        while (!closed && acknowledged.get() < MAX_MESSAGES) {
            assertThat(fleet.publish(client)).as("a publish is acknowledged").isTrue();
            acknowledged.incrementAndGet();
            Await.elapsed(Duration.ofMillis(300));
        }
    }

    /** Until each has published some more. */
    void awaitProgress() {
        List<Integer> before = publishers.stream().map(each -> each.acknowledged().get()).toList();
        for (int i = 0; i < publishers.size(); i++) {
            Publisher each = publishers.get(i);
            int goal = before.get(i) + 5;
            eventually().until(() -> each.ended().isDone() || each.acknowledged().get() >= goal);
            assertThat(each.ended()).isNotDone();
        }
    }

    @Override
    public void close() {
        closed = true;
        publishers.forEach(each -> each.ended().join());
    }
}
