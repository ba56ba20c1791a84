package io.rotamq.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.storage.integrity.DurableFiles;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A broker that is idle after a burst frees the disk without a restart. */
@Tag("full") // SpaceReclaimerTest covers the compaction without its timers
@Timeout(600)
class StreamDiskSpaceIT {
    private static final long MIB = 1 << 20;
    private static final int MESSAGES = 2_000;
    private static final int MESSAGE_BYTES = 100_000;

    /** Each of a node's Raft groups keeps an open segment of up to 4 MiB. */
    private static final long MAX_LEFT_BYTES = 20 * MIB;

    @TempDir Path directory;

    @Test
    void aStandaloneBrokerFreesAcknowledgedMessages() throws IOException {
        try (TestBroker broker =
                        TestBroker.durable(
                                directory.resolve("n0"), "admin.enabled=true", "admin.port=0");
                Admin admin = broker.admin()) {
            assertFreesABurst(new StreamOperator(admin.url()), broker.port(), List.of("n0"));
        }
    }

    @Test
    void leadersAndFollowersFreeAcknowledgedMessages() throws IOException {
        try (StreamNodes nodes = new StreamNodes(directory)) {
            nodes.start();
            assertFreesABurst(nodes.operator(0), nodes.port(0), List.of("n0", "n1", "n2"));
        }
    }

    private void assertFreesABurst(StreamOperator operator, int port, List<String> nodes)
            throws IOException {
        operator.streams(
                "create jobs --topic jobs/# --key topic --partitions 3 --until-acknowledged");
        operator.streams("subscribe jobs g");
        Random random = new Random(1);
        try (RawClient publisher = RawClient.connect(port)) {
            publisher.connect(ConnectPacket.v5("publisher"));
            for (int i = 0; i < MESSAGES; i++) {
                byte[] payload = new byte[MESSAGE_BYTES];
                random.nextBytes(payload);
                publisher.publish(PublishPacket.of("jobs/" + i, "").payload(payload).qos(1, 1));
            }
        }
        for (String node : nodes) {
            assertThat(dataBytes(node)).isGreaterThan(150 * MIB);
        }

        operator.groups("seek g latest --yes");

        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    for (String node : nodes) {
                        assertThat(dataBytes(node)).as(node).isLessThan(MAX_LEFT_BYTES);
                    }
                });
    }

    /** Without RocksDB's native library, which is unpacked into the store. */
    private long dataBytes(String node) throws IOException {
        return DurableFiles.walk(directory.resolve(node)).stream()
                .filter(file -> !file.toString().contains("/native/"))
                .mapToLong(file -> file.toFile().length())
                .sum();
    }
}
