package io.rotamq.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Numbered;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.process.FreePort;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker whose disk fails under load: the kernel lets its files grow no more ({@code prlimit}),
 * which is an error like any other that a disk may have, but for want of space.
 */
class FailedDiskIT {
    private static final int QUOTA_EXCEEDED = 0x97;
    private static final String FAILED = "rotamq_storage_state{state=\"failed\"}";

    @TempDir Path data;
    private final Ledger ledger = new Ledger();
    private final List<Author> authors = new ArrayList<>();

    @Test
    void acknowledgesNothingThatIsNotStoredAndGoesOnAfterAStart() throws Exception {
        for (int i = 0; i < 3; i++) {
            authors.add(new Author("one" + i, 5, 1, ledger));
            authors.add(new Author("two" + i, 4 + i % 2, 2, ledger));
        }
        Reader away = new Reader("away", 5, Receiver.ordered("away", ledger));
        try (BrokerProcess broker = BrokerProcess.start(data, BrokerProcess.ADMINISTERED);
                Admin admin = broker.admin();
                ExecutorService threads = Executors.newCachedThreadPool()) {
            away.subscribe(broker.port(), "t/#");
            List<Future<Boolean>> running = new ArrayList<>();
            authors.forEach(each ->
                    running.add(threads.submit(() -> each.publishUntilRefused(broker.port()))));
            Awaitility.await().until(() -> ledger.acknowledged() > 100);
            failDisk(broker);
            for (int i = 0; i < running.size(); i++) {
                boolean refused = running.get(i).get(30, TimeUnit.SECONDS); // or it let them go
                assertThat(refused || i % 2 == 1).as("QoS 1 with MQTT 5 is refused").isTrue();
            }
            assertThat(admin.metric(FAILED)).isEqualTo(1);
            assertThat(admin.ready().status()).isEqualTo(503);
            assertThat(admin.ready().text()).startsWith("failed: ");
            servesWhatNeedsNoDisk(broker);
            refusesWhatNeedsIt(broker);
            assertThat(broker.stop()).isZero();
        }
        goesOn(away);
        assertThat(ledger.doubled("away")).isEmpty();
        assertThat(ledger.faults()).isEmpty();
    }

    @Test
    void startsAgainByItselfOnceTheDiskWorks() throws Exception {
        try (BrokerProcess broker =
                        BrokerProcess.start(
                                data,
                                BrokerProcess.ADMINISTERED,
                                "mqtt.port=" + FreePort.take(),
                                "admin.port=" + FreePort.take());
                Admin admin = broker.admin();
                RawClient reader = RawClient.connect(broker.port());
                RawClient publisher = RawClient.connect(broker.port())) {
            ConnectPacket lasting = ConnectPacket.v5("reader").lasting(3_600);
            reader.connect(lasting);
            reader.subscribe("t/#", 1);
            reader.leave();
            Numbered.publish(broker.port(), _ -> "t/x", 0, 50, 100);
            publisher.connect(ConnectPacket.v5("refused"));
            failDisk(broker);
            assertThat(publisher.publish("t/x", "lost", 1).code()).isGreaterThanOrEqualTo(0x80);
            assertThat(admin.ready().text()).startsWith("failed: ").contains("File too large");
            publisher.leave();

            limitFiles(broker, "unlimited");
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .ignoreExceptions()
                    .until(() -> admin.ready().text().equals("ready"));

            Numbered.publish(broker.port(), _ -> "t/x", 50, 60, 100);
            try (RawClient returned = RawClient.connect(broker.port())) {
                returned.connect(lasting);
                for (int i = 0; i < 60; i++) {
                    assertThat(Numbered.receive(returned)).isEqualTo(i);
                }
            }
            assertThat(broker.stop()).isZero();
        }
    }

