package io.rotamq.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What {@code /metrics} says of the store, after actions whose cost is known. */
@Timeout(60)
class StorageMetricsTest {
    private static final int PAYLOAD = 10_000;

    @TempDir Path data;

    @Test
    void countsEntriesBytesAndCommitsOfWhatIsStored() {
        try (TestBroker broker = start();
                Admin admin = broker.admin()) {
            double idle = entries(admin);
            RawClient passing = broker.v5();
            passing.subscribe("t", 1);
            passing.publish("t", "x", 1);
            passing.receive();
            assertThat(entries(admin)).as("of sessions without an expiry").isEqualTo(idle);

            RawClient reader = broker.client(ConnectPacket.v5("reader").lasting(3_600));
            reader.subscribe("t", 1);
            assertThat(entries(admin) - idle).as("session, subscription").isEqualTo(2);
            double entries = entries(admin);
            double bytes = admin.metric("rotamq_storage_bytes_total");
            double commits = admin.metric("rotamq_storage_commits_total");
            passing.publish(PublishPacket.of("t", "").payload(new byte[PAYLOAD]).qos(1, 1));

            // Those who commit count when they have told, so a moment later.
            Awaitility.await()
                    .untilAsserted(() ->
                            assertThat(entries(admin) - entries)
                                    .as("message, delivery")
                                    .isEqualTo(2));
            assertThat(admin.metric("rotamq_storage_bytes_total") - bytes)
                    .as("the payload is stored once")
                    .isBetween((double) PAYLOAD, PAYLOAD + 500.0);
            assertThat(admin.metric("rotamq_storage_commits_total") - commits).isBetween(1.0, 2.0);
            reader.receive();
            Awaitility.await()
                    .untilAsserted(() ->
                            assertThat(entries(admin) - entries).as("both deleted").isEqualTo(4));
            assertThat(admin.metric("rotamq_storage_commit_seconds_total")).isPositive();
            assertThat(admin.metric("rotamq_storage_queued_bytes")).isZero();
        }
    }

    @Test
    void showsTheStateAndTheTimeOfTheRecovery() {
        start().close();
        try (TestBroker broker = start();
                Admin admin = broker.admin()) {
            assertThat(admin.metric("rotamq_storage_recovery_seconds")).isPositive();
            assertThat(admin.metric("rotamq_storage_state{state=\"accepting\"}")).isEqualTo(1);
            assertThat(admin.metric("rotamq_storage_state{state=\"nearly_full\"}")).isZero();
            assertThat(admin.metric("rotamq_storage_state{state=\"failed\"}")).isZero();
            assertThat(admin.ready()).isEqualTo(new Admin.Ready(200, "ready"));
        }
    }

    private TestBroker start() {
        return TestBroker.durable(data, "admin.enabled=true", "admin.port=0");
    }

    private static double entries(Admin admin) {
        return admin.metric("rotamq_storage_entries_total");
    }
}
