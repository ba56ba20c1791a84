package io.rotamq.core.memory.paging;

import static io.rotamq.core.memory.paging.PagingRig.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.BacklogLimit;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.SharingSettings;
import io.rotamq.core.port.Store.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A queue that holds 50 messages drops no live one while it has expired ones. */
class ExpiredFirstTest {
    private static final int LIMIT = 50;

    private PagingRig rig = rig(Queue.SESSION);

    enum Queue {
        SESSION,
        SESSION_IN_MEMORY,
        SESSION_SHORT_OF_MEMORY,
        SESSION_THAT_DROPS_THE_NEWEST,
        GROUP,
        GROUP_IN_MEMORY,
        GROUP_SHORT_OF_MEMORY,
        GROUP_BY_KEY;

        boolean is(String word) {
            return name().contains(word);
        }
    }

    private static PagingRig rig(Queue queue) {
        CoreSettings usual = CoreSettings.defaults(2);
        GroupSettings group =
                PagingRig.group(
                        queue.is("KEY") ? StrategyName.KEY_SHARED : StrategyName.FAILOVER,
                        Set.of(BacklogLimit.MESSAGES));
        CoreSettings.Limits limits =
                queue.is("SHORT")
                        ? new CoreSettings.Limits(3_000, 65_536, 10_000, 100, 100, 100, 1 << 20, 0)
                        : usual.limits();
        CoreSettings.Sessions sessions =
                new CoreSettings.Sessions(
                        0xFFFF_FFFFL, 2, LIMIT, 1 << 20, 0, !queue.is("NEWEST"), 1 << 28);
        PagingRig rig =
                new PagingRig(
                        new CoreSettings(
                                        2,
                                        usual.protocol(),
                                        limits,
                                        sessions,
                                        SharingSettings.of(group))
                                .with(
                                        new CoreSettings.Paging(
                                                queue.is("IN_MEMORY") ? 0 : 1L << 30,
                                                1_000,
                                                4,
                                                true,
                                                false,
                                                false,
                                                false)));
        rig.subscribe("reader", queue.is("GROUP") ? "$share/g/#" : "#", 1).drop();
        return rig;
    }

    private void publishExpiring(String topic, int first, int last, int seconds) {
        DurableBroker.Peer publisher = rig.broker.peer(0, "expiring").connect(true, 0, null);
        for (int number = first; number <= last; number++) {
            publisher.publishExpiring(topic, number, seconds);
            rig.broker.settle();
        }
        publisher.disconnect(0);
    }

    private long droppedForRoom() {
        return rig.dropped(DropReason.QUEUE_FULL) + rig.dropped(DropReason.BACKLOG_FULL);
    }

    @ParameterizedTest
    @EnumSource
    void messagesThatHaveJustExpiredMakeRoom(Queue queue) {
        rig = rig(queue);
        rig.publish("t", 1, 1, 20);
        rig.broker.pass(100);
        publishExpiring("t", 101, 130, 1);
        // The periodic purge comes just too early for them.
        rig.broker.pass(950);
        rig.broker.settle();
        rig.broker.pass(100);

        rig.publish("t", 1, 21, 50);

        assertThat(droppedForRoom()).isZero();
        assertThat(rig.dropped(DropReason.EXPIRED)).isEqualTo(30);
        assertThat(rig.drain(rig.connect("reader"))).isEqualTo(range(1, 50));
        rig.assertEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void theyDoAfterACrashAndTheLimitStillHolds(Queue queue) {
        rig = rig(queue);
        for (int number = 1; number <= 25; number++) {
            rig.publish("t", 1, number, number);
            publishExpiring("t", 100 + number, 100 + number, 5);
        }
        rig.broker.crash();
        rig.passSeconds(6);
        rig.publish("t", 1, 26, 40);
        rig.broker.crash();
        rig.publish("t", 1, 41, 55);

        assertThat(droppedForRoom()).isEqualTo(5);
        assertThat(rig.drain(rig.connect("reader")))
                .isEqualTo(queue.is("NEWEST") ? range(1, 50) : range(6, 55));
        assertThat(rig.dropped(DropReason.UNREADABLE)).isZero();
        rig.assertEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"SESSION", "SESSION_THAT_DROPS_THE_NEWEST", "GROUP"})
    void theLimitHoldsForABurstThatArrivesDuringASweep(Queue queue) {
        rig = rig(queue);
        rig.publish("t", 1, 1, 45);
        publishExpiring("t", 101, 105, 1);
        rig.broker.pass(1_000);
        DurableBroker.Peer publisher = rig.broker.peer(0, "burst").connect(true, 0, null);
        range(46, 70).forEach(number -> publisher.publish("t", 1, number));
        rig.broker.settle();

        assertThat(rig.drain(rig.connect("reader")))
                .isEqualTo(queue.is("NEWEST") ? range(1, 50) : range(21, 70));
        assertThat(droppedForRoom()).isEqualTo(20);
    }

