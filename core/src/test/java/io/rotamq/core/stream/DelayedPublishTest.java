package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.MemoryLog;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.delay.DelayLimits;
import io.rotamq.core.stream.delay.DelayedId;
import io.rotamq.core.stream.delay.DelayedReply;
import io.rotamq.core.stream.delay.DelayedRequest;
import io.rotamq.core.stream.delay.DelayedRequest.Action;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.DelayedStream;
import io.rotamq.core.stream.model.GateFigure;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GateOptions.OnGap;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.mqtt.Publish;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code $delayed/SECONDS/TOPIC} on a simulated standalone node. */
class DelayedPublishTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();

    private final StreamWorld world = new StreamWorld();
    private StreamClient publisher = world.connect("publisher", 1, 0);

    @BeforeEach
    void startReleasing() {
        world.node.streams().delayed().releasing(true);
    }

    private StreamClient subscriber(String filter) {
        StreamClient client = world.connect("on " + filter, 1_000, 0);
        client.subscribe(filter, 1);
        return client.work();
    }

    private void publish(String topic, String... payloads) {
        for (int i = 0; i < payloads.length; i++) {
            publisher.publish(topic, payloads[i], 1, -1);
            if (i % 30 == 29) {
                world.settle();
            }
        }
        world.settle();
    }

    private static String[] numbered(int count) {
        return IntStream.range(0, count).mapToObj(i -> "m:" + i).toArray(String[]::new);
    }

    private DelayedReply ask(DelayedRequest request) {
        return world.call(then -> world.node.streams().delayed().request(request, then));
    }

    private DelayedReply.Totals totals() {
        return ask(DelayedRequest.TOTALS).totals();
    }

    private List<DelayedReply.Listed> list() {
        return ask(new DelayedRequest(Action.LIST, DelayedId.FIRST, null, 100)).listed();
    }

    private MemoryLog log() {
        return world.logs.get(
                DelayedStream.in(world.node.streams().catalog()).orElseThrow().logName(0));
    }

    private void restart() {
        world.crash();
        startReleasing();
        publisher = world.connect("publisher", 1, 0);
    }

    private void limit(long messages, long bytes, int rate) {
        world.node.streams().delayed().limits(new DelayLimits(messages, bytes, rate));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void publishesToTheTopicWhenDueAndLeavesNothing(int qos) {
        StreamClient subscriber = subscriber("#");
        publisher.publish("$delayed/5/jobs/a", "job", qos, -1);
        world.pass(5_000);
        assertThat(subscriber.seen).isEmpty();
        assertThat(publisher.confirmed).hasSize(Math.min(qos, 1));

        world.pass(100);
        assertThat(subscriber.seen)
                .singleElement()
                .satisfies(seen -> assertThat(seen.publish().topic()).hasToString("jobs/a"))
                .satisfies(seen -> assertThat(seen.publish().qos()).isEqualTo(qos));
        assertThat(log().rows(RowTable.DELAYED.all())).isEmpty();
        assertThat(totals().bytes()).isZero();
    }

    @Test
    void acknowledgesOnlyAfterTheCommit() {
        publish("$delayed/5/a", "first");
        publisher.publish("$delayed/5/a", "second", 1, -1);
        while (world.run(0) || world.run(1) || world.store.run() > 0) {
            assertThat(publisher.confirmed).containsExactly("first");
        }

        log().fail("no disk");
        world.settle();
        assertThat(publisher.refused).containsExactly("second");
    }

    @Test
    void releasesByDueTimeAndEqualDelaysInOrder() {
        StreamClient subscriber = subscriber("jobs/#");
        publish("$delayed/9/jobs/late", "late");
        publish("$delayed/2/jobs/a", numbered(1_050));
        publish("$delayed/0/jobs/now", "now");
        world.pass(10_000);

        assertThat(subscriber.payloads()).startsWith("now").endsWith("late").hasSize(1_052);
        assertThat(subscriber.payloads()).containsSequence(numbered(1_050));
    }

    @Test
    void keepsThePublisherAndBeginsTheExpiryAtTheRelease() {
        world.declare(GroupType.SHARED, 1);
        publisher.publish("$delayed/60/orders/k", "job", 1, 10);
        world.pass(62_100);

        assertThat(world.read(StreamWorld.STREAM, 0))
                .singleElement()
                .satisfies(record -> assertThat(record.publisher()).isEqualTo("publisher"))
                .satisfies(record -> assertThat(record.remainingExpiry(world.wall())).isEqualTo(8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$delayed",
                "$delayed/",
                "$delayed/5",
                "$delayed/5/",
                "$delayed//a",
                "$delayed/5s/a",
                "$delayed/-1/a",
                "$delayed/1.5/a",
                "$delayed/4294968/a",
                "$delayed/1893456000/a",
                "$delayed/18446744073709551617/a",
                "$delayed/5/$SYS/delayed",
                "$delayed/5/$share/g/a",
                "$delayed/5/$delayed/5/a"
            })
    void refusesAMalformedReservedOrNestedTopic(String topic) {
        publish(topic, "job");

        assertThat(publisher.refusals).singleElement().asString().startsWith("TOPIC_NAME_INVALID");
        assertThat(world.node.dropped(DropReason.NOT_DELAYED)).isOne();
        assertThat(world.node.streams().catalog().streams()).isEmpty();
    }

    @Test
    void takesTheLongestDelayAndLeavesSimilarTopicsAlone() {
        StreamClient subscriber = subscriber("$delayedx/#");
        publish("$delayed/4294967/a", "far");
        publish("$delayedx/5/a", "other");

        assertThat(publisher.confirmed).containsExactly("far", "other");
        assertThat(subscriber.payloads()).containsExactly("other");
        assertThat(list().getFirst().due() - world.wall()).isEqualTo(4_294_967_001L);
    }

    @Test
    void refusesAtEitherLimitUntilThereIsRoom() {
        limit(2, 1_000, 100);
        publish("$delayed/1/a", "x".repeat(1_000), "1", "2", "3");
        world.pass(1_200);
        publish("$delayed/1/a", "4");

        assertThat(publisher.confirmed).containsExactly("1", "2", "4");
        assertThat(publisher.refusals)
                .hasSize(2)
                .containsOnly(
                        "QUOTA_EXCEEDED: delayed.max-messages or delayed.max-bytes is reached");
    }

    @Test
    void aSubscriberOfTheDelayedTopicGetsItAtOnceAndNothingIsRefused() {
        limit(1, 1_000, 100);
        StreamClient direct = subscriber("$delayed/#");
        StreamClient target = subscriber("a");
        publish("$delayed/1/a", "delayed too", "no room");
        publish("$delayed/soon/a", "malformed");
        assertThat(direct.payloads()).containsExactly("delayed too", "no room", "malformed");
        assertThat(publisher.confirmed).isEqualTo(direct.payloads());

        world.pass(1_200);
        assertThat(target.payloads()).containsExactly("delayed too");
        assertThat(world.node.dropped(DropReason.NOT_DELAYED)).isOne();
    }

    @Test
    void pacesAnOverdueBurst() {
        limit(1_000, 1 << 20, 100);
        StreamClient subscriber = subscriber("a");
        publish("$delayed/1/a", numbered(500));
        world.pass(3_000);
        assertThat(subscriber.seen.size()).isBetween(190, 230);
        assertThat(totals().overdueMillis()).isBetween(1_900L, 2_000L);

        world.pass(3_100);
        assertThat(subscriber.payloads()).containsExactly(numbered(500));
        assertThat(totals().overdueMillis()).isZero();
    }

    @Test
    void countsTheDowntimeAndWaitsForSubscribersToReconnect() {
        publish("$delayed/60/a", "overdue");
        publish("$delayed/7200/a", "later");
        world.now += HOUR;
        restart();
        world.pass(5_000);
        StreamClient subscriber = subscriber("a");
        world.pass(1_200);
        assertThat(subscriber.payloads()).containsExactly("overdue");

        world.tick(2 * HOUR - world.now - 1);
        world.settle();
        assertThat(subscriber.seen).hasSize(1);
        world.pass(200);
        assertThat(subscriber.payloads()).containsExactly("overdue", "later");
    }

    @Test
    void releasesToNobodyOnceSubscribersHaveHadTheirTime() {
        publish("$delayed/1/a", "job");
        restart();
        world.pass(11_500);

        assertThat(totals().messages()).isZero();
        assertThat(world.node.total(Counter.NOT_MATCHED)).isOne();
    }

    @ParameterizedTest
    @ValueSource(longs = {-3_600_000, -900, 900, 3_600_000})
    void isNeitherEarlyNorLateWhenTheWallClockJumpsBeforeARestart(long jump) {
        publish("$delayed/30/a", "job");
        world.pass(1_000);
        world.wallError = jump;
        world.pass(1_000);
        restart();
        StreamClient subscriber = subscriber("a");
        world.pass(30_000);

        assertThat(subscriber.seen).singleElement().extracting(Seen::time).isIn(range(30_000, 100));
    }

    @Test
    void doesNotCountATimeThatTheClockSkippedWhileNobodyLed() {
        publish("$delayed/30/a", "job");
        world.skip(HOUR);
        restart();
        StreamClient subscriber = subscriber("a");
        world.pass(31_000);

        assertThat(subscriber.seen).singleElement().extracting(Seen::time).isIn(range(30_000, 100));
    }

    private static List<Long> range(long from, int length) {
        return IntStream.rangeClosed(0, length).mapToObj(i -> from + i).toList();
    }

    @Test
    void losesNothingWhereverACrashInterruptsTheRelease() {
        for (int steps = 0; steps < 12; steps++) {
            StreamWorld crashing = new StreamWorld();
            crashing.node.streams().delayed().releasing(true);
            crashing.declare(GroupType.SHARED, 1);
            crashing.connect("p", 1, 0).publish("$delayed/1/orders/k", "job", 1, -1);
            crashing.pass(1_000);
            crashing.tick(50);
            for (int i = 0; i < steps; i++) {
                crashing.run(0);
                crashing.run(1);
                List.copyOf(crashing.logs.values()).get(i % 2).step();
            }
            crashing.crash();
            crashing.node.streams().delayed().releasing(true);
            crashing.pass(300);

            assertThat(crashing.read(StreamWorld.STREAM, 0).size())
                    .as("after %d steps", steps)
                    .isBetween(1, 2);
        }
    }

    @Test
    void aTargetThatCannotStoreHoldsBackOnlyItsPublishersAndLosesNothing() {
        world.declare(GroupType.SHARED, 1);
        MemoryLog orders = world.logs.values().iterator().next();
        StreamClient subscriber = subscriber("other");
        StreamClient ordinary = subscriber("orders/#");
        orders.fail("no disk");
        publish("$delayed/1/orders/k", "m:0");
        world.pass(500);
        publish("$delayed/1/orders/k", "m:1", "m:2");
        world.connect("another", 1, 0).publish("$delayed/1/other", "on time", 1, -1);
        world.pass(1_100);
        assertThat(subscriber.payloads()).containsExactly("on time");
        assertThat(list()).hasSize(3);

        orders.recover();
        world.pass(1_200);
        assertThat(world.read(StreamWorld.STREAM, 0))
                .map(StreamWorld::payload)
                .containsExactly(numbered(3));
        assertThat(ordinary.payloads()).containsExactly(numbered(3));
        assertThat(totals().messages()).isZero();
    }

    @Test
    void onlyTheStreamGetsAMessageAgainThatItsGateHasRefused() {
        GateRig rig = new GateRig(world);
        rig.declare(1, null, GateRig.numbers(HOUR, OnGap.STOP, 1));
        publish("orders/k", "{\"seq\":2}");
        StreamClient subscriber = subscriber("orders/#");
        StreamClient worker = subscriber("$share/audit/orders/#");
        publisher.publish("$delayed/1/orders/k", "{\"seq\":3}", 1, -1, true, Publish.NO_PROPERTIES);
        world.pass(5_000);
        assertThat(rig.figure(GateFigure.REFUSED)).isGreaterThan(2);
        assertThat(subscriber.payloads()).containsExactly("{\"seq\":3}");
        assertThat(worker.payloads()).containsExactly("{\"seq\":3}");

        publisher.publish("orders/k", "newer", 1, -1, true, Publish.NO_PROPERTIES);
        rig.skip(0, "k");
        world.pass(1_500);
        assertThat(rig.all(StreamWorld.STREAM)).map(GateRig::number).containsExactly(2L, 3L);
        assertThat(totals().messages()).isZero();
        assertThat(subscriber.payloads()).containsExactly("{\"seq\":3}", "newer");
        StreamClient late = subscriber("orders/k");
        world.settle();
        assertThat(late.payloads()).as("retained").containsExactly("newer");
    }

    @ParameterizedTest
    @EnumSource(names = {"SLOW", "REJECT_NEW"})
    void waitsOnDiskWhileAGroupSlowsOrRefusesItsPublishers(GroupSettings.Overflow overflow) {
        GroupSettings base = GroupSettings.DEFAULTS;
        GroupSettings small =
                new GroupSettings(
                        "test",
                        base.choice(),
                        base.offlineWorkers(),
                        new GroupSettings.BacklogLimits(
                                overflow,
                                50,
                                1 << 20,
                                50,
                                40,
                                30_000,
                                Set.of(GroupSettings.BacklogLimit.values())),
                        100,
                        GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
        world.node.regroup((_, _) -> small);
        StreamClient worker = world.connect("worker", 10, 0);
        worker.subscribe("$share/pool/jobs", 1);
        publish("$delayed/1/jobs", numbered(300));
        world.pass(3_000);
        assertThat(totals().messages()).isGreaterThan(200);

        worker.work();
        world.pass(15_000);
        assertThat(worker.payloads()).containsExactly(numbered(300));
        assertThat(world.node.dropped(DropReason.BACKLOG_REJECTED)).isZero();
    }

    @Test
    void neitherStallsAKeyNorPinsItsStream() {
        world.declare(
                StreamWorld.stream(
                        1,
                        new Retention(0, 0, 0, true),
                        StreamWorld.group(
                                "billing", GroupType.KEY_SHARED, StreamWorld.policy(0, 0))));
        StreamClient worker = world.worker("w");
        publish("$delayed/3600/orders/k", "later");
        publish("orders/k", "k:0", "k:1");
        world.pass(2_500);

        assertThat(worker.payloads()).containsExactly("k:0", "k:1");
        assertThat(world.streamStatus().messages()).isZero();
    }

    @Test
    void cancelsByIdAndByFilterForGood() {
        publish("$delayed/30/jobs/a", "a");
        publish("$delayed/20/jobs/b", "b");
        publish("$delayed/10/mail/c", "c1", "c2");
        assertThat(list())
                .map(DelayedReply.Listed::topic)
                .containsExactly("mail/c", "mail/c", "jobs/b", "jobs/a");
        DelayedRequest one = new DelayedRequest(Action.CANCEL_ONE, list().getFirst().id(), null, 0);
        assertThat(ask(one).cancelled()).isOne();
        assertThat(ask(one).cancelled()).isZero();
        DelayedRequest jobs =
                new DelayedRequest(Action.CANCEL, DelayedId.FIRST, StreamWorld.filter("jobs/#"), 0);
        assertThat(ask(jobs).cancelled()).isEqualTo(2);

        restart();
        assertThat(totals().messages()).isOne();
        StreamClient subscriber = subscriber("#");
        world.pass(31_000);
        assertThat(subscriber.payloads()).containsExactly("c2");
    }

    @Test
    void keepsMessagesAsRowsAndNoRecords() {
        publish("$delayed/30/a", numbered(40));

        assertThat(log().rows(Log.RowRange.ALL)).hasSize(41);
        assertThat(log().size()).isEqualTo(41);
    }

    @Test
    void itsStreamCannotBeMadeAnOrdinaryOne() {
        publish("$delayed/30/a", "job");
        StreamDefinition changed =
                new StreamDefinition(
                        0,
                        DelayedStream.NAME,
                        List.of(StreamWorld.filter("orders/#")),
                        1,
                        DelayedStream.in(world.node.streams().catalog()).orElseThrow().key(),
                        Retention.FOREVER,
                        false,
                        List.of(),
                        GateOptions.NONE,
                        SlotMap.NONE);

        assertThatThrownBy(() -> world.declare(changed)).hasMessageContaining("delayed messages");
    }
}
