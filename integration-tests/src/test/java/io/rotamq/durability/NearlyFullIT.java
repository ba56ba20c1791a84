package io.rotamq.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker whose disk is nearly full: a reserve larger than any disk makes it so at once and for
 * good, a small disk of its own lets it come and go.
 */
class NearlyFullIT {
    private static final int QUOTA_EXCEEDED = 0x97;
    private static final String ENORMOUS = "storage.reserve=1024GiB";
    private static final String NONE = "storage.reserve=0";
    private static final String NEARLY_FULL = "rotamq_storage_state{state=\"nearly_full\"}";
    private static final String ACCEPTING = "rotamq_storage_state{state=\"accepting\"}";
    private static final ConnectPacket READER = ConnectPacket.v5("reader").lasting(3_600);
    private static final Duration QUIET = Duration.ofMillis(500);

    @TempDir Path data;
    private final List<RawClient> clients = new ArrayList<>();
    private BrokerProcess broker;
    private Admin admin;

    @AfterEach
    void stop() {
        clients.forEach(RawClient::close);
        if (broker != null) {
            admin.close();
            broker.close();
        }
    }

    @Test
    void refusesAndReportsWhatWouldHaveToBeStored() throws IOException {
        startWithoutRoom();
        saysSoInHealthAndMetrics();
        disconnectsAnMqtt3Publisher();
        refusesStorageAndServesTheRest();
    }

    private void refusesStorageAndServesTheRest() {
        RawClient publisher = connect(ConnectPacket.v5("publisher"));
        RawClient canary = connect(ConnectPacket.v5("canary"));
        canary.subscribe("canary", 2);

        assertThat(code(publisher, "jobs", 1)).isEqualTo(QUOTA_EXCEEDED);
        assertThat(code(publisher, "jobs", 2)).isEqualTo(QUOTA_EXCEEDED);
        Received retained = publisher.publish(PublishPacket.of("r", "x").qos(1, 9).retain());
        assertThat(retained.code()).isEqualTo(QUOTA_EXCEEDED);
        for (int qos = 0; qos <= 2; qos++) {
            publisher.publish("canary", "alive" + qos, qos);
            assertThat(canary.receive().text()).isEqualTo("alive" + qos);
        }
        RawClient reader = connect(READER);
        assertThat(drain(reader)).isEqualTo(numbers(0, 20));
        assertThat(reader.trySubscribe(SubscribePacket.id(5).filter("more", 1)).codes())
                .containsExactly(QUOTA_EXCEEDED);
        try (RawClient late = RawClient.connect(broker.port())) {
            Received connack = late.tryConnect(ConnectPacket.v5("late").lasting(3_600));
            assertThat(connack.code()).isEqualTo(QUOTA_EXCEEDED);
        }
    }

    private void disconnectsAnMqtt3Publisher() {
        RawClient old = connect(ConnectPacket.v4("old"));
        old.send(PublishPacket.of("jobs", "x").qos(1, 1));
        old.expectClosed();
    }

    private void saysSoInHealthAndMetrics() {
        RawClient publisher = connect(ConnectPacket.v5("counted"));
        double before = admin.metric("rotamq_messages_dropped_total{reason=\"storage\"}");
        code(publisher, "jobs", 1);

        assertThat(admin.ready().status()).isEqualTo(200);
        assertThat(admin.ready().text())
                .startsWith("degraded: ")
                .contains(data.toString(), "storage.reserve");
        assertThat(admin.metric(NEARLY_FULL)).isEqualTo(1);
        assertThat(admin.metric(ACCEPTING)).isZero();
        assertThat(admin.metric("rotamq_messages_dropped_total{reason=\"storage\"}"))
                .isEqualTo(before + 1);
    }

    @Test
    @Tag("full") // four starts
    void losesNothingWhenItIsKilledMeanwhile() throws IOException {
        startWithoutRoom();
        RawClient reader = connect(READER);
        for (int i = 0; i < 10; i++) {
            reader.receive();
        }
        reader.ping();
        restart(ENORMOUS);
        assertThat(admin.metric(NEARLY_FULL)).isEqualTo(1);
        restart(NONE);
        assertThat(admin.ready().text()).isEqualTo("ready");
        RawClient publisher = connect(ConnectPacket.v5("publisher"));
        assertThat(code(publisher, "jobs", 1)).isZero();

        List<String> rest = drain(connect(READER));
        assertThat(rest).containsAll(numbers(10, 20)).contains("x");
    }

    @Test
    @Tag("full") // FullDiskRecoveryIT also gives the room back
    void recoversByItselfWhenThereIsRoomAgain() throws IOException {
        Path mounted = Files.createDirectory(data.resolve("small"));
        try (SmallDisk disk = SmallDisk.mount(mounted, 200)) {
            adopt(disk.start("storage.reserve=64MiB", BrokerProcess.ADMINISTERED));
            connect(READER).subscribe("jobs", 2);
            RawClient publisher = connect(ConnectPacket.v5("publisher"));
            assertThat(code(publisher, "jobs", 1)).isZero();
            disk.fill(40);
            Awaitility.await().until(() -> admin.metric(NEARLY_FULL) == 1);
            assertThat(code(publisher, "jobs", 1)).isEqualTo(QUOTA_EXCEEDED);
            broker.kill();
            stop();
            adopt(disk.start("storage.reserve=64MiB", BrokerProcess.ADMINISTERED));
            assertThat(admin.metric(NEARLY_FULL)).isEqualTo(1);
            RawClient again = connect(ConnectPacket.v5("publisher"));
            assertThat(code(again, "jobs", 1)).isEqualTo(QUOTA_EXCEEDED);
            disk.empty();
            Awaitility.await().until(() -> admin.metric(ACCEPTING) == 1);
            assertThat(code(again, "jobs", 1)).isZero();
            assertThat(admin.ready().text()).isEqualTo("ready");
            assertThat(drain(connect(READER))).containsExactly("x", "x");
        }
    }

