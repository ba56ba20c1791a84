package io.rotamq.sharing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.Type;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An abandoned group or session takes neither the memory nor the publishers of the others. */
class MemoryIsolationTest {
    private static final byte[] LARGE = new byte[20_000];

    @ParameterizedTest
    @CsvSource({"$share/gone/big, skip", "$share/gone/big, keep", "big, skip"})
    void anAbandonedSubscriberLeavesMemoryForAHealthyGroup(String filter, String offlineWorkers) {
        try (TestBroker broker =
                        TestBroker.administered(
                                "limits.memory=4MiB",
                                "sharing.backlog.overflow=drop_oldest",
                                "session.queue-overflow=drop_oldest",
                                "sharing.offline-members=" + offlineWorkers);
                Admin admin = broker.admin()) {
            abandon(broker, "gone", filter);
            RawClient device = broker.v4();
            fill(broker, device, "big", 300);
            device.publish("big", "newest", 1);
            RawClient worker = broker.v4();
            worker.subscribe("$share/pool/jobs", 1);

            List<String> jobs = publish(device, "jobs", 500);

            assertThat(worker.receive(500)).extracting(Received::text).isEqualTo(jobs);
            assertThat(admin.ready().text()).startsWith("degraded").contains("limits.memory");
            RawClient back = broker.client(ConnectPacket.v5("gone").lasting(3_600));
            int kept = 0;
            while (!back.receive().text().equals("newest")) {
                kept++;
            }
            assertThat(kept).isBetween(100, 150);
            broker.awaitDropped(DropReason.MEMORY, 300 - kept);
            await().until(() -> admin.ready().text().equals("ready"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "$share/gone/big, sharing.backlog.overflow=reject_new",
        "big, session.queue-overflow=drop_newest"
    })
    void aPublishThatFindsNoMemoryIsNeverAcknowledged(String filter, String keepsOldest) {
        try (TestBroker broker =
                TestBroker.start("limits.memory=1MiB", "node.shards=1", keepsOldest)) {
            abandon(broker, "gone", filter);
            RawClient publisher = broker.v5();
            int accepted = 0;
            while (publisher.publish(large("big", 1)).code() != 0x97) {
                assertThat(++accepted).isLessThan(50);
            }

            broker.v4().send(large("big", 1)).expectClosed();

            RawClient back = broker.client(ConnectPacket.v5("gone").lasting(3_600));
            assertThat(back.receive(accepted)).hasSizeGreaterThan(25);
            back.expectNothingFrom(publisher);
        }
    }

    @Test
    void smallBacklogsThatFillTheMemoryLoseNothingAndStopNoHealthyGroup() {
        try (TestBroker broker = TestBroker.start("limits.memory=1MiB")) {
            RawClient publisher = broker.v5();
            int groups = 0;
            do {
                assertThat(++groups).isLessThan(60);
                abandon(broker, "gone" + groups, "$share/gone/big/" + groups);
            } while (publisher.publish(large("big/" + groups, 1)).code() == 0);
            RawClient worker =
                    broker.client(ConnectPacket.v5("w").with(Property.RECEIVE_MAXIMUM, 1));
            worker.subscribe("$share/pool/jobs", 1);

            List<String> jobs = publish(broker.v4(), "jobs", 10);

            assertThat(worker.receive(10)).extracting(Received::text).isEqualTo(jobs);
            assertThat(broker.dropped(DropReason.MEMORY)).as("the refused publish").isOne();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "$share/gone/, '', overflow=drop_oldest",
        "'', '', overflow=drop_oldest",
        "'', $share/small/, overflow=drop_oldest"
    })
    void idleLargeBacklogsGiveWayToASmallerOne(
            String largeShare, String smallShare, String policy) {
        try (TestBroker broker =
                TestBroker.start(
                        "limits.memory=4MiB", "node.shards=2", "sharing.backlog." + policy)) {
            RawClient device = broker.v4();
            for (int i = 0; i < 5; i++) {
                abandon(broker, "gone" + i, largeShare + "big/" + i);
                fill(broker, device, "big/" + i, 120);
            }
            abandon(broker, "small", smallShare + "commands");

            // At most 513 kB with their overhead; the fair share of six queues is 560 to 580 kB.
            List<String> commands = publishPaced(broker, device, "commands", 360);

            RawClient back = broker.client(ConnectPacket.v5("small").lasting(3_600));
            assertThat(back.receive(360)).extracting(Received::text).isEqualTo(commands);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"overflow=reject_new", "slow-limit=1h", "slow-limit=0s"})
    void aLargeBacklogThatMayNotShrinkCausesRefusalsAndNoLoss(String policy) {
        try (TestBroker broker =
                TestBroker.start("limits.memory=4MiB", "sharing.backlog." + policy)) {
            abandon(broker, "gone", "$share/gone/big");
            RawClient publisher = broker.v5();
            for (int id = 1; id <= 120; id++) {
                assertThat(publisher.publish(large("big", id)).code()).isZero();
            }
            abandon(broker, "small0", "commands/0");
            abandon(broker, "small1", "commands/1");

            int accepted = 0;
            while (publisher.publish(large("commands/" + accepted % 2, 1)).code() != 0x97) {
                assertThat(++accepted).isLessThan(100);
                broker.awaitShards(); // a message is charged when its session's shard queues it
            }

            RawClient back = broker.client(ConnectPacket.v5("small1").lasting(3_600));
            assertThat(back.receive(accepted / 2)).hasSizeGreaterThan(40);
            assertThat(broker.dropped(DropReason.MEMORY)).as("the refused publish").isOne();
        }
    }

    @Test
    void stalledSubscribersBesideBacklogsThatMayNotShrinkStopNoHealthyGroup() {
        try (TestBroker broker =
                TestBroker.start("limits.memory=4MiB", "sharing.backlog.overflow=reject_new")) {
            RawClient publisher = broker.v5();
            for (int group = 0; group < 3; group++) {
                abandon(broker, "gone" + group, "$share/gone/big/" + group);
                for (int id = 1; id <= 140; id++) {
                    publisher.publish(large("big/" + group, id));
                }
            }
            for (int i = 0; i < 16; i++) {
                broker.client(ConnectPacket.v5("stalled" + i).with(Property.RECEIVE_MAXIMUM, 1))
                        .subscribe("stalled/" + i, 1);
            }
            for (int i = 0; i < 320; i++) {
                fill(broker, publisher, "stalled/" + i % 16, 1);
            }
            RawClient worker = broker.v5();
            worker.subscribe("$share/pool/jobs", 1);

            List<String> jobs = publish(broker.v4(), "jobs", 10);

            assertThat(worker.receive(10)).extracting(Received::text).isEqualTo(jobs);
        }
    }

    @Test
    void aPipelinedBroadcastToAbandonedSessionsEvictsOnlyFromThem() {
        try (TestBroker broker = TestBroker.start("limits.memory=16MiB", "node.shards=2")) {
            RawClient device = broker.v4();
            abandon(broker, "small", "commands");
            List<String> commands = publish(device, "commands", 900);
            for (int i = 0; i < 20; i++) {
                abandon(broker, "gone" + i, "big");
            }

            for (int batch = 0; batch < 40; batch++) {
                IntStream.rangeClosed(1, 30).forEach(id -> device.send(large("big", id)));
                IntStream.rangeClosed(1, 30).forEach(id -> device.expect(Type.PUBACK, id));
                await().pollInterval(Duration.ofMillis(1))
                        .until(() -> broker.memoryUsed() < 12 << 20);
            }

            RawClient back = broker.client(ConnectPacket.v5("small").lasting(3_600));
            assertThat(back.receive(900)).extracting(Received::text).isEqualTo(commands);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"max-bytes=100KiB", "max-messages=10"})
    void rejectNewNeverEvictsAnAcknowledgedMessage(String bound) {
        try (TestBroker broker =
                TestBroker.start(
                        "sharing.backlog.overflow=reject_new", "sharing.backlog." + bound)) {
            RawClient worker =
                    broker.client(
                            ConnectPacket.v5("w").lasting(3_600).with(Property.RECEIVE_MAXIMUM, 5));
            worker.subscribe("$share/pool/jobs", 1);
            RawClient publisher = broker.v5();
            int accepted = 0;
            while (publisher.publish(large("jobs", 1)).code() != 0x97) {
                assertThat(++accepted).isLessThanOrEqualTo(15);
            }

            worker.leave();

            RawClient successor = broker.v5();
            successor.subscribe("$share/pool/jobs", 1);
            assertThat(successor.receive(accepted)).hasSizeGreaterThan(10);
            assertThat(broker.dropped(DropReason.BACKLOG_FULL)).isZero();
        }
    }

    @Test
    void aBroadcastToOfflineSessionsIsChargedOnce() {
        try (TestBroker broker = TestBroker.start("limits.memory=1MiB", "node.shards=1")) {
            for (int i = 0; i < 60; i++) {
                abandon(broker, "gone" + i, "firmware");
            }

            broker.v5().publish(large("firmware", 1));

            assertThat(broker.memoryUsed()).isBetween(20_000L, 25_000L);
            assertThat(broker.dropped(DropReason.MEMORY)).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"round_robin_per_group", "key_shared"})
    void publishersAreNotSlowedWhileNoWorkerIsOnlineNorWhenOneReturns(String strategy) {
        try (TestBroker broker = TestBroker.start("sharing.default-strategy=" + strategy)) {
            abandon(broker, "deploying", "$share/pool/jobs");
            RawClient device = broker.v4();

            publish(device, "jobs", 1_300);
            RawClient back = broker.client(ConnectPacket.v5("deploying").lasting(3_600));
            back.receive();
            publish(device, "jobs", 100);

            assertThat(broker.counted(Counter.ACKS_WITHHELD)).isZero();
            assertThat(back.receive(1_399).getLast().text()).isEqualTo("99");
        }
    }

    @Test
    void withNoWorkerOnlinePublishersAreSlowedNearTheLimit() {
        try (TestBroker broker =
                TestBroker.start(
                        "sharing.backlog.max-messages=100", "sharing.backlog.high-water=10")) {
            abandon(broker, "gone", "$share/pool/jobs");
            RawClient device = broker.v5();
            publish(device, "jobs", 89);

            device.send(PublishPacket.of("jobs", "x").qos(1, 1)).ping();

            assertThat(broker.counted(Counter.ACKS_WITHHELD)).isOne();
            broker.client(ConnectPacket.v5("gone").lasting(3_600)).receive(90);
            device.expect(Type.PUBACK, 1);
        }
    }

    @Test
    void slowedPublishersAreReleasedWhenTheLastWorkerGoesOffline() {
        try (TestBroker broker =
                TestBroker.start("sharing.backlog.high-water=4", "sharing.backlog.slow-limit=1h")) {
            RawClient worker =
                    broker.client(
                            ConnectPacket.v5("w").lasting(3_600).with(Property.RECEIVE_MAXIMUM, 1));
            worker.subscribe("$share/pool/jobs", 1);
            RawClient device = broker.v5();
            publish(device, "jobs", 4);
            device.send(PublishPacket.of("jobs", "x").qos(1, 1)).ping();
            assertThat(broker.counted(Counter.ACKS_WITHHELD)).isOne();

            worker.leave();

            device.expect(Type.PUBACK, 1);
        }
    }

    private static void abandon(TestBroker broker, String clientId, String filter) {
        RawClient client = broker.client(ConnectPacket.v5(clientId).lasting(3_600));
        client.subscribe(filter, 1);
        client.leave();
    }

    /** Trimming is asynchronous, and a publisher that outruns a descheduled shard is refused. */
    private static void fill(TestBroker broker, RawClient publisher, String topic, int count) {
        for (int id = 1; id <= count; id++) {
            publisher.publish(large(topic, id));
            broker.awaitShards();
        }
    }

    /** As {@link #fill}: a small backlog that outruns the trimming overflows at its old quota. */
    private static List<String> publishPaced(
            TestBroker broker, RawClient publisher, String topic, int count) {
        List<String> payloads = IntStream.range(0, count).mapToObj("%1000d"::formatted).toList();
        for (String payload : payloads) {
            publisher.publish(topic, payload, 1);
            broker.awaitShards();
        }
        return payloads;
    }

    private static PublishPacket large(String topic, int id) {
        return PublishPacket.of(topic, "").payload(LARGE).qos(1, id);
    }

    private static List<String> publish(RawClient publisher, String topic, int count) {
        List<String> payloads = IntStream.range(0, count).mapToObj(Integer::toString).toList();
        payloads.forEach(payload -> publisher.publish(topic, payload, 1));
        return payloads;
    }
}
