package io.rotamq.coldtier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rotamq.core.port.DropReason;
import io.rotamq.server.cli.Cli;
import io.rotamq.storage.Backup;
import io.rotamq.storage.cold.SeaweedFs;
import io.rotamq.streams.StreamOperator;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Streams with a cold tier, as an operator and MQTT clients see them. Each message fills a segment.
 */
class ColdStreamsIT {
    private static final String PADDING = " ".repeat(1024);
    private static final String[] SETTINGS = {
        "admin.enabled=true",
        "admin.port=0",
        "storage.cold.segment-size=1KiB",
        "storage.cold.local-size=0",
        "storage.cold.streams=eu-*"
    };

    @TempDir Path directory;
    private Path archive;
    private Path data;
    private String[] location;
    private @Nullable TestBroker broker;
    private Admin admin;
    private StreamOperator operator;

    @BeforeEach
    void useADirectory() {
        archive = directory.resolve("archive");
        data = directory.resolve("data");
        location = new String[] {"storage.cold.directory=" + archive};
    }

    @AfterEach
    void stop() {
        if (broker != null) {
            admin.close();
            broker.close();
            broker = null;
        }
    }

    private void restart() {
        stop();
        broker =
                TestBroker.durable(
                        data,
                        Stream.concat(Stream.of(SETTINGS), Stream.of(location))
                                .toArray(String[]::new));
        admin = broker.admin();
        operator = StreamOperator.of(broker.admin());
    }

    private void startWithTenMessages() {
        restart();
        operator.streams("create eu-orders --topic orders --partitions 1");
        operator.streams("subscribe eu-orders g --type exclusive");
        publish("orders", 0, 10);
        awaitSegments(9);
    }

    private void publish(String topic, int from, int to) {
        RawClient publisher = broker.v5();
        IntStream.range(from, to).forEach(number -> publisher.publish(topic, number + PADDING, 1));
    }

    private RawClient consumer() {
        RawClient consumer = broker.v4();
        consumer.subscribe("$share/g/orders", 1);
        return consumer;
    }

    private static void assertReceives(RawClient consumer, int from, int to) {
        assertThat(consumer.receive(to - from))
                .extracting(Received::text)
                .isEqualTo(IntStream.range(from, to).mapToObj(number -> number + PADDING).toList());
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(assertion);
    }

    private void awaitSegments(int count) {
        eventually(() ->
                assertThat(admin.metric("rotamq_cold_segments{stream=\"eu-orders\"}"))
                        .isEqualTo(count));
        eventually(() -> assertThat(admin.metric("rotamq_cold_pending_deletions")).isZero());
    }

    private List<Path> segmentFiles() throws IOException {
        try (Stream<Path> files = Files.walk(archive)) {
            return files.filter(file -> file.toString().endsWith(".segment")).sorted().toList();
        }
    }

    @Test
    void replaysFromAnS3Bucket(@TempDir Path serverData) throws IOException {
        try (SeaweedFs s3 = new SeaweedFs(serverData)) {
            location =
                    new String[] {
                        "storage.cold.s3.bucket=" + SeaweedFs.BUCKET + "/broker-1",
                        "storage.cold.s3.endpoint=" + s3.endpoint(),
                        "storage.cold.s3.access-key=" + SeaweedFs.CREDENTIALS.accessKey(),
                        "storage.cold.s3.secret-key=" + SeaweedFs.CREDENTIALS.secretKey()
                    };
            startWithTenMessages();
            restart();

            assertReceives(consumer(), 0, 10);
            assertThat(admin.metric("rotamq_cold_downloaded_bytes_total")).isGreaterThan(9 * 1024);
            stop();
        }
    }

    @Test
    void aBackupRestoresAStreamThatWasDeletedAfterIt() throws IOException {
        startWithTenMessages();
        Path backup = directory.resolve("backup");
        admin.backup(backup);
        assertReceives(consumer(), 0, 10);
        eventually(() -> operator.streams("delete eu-orders --discard"));
        // The tier's passes also delete what is due, so let some go by.
        operator.streams("create eu-later --topic later --partitions 1");
        for (int i = 1; i <= 2; i++) {
            int files = 9 + 2 * i - 1;
            publish("later", 0, 2);
            eventually(() -> assertThat(segmentFiles()).hasSize(files));
        }

        data = directory.resolve("restored");
        Backup.restore(backup, data.resolve("store"));
        restart();

        assertReceives(consumer(), 0, 10);
    }

    private void deleteObjectsAtOnce() {
        location = new String[] {location[0], "storage.cold.delete-delay=0s"};
    }