    /** Nothing but what the broker itself stores fills the disk, and goes when it is delivered. */
    @Test
    void recoversByItselfWhenWhatWaitedWasDelivered() throws IOException {
        Path mounted = Files.createDirectory(data.resolve("small"));
        try (SmallDisk disk = SmallDisk.mount(mounted, 160)) {
            adopt(
                    disk.start(
                            "storage.reserve=100MiB",
                            "storage.write-buffers=8MiB",
                            "session.max-queued-bytes=1GiB",
                            BrokerProcess.ADMINISTERED));
            connect(READER).subscribe("jobs", 1);
            clients.removeFirst().close();
            RawClient publisher = connect(ConnectPacket.v5("publisher"));
            PublishPacket packet = PublishPacket.of("jobs", "").qos(1, 1);
            byte[] large = new byte[100_000];
            new Random(1).nextBytes(large);
            int taken = 0;
            int code = 0;
            while (code == 0) {
                code = publisher.publish(packet.payload(large)).code();
                taken += code == 0 ? 1 : 0;
            }
            assertThat(code).isEqualTo(QUOTA_EXCEEDED);
            assertThat(drain(connect(READER)).size()).isEqualTo(taken).isPositive();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(40))
                    .until(() -> admin.metric(ACCEPTING) == 1);
            assertThat(code(publisher, "jobs", 1)).isZero();
        }
    }

    /** Far fewer jobs lie behind the failing one than get it parked on a disk with room. */
    @Test
    void aFailingJobHoldsNeitherTheDiskNorItsPlace() throws IOException {
        Path mounted = Files.createDirectory(data.resolve("small"));
        try (SmallDisk disk = SmallDisk.mount(mounted, 160)) {
            adopt(
                    disk.start(
                            "storage.reserve=100MiB",
                            "storage.write-buffers=8MiB",
                            BrokerProcess.ADMINISTERED));
            groups("create g jobs/# --key topic");
            RawClient publisher = connect(ConnectPacket.v5("publisher"));
            assertThat(code(publisher, "jobs/bad", 1)).isZero();
            byte[] large = new byte[100_000];
            new Random(1).nextBytes(large);
            PublishPacket job = PublishPacket.of("jobs/good", "").qos(1, 1).payload(large);
            int taken = 0;
            while (publisher.publish(job).code() == 0) {
                taken++;
            }

            RawClient worker = connect(ConnectPacket.v5("worker"));
            worker.subscribe("$share/g/jobs/#", 1);
            worker.send(
                    AckPacket.puback(worker.delivery().packetId())
                            .code(0x80)
                            .user("rotamq-settle", "retry 1h"));
            assertThat(worker.receive(taken)).allMatch(each -> each.topic().equals("jobs/good"));
            Awaitility.await()
                    .atMost(Duration.ofSeconds(40))
                    .until(() -> admin.metric(ACCEPTING) == 1);

            disk.fill(20);
            Awaitility.await().until(() -> admin.metric(NEARLY_FULL) == 1);
            groups("jobs g --skip all");
            assertThat(groups("dead-letters g")).contains("jobs/bad");
        }
    }

    private String groups(String line) {
        return Cli.output(("groups " + line + " --admin " + admin.url()).split(" "));
    }

    /** Twenty messages wait for a reader that is away, and the disk is nearly full. */
    private void startWithoutRoom() throws IOException {
        long free = Files.getFileStore(data).getUsableSpace();
        assumeThat(free).as("free space, below the largest reserve").isLessThan(1L << 40);
        start(NONE);
        RawClient reader = connect(READER);
        reader.subscribe("jobs", 2);
        reader.leave();
        RawClient publisher = connect(ConnectPacket.v5("publisher"));
        for (int i = 0; i < 20; i++) {
            publisher.publish("jobs", Integer.toString(i), 1 + i % 2);
        }
        restart(ENORMOUS);
    }

    private static int code(RawClient publisher, String topic, int qos) {
        return publisher.publish(topic, "x", qos).code();
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    private static List<String> drain(RawClient client) {
        List<String> texts = new ArrayList<>();
        for (Received next; (next = client.poll(QUIET)) != null; ) {
            client.acknowledge(next);
            texts.add(next.text());
        }
        return texts;
    }

    private RawClient connect(ConnectPacket packet) {
        RawClient client = RawClient.connect(broker.port());
        clients.add(client);
        client.connect(packet);
        return client;
    }

    private void start(String reserve) throws IOException {
        adopt(BrokerProcess.start(data, reserve, BrokerProcess.ADMINISTERED));
    }

    private void adopt(BrokerProcess started) {
        broker = started;
        admin = broker.admin();
    }

    private void restart(String reserve) throws IOException {
        broker.kill();
        stop();
        start(reserve);
    }
}
