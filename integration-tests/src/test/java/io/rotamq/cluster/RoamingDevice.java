package io.rotamq.cluster;

import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestCluster;
import io.rotamq.testkit.Type;
import io.rotamq.testkit.WillMessage;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Begins at n2, says that it is online at each connect, and then picks nodes at random. */
final class RoamingDevice {
    final boolean isV5;
    final List<String> nodes = new CopyOnWriteArrayList<>();
    final List<String> received = new CopyOnWriteArrayList<>();
    final List<Integer> farewells = new CopyOnWriteArrayList<>();
    private final TestCluster cluster;
    private final String status;
    private final ConnectPacket connect;
    private final Random random;
    private final CompletableFuture<Void> life;
    private volatile boolean stopped;

    RoamingDevice(TestCluster cluster, String topic, int number) {
        this.cluster = cluster;
        ClusterNode n2 = cluster.node("n2");
        isV5 = number % 2 == 0;
        status = topic + "/status/" + number;
        random = new Random(number * 7_919L);
        connect =
                (isV5
                                ? ConnectPacket.v5(Fresh.id()).lasting(600)
                                : ConnectPacket.v4(Fresh.id()).resume())
                        .will(WillMessage.of(status, "offline").qos(1).retain());
        RawClient first = n2.client(connect);
        first.subscribe(topic + "/commands", 1);
        announce(first, n2);
        life = CompletableFuture.runAsync(() -> live(first), Thread.ofPlatform().daemon()::start);
    }

    private void announce(RawClient client, ClusterNode node) {
        client.publish(PublishPacket.of(status, "online").qos(1, 1).retain());
        nodes.add(node.name);
    }

    private void live(RawClient first) {
        receive(first);
        while (!stopped) {
            ClusterNode node = cluster.running().get(random.nextInt(3));
            try (RawClient client = node.open()) {
                if (client.tryConnect(connect).code() == 0) {
                    announce(client, node);
                    receive(client);
                }
            }
        }
    }

    private void receive(RawClient client) {
        try (client) {
            while (!stopped) {
                Received packet = client.poll(Duration.ofMillis(50));
                if (packet != null && packet.type() == Type.DISCONNECT) {
                    farewells.add(packet.code());
                } else if (packet != null) {
                    received.add(packet.text());
                    client.acknowledge(packet);
                }
            }
        } catch (AssertionError | UncheckedIOException e) {
            // The node has closed the connection.
        }
    }

    void stop() {
        stopped = true;
        life.join();
    }
}