    @Test
    void anOutageDelaysOffloadingAndReplayAndLosesNothing() throws IOException {
        deleteObjectsAtOnce();
        startWithTenMessages();
        stop();
        Path unmounted = Files.move(archive, directory.resolve("unmounted"));
        restart();
        operator.streams("create local --topic local --partitions 1");
        publish("local", 0, 5);
        publish("orders", 10, 15);
        RawClient consumer = consumer();
        assertThat(operator.attempt("read eu-orders").text())
                .contains("the cold tier cannot read", "does not exist");
        assertThat(admin.ready().text()).contains("degraded", "cold tier");
        assertThat(admin.metric("rotamq_cold_healthy")).isZero();

        Files.move(unmounted, archive);

        assertReceives(consumer, 0, 15);
        awaitSegments(14);
        assertThat(segmentFiles()).as("nothing of the stream that is not selected").hasSize(14);
        operator.streams("delete eu-orders --discard");
        eventually(() ->
                assertThat(archive.toFile().list())
                        .singleElement()
                        .asString()
                        .startsWith(".rotamq-marker-"));
    }

    @Test
    void anOffloadedFailingJobHoldsUpNoOtherKeyInAnOutageAndCanBeSkipped() throws IOException {
        restart();
        groups("create eu-orders orders/# --key topic");
        RawClient worker = broker.v5();
        worker.subscribe("$share/eu-orders/orders/#", 1);
        publish("orders/bad", 0, 1);
        worker.send(
                AckPacket.puback(worker.delivery().packetId())
                        .code(0x80)
                        .user("rotamq-settle", "retry 1h"));
        publish("orders/good", 1, 2);
        eventually(() ->
                assertThat(groups("show eu-orders --json")).containsPattern("\"parked\" *: *1"));
        stop();
        Files.move(archive, directory.resolve("unmounted"));
        restart();

        RawClient next = broker.v5();
        next.subscribe("$share/eu-orders/orders/#", 1);
        assertReceives(next, 1, 2);
        assertThat(groups("jobs eu-orders --state failing")).contains("orders/bad");
        groups("jobs eu-orders --skip all");
        assertThat(groups("dead-letters eu-orders")).contains("orders/bad");
    }

    private String groups(String line) {
        return Cli.output(("groups " + line + " --admin " + admin.url()).split(" "));
    }

    @Test
    void anUnmountedMountPointIsReportedAndLosesNothing() throws IOException {
        startWithTenMessages();
        Path volume = Files.move(archive, directory.resolve("volume"));
        Files.createDirectory(archive);

        publish("orders", 10, 20);
        eventually(() ->
                assertThat(admin.ready().text())
                        .contains("degraded", "lacks this broker's marker"));
        Files.delete(archive);
        Files.move(volume, archive);

        awaitSegments(19);
        assertReceives(consumer(), 0, 20);
        eventually(() -> assertThat(admin.metric("rotamq_cold_healthy")).isOne());
    }

    @Test
    void aRestoredBackupCountsWhatRetentionHasDeletedSinceAndDeliversTheRest() throws IOException {
        deleteObjectsAtOnce();
        startWithTenMessages();
        Path backup = directory.resolve("backup");
        admin.backup(backup);
        assertThat(StreamOperator.rotamq("store", "inspect", "--store", backup.toString()).text())
                .containsIgnoringCase("cold");
        operator.streams("update eu-orders --max-bytes 5KiB --discard");
        awaitSegments(3);
        assertThat(segmentFiles()).hasSize(3);

        data = directory.resolve("restored");
        Backup.restore(backup, data.resolve("store"));
        restart();

        assertReceives(consumer(), 6, 10);
        broker.awaitDropped(DropReason.RETENTION, 6);
    }

    @Test
    void aLostObjectIsNamedAndCanBeGivenUp() throws IOException {
        startWithTenMessages();
        Path lost = segmentFiles().getFirst();
        Files.delete(lost);
        restart();
        assertThat(operator.attempt("read eu-orders").text())
                .contains(lost.getFileName() + " with offsets 0 to 0 is missing");

        operator.streams("update eu-orders --max-messages 9 --discard");

        assertReceives(consumer(), 1, 10);
    }

    @Test
    void refusesToStartWithoutTheTierThatHoldsItsMessages() {
        startWithTenMessages();
        location = new String[0];
        assertThatThrownBy(this::restart)
                .hasStackTraceContaining("[eu-orders] have messages in a cold tier");

        useADirectory();
        restart();
        assertReceives(consumer(), 0, 10);
    }

    @Test
    void refusesAFileAsItsDirectory() throws IOException {
        Files.createFile(archive);

        assertThatThrownBy(this::restart).hasStackTraceContaining("is not a directory");
    }
}
