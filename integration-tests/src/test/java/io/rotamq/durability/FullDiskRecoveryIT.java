package io.rotamq.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Numbered;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.Type;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another program takes the last byte of a standalone broker's disk, and later gives it back. */
class FullDiskRecoveryIT {
    private static final int QUEUED = 2_500;
    private static final int QUOTA_EXCEEDED = 0x97;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir Path directory;

    @Test
    void servesAgainByItselfWithItsConnectionsAndPagedQueuesInOrder() throws IOException {
        try (SmallDisk disk = SmallDisk.mount(directory, 160);
                BrokerProcess broker =
                        disk.start("storage.write-buffers=8MiB", BrokerProcess.ADMINISTERED);
                Admin admin = broker.admin();
                RawClient publisher = connect(broker, ConnectPacket.v5("stalled"));
                RawClient other = connect(broker, ConnectPacket.v5("other"))) {
            subscribeAndLeave(broker, "worker", "$share/g/jobs");
            try (RawClient reader = connect(broker, lasting("reader"))) {
                reader.subscribe("jobs", 1);
                Numbered.publish(broker.port(), _ -> "jobs", 0, QUEUED, 1_000);
                await().atMost(PATIENCE)
                        .until(() -> admin.metric("rotamq_queue_disk_messages") > 0);

                Stopped stopped = publishUntilStopped(publisher, disk, admin);
                assertThat(admin.ready().text()).startsWith("failed: ").contains("No space left");
                assertThat(admin.metric("rotamq_storage_state{state=\"unavailable\"}")).isOne();
                assertThat(other.publish(job(-1)).code()).isEqualTo(QUOTA_EXCEEDED);
                other.subscribe("canary", 1);
                other.publish("canary", "alive", 1);
                assertThat(other.receive().text()).isEqualTo("alive");
                assertThat(Numbered.receive(reader)).isZero();

                disk.empty();
                await().atMost(PATIENCE).until(() -> admin.ready().text().equals("ready"));
                int next = stopped.number();
                if (stopped.waits() && publisher.expect(Type.PUBACK).code() == 0) {
                    next++;
                }
                assertThat(admin.metric("rotamq_storage_outages_total")).isOne();
                assertThat(publisher.publish(job(next)).code()).isZero();
                expect(reader, 1, next + 1);
                try (RawClient worker = connect(broker, lasting("worker"))) {
                    expect(worker, 0, next + 1);
                }
            }
        }
    }

    @Test
    @Tag("full")
    void stopsInOrderWhileTheDiskIsFullAndKeepsWhatWasAcknowledged() throws IOException {
        try (SmallDisk disk = SmallDisk.mount(directory, 160)) {
            int pending;
            try (BrokerProcess broker =
                            disk.start("storage.write-buffers=8MiB", BrokerProcess.ADMINISTERED);
                    Admin admin = broker.admin();
                    RawClient publisher = connect(broker, ConnectPacket.v5("stalled"))) {
                subscribeAndLeave(broker, "worker", "$share/g/jobs");
                Numbered.publish(broker.port(), _ -> "jobs", 0, QUEUED, 100);
                pending = publishUntilStopped(publisher, disk, admin).number();
                publisher.reset();
                assertThat(broker.stop()).isZero();
            }
            disk.empty();
            try (BrokerProcess broker = disk.start(BrokerProcess.ADMINISTERED);
                    Admin admin = broker.admin();
                    RawClient worker = connect(broker, lasting("worker"))) {
                assertThat(admin.ready().text()).isEqualTo("ready");
                expect(worker, 0, pending);
            }
        }
    }

    /**
     * The first publish that the full disk has stopped.
     *
     * @param waits false if it was refused, because another write had met the full disk before
     */
    private record Stopped(int number, boolean waits) {}

    /** Writes succeed until the space that RocksDB has allocated ahead is used up. */
    private static Stopped publishUntilStopped(RawClient publisher, SmallDisk disk, Admin admin)
            throws IOException {
        for (int number = QUEUED; ; number++) {
            disk.fillCompletely();
            publisher.send(job(number));
            Received answer;
            do {
                answer = publisher.poll(Duration.ofMillis(200));
            } while (answer == null && admin.ready().status() == 200);
            if (answer == null || answer.code() != 0) {
                return new Stopped(number, answer == null);
            }
        }
    }

    private static PublishPacket job(int number) {
        byte[] payload = ByteBuffer.allocate(100_000).putInt(number).array();
        return PublishPacket.of("jobs", "").qos(1, 1).payload(payload);
    }

    private static void expect(RawClient client, int first, int end) {
        for (int i = first; i < end; i++) {
            assertThat(Numbered.receive(client)).isEqualTo(i);
        }
    }

    private static void subscribeAndLeave(BrokerProcess broker, String clientId, String filter) {
        try (RawClient client = connect(broker, lasting(clientId))) {
            client.subscribe(filter, 1);
            client.leave();
        }
    }

    private static ConnectPacket lasting(String clientId) {
        return ConnectPacket.v5(clientId).lasting(3_600);
    }

    private static RawClient connect(BrokerProcess broker, ConnectPacket packet) {
        RawClient client = RawClient.connect(broker.port());
        client.connect(packet.keepAlive(0));
        return client;
    }
}
