package io.rotamq.core.memory.paging;

import static io.rotamq.core.memory.paging.PagingRig.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.BacklogLimit;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.port.SharingSettings;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.mqtt.ProtocolVersion;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Near its limits, a queue that pages loses, refuses and delays no more than one in memory. */
class PagingUnderPressureTest {
    private static final String GROUP = "$share/g/#";
    private static final long MEMORY = 200_000;

    private static PagingRig rig(
            CoreSettings.Paging paging, CoreSettings.Sessions sessions, GroupSettings group) {
        return new PagingRig(withLittleMemory(paging, sessions, group));
    }

    private static CoreSettings withLittleMemory(
            CoreSettings.Paging paging, CoreSettings.Sessions sessions, GroupSettings group) {
        CoreSettings.Limits limits =
                new CoreSettings.Limits(MEMORY, 65_536, 10_000, 100, 100, 100, 1 << 20, 0);
        return new CoreSettings(
                        2,
                        CoreSettings.defaults(2).protocol(),
                        limits,
                        sessions,
                        SharingSettings.of(group))
                .with(paging);
    }

    private static CoreSettings.Sessions sessions(int messages, boolean dropOldest) {
        return new CoreSettings.Sessions(
                0xFFFF_FFFFL, 2, messages, 1L << 30, 0, dropOldest, 1 << 28);
    }

    private static GroupSettings group(GroupSettings.BacklogLimits limits) {
        GroupSettings usual = PagingRig.group(StrategyName.KEY_SHARED, Set.of());
        return new GroupSettings(
                "test",
                usual.choice(),
                usual.offlineWorkers(),
                limits,
                100,
                GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
    }

    private static void setSpareBytes(PagingRig rig, long bytes) {
        rig.broker.store().setFreeBytes(0);
        long reserve = -rig.broker.store().spareBytes();
        rig.broker.store().setFreeBytes(reserve + bytes);
    }

    /** Publishes until a message gets no positive acknowledgement, and returns how many did. */
    private static int publishUntilHeldUp(DurableBroker.Peer publisher, Runnable afterEach) {
        for (int number = 1; number < 20_000; number++) {
            publisher.publish("key" + number, 1, number);
            afterEach.run();
            if (!publisher.news().contains("PUBACK " + number)) {
                return number - 1;
            }
        }
        throw new AssertionError("every message was acknowledged");
    }

    @Test
    void aLaggingSubscriberLeavesHalfOfTheFreeSpace() {
        long free = 4_000_000;
        PagingRig rig = new PagingRig(PagingRig.PAGING, GroupSettings.DEFAULTS);
        DurableBroker.Peer slow = rig.subscribe("slow", "t", 1);
        PageBudget budget = rig.broker.node().pageBudget();
        for (int first = 1; first < 30_000; first += 1_000) {
            setSpareBytes(rig, free - budget.used());
            rig.passSeconds(1);
            rig.publish("t", 1, first, first + 999);
        }

        assertThat(budget.used()).isBetween(free / 3, free / 2);
        assertThat(rig.drain(slow)).isSorted().endsWith(30_000);
    }

    @Test
    void aSessionRefusesPublishesAndDoesNotEndWhenOtherDataFillsTheDisk() {
        PagingRig rig = rig(PagingRig.PAGING, sessions(20, true), GroupSettings.DEFAULTS);
        DurableBroker.Peer slow = rig.subscribe("slow", "#", 1);
        rig.publish("t", 1, 1, 8_000);
        setSpareBytes(rig, 1);
        rig.passSeconds(1);

        int accepted = publishUntilHeldUp(rig.connect("late"), rig.broker::settle);
        rig.passSeconds(2);

        assertThat(rig.drain(slow)).hasSize(8_000 + accepted).endsWith(accepted);
        rig.assertEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4_000})
    void aSessionWhoseTailFillsTheMemoryStillDrains(int padding) {
        PagingRig rig = new PagingRig(PagingRig.SMALL_DISK, GroupSettings.DEFAULTS);
        rig.subscribe("slow", "t", 1);
        DurableBroker.Peer publisher = rig.connect("publisher");
        int count = 800_000 / (200 + padding);
        for (int number = 1; number <= count; number++) {
            publisher.publish("t", 1, number, false, "0".repeat(padding) + number);
            rig.broker.settle();
        }

        rig.broker.crash(
                withLittleMemory(PagingRig.SMALL_DISK, sessions(20, true), GroupSettings.DEFAULTS));

        assertThat(rig.broker.node().memoryUsed()).isGreaterThan(2 * MEMORY);
        assertThat(rig.drain(rig.connect("slow"))).isEqualTo(range(1, count));
        rig.assertEmpty();
    }

    @Test
    void messagesWithOneExpiryIntervalStayOnDiskAfterACrash() {
        PagingRig rig =
                new PagingRig(
                        new CoreSettings.Paging(1L << 30, 1_000, 4, true, false, false, false),
                        GroupSettings.DEFAULTS);
        rig.subscribe("away", "t", 1).drop();
        for (int number = 1; number <= 60; number++) {
            if (number == 12) {
                rig.broker.crash();
            }
            rig.connect("telemetry").publishExpiring("t", number, 15);
            rig.passSeconds(1);
        }

        assertThat(rig.broker.entries(Kind.DELIVERY)).isZero();
        assertThat(rig.broker.node().pageBudget().messages()).isGreaterThan(10);
    }

