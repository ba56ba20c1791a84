package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Props;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A plain backlog moves into a stream on three replicas, while and before a node is lost. */
class ReplicatedMakeDurableIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String GROUP = "$share/pool/jobs/#";
    private static final int KEYS = 50;

    @TempDir private Path directory;
    @AutoClose private ThreeNodes nodes;
    private int published;

    private void startWithBacklog(int jobs) {
        nodes =
                ThreeNodes.start(
                        directory,
                        "cluster.replicas=3",
                        "cluster.etcd.lease-ttl=10s", // outlasts a busy machine
                        "sharing.default-strategy=key_shared",
                        "storage.queues.resident-messages=100");
        nodes.awaitWhole();
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() ->
                        nodes.all().stream()
                                .allMatch(node ->
                                        node.cluster().at("/replication/settled").asBoolean()));
        rotamq(nodes.n2, "groups set --share=pool --key=topic");
        RawClient old = nodes.n2.client(ConnectPacket.v5("old").lasting(3_600));
        old.subscribe(GROUP, 1);
        old.leave();
        publish(nodes.n2, jobs);
    }

    private void publish(BrokerNode node, int jobs) {
        RawClient publisher = node.v5();
        for (int round = 0; round < jobs / KEYS; round++) {
            for (int key = 0; key < KEYS; key++) {
                publisher.send(
                        PublishPacket.of("jobs/" + key, String.valueOf(published++))
                                .qos(1, 1 + key));
            }
            IntStream.range(0, KEYS)
                    .forEach(_ -> assertThat(publisher.read(PATIENCE).code()).isZero());
        }
    }

    private static String rotamq(BrokerNode node, String command) {
        return Cli.output((command + " --admin=" + node.admin().url()).split(" "));
    }

    private static RawClient explicitWorker(BrokerNode node) {
        RawClient worker = node.v5();
        worker.subscribe(SubscribePacket.id(1).filter(GROUP, 1).user("settle", "explicit"));
        return worker;
    }

    private void assertAllArriveInOrder(BrokerNode node) {
        RawClient worker = node.v5();
        worker.subscribe(GROUP, 1);
        Set<Integer> seen = new LinkedHashSet<>();
        while (seen.size() < published) {
            Received job = worker.read(PATIENCE);
            seen.add(Integer.valueOf(job.text()));
            worker.acknowledge(job);
        }
        for (int key = 0; key < KEYS; key++) {
            int wanted = key;
            assertThat(seen.stream().filter(job -> job % KEYS == wanted).toList())
                    .hasSize(published / KEYS)
                    .isSorted();
        }
    }

    @Test
    @Tag("full") // MakeDurableSimulationTest and StreamsInClusterIT cover the move
    void neitherADyingWorkerNorADeletedSessionNorALostNodeLosesTheBacklog() throws IOException {
        startWithBacklog(1_000);

        assertThat(rotamq(nodes.n3, "groups make-durable pool")).contains("is now durable");
        rotamq(nodes.n2, "clients delete --yes old");
        RawClient dying = explicitWorker(nodes.n3);
        assertThat(dying.receive(KEYS))
                .allSatisfy(job ->
                        assertThat(job.properties().users())
                                .extracting(Props.Pair::name)
                                .contains("rotamq-settle"));
        dying.close();
        publish(nodes.n3, KEYS);
        nodes.n1.kill();
        Files.move(directory.resolve("N1"), directory.resolve("lost"));

        assertAllArriveInOrder(nodes.n3);
    }

    @Test
    @Tag("full")
    void theLossOfTheBacklogsNodeDuringTheMoveLosesAndReordersNothing() {
        startWithBacklog(30_000);
        BrokerNode owner =
                nodes.all().stream()
                        .filter(node -> node.admin().metric("rotamq_queue_disk_messages") > 0)
                        .findFirst()
                        .orElseThrow();
        BrokerNode other =
                nodes.all().stream().filter(node -> !node.equals(owner)).findFirst().orElseThrow();

        CompletableFuture<String> command =
                CompletableFuture.supplyAsync(() -> rotamq(other, "groups make-durable pool"));
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> owner.admin().metric("rotamq_queue_disk_messages") < 25_000);
        owner.kill();
        assertThat(command).as("still moving").isNotDone();

        assertThat(command).succeedsWithin(PATIENCE.multipliedBy(2));
        publish(other, KEYS);
        assertAllArriveInOrder(other);
    }
}
