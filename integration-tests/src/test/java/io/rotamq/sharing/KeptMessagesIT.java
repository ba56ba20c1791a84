package io.rotamq.sharing;

import static io.rotamq.testkit.ApiBroker.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With no limit or policy set, neither a session nor a plain group drops a message unnoticed. */
class KeptMessagesIT {
    private static final int BATCH = 100;
    private static final int QUOTA_EXCEEDED = 0x97;

    @TempDir private Path data;

    private ApiBroker broker(String... settings) {
        return new ApiBroker(
                Stream.concat(
                                Stream.of("storage.enabled=true", "node.data=" + data),
                                Stream.of(settings))
                        .toArray(String[]::new));
    }

    private static RawClient subscribe(ApiBroker api, ConnectPacket connect, String filter) {
        RawClient client = api.client(connect);
        client.subscribe(filter, 1);
        return client;
    }

    /** Publishes the numbers below {@code count}, and returns those that were acknowledged. */
    private static List<String> publish(ApiBroker api, int count) {
        RawClient publisher = api.client("publisher");
        Stream.Builder<String> acknowledged = Stream.builder();
        for (int first = 0; first < count; first += BATCH) {
            for (int i = 0; i < BATCH; i++) {
                publisher.send(PublishPacket.of("jobs", String.valueOf(first + i)).qos(1, i + 1));
            }
            for (int i = 0; i < BATCH; i++) {
                int code = publisher.read(Duration.ofMinutes(2)).code();
                assertThat(code).isIn(0, QUOTA_EXCEEDED);
                if (code == 0) {
                    acknowledged.add(String.valueOf(first + i));
                }
            }
        }
        return acknowledged.build().toList();
    }

    private static List<String> receive(RawClient client, int count) {
        return client.receive(count).stream().map(Received::text).toList();
    }

    private static int publishLarge(RawClient publisher) {
        return publisher
                .publish(PublishPacket.of("jobs", "").payload(new byte[20_000]).qos(1, 1))
                .code();
    }

    private static String status(ApiBroker api) {
        return Cli.run("status", "--admin", api.url()).out();
    }

    @Test
    void anOfflineSessionGetsEveryMessageAfterARestart() {
        ConnectPacket backEnd = ConnectPacket.v5("back-end").resume().lasting(3_600);
        try (ApiBroker api = broker()) {
            subscribe(api, backEnd, "jobs").leave();
        }
        try (ApiBroker api = broker()) {
            List<String> published = publish(api, 5_000);

            assertThat(api.get("/client?id=back-end").at("/limit/reason").asString())
                    .isEqualTo("disk_quota");
            assertThat(receive(api.client(backEnd), 5_000)).isEqualTo(published);
        }
    }

    @Test
    void aStalledCleanSubscriberGetsEveryMessage() {
        try (ApiBroker api = broker()) {
            RawClient stalled = subscribe(api, ConnectPacket.v5("stalled"), "jobs");

            List<String> published = publish(api, 5_000);

            assertThat(receive(stalled, 5_000)).isEqualTo(published);
        }
    }

    @Test
    void aStalledCleanSubscriberIsDisconnectedAtItsQuota() {
        try (ApiBroker api = broker("limits.memory=4MiB")) {
            RawClient stalled =
                    subscribe(
                            api,
                            ConnectPacket.v5("stalled").with(Property.RECEIVE_MAXIMUM, 1),
                            "jobs");
            RawClient publisher = api.client("publisher");

            IntStream.range(0, 200).forEach(_ -> publishLarge(publisher));

            stalled.delivery();
            stalled.expectDisconnect(QUOTA_EXCEEDED);
            eventually(() -> assertThat(status(api)).contains("client stalled (queue_full)"));
        }
    }

    @Test
    void anAbandonedSessionIsReportedAndThenEnds() {
        ConnectPacket abandoned = ConnectPacket.v4("abandoned").resume();
        try (ApiBroker api = broker("limits.memory=4MiB", "storage.queues.max-bytes=4MiB")) {
            subscribe(api, abandoned, "jobs").leave();
            RawClient publisher = api.client("publisher");

            IntStream.range(0, 150).forEach(_ -> assertThat(publishLarge(publisher)).isZero());
            eventually(() -> assertThat(status(api)).contains("% of storage.queues.max-bytes"));
            assertThat(status(api)).doesNotContain("LOST");
            IntStream.range(0, 200).forEach(_ -> publishLarge(publisher));

            eventually(() -> assertThat(status(api)).contains("client abandoned (queue_full)"));
            assertThat(publishLarge(publisher)).as("no matching subscriber").isEqualTo(0x10);
            assertThat(api.open().connect(abandoned).sessionPresent()).isFalse();
        }
    }

    @Test
    void aFullGroupRefusesItsPublishersAndLosesNoJob() {
        assertRefusesAndLosesNoJob(
                2_000, "sharing.backlog.max-messages=1000", "sharing.backlog.slow-limit=0s");
    }

    @Test
    @Tag("full") // the publisher is slowed for half a minute
    void aStalledCleanWorkerGetsEveryAcknowledgedJob() {
        assertRefusesAndLosesNoJob(110_000);
    }

    private void assertRefusesAndLosesNoJob(int jobs, String... settings) {
        try (ApiBroker api = broker(settings)) {
            RawClient stalled =
                    subscribe(api, ConnectPacket.v5("stalled").keepAlive(0), "$share/pool/jobs");

            List<String> acknowledged = publish(api, jobs);

            assertThat(acknowledged).hasSizeBetween(jobs / 2, jobs - 1);
            assertThat(status(api))
                    .contains("group pool (jobs)", "refused while the backlog is full")
                    .doesNotContain("LOST");
            assertThat(receive(stalled, acknowledged.size())).isEqualTo(acknowledged);
            assertThat(api.client("later").publish("jobs", "more", 1).code()).isZero();
        }
    }
}
