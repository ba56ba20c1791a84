package io.rotamq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The number of slots over the life of a cluster: its file, restarts, a backup and a restore. */
class SlotsIT {
    private static final int MESSAGES = 20;

    @AutoClose private static EtcdProcess etcd;
    @TempDir private Path directory;

    @BeforeAll
    static void startEtcd(@TempDir Path data) {
        etcd = EtcdProcess.start(data);
    }

    @Test
    void areRaisedLaterAndAStreamOfTheFileKeepsThemThroughARestore() throws IOException {
        String stored;
        try (TestBroker broker = node("first", 1, "")) {
            StreamOperator operator = StreamOperator.of(broker.admin());
            RawClient publisher = broker.v5();
            IntStream.range(0, MESSAGES).forEach(i -> publisher.publish("orders/" + i, "job", 1));
            stored = operator.streams("read orders");
            assertThat(operator.attempt("update orders --slots 2").text())
                    .contains("raise cluster.replication.slots");
            assertThat(operator.attempt("update orders --slots 1 --max-age 1h").text())
                    .contains("declared in the configuration file");
        }
        try (TestBroker broker = node("first", 6, "");
                Admin admin = broker.admin()) {
            new StreamOperator(admin.url()).streams("update orders --slots 2");

            assertThat(admin.cluster()).contains("slot-1").doesNotContain("slot-2");
            await().untilAsserted(
                            () ->
                                    assertThat(
                                                    admin.metric(
                                                            "rotamq_stream_slots{stream=\"orders\"}"))
                                            .isEqualTo(2));
            admin.backup(directory.resolve("backup"));
        }
        Cli.output(
                "restore",
                directory.resolve("backup").toString(),
                "--data=" + directory.resolve("restored"));

        try (TestBroker broker = node("restored", 6, "slots: 1, ")) {
            StreamOperator operator = StreamOperator.of(broker.admin());
            await().atMost(Duration.ofMinutes(2))
                    .until(
                            () ->
                                    operator.http("GET", "/orders", "")
                                                    .json()
                                                    .path("slots-in-use")
                                                    .asInt(0)
                                            == 1);

            assertThat(operator.streams("read orders")).isEqualTo(stored).hasLineCount(MESSAGES);
            assertThat(operator.attempt("update orders --slots 2").text())
                    .contains("declared in the configuration file");
        }
    }

    @Test
    void areRefusedOnAStandaloneBroker() {
        try (TestBroker broker =
                TestBroker.durable(directory, "admin.enabled=true", "admin.port=0")) {
            assertThat(
                            StreamOperator.of(broker.admin())
                                    .attempt("create s --topic s --partitions 2 --slots 2")
                                    .text())
                    .contains("a standalone broker has no slots");
        }
    }

    private TestBroker node(String cluster, int slots, String option) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("rotamq.yaml"),
                        "streams: [{%sname: orders, topics: [orders/#], partitions: 2, key: topic}]"
                                .formatted(option));
        return TestBroker.configured(
                file,
                "storage.enabled=true",
                "storage.reserve=0",
                "node.data=" + directory.resolve(cluster),
                "admin.enabled=true",
                "admin.port=0",
                "cluster.enabled=true",
                "cluster.etcd.lease-ttl=30s", // outlasts a busy machine
                "cluster.node=n1",
                "cluster.link.port=0",
                "cluster.prefix=/" + cluster + "/",
                "cluster.replication.slots=" + slots,
                "cluster.etcd.endpoints=" + etcd.endpoint());
    }
}
