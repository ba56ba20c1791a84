package io.rotamq.core.memory.paging;

import static io.rotamq.core.memory.paging.PagingRig.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A persistent group's backlog beyond its default limits. */
class BacklogPagingTest {
    private static final String GROUP = "$share/g/#";

    private PagingRig rig = rig(StrategyName.KEY_SHARED);

    private static PagingRig rig(StrategyName strategy) {
        return new PagingRig(PagingRig.PAGING, PagingRig.group(strategy, Set.of()));
    }

    private Group group() {
        return Objects.requireNonNull(
                rig.broker.node().group("g", Objects.requireNonNull(TopicFilter.parse("#"))));
    }

    @ParameterizedTest
    @EnumSource(StrategyName.class)
    void deliversEverythingInOrderThroughACrash(StrategyName strategy) {
        rig = rig(strategy);
        rig.subscribe("worker", GROUP, 2).drop();
        rig.publish("t", 2, 1, 200);

        rig.broker.crash();
        rig.publish("t", 2, 201, 210);

        assertThat(group().pending()).isEqualTo(210);
        assertThat(group().paged().messages()).isGreaterThan(180);
        assertThat(rig.broker.entries(Kind.MESSAGE)).isLessThan(2 * PagingRig.RESIDENT);
        assertThat(rig.drain(rig.connect("worker"))).isEqualTo(range(1, 210));
        rig.assertEmpty();
    }

    @Test
    void aHotKeyDelaysNoOther() {
        DurableBroker.Peer worker = rig.subscribe("worker", GROUP, 1);
        rig.publish("hot", 1, 1, 200);
        rig.publish("cold", 1, 1_001, 1_030);
        assertThat(rig.drain(worker, number -> number > 1_000)).isEqualTo(range(1_001, 1_030));

        rig.broker.crash();
        worker = rig.connect("worker");
        rig.publish("hot", 1, 201, 220);
        rig.publish("cold", 1, 1_031, 1_040);

        assertThat(rig.drain(worker, number -> number > 1_000)).isEqualTo(range(1_031, 1_040));
        assertThat(rig.broker.node().total(Counter.PAGED_IN))
                .as("not written anew")
                .isLessThan(100);
        assertThat(rig.drain(rig.connect("worker"))).isEqualTo(range(1, 220));
        rig.assertEmpty();
    }

    @Test
    void aHotKeyKeepsItsOrderUnderANewStrategy() {
        DurableBroker.Peer worker = rig.subscribe("worker", GROUP, 1);
        rig.publish("hot", 1, 1, 100);

        GroupSettings next = PagingRig.group(StrategyName.FAILOVER, Set.of());
        rig.broker.node().regroup((_, _) -> next);
        rig.publish("hot", 1, 101, 150);

        assertThat(rig.drain(worker)).isEqualTo(range(1, 150));
        rig.assertEmpty();
    }

    @Test
    void aLimitThatTheOperatorHasSetCountsThePages() {
        rig =
                new PagingRig(
                        PagingRig.PAGING,
                        PagingRig.group(
                                StrategyName.RANDOM, Set.of(GroupSettings.BacklogLimit.MESSAGES)));
        rig.subscribe("worker", GROUP, 1).drop();
        rig.publish("t", 1, 1, 200);

        assertThat(group().paged().messages()).isPositive();
        assertThat(rig.drain(rig.connect("worker"))).isEqualTo(range(151, 200));
        assertThat(rig.dropped(DropReason.BACKLOG_FULL)).isEqualTo(150);
    }

    @Test
    void behavesAsFullAtItsQuotaOfDisk() {
        rig =
                new PagingRig(
                        new CoreSettings.Paging(80_000, 1_000, 8, false, false, true, false),
                        PagingRig.group(StrategyName.RANDOM, Set.of()));
        rig.subscribe("worker", GROUP, 1).drop();
        rig.publish("t", 1, 1, 600);

        assertThat(group().paged().bytes()).isBetween(45_000L, group().paged().quota());
        List<Integer> received = rig.drain(rig.connect("worker"));
        assertThat(received).isEqualTo(range(601 - received.size(), 600));
        assertThat(received.size() + rig.dropped(DropReason.BACKLOG_FULL)).isEqualTo(600);
    }

    @ParameterizedTest
    @EnumSource(names = {"RANDOM", "KEY_SHARED"})
    void growsToItsOwnLimitBeyondTheAutomaticBudget(StrategyName strategy) {
        rig = new PagingRig(PagingRig.SMALL_DISK, PagingRig.group(strategy, Set.of()));
        rig.subscribe("worker", GROUP, 1).drop();
        rig.publish("t", 1, 1, 1_500);
        assertThat(group().paged().bytes()).isGreaterThan(2 * PagingRig.SMALL_DISK.maximumBytes());
        assertThat(group().paged().quota()).isEqualTo(1 << 20);

        rig.broker.crash();

        assertThat(rig.drain(rig.connect("worker"))).isEqualTo(range(1, 1_500));
        rig.assertEmpty();
    }

