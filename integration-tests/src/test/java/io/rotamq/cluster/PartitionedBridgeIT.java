package io.rotamq.cluster;

import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.process.FreePort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The node that runs a bridge is cut off from its peers and etcd, but not from the remote broker.
 */
@Tag("full") // ClusterBridgeIT has the rule without --full
@Timeout(400)
class PartitionedBridgeIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @Test
    void itStopsTheBridgeWhichWithOneReplicaWaitsForIt(@TempDir Path directory) throws Exception {
        int port = FreePort.take();
        Path file =
                Files.writeString(
                        directory.resolve("rotamq.yaml"),
                        """
                        bridges:
                          - name: far
                            addresses: 127.0.0.1:%d
                            reconnect: {min-delay: 100ms, max-delay: 200ms}
                            topics: [{pattern: down, direction: in}]
                        """
                                .formatted(port));
        try (ApiBroker _ = new ApiBroker(ApiBroker.configuration("mqtt.port=" + port));
                ThreeNodes nodes = ThreeNodes.start(directory, "--config=" + file)) {
            BrokerNode first = awaitRunner(nodes.all());

            nodes.isolate(first);

            await().during(Duration.ofSeconds(10))
                    .atMost(PATIENCE)
                    .until(() -> nodes.all().stream().allMatch(each -> metric(each, "up") == 0));
            nodes.heal(first);
            nodes.awaitWhole();
            awaitRunner(nodes.all());
        }
    }

    private static BrokerNode awaitRunner(List<BrokerNode> nodes) {
        return await().atMost(PATIENCE)
                .until(
                        () -> nodes.stream().filter(each -> metric(each, "up") == 1).toList(),
                        running -> running.size() == 1)
                .getFirst();
    }

    private static double metric(BrokerNode node, String name) {
        return node.admin().metric("rotamq_bridge_" + name + "{bridge=\"far\"}");
    }
}