    @Test
    void aQueueWithRoomFreesItsDiskWithinAMinuteAndWritesNothingAgain() {
        rig.publish("t", 1, 1, 10);
        publishExpiring("t", 101, 130, 1);
        rig.publish("t", 1, 11, 15);
        long written = rig.broker.node().total(Counter.PAGED_OUT);

        rig.passSeconds(63);

        assertThat(rig.broker.entries(Kind.LOG)).isEqualTo(11);
        assertThat(rig.broker.node().total(Counter.PAGED_OUT)).isEqualTo(written);
        assertThat(rig.drain(rig.connect("reader"))).isEqualTo(range(1, 15));
        rig.assertEmpty();
    }

    @Test
    void anUnreadableMessageAmongHolesIsStillCounted() {
        for (int number = 1; number <= 20; number++) {
            rig.publish("t", 1, number, number);
            publishExpiring("t", 100 + number, 100 + number, 1);
        }
        rig.passSeconds(63);
        List<byte[]> keys = new ArrayList<>();
        rig.broker.store().forEach(Kind.LOG, (key, _) -> keys.add(key));
        rig.broker.store().makeUnreadable(keys.get(keys.size() - 10));

        DurableBroker.Peer reader = rig.connect("reader");
        List<Integer> received = new ArrayList<>(rig.drain(reader));
        for (int i = 0; i < 15; i++) {
            rig.passSeconds(1);
            received.addAll(rig.drain(reader));
        }

        assertThat(received).hasSize(19).isSorted().doesNotContain(11);
        assertThat(rig.dropped(DropReason.UNREADABLE)).isEqualTo(1);
        rig.assertEmpty();
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("sim.seeds", 48));
    }

    /** Lasting messages and those that have not expired yet never exceed the limit together. */
    @ParameterizedTest
    @MethodSource("seeds")
    void everyLastingMessageArrivesInOrder(int seed) {
        Queue queue = Queue.values()[seed % Queue.values().length];
        rig = rig(queue);
        Random random = new Random(seed);
        List<Integer> received = new ArrayList<>();
        int lasting = 0;
        for (int round = 0; round < 30; round++) {
            int room = LIMIT - 2 - (lasting - (int) received.stream().distinct().count());
            for (int i = 0; i < room; i++) {
                if (random.nextInt(8) == 0) {
                    lasting++;
                    rig.publish("key" + lasting % 3, 1, lasting, lasting);
                } else {
                    publishExpiring("key" + i % 3, 10_000 + i, 10_000 + i, 1);
                }
            }
            rig.broker.pass(1_000 + random.nextInt(900));
            if (random.nextInt(4) == 0) {
                rig.broker.settle();
                rig.broker.crash();
            }
            if (random.nextInt(3) == 0) {
                DurableBroker.Peer reader = rig.connect("reader");
                for (int i = random.nextInt(10); i > 0; i--) {
                    received.addAll(rig.acknowledgeReceived(reader));
                }
                reader.drop();
            }
        }
        received.addAll(rig.drain(rig.connect("reader")));

        assertThat(received).containsExactlyInAnyOrderElementsOf(range(1, lasting));
        for (int key : range(0, 2)) {
            assertThat(received.stream().filter(number -> number % 3 == key).toList()).isSorted();
        }
        assertThat(droppedForRoom() + rig.dropped(DropReason.UNREADABLE)).isZero();
        rig.assertEmpty();
    }
}
