package io.rotamq.bridges;

import static io.rotamq.testkit.ApiBroker.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.cluster.TcpRelay;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.EtcdProcess;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Bridges from one RotaMQ cluster to another, whose two nodes run in this process. */
@Timeout(400)
class ClusterBridgeIT {
    private static final String TOPICS = "{pattern: up}, {pattern: down, direction: in}";

    private final List<AutoCloseable> open = new ArrayList<>();
    private final Map<String, BrokerProcess> processes = new ConcurrentHashMap<>();
    private final Map<String, Integer> raftPorts = new ConcurrentHashMap<>();
    @TempDir Path directory;

    @AfterEach
    void close() throws Exception {
        processes.values().forEach(BrokerProcess::close);
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    private <T extends AutoCloseable> T opened(T resource) {
        open.add(resource);
        return resource;
    }

    private Site node(EtcdProcess etcd, String cluster, String name, String yaml) throws Exception {
        return node(etcd.port(), cluster, name, yaml);
    }

    private Site node(int etcdPort, String cluster, String name, String yaml) throws Exception {
        return opened(
                new Site(
                        directory.resolve(name),
                        yaml,
                        "cluster.enabled=true",
                        "cluster.replicas=1",
                        "cluster.prefix=/" + cluster + "/",
                        "cluster.node=" + name,
                        "cluster.link.port=0",
                        "cluster.bootstrap-wait=0s",
                        "cluster.etcd.lease-ttl=20s", // outlasts a busy machine
                        "cluster.etcd.endpoints=127.0.0.1:" + etcdPort));
    }

    @Test
    void withoutEtcdABridgeRunsOnlyWithAMajorityOfTheNodes() throws Exception {
        EtcdProcess etcd = opened(EtcdProcess.start(directory));
        TcpRelay toEtcd = opened(TcpRelay.to(etcd.port()));
        Site remote = opened(new Site(directory.resolve("remote"), ""));
        String yaml = Site.bridge(remote.port, TOPICS);
        Site n1 = node(toEtcd.port(), "local", "n1", yaml).connected();
        Site n2 = node(etcd, "local", "n2", "");
        n2.await("/node", "n1");
        Series up = new Series(remote.subscriber("up"));
        RawClient near = n1.client();

        toEtcd.refuse(true);
        Series.publish(near, "up", 0, 10);
        up.receiveUntil(10);
        n2.close();

        n1.awaitText("/problem", "cannot reach a majority");
        Series.publish(near, "up", 10, 20);
        toEtcd.refuse(false);
        up.receiveUntil(20);
    }

    @Test
    void aClusterBridgesEachMessageOnceAndHandsTheBridgeOver() throws Exception {
        EtcdProcess etcd = opened(EtcdProcess.start(directory));
        Site r1 = node(etcd, "remote", "r1", "");
        String yaml = Site.bridge(r1.port, TOPICS);
        Site n1 = node(etcd, "local", "n1", yaml).connected();
        Site n2 = node(etcd, "local", "n2", yaml);
        Series up = new Series(r1.subscriber("up"));
        Series down = new Series(n2.subscriber("down"));
        n2.await("/node", "n1");
        String clientId = n2.status().at("/connection/client-id").asString();

        Series.publish(n1.client(), "up", 0, 50);
        Series.publish(n2.client(), "up", 50, 100);
        up.receiveUntil(100).assertNoRepeats();
        assertThat(n2.command("pause", "far").status()).isZero();
        Series.publish(n2.client(), "up", 100, 150);
        Series.publish(r1.client(), "down", 0, 50);
        n1.close();
        n2.await("/state", "paused");
        n2.command("resume", "far");

        up.receiveUntil(150).assertNoRepeats();
        down.receiveUntil(50).assertNoRepeats();
        n2.await("/connection/client-id", clientId);
    }

    @Test
    void aRetainedMessageThatTheBridgeHasDeletedIsRedrivenFromAnotherNode() throws Exception {
        EtcdProcess etcd = opened(EtcdProcess.start(directory));
        Site remote = opened(new Site(directory.resolve("remote"), ""));
        TcpRelay line = opened(TcpRelay.to(remote.port));
        String yaml = Site.bridge(line.port(), TOPICS);
        Site n1 = node(etcd, "local", "n1", yaml).connected();
        Site n2 = node(etcd, "local", "n2", yaml);
        n2.await("/node", "n1");
        RawClient far = remote.client();
        far.publish(PublishPacket.of("down", "on").retain());
        n2.api().awaitValue("/retained", "/items/0/topic", "down");
        line.refuse(true);
        n1.await("/state", "connecting");
        far.publish(PublishPacket.of("down", "").retain());
        far.publish("unbridged", "", 1);
        line.refuse(false);
        eventually(() -> assertThat(n2.api().get("/retained").path("items")).isEmpty());
        n2.await("/dead-letters", 1);

        assertThat(n2.command("dead-letters", "far", "--redrive", "all").status()).isZero();

        n2.api().awaitValue("/retained", "/items/0/topic", "down");
        assertThat(n2.subscriber("down").receive().text()).isEqualTo("on");
    }

    @Tag("full")
    @Test
    void losesNothingWhenTheNodeThatRunsTheBridgeIsKilled() throws Exception {
        EtcdProcess etcd = opened(EtcdProcess.start(directory));
        Site r1 = node(etcd, "remote", "r1", "");
        Site r2 = node(etcd, "remote", "r2", "");
        TcpRelay line = opened(TcpRelay.to(r1.port));
        Path file =
                Files.writeString(
                        directory.resolve("rotamq.yaml"),
                        Site.bridge(
                                "[127.0.0.1:%d, 127.0.0.1:%d]".formatted(line.port(), r2.port),
                                TOPICS));
        Stream.of("n1", "n2", "n3")
                .map(name ->
                        CompletableFuture.runAsync(
                                () -> start(etcd, name, file), Thread.ofPlatform().daemon()::start))
                .toList()
                .forEach(CompletableFuture::join);
        String runner =
                awaitStatus("n1", status -> status.path("state").asString().equals("connected"))
                        .path("node")
                        .asString();
        String survivor = runner.equals("n1") ? "n2" : "n1";
        // Persistent, so that its queue grows while the test waits for the takeover.
        RawClient sink = r2.api().client(ConnectPacket.v5("sink").lasting(600));
        sink.subscribe("up", 1);
        Series up = new Series(sink);
        RawClient consumer = client(survivor, ConnectPacket.v5("consumer").lasting(600));
        consumer.subscribe("down", 1);
        RawClient publisher = client(survivor, ConnectPacket.v5(Fresh.id()));
        RawClient far = r2.client();
        Series.publishInBulk(publisher, "up", 0, 100);
        up.receiveUntil(100).assertNoRepeats();

        line.hold(true);
        Series.publishInBulk(publisher, "up", 100, 1_500);
        Series.publishInBulk(far, "down", 0, 200);
        requireNonNull(processes.remove(runner)).kill();
        line.refuse(true);
        Series.publishInBulk(publisher, "up", 1_500, 1_600);

        JsonNode after =
                awaitStatus(
                        survivor, status -> status.path("state").asString().equals("connected"));
        assertThat(after.path("node").asString()).isNotEqualTo(runner);
        assertThat(after.at("/connection/address").asString()).endsWith(":" + r2.port);
        up.receiveUntil(1_600);
        new Series(consumer).receiveUntil(200);

        Files.writeString(file, "");
        start(etcd, runner, file);
        processes.values().forEach(each -> each.signal("HUP"));
        await().atMost(Duration.ofMinutes(1)).until(() -> bridges(survivor).isEmpty());
    }

    private void start(EtcdProcess etcd, String name, Path file) {
        try {
            processes.put(
                    name,
                    BrokerProcess.start(
                            directory.resolve(name),
                            "--config=" + file,
                            BrokerProcess.ADMINISTERED,
                            "storage.sync=os",
                            "cluster.enabled=true",
                            "cluster.node=" + name,
                            "cluster.replicas=3",
                            "cluster.bootstrap-wait=1m",
                            "cluster.link.port=0",
                            "cluster.replication.port="
                                    + raftPorts.computeIfAbsent(name, _ -> FreePort.take()),
                            "cluster.etcd.lease-ttl=3s",
                            "cluster.etcd.endpoints=" + etcd.endpoint()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private BrokerProcess process(String node) {
        return requireNonNull(processes.get(node));
    }

    private RawClient client(String node, ConnectPacket connect) {
        RawClient client = opened(RawClient.connect(process(node).port()));
        client.connect(connect);
        return client;
    }

    private JsonNode bridges(String node) {
        String url = "http://127.0.0.1:" + process(node).port("admin");
        return JsonMapper.shared()
                .readTree(Cli.output("bridges", "list", "--json", "--admin", url))
                .path("items");
    }

    private JsonNode awaitStatus(String node, Predicate<JsonNode> wanted) {
        return await().atMost(Duration.ofMinutes(2)).until(() -> bridges(node).path(0), wanted);
    }
}
