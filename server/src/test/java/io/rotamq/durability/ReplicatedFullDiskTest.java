package io.rotamq.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.launcher.EtcdProcess;
import io.rotamq.launcher.FreePort;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * Three replicas, of whose disks another program takes every byte. Without a reserve, publishes go
 * on until the Raft logs and databases fail. Jobs are queued in the store of the first node.
 */
@Tag("full")
@Timeout(900)
class ReplicatedFullDiskTest {
    private static final ConnectPacket WORKER =
            ConnectPacket.v5("worker").lasting(3_600).keepAlive(0);

    @TempDir Path directory;
    private final List<SmallDisk> disks = new ArrayList<>();
    private final List<BrokerProcess> nodes = new CopyOnWriteArrayList<>();
    private final List<Integer> acknowledged = new ArrayList<>();
    private final Random random = new Random(1);
    private int published;

    @AfterEach
    void stop() {
        nodes.forEach(BrokerProcess::kill);
        disks.forEach(SmallDisk::close);
    }

    @Test
    void healsAfterAFollowersALeadersAndAllDisksWereFull() throws Exception {
        try (EtcdProcess etcd = EtcdProcess.start(directory)) {
            start(etcd);
            for (List<Integer> full : List.of(List.of(2), List.of(0), List.of(0, 1, 2))) {
                awaitHealthy();
                drain();
                eventually().until(() -> tryPublish(1));
                fillUntilReplicasFail(full);
                for (int node : full) {
                    disks.get(node).empty();
                }
            }
            awaitHealthy();
            eventually().until(() -> tryPublish(1));
            drain();
        }
    }

    private void start(EtcdProcess etcd) throws Exception {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<BrokerProcess>> starts = new ArrayList<>();
            for (String name : List.of("a", "b", "c")) {
                SmallDisk disk =
                        SmallDisk.mount(Files.createDirectory(directory.resolve(name)), 300);
                disks.add(disk);
                String[] settings = {
                    BrokerProcess.ADMINISTERED,
                    "mqtt.port=" + FreePort.take(),
                    "admin.port=" + FreePort.take(),
                    "storage.write-buffers=8MiB",
                    "cluster.enabled=true",
                    "cluster.node=" + name,
                    "cluster.link.port=0",
                    "cluster.replicas=3",
                    "cluster.replication.slots=2",
                    "cluster.etcd.endpoints=" + etcd.endpoint()
                };
                starts.add(threads.submit(() -> disk.start(settings)));
            }
            for (Future<BrokerProcess> start : starts) {
                nodes.add(start.get());
            }
        }
    }

    /** Also takes the space that failing replicas give back, for as long as they keep trying. */
    private void fillUntilReplicasFail(List<Integer> full) {
        eventually()
                .during(Duration.ofSeconds(10))
                .until(
                        () -> {
                            for (int node : full) {
                                disks.get(node).fillCompletely();
                            }
                            tryPublish(1);
                            return full.stream().noneMatch(node -> health(node).equals("ready"));
                        });
    }

    private boolean tryPublish(int node) {
        int number = published++;
        byte[] payload = new byte[200_000];
        random.nextBytes(payload);
        ByteBuffer.wrap(payload).putInt(number);
        try (RawClient publisher = RawClient.connect(nodes.get(node).port())) {
            publisher.connect(ConnectPacket.v5("publisher"));
            publisher.send(PublishPacket.of("jobs", "").qos(1, 1).payload(payload));
            Received answer = publisher.poll(Duration.ofSeconds(3));
            return answer != null && answer.code() < 0x80 && acknowledged.add(number);
        } catch (AssertionError | UncheckedIOException refused) {
            return false;
        }
    }

    /** A job may come twice after a failure, and one that was not acknowledged may come too. */
    private void drain() {
        try (RawClient worker = RawClient.connect(nodes.getFirst().port())) {
            worker.connect(WORKER);
            worker.subscribe("jobs", 1);
            Set<Integer> received = new LinkedHashSet<>();
            while (!received.containsAll(acknowledged)) {
                Received job = worker.poll(Duration.ofSeconds(60));
                assertThat(job).as("%s of %s have come", received, acknowledged).isNotNull();
                worker.acknowledge(job);
                received.add(ByteBuffer.wrap(job.payload()).getInt());
            }
            received.retainAll(acknowledged);
            assertThat(received).containsExactlyElementsOf(acknowledged);
            acknowledged.clear();
            worker.leave();
        }
    }

    private void awaitHealthy() {
        eventually()
                .untilAsserted(
                        () ->
                                assertThat(List.of(health(0), health(1), health(2)))
                                        .containsOnly("ready"));
        for (BrokerProcess node : nodes) {
            try (Admin admin = node.admin()) {
                assertThat(
                                JsonMapper.shared()
                                        .readTree(admin.cluster())
                                        .at("/replication/set-aside"))
                        .as("replicas that were taken for damaged")
                        .isEmpty();
            }
        }
    }

    private String health(int node) {
        try (Admin admin = nodes.get(node).admin()) {
            return admin.ready().text();
        } catch (UncheckedIOException restarting) {
            return restarting.toString();
        }
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(3)).pollInSameThread();
    }
}
