package io.rotamq.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.Type;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A store that is large for its buffers, so that it is written to new files and compacted all the
 * time, and backed up besides. {@code -Drotamq.large.mebibytes=1024 -Drotamq.test.heap=3g} tells
 * what that costs others.
 */
@Timeout(600)
class LargeStoreIT {
    private static final int PAYLOAD = 8_192;
    private static final int COUNT = Integer.getInteger("rotamq.large.mebibytes", 48) * 128;
    private static final int WINDOW = 16;

    @TempDir Path data;

    private final AtomicBoolean over = new AtomicBoolean();

    /** Each of its packets is answered, one after the other. */
    private final class Witness {
        private final String name;
        private final List<Duration> answers = Collections.synchronizedList(new ArrayList<>());

        Witness(String name) {
            this.name = name;
        }

        void watch(int port, boolean publishes) {
            try (RawClient client = RawClient.connect(port)) {
                client.connect(ConnectPacket.v5(name).lasting(3_600).keepAlive(30));
                client.subscribe(name, 1);
                while (!over.get()) {
                    long start = System.nanoTime();
                    if (publishes) {
                        assertThat(client.publish(name, "x", 1).code()).isZero();
                        client.receive();
                    } else {
                        client.ping();
                    }
                    answers.add(Duration.ofNanos(System.nanoTime() - start));
                }
            }
        }

        /** It was served since. */
        void awaitMore() {
            int before = answers.size();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> answers.size() > before + 10);
        }

        void tell(String phase) {
            List<Duration> all;
            synchronized (answers) {
                all = new ArrayList<>(answers);
                answers.clear();
            }
            Collections.sort(all);
            System.out.printf(
                    "%s, %s: %d answers, p50 %.1f ms, p99 %.1f ms, longest %.1f ms%n",
                    phase,
                    name,
                    all.size(),
                    millis(all.get(all.size() / 2)),
                    millis(all.get(all.size() * 99 / 100)),
                    millis(all.getLast()));
        }

        private static double millis(Duration duration) {
            return duration.toNanos() / 1e6;
        }
    }

    @Test
    @Tag("C115")
    @Tag("full") // PagedQueuesIT backs up a smaller store
    void everybodyIsServedWhileALargeStoreIsSavedCompactedAndBackedUp() throws Exception {
        Path store = data.resolve("data");
        try (BrokerProcess broker =
                        BrokerProcess.start(
                                store,
                                "storage.write-buffers=8MiB",
                                "session.max-queued-messages=1000000",
                                "session.max-queued-bytes=4GiB",
                                BrokerProcess.ADMINISTERED);
                Admin admin = broker.admin();
                ExecutorService threads = Executors.newCachedThreadPool()) {
            int port = broker.port();
            Witness pinging = new Witness("pinging");
            Witness storing = new Witness("storing");
            List<Future<?>> running =
                    List.of(
                            threads.submit(() -> pinging.watch(port, false)),
                            threads.submit(() -> storing.watch(port, true)));
            try {
                Runnable[] phases = {
                    () -> fill(port),
                    () -> admin.backup(data.resolve("backup").toAbsolutePath()),
                    () -> drain(port)
                };
                List<String> names = List.of("filling", "backup", "draining");
                for (int i = 0; i < phases.length; i++) {
                    phases[i].run();
                    pinging.awaitMore();
                    storing.awaitMore();
                    pinging.tell(names.get(i));
                    storing.tell(names.get(i));
                }
            } finally {
                over.set(true);
            }
            for (Future<?> each : running) {
                each.get();
            }
        }
        // And the backup is the store as it was when it was full.
        try (BrokerProcess copy = BrokerProcess.start(restored())) {
            drain(copy.port());
        }
    }

    private Path restored() throws Exception {
        Path home = Files.createDirectory(data.resolve("home"));
        Files.move(data.resolve("backup"), home.resolve("store"));
        return home;
    }

    private static void fill(int port) {
        try (RawClient reader = RawClient.connect(port)) {
            reader.connect(ConnectPacket.v5("away").lasting(3_600));
            reader.subscribe("large", 1);
        }
        byte[] payload = new byte[PAYLOAD];
        Random random = new Random(1);
        try (RawClient publisher = RawClient.connect(port)) {
            publisher.connect(ConnectPacket.v5("publisher"));
            for (int i = 0; i < COUNT + WINDOW; i++) {
                if (i >= WINDOW) {
                    Received ack = publisher.expect(Type.PUBACK);
                    assertThat(ack.code()).as("message %d", i - WINDOW).isZero();
                }
                if (i < COUNT) {
                    random.nextBytes(payload);
                    ByteBuffer.wrap(payload).putInt(i);
                    PublishPacket packet = PublishPacket.of("large", "").qos(1, 1 + i % WINDOW);
                    publisher.send(packet.payload(Arrays.copyOf(payload, PAYLOAD)));
                }
            }
        }
    }

    private static void drain(int port) {
        try (RawClient reader = RawClient.connect(port)) {
            assertThat(reader.connect(ConnectPacket.v5("away").lasting(3_600)).sessionPresent())
                    .isTrue();
            for (int i = 0; i < COUNT; i++) {
                assertThat(ByteBuffer.wrap(reader.receive().payload()).getInt()).isEqualTo(i);
            }
        }
    }
}
