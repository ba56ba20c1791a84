package io.rotamq.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.process.EtcdProcess;
import io.rotamq.testkit.process.FreePort;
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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * Three replicas, of whose disks another program takes every byte. Without a reserve, publishes go
 * on until the Raft logs and databases fail. Jobs are queued in the store of the first node, and in
 * a stream.
 */
@Tag("full")
@Timeout(900)
class ReplicatedFullDiskIT {
    @TempDir Path directory;
    private final List<SmallDisk> disks = new ArrayList<>();
    private final List<BrokerProcess> nodes = new CopyOnWriteArrayList<>();

    /** By publishing connection, since order holds within each. */
    private final List<List<Integer>> acknowledged = new ArrayList<>();

    private @Nullable RawClient publisher;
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
            try (Admin admin = nodes.getFirst().admin()) {
                admin.streams("POST", "", "{'name':'s','topics':['jobs'],'partitions':1}");
                admin.streams("POST", "/s/subscriptions", "{'share':'g','filter':'jobs'}");
            }
            for (List<Integer> full : List.of(List.of(2), List.of(0), List.of(0, 1, 2))) {
                awaitHealthy();
                drain();
                eventually().until(this::tryPublish);
                fillUntilReplicasFail(full);
                for (int node : full) {
                    disks.get(node).empty();
                }
            }
            awaitHealthy();
            eventually().until(this::tryPublish);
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
                .until(() -> {
                    for (int node : full) {
                        disks.get(node).fillCompletely();
                    }
                    tryPublish();
                    return full.stream().noneMatch(node -> health(node).equals("ready"));
                });
    }

    private boolean tryPublish() {
        int number = published++;
        byte[] payload = new byte[100_000];
        random.nextBytes(payload);
        ByteBuffer.wrap(payload).putInt(number);
        try {
            RawClient client = publisher == null ? connectPublisher() : publisher;
            client.send(PublishPacket.of("jobs", "").qos(1, 1).payload(payload));
            return client.read(Duration.ofSeconds(3)).code() < 0x80
                    && acknowledged.getLast().add(number);
        } catch (AssertionError | UncheckedIOException unanswered) {
            closePublisher();
            return false;
        }
    }

    private RawClient connectPublisher() {
        RawClient client = RawClient.connect(nodes.get(1).port());
        publisher = client;
        acknowledged.add(new ArrayList<>());
        client.connect(ConnectPacket.v5("publisher").keepAlive(0));
        return client;
    }

    private void closePublisher() {
        if (publisher != null) {
            publisher.close();
            publisher = null;
        }
    }

    private void drain() {
        closePublisher();
        drain("reader", "jobs");
        drain("worker", "$share/g/jobs");
        acknowledged.clear();
    }

    /** A job may come twice after a failure, and one that was not acknowledged may come too. */
    private void drain(String clientId, String filter) {
        try (RawClient client = RawClient.connect(nodes.getFirst().port())) {
            client.connect(ConnectPacket.v5(clientId).lasting(3_600).keepAlive(0));
            client.subscribe(filter, 1);
            Set<Integer> received = new LinkedHashSet<>();
            while (!acknowledged.stream().allMatch(received::containsAll)) {
                Received job = client.poll(Duration.ofSeconds(60));
                assertThat(job).as("%s has %s of %s", clientId, received, acknowledged).isNotNull();
                client.acknowledge(job);
                received.add(ByteBuffer.wrap(job.payload()).getInt());
            }
            for (List<Integer> series : acknowledged) {
                assertThat(received.stream().filter(series::contains))
                        .as(clientId)
                        .isEqualTo(series);
            }
            client.leave();
        }
    }

    private void awaitHealthy() {
        eventually()
                .during(Duration.ofSeconds(2))
                .untilAsserted(() ->
                        assertThat(List.of(health(0), health(1), health(2))).containsOnly("ready"));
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