    @Test
    void dropsTheOldestAtItsOwnLimitWhenTheAutomaticBudgetIsFull() {
        rig = new PagingRig(PagingRig.SMALL_DISK, PagingRig.group(StrategyName.RANDOM, Set.of()));
        rig.subscribe("worker", GROUP, 1).drop();
        rig.publish("t", 1, 1, 12_000);

        List<Integer> received = rig.drain(rig.connect("worker"));
        assertThat(received)
                .hasSizeGreaterThan(5_000)
                .isEqualTo(range(12_001 - received.size(), 12_000));
        assertThat(rig.dropped(DropReason.BACKLOG_FULL))
                .isEqualTo(12_000 - received.size())
                .isPositive();
        rig.assertEmpty();
    }

    @Test
    void roundRobinDealsPagedMessagesInTurn() {
        GroupSettings running = PagingRig.group(StrategyName.ROUND_ROBIN, Set.of());
        GroupSettings paused =
                running.withOptions(running.options().with(GroupOption.PAUSED, true));
        rig = new PagingRig(PagingRig.PAGING, paused);
        // At QoS 0 no worker is ever skipped for a full window.
        DurableBroker.Peer first = rig.subscribe("first", GROUP, 0);
        DurableBroker.Peer second = rig.subscribe("second", GROUP, 0);
        rig.subscribe("away", GROUP, 1).drop();
        rig.publish("t", 1, 1, 200);
        assertThat(group().paged().messages()).isGreaterThan(150);

        rig.broker.node().regroup((_, _) -> running);
        rig.broker.settle();

        for (DurableBroker.Peer worker : List.of(first, second)) {
            List<Integer> numbers =
                    worker.news().stream()
                            .map(text -> Integer.valueOf(text.split("/", -1)[0]))
                            .toList();
            assertThat(numbers)
                    .hasSize(100)
                    .allMatch(number -> number % 2 == numbers.getFirst() % 2);
        }
    }

    @Test
    void theShareOfAnOfflineWorkerWaitsInTheBacklog() {
        GroupSettings usual = PagingRig.group(StrategyName.FAILOVER, Set.of());
        rig =
                new PagingRig(
                        PagingRig.PAGING,
                        new GroupSettings(
                                "keep",
                                usual.choice(),
                                GroupSettings.OfflineWorkers.KEEP,
                                usual.backlog(),
                                10,
                                GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE)));
        rig.subscribe("worker", GROUP, 1).drop();
        rig.publish("t", 1, 1, 200);

        rig.broker.crash();

        assertThat(group().paged().messages()).isGreaterThan(100);
        assertThat(rig.drain(rig.connect("worker"))).isEqualTo(range(1, 200));
        rig.assertEmpty();
    }

    @Test
    void qos0StaysWithinTheDefaultLimitsOfABacklogThatPages() {
        rig = rig(StrategyName.RANDOM);
        rig.subscribe("worker", GROUP, 1);
        rig.publish("t", 1, 1, 200);
        DurableBroker.Peer publisher = rig.connect("qos0");
        for (int number = 1_001; number <= 1_200; number++) {
            publisher.publish("t", 0, number);
            rig.broker.settle();
        }

        assertThat(group().pending() - group().paged().messages()).isLessThanOrEqualTo(50);
        assertThat(rig.drain(rig.connect("worker"), number -> number <= 200))
                .isEqualTo(range(1, 200));
    }

    @Test
    void aPurgeCountsAndDeletesThePages() {
        rig.subscribe("worker", GROUP, 1).drop();
        rig.publish("t", 1, 1, 200);
        List<Long> purged = new ArrayList<>();

        rig.broker
                .node()
                .admin()
                .shard(group().owner())
                .purge(group(), 5, result -> purged.add(result.messages()));

        rig.assertEmpty();
        assertThat(purged).containsExactly(200L);
        assertThat(group().pending()).isZero();
    }

    @Test
    void theEndOfTheGroupCountsAndDeletesThePages() {
        rig.subscribe("worker", GROUP, 1).drop();
        rig.publish("t", 1, 1, 200);

        rig.broker.node().kick("worker");

        rig.assertEmpty();
        assertThat(rig.dropped(DropReason.GROUP_ENDED)).isEqualTo(200);
    }

    @Test
    void expiredMessagesLeaveTheDiskWhileTheWorkersAreAway() {
        rig.subscribe("worker", GROUP, 1).drop();
        DurableBroker.Peer publisher = rig.connect("expiring");
        for (int number = 1; number <= 100; number++) {
            publisher.publishExpiring("t", number, 5);
            rig.broker.settle();
        }

        rig.passSeconds(7);

        assertThat(rig.dropped(DropReason.EXPIRED)).isEqualTo(100);
        rig.assertEmpty();
    }
}