    @Test
    void aSessionThatDropsTheNewestRefusesPublishesAtItsMemoryQuota() {
        CoreSettings.Paging fixed =
                new CoreSettings.Paging(20_000, 1_000, 8, true, true, false, true);
        PagingRig rig = rig(fixed, sessions(1_000_000, false), GroupSettings.DEFAULTS);
        rig.subscribe("away", "#", 1).drop();

        int accepted = publishUntilHeldUp(rig.connect("publisher"), rig.broker::settle);

        assertThat(rig.drain(rig.connect("away"))).isNotEmpty().isEqualTo(range(1, accepted));
    }

    @Test
    void aGroupThatRejectsRefusesMqtt3PublishesAtItsMemoryQuota() {
        GroupSettings.BacklogLimits limits =
                new GroupSettings.BacklogLimits(
                        Overflow.REJECT_NEW,
                        1_000_000,
                        1L << 30,
                        1_000,
                        50,
                        0,
                        Set.of(BacklogLimit.MESSAGES, BacklogLimit.BYTES));
        PagingRig rig = rig(PagingRig.SMALL_DISK, sessions(20, true), group(limits));
        rig.subscribe("worker", GROUP, 1).drop();
        DurableBroker.Peer old =
                rig.broker.peer(0, "old").connect(ProtocolVersion.MQTT_3_1_1, true, 0, null);

        int accepted = publishUntilHeldUp(old, rig.broker::settle);

        assertThat(rig.drain(rig.connect("worker")))
                .containsExactlyInAnyOrderElementsOf(range(1, accepted));
    }

    @Test
    void publishersThatAreSlowedAtTheQuotaFollowTheWorkers() {
        GroupSettings.BacklogLimits limits =
                new GroupSettings.BacklogLimits(
                        Overflow.SLOW, 50, 1 << 20, 40, 20, 30_000, Set.of());
        PagingRig rig =
                new PagingRig(
                        new CoreSettings.Paging(800_000, 1_000, 8, false, false, true, false),
                        group(limits));
        DurableBroker.Peer worker = rig.subscribe("worker", GROUP, 1);
        DurableBroker.Peer healthy = rig.subscribe("healthy", GROUP, 1);
        DurableBroker.Peer publisher = rig.connect("publisher");
        int accepted = publishUntilHeldUp(publisher, () -> rig.drain(healthy));
        assertThat(accepted).isGreaterThan(2_000);

        int done = 0;
        while (!publisher.news().contains("PUBACK " + (accepted + 1))) {
            done += rig.acknowledgeReceived(worker).size();
        }
        assertThat(done).as("jobs done before the publisher continues").isLessThan(20);
    }

    @ParameterizedTest
    @EnumSource(names = {"KEY_SHARED", "HASH_TOPIC"})
    void aStuckWorkerStallsNoOtherWhenTheAutomaticBudgetIsFull(StrategyName strategy) {
        PagingRig rig = new PagingRig(PagingRig.SMALL_DISK, PagingRig.group(strategy, Set.of()));
        DurableBroker.Peer stuck = rig.subscribe("stuck", GROUP, 1);
        DurableBroker.Peer healthy = rig.subscribe("healthy", GROUP, 1);
        for (int key = 1; key <= 2_000; key++) {
            rig.publish("key" + key, 1, key, key);
        }

        int served = rig.drain(healthy).size();

        assertThat(rig.drain(stuck)).hasSize(2_000 - served);
        rig.assertEmpty();
    }

    @Test
    void expiredMessagesOnDiskDisplaceNoOlderOne() {
        PagingRig rig =
                new PagingRig(
                        new CoreSettings.Paging(1L << 30, 1_000, 4, true, false, false, false),
                        GroupSettings.DEFAULTS);
        rig.subscribe("away", "t", 1).drop();
        DurableBroker.Peer telemetry = rig.connect("telemetry");
        for (int number = 1; number <= 100; number++) {
            if (number == 6) {
                rig.publish("t", 1, number, number);
            } else {
                telemetry.publishExpiring("t", number, 6);
            }
            rig.passSeconds(1);
        }

        assertThat(rig.dropped(DropReason.QUEUE_FULL)).isZero();
        assertThat(rig.drain(rig.connect("away"))).startsWith(6).endsWith(100).isSorted();
    }

    @Test
    void readingPagesForManySessionsLeavesMemoryForPublishes() {
        PagingRig rig = rig(PagingRig.PAGING, sessions(20, true), GroupSettings.DEFAULTS);
        List<String> devices = range(1, 150).stream().map(i -> "device" + i).toList();
        devices.forEach(id -> rig.subscribe(id, "t", 1).drop());
        DurableBroker.Peer publisher = rig.connect("publisher");
        for (int number = 1; number <= 12; number++) {
            publisher.publish("t", 1, number, false, "0".repeat(4_000) + number);
            rig.broker.settle();
        }
        List<DurableBroker.Peer> peers = devices.stream().map(rig::connect).toList();

        long most = 0;
        int received = 0;
        for (int round = 0; round < 60; round++) {
            for (DurableBroker.Peer peer : peers) {
                received += rig.acknowledgeReceived(peer).size();
                most = Math.max(most, rig.broker.node().memoryUsed());
            }
            rig.passSeconds(1);
        }
        assertThat(most)
                .as("below the use at which all publishes are refused")
                .isLessThan(MEMORY * 3 / 2);
        assertThat(received).isEqualTo(12 * devices.size());
    }
}
