package io.rotamq.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A damaged write-ahead log and a low descriptor limit, as clients and operators see them. */
class StoreTroubleIT {
    private static final ConnectPacket READER = ConnectPacket.v5("reader").lasting(3_600);

    @TempDir private Path data;

    @Test
    void aDamagedLogDegradesHealthUntilTheOperatorRemovesItsCopy() throws IOException {
        try (BrokerProcess broker = BrokerProcess.start(data);
                RawClient publisher = publisherForOfflineReader(broker)) {
            for (int i = 0; i < 100; i++) {
                assertThat(publisher.publish("jobs", "job " + i, 1).code()).isZero();
            }
            broker.kill();
        }
        Path log = find(data.resolve("store/db"), ".log");
        byte[] bytes = Files.readAllBytes(log);
        bytes[bytes.length / 2] ^= 1;
        Files.write(log, bytes);

        try (TestBroker broker = TestBroker.durable(data, "admin.enabled=true", "admin.port=0");
                Admin admin = broker.admin()) {
            Path kept = find(data.resolve("store"), "damaged-");
            assertThat(kept.resolve(log.getFileName())).hasBinaryContent(bytes);
            assertThat(admin.ready().text()).contains("degraded", "were lost", kept.toString());
            assertThat(admin.metric("rotamq_storage_lost_writes_total")).isGreaterThan(40);
            assertThat(broker.client(READER).receive().text()).isEqualTo("job 0");
            Files.move(kept, data.resolve("inspected"));
            assertThat(admin.ready().text()).startsWith("ready");
        }
    }

    @Test
    void connectionsCannotTakeTheDescriptorsThatTheStoreNeeds() throws IOException {
        Path log = data.resolve("log");
        List<String> limited =
                List.of("sh", "-c", "exec prlimit --nofile=1024 \"$@\" 2>\"$0\"", log.toString());
        List<Socket> crowd = new ArrayList<>();
        try (BrokerProcess broker =
                        BrokerProcess.start(
                                limited,
                                data,
                                BrokerProcess.ADMINISTERED,
                                "storage.write-buffers=8MiB",
                                "limits.connect-timeout=2m");
                RawClient publisher = publisherForOfflineReader(broker);
                Admin admin = broker.admin()) {
            for (int i = 0; i < 1_000; i++) {
                crowd.add(new Socket(InetAddress.getLoopbackAddress(), broker.port()));
            }
            crowd.getFirst().setSoTimeout(30_000);
            assertThat(crowd.getFirst().getInputStream().read()).isEqualTo(-1);
            // Several write buffers, each of which needs a new log file and a table file.
            for (int i = 0; i < 17; i++) {
                assertThat(publisher.publish("jobs", "x".repeat(500_000), 1).code()).isZero();
            }
            assertThat(admin.ready().text()).startsWith("ready");
            await().untilAsserted(() ->
                    assertThat(log)
                            .content()
                            .contains("may open only 1024 files", "too_many_connections"));
        } finally {
            for (Socket socket : crowd) {
                socket.close();
            }
        }
    }

    private static RawClient publisherForOfflineReader(BrokerProcess broker) {
        try (RawClient reader = RawClient.connect(broker.port())) {
            reader.connect(READER);
            reader.subscribe("jobs", 1);
            reader.leave();
        }
        RawClient publisher = RawClient.connect(broker.port());
        publisher.connect(ConnectPacket.v5("publisher"));
        return publisher;
    }

    private static Path find(Path directory, String part) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().contains(part))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
