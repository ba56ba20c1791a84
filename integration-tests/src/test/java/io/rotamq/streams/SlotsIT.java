package io.rotamq.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.rotamq.core.port.StoreException;
import io.rotamq.server.cli.Cli;
import io.rotamq.storage.integrity.DurableFiles;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.TestCluster;
import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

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
            await().untilAsserted(() ->
                    assertThat(admin.metric("rotamq_stream_slots{stream=\"orders\"}"))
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
                    .until(() ->
                            operator.http("GET", "/orders", "").json().path("slots-in-use").asInt(0)
                                    == 1);

            assertThat(operator.streams("read orders")).isEqualTo(stored).hasLineCount(MESSAGES);
            assertThat(operator.attempt("update orders --slots 2").text())
                    .contains("declared in the configuration file");
        }
    }

    @Test
    @Tag("full") // FoundingAgainIT has the slot without the move
    void aMoveEndsByItselfAfterTheFounderOfANewSlotHasLostItsDisk() throws IOException {
        try (TestCluster cluster =
                        new TestCluster(
                                directory, "cluster.replicas=3", "cluster.replication.slots=2");
                SoleVoter hold = new SoleVoter("slot-1")) {
            cluster.start("n1", "n2", "n3");
            ClusterNode first = cluster.node("n1");
            StreamOperator operator = new StreamOperator(first.admin().url());
            operator.streams("create orders --topic orders/# --partitions 2 --key topic --slots 1");
            try (RawClient publisher = first.v5()) {
                IntStream.range(0, MESSAGES)
                        .forEach(i -> publisher.publish("orders/" + i, "job", 1));
            }
            String stored = operator.streams("read orders");
            cluster.awaitSettled();

            operator.streams("update orders --slots 2 --no-wait");
            String founder =
                    TestCluster.eventually()
                            .ignoreExceptions()
                            .until(() -> leaderOf("slot-1", first), leader -> !leader.isEmpty());
            cluster.stop(founder);
            DurableFiles.delete(cluster.data(founder));
            hold.release();
            cluster.start(founder);

            StreamOperator after = new StreamOperator(first.admin().url());
            TestCluster.eventually()
                    .until(() ->
                            after.http("GET", "/orders", "").json().path("slots-in-use").asInt(0)
                                    == 2);
            cluster.awaitSettled();
            TestCluster.eventually()
                    .untilAsserted(() ->
                            assertThat(after.streams("read orders"))
                                    .isEqualTo(stored)
                                    .hasLineCount(MESSAGES));
        }
    }

    private static String leaderOf(String group, ClusterNode seenBy) {
        return seenBy.cluster()
                .at("/replication/groups")
                .valueStream()
                .filter(each -> each.path("name").asString().equals(group))
                .map(each -> each.path("leader").asString(""))
                .findAny()
                .orElse("");
    }

    /** Keeps a group at its first voter, by failing the log call that precedes each change. */
    private static final class SoleVoter extends TurboFilter implements AutoCloseable {
        private final LoggerContext logs = (LoggerContext) LoggerFactory.getILoggerFactory();
        private final String group;

        SoleVoter(String group) {
            this.group = group;
            start();
            logs.addTurboFilter(this);
        }

        @Override
        public FilterReply decide(
                Marker marker,
                Logger logger,
                Level level,
                String format,
                Object[] values,
                Throwable cause) {
            if (format != null
                    && format.startsWith("Changing the replicas")
                    && values[0].toString().equals(group)) {
                throw new StoreException("the test keeps " + group + " at one voter");
            }
            return FilterReply.NEUTRAL;
        }

        void release() {
            logs.getTurboFilterList().remove(this);
        }

        @Override
        public void close() {
            release();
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
                "cluster.replicas=1",
                "cluster.etcd.lease-ttl=30s", // outlasts a busy machine
                "cluster.node=n1",
                "cluster.link.port=0",
                "cluster.prefix=/" + cluster + "/",
                "cluster.replication.slots=" + slots,
                "cluster.etcd.endpoints=" + etcd.endpoint());
    }
}
