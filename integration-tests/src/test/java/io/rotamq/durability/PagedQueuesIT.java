package io.rotamq.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Numbered;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With default limits, queues that exceed them or the memory are delivered whole after SIGKILL. */
@Timeout(900)
class PagedQueuesIT {
    private static final int PAYLOAD = 2_000;

    @TempDir Path directory;

    /** How many messages wait for a group, for a paused subscriber, and for each offline device. */
    private record Load(int jobs, int burst, int devices, int each) {}

    @Test
    void deliversQueuesThatExceedASmallMemory() throws IOException {
        Load load = new Load(4_000, 3_000, 40, 50);
        fillAndKill(load, "limits.memory=4MiB");
        try (BrokerProcess broker = start("data", "limits.memory=4MiB");
                Admin admin = broker.admin()) {
            admin.backup(directory.resolve("backup").toAbsolutePath());
            drain(broker.port(), load);
        }
        Files.move(
                directory.resolve("backup"),
                Files.createDirectory(directory.resolve("restored")).resolve("store"));
        try (BrokerProcess broker = start("restored", "limits.memory=4MiB")) {
            drain(broker.port(), load);
        }
    }

    @Test
    @Tag("full")
    void deliversQueuesThatExceedTheHeap() throws IOException {
        Load load = new Load(200_000, 20_000, 2_000, 100);
        fillAndKill(load, "limits.memory=40%");
        try (BrokerProcess broker = start("data", "limits.memory=40%")) {
            drain(broker.port(), load);
        }
    }

    @Test
    @Tag("full") // a variant of the first test
    void aBackEndMissesNothingThroughItsOwnRestartAndTheBrokers() throws IOException {
        try (BrokerProcess broker = BrokerProcess.start(directory)) {
            subscribeAndLeave(broker.port(), "back-end", "t");
            Numbered.publish(broker.port(), _ -> "t", 0, 3_000, 100);
            broker.kill();
        }
        try (BrokerProcess broker = BrokerProcess.start(directory)) {
            Numbered.publish(broker.port(), _ -> "t", 3_000, 5_000, 100);
            expect(broker.port(), "back-end", 0, 1, 5_000);
        }
    }

    /** The expiring messages together are larger than the disk budget. */
    @ParameterizedTest
    @ValueSource(strings = {"$share/g/jobs", "jobs"})
    @Tag("full")
    void expiredMessagesDisplaceNoLastingOne(String filter) throws IOException {
        try (BrokerProcess broker =
                        BrokerProcess.start(
                                directory,
                                "storage.queues.max-bytes=16MiB",
                                "limits.memory=16MiB");
                RawClient publisher = connect(broker.port(), "telemetry")) {
            subscribeAndLeave(broker.port(), "worker", filter);
            Numbered.publish(broker.port(), _ -> "jobs", 0, 300, 2_500);
            PublishPacket expiring =
                    PublishPacket.of("jobs", "x".repeat(2_500))
                            .qos(1, 1)
                            .with(Property.MESSAGE_EXPIRY, 1);
            for (int burst = 0; burst < 6; burst++) {
                for (int i = 0; i < 1_000; i++) {
                    assertThat(publisher.publish(expiring).code()).isZero();
                }
                long expired = System.nanoTime() + Duration.ofSeconds(1).toNanos();
                Awaitility.await().until(() -> System.nanoTime() - expired > 0);
            }
            Numbered.publish(broker.port(), _ -> "jobs", 300, 301, 2_500);

            expect(broker.port(), "worker", 0, 1, 301);
        }
    }

    /** Each queue is within its own limit, and beyond its share of a quarter of the disk. */
    @Test
    @Tag("full") // SessionPagingTest and BacklogPagingTest have the rule
    void aSmallDiskDoesNotShortenQueues() throws IOException {
        int count = 350;
        try (SmallDisk disk = SmallDisk.mount(directory, 320);
                BrokerProcess broker =
                        disk.start(
                                "storage.reserve=16MiB",
                                "storage.write-buffers=8MiB",
                                "session.max-queued-bytes=1GiB",
                                "sharing.backlog.slow-limit=0s")) {
            int port = broker.port();
            subscribeAndLeave(port, "worker", "$share/g/jobs");
            subscribeAndLeave(port, "reader", "jobs");
            subscribeAndLeave(port, "second", "jobs");
            publishCompressible(port, count);

            for (String clientId : List.of("worker", "reader", "second")) {
                expect(port, clientId, 0, 1, count);
            }
        }
    }

    @Test
    void theAutomaticBudgetFollowsTheFreeSpace() throws IOException {
        try (SmallDisk disk = SmallDisk.mount(directory, 200);
                BrokerProcess broker =
                        disk.start(
                                "storage.reserve=20MiB",
                                "storage.write-buffers=8MiB",
                                BrokerProcess.ADMINISTERED);
                Admin admin = broker.admin()) {
            Callable<Double> mebibytes =
                    () -> admin.metric("rotamq_queue_disk_limit_bytes") / (1 << 20);
            disk.fill(60);
            Awaitility.await().until(mebibytes, limit -> limit > 15 && limit < 21);
            disk.empty();
            Awaitility.await().until(mebibytes, limit -> limit == 50);
        }
    }

    /** Quotas count the bytes before compression, so the disk itself stays far from full. */
    private static void publishCompressible(int port, int count) {
        try (RawClient publisher = connect(port, "publisher")) {
            for (int i = 0; i < count; i++) {
                byte[] payload = ByteBuffer.allocate(100_000).putInt(i).array();
                PublishPacket packet = PublishPacket.of("jobs", "").qos(1, 1).payload(payload);
                assertThat(publisher.publish(packet).code()).isZero();
            }
        }
    }

    private BrokerProcess start(String name, String memory) throws IOException {
        return BrokerProcess.start(directory.resolve(name), memory, BrokerProcess.ADMINISTERED);
    }

    private void fillAndKill(Load load, String memory) throws IOException {
        try (BrokerProcess broker = start("data", memory);
                RawClient paused = connect(broker.port(), "paused")) {
            int port = broker.port();
            paused.subscribe("burst", 1);
            subscribeAndLeave(port, "worker", "$share/g/jobs");
            for (int i = 0; i < load.devices(); i++) {
                subscribeAndLeave(port, "device" + i, "device/" + i);
            }
            Numbered.publish(port, _ -> "jobs", 0, load.jobs(), PAYLOAD);
            Numbered.publish(
                    port,
                    i -> "device/" + i % load.devices(),
                    0,
                    load.devices() * load.each(),
                    PAYLOAD);
            Numbered.publish(port, _ -> "burst", 0, load.burst(), PAYLOAD);
            broker.kill();
        }
    }

    private static void drain(int port, Load load) {
        expect(port, "worker", 0, 1, load.jobs());
        expect(port, "paused", 0, 1, load.burst());
        for (int i = 0; i < load.devices(); i++) {
            expect(port, "device" + i, i, load.devices(), load.each());
        }
    }

    private static void expect(int port, String clientId, int first, int step, int count) {
        try (RawClient client = connect(port, clientId)) {
            for (int i = 0; i < count; i++) {
                assertThat(Numbered.receive(client)).as(clientId).isEqualTo(first + i * step);
            }
        }
    }

    private static void subscribeAndLeave(int port, String clientId, String filter) {
        try (RawClient client = connect(port, clientId)) {
            client.subscribe(filter, 1);
            client.leave();
        }
    }

    private static RawClient connect(int port, String clientId) {
        RawClient client = RawClient.connect(port);
        client.connect(ConnectPacket.v5(clientId).lasting(3_600).keepAlive(0));
        return client;
    }
}