    @Test
    @Tag("full") // a variant of the test above
    void startsAgainByItselfOnceAReadOnlyDiskIsWritable() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(data, 160);
                BrokerProcess broker =
                        disk.start(
                                BrokerProcess.ADMINISTERED,
                                "storage.write-buffers=8MiB",
                                "mqtt.port=" + FreePort.take(),
                                "admin.port=" + FreePort.take());
                Admin admin = broker.admin();
                RawClient reader = RawClient.connect(broker.port());
                RawClient publisher = RawClient.connect(broker.port())) {
            ConnectPacket lasting = ConnectPacket.v5("reader").lasting(3_600);
            reader.connect(lasting);
            reader.subscribe("t/#", 1);
            reader.leave();
            publisher.connect(ConnectPacket.v5("refused"));

            disk.mountReadOnly();
            int acknowledged = 0;
            while (publisher.publish(large(acknowledged)).code() == 0) {
                assertThat(++acknowledged).as("a flush needs a new file").isLessThan(300);
            }
            assertThat(admin.ready().text()).startsWith("failed: ").contains("Read-only");
            servesWhatNeedsNoDisk(broker);
            publisher.leave();

            disk.mountWritable();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .ignoreExceptions()
                    .until(() -> admin.ready().text().equals("ready"));

            try (RawClient returned = RawClient.connect(broker.port())) {
                returned.connect(lasting);
                for (int i = 0; i < acknowledged; i++) {
                    assertThat(Numbered.receive(returned)).isEqualTo(i);
                }
            }
            Numbered.publish(broker.port(), _ -> "t/x", 0, 1, 100);
        }
    }

    private static PublishPacket large(int number) {
        byte[] payload = ByteBuffer.allocate(100_000).putInt(number).array();
        return PublishPacket.of("t/x", "").qos(1, 1).payload(payload);
    }

    /** No file of the broker grows beyond what the smallest one has. */
    private static void failDisk(BrokerProcess broker) throws Exception {
        limitFiles(broker, "1024");
    }

    /** Sets the soft limit, which can be raised again. */
    private static void limitFiles(BrokerProcess broker, String bytes) throws Exception {
        Process limit =
                new ProcessBuilder("prlimit", "--pid=" + broker.pid(), "--fsize=" + bytes + ":")
                        .redirectErrorStream(true)
                        .start();
        String said = new String(limit.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(limit.waitFor()).as("prlimit: %s", said).isZero();
    }

    private static void servesWhatNeedsNoDisk(BrokerProcess broker) {
        try (RawClient client = RawClient.connect(broker.port())) {
            client.connect(ConnectPacket.v5("canary"));
            client.subscribe("canary", 2);
            client.publish("canary", "alive", 1);
            assertThat(client.receive().text()).isEqualTo("alive");
        }
    }

    private static void refusesWhatNeedsIt(BrokerProcess broker) {
        try (RawClient client = RawClient.connect(broker.port())) {
            client.connect(ConnectPacket.v5("publisher"));
            assertThat(client.publish("t/x", "x", 1).code()).isEqualTo(QUOTA_EXCEEDED);
        }
        try (RawClient client = RawClient.connect(broker.port())) {
            Received answer = client.tryConnect(ConnectPacket.v5("lasting").lasting(3_600));
            assertThat(answer.code()).isGreaterThanOrEqualTo(0x80);
        }
    }

    private void goesOn(Reader away) throws Exception {
        try (BrokerProcess broker = BrokerProcess.start(data);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<?>> running = new ArrayList<>();
            int before = ledger.acknowledged();
            authors.forEach(each -> running.add(threads.submit(() -> each.publish(broker.port()))));
            Awaitility.await().until(() -> ledger.acknowledged() > before + 20);
            away.receiver().restarted();
            running.add(threads.submit(() -> away.read(broker.port())));
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> ledger.acknowledged() > before + 60 && ledger.isComplete("away"));
            broker.kill();
            for (Future<?> each : running) {
                each.get(30, TimeUnit.SECONDS);
            }
        }
    }
}
