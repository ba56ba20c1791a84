package io.rotamq.core.memory.paging;

import static io.rotamq.core.memory.paging.PagingRig.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.Store.Kind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A session's queue beyond its default limits. */
class SessionPagingTest {
    private PagingRig rig = new PagingRig(PagingRig.PAGING, GroupSettings.DEFAULTS);

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void deliversABurstInOrderThroughACrash(int qos) {
        rig.subscribe("slow", "t", qos);
        rig.publish("t", qos, 1, 300);
        assertThat(rig.broker.entries(Kind.MESSAGE)).isLessThan(2 * PagingRig.RESIDENT);

        rig.broker.crash();

        assertThat(rig.broker.node().pageBudget().messages()).isGreaterThan(250);
        assertThat(rig.drain(rig.connect("slow"))).isEqualTo(range(1, 300));
        rig.assertEmpty();
    }

    @Test
    void aQueueThatIsKeptUpWithTouchesNoPage() {
        DurableBroker.Peer reader = rig.subscribe("reader", "t", 1);
        for (int first = 1; first < 200; first += 10) {
            rig.publish("t", 1, first, first + 9);
            assertThat(rig.drain(reader)).isEqualTo(range(first, first + 9));
        }
        assertThat(rig.broker.node().total(Counter.PAGED_OUT)).isZero();
    }

    @Test
    void aLimitThatTheOperatorHasSetHolds() {
        rig =
                new PagingRig(
                        new CoreSettings.Paging(1L << 30, 1_000, 4, true, false, false, false),
                        GroupSettings.DEFAULTS);
        DurableBroker.Peer slow = rig.subscribe("slow", "t", 1);
        rig.publish("t", 1, 1, 100);

        assertThat(rig.drain(slow)).hasSize(2 + PagingRig.QUEUE_LIMIT).isSorted().endsWith(100);
        assertThat(rig.dropped(DropReason.QUEUE_FULL)).isEqualTo(78);
    }

    @Test
    void dropsTheOldestAtItsQuotaOfDiskIfThatIsItsPolicy() {
        rig =
                new PagingRig(
                        new CoreSettings.Paging(80_000, 1_000, 4, false, true, true, true),
                        GroupSettings.DEFAULTS);
        DurableBroker.Peer slow = rig.subscribe("slow", "t", 1);
        rig.publish("t", 1, 1, 600);

        assertThat(rig.broker.node().pageBudget().used()).isBetween(50_000L, 60_000L);
        List<Integer> received = rig.drain(slow);
        assertThat(received).isSorted().endsWith(600);
        assertThat(received.size() + rig.dropped(DropReason.QUEUE_FULL)).isEqualTo(600);
    }

    @Test
    void continuesInMemoryAtItsQuotaOfDisk() {
        rig = new PagingRig(PagingRig.SMALL_DISK, GroupSettings.DEFAULTS);
        rig.subscribe("slow", "t", 1);
        rig.publish("t", 1, 1, 1_500);
        assertThat(rig.broker.node().pageBudget().used()).isBetween(60_000L, 61_000L);

        rig.broker.crash();

        assertThat(rig.drain(rig.connect("slow"))).isEqualTo(range(1, 1_500));
        rig.assertEmpty();
    }

    @Test
    void dropsTheOldestAtAWrittenLimitBeyondItsQuotaOfDisk() {
        rig =
                new PagingRig(
                        new CoreSettings.Paging(80_000, 1_000, 8, false, true, false, false),
                        GroupSettings.DEFAULTS);
        DurableBroker.Peer slow = rig.subscribe("slow", "t", 1);
        rig.publish("t", 1, 1, 12_000);
        long held = rig.broker.node().pageBudget().used() + rig.broker.node().memoryUsed();

        List<Integer> received = rig.drain(slow);
        assertThat(held).isBetween(1L << 20, 3L << 19);
        assertThat(received).isSorted().endsWith(12_000);
        assertThat(rig.dropped(DropReason.QUEUE_FULL))
                .isEqualTo(12_000 - received.size())
                .isPositive();
        rig.assertEmpty();
    }

    @Test
    void sessionsThatShareTheirMessagesLoseNoneToTheirCopiesOnDisk() {
        rig = new PagingRig(PagingRig.SMALL_DISK, GroupSettings.DEFAULTS);
        List<DurableBroker.Peer> readers =
                range(1, 8).stream().map(i -> rig.subscribe("slow" + i, "t", 1)).toList();
        rig.publish("t", 1, 1, 400);

        readers.forEach(reader -> assertThat(rig.drain(reader)).isEqualTo(range(1, 400)));
        rig.assertEmpty();
    }

    @Test
    void keepsItsPagesWhenPagingIsTurnedOff() {
        rig.subscribe("slow", "t", 1);
        rig.publish("t", 1, 1, 400);

        rig.broker.crash(
                PagingRig.settings(
                        new CoreSettings.Paging(0, 1_000, 16, false, false, true, false),
                        GroupSettings.DEFAULTS));

        assertThat(rig.drain(rig.connect("slow"))).isEqualTo(range(1, 400));
    }

    @Test
    void expiredMessagesLeaveTheDiskWhileTheClientIsOffline() {
        DurableBroker.Peer slow = rig.subscribe("slow", "t", 1);
        rig.publish("t", 1, 1, 2);
        DurableBroker.Peer publisher = rig.connect("expiring");
        for (int number = 3; number <= 102; number++) {
            publisher.publishExpiring("t", number, 5);
            rig.broker.settle();
        }
        rig.publish("t", 1, 103, 105);
        slow.drop();

        rig.passSeconds(7);

        assertThat(rig.dropped(DropReason.EXPIRED)).isEqualTo(100);
        assertThat(rig.broker.entries(Kind.LOG)).isEqualTo(3);
        assertThat(rig.drain(rig.connect("slow"))).containsExactly(1, 2, 103, 104, 105);
    }

    @Test
    void endingTheSessionCountsAndDeletesItsPages() {
        DurableBroker.Peer slow = rig.subscribe("slow", "t", 1);
        rig.publish("t", 1, 1, 100);

        slow.disconnect(0);

        rig.assertEmpty();
        assertThat(rig.dropped(DropReason.SESSION_ENDED)).isEqualTo(100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"damaged", "missing", "bad block"})
    void deliversWhatSurroundsAnUnreadableMessage(String fault) {
        DurableBroker.Peer slow = rig.subscribe("slow", "t", 1);
        rig.publish("t", 1, 1, 99);
        List<byte[]> keys = new ArrayList<>();
        rig.broker.store().forEach(Kind.LOG, (key, _) -> keys.add(key));
        byte[] key = keys.get(keys.size() - 40);
        Batch change = new Batch();
        switch (fault) {
            case "damaged" -> change.put(Kind.LOG, key, new byte[] {2, 1});
            case "missing" -> change.delete(Kind.LOG, key);
            default -> rig.broker.store().makeUnreadable(key);
        }
        rig.broker
                .store()
                .write(
                        change,
                        new Store.Commit() {
                            @Override
                            public void committed() {}

                            @Override
                            public void failed(Store.Failure failure) {
                                throw new AssertionError(failure.message());
                            }
                        });

        List<Integer> received = new ArrayList<>(rig.drain(slow));
        rig.passSeconds(12);
        received.addAll(rig.drain(slow));

        assertThat(received).hasSize(98).isSorted().doesNotContain(60);
        assertThat(rig.dropped(DropReason.UNREADABLE)).isEqualTo(1);
        rig.assertEmpty();
    }
}
