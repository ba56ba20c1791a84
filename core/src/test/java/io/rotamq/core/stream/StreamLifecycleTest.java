package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.ReasonCode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Declaring, capturing, seeking, pausing and deleting. */
class StreamLifecycleTest {
    private final StreamWorld world = new StreamWorld();

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void acknowledgesAPublishOnlyAfterItsAppend(int qos) {
        world.declare(GroupType.SHARED, 1);
        StreamClient publisher = world.connect("p", 1, 3_600);
        world.settle();
        publisher.publish("orders/k", "k:0", qos, -1);
        for (int i = 0; i < 10; i++) {
            world.run(i % 2);
            world.store.run();
        }
        assertThat(publisher.confirmed).isEmpty();

        world.crash();
        StreamClient again = world.connect("p", 1, 3_600);
        again.publish("orders/k", "k:0", qos, -1);

        assertThat(world.worker("a").payloads()).containsExactly("k:0");
        assertThat(again.confirmed).containsExactly("k:0");
    }

    @Test
    void refusesPublishesThatItCannotStoreAndKeepsDelivering() {
        world.declare(GroupType.SHARED, 1);
        world.publish(1, "k");
        StreamClient publisher = world.connect("p", 1, 0);
        world.store.setFreeBytes(0);
        publisher.publish("orders/k", "full:0", 1, -1);
        StreamClient worker = world.worker("a");
        world.store.setFreeBytes(1_000);
        world.logs.values().forEach(log -> log.fail("broken"));
        publisher.publish("orders/k", "failed:0", 1, -1);
        publisher.publish("orders/k", "failed:1", 0, -1);
        world.settle();

        assertThat(publisher.refused).containsExactly("full:0", "failed:0");
        assertThat(world.node.dropped(DropReason.STORAGE)).isEqualTo(3);
        assertThat(worker.payloads()).containsExactly("k:0");
    }

    @Test
    void theBacklogOfAGroupComesBeforeItsStream() {
        StreamClient a = world.worker("a", 2);
        world.publish(10, "k");
        world.declare(GroupType.KEY_SHARED, 1);
        world.publish(10, "k");
        a.work(seen -> seen.sequence() < 9 ? StreamClient.Answer.ACK : StreamClient.Answer.NONE);
        world.pass(1_000);
        assertThat(a.seen).hasSize(10);

        a.work();
        world.pass(300);

        assertThat(a.seen).extracting(Seen::sequence).hasSize(20).isSorted();
    }

    @ParameterizedTest
    @CsvSource({
        "earliest, 0",
        "latest, 200",
        "42, 42",
        "2023-11-14T22:13:20.500Z, 100",
        "2023-11-14, 0",
        "500ms, 100"
    })
    void startsAndSeeksAtAPosition(String position, int first) {
        world.declare(StreamWorld.stream(1, Retention.FOREVER));
        world.publish(100, "k");
        world.pass(1_000);
        world.publish(100, "k");
        StreamClient a = world.worker("a", "subscription-type", "failover", "start", position);
        assertThat(a.seen).hasSize(200 - first);
        a.kill();

        world.seek(Position.parse(position).orElseThrow());
        world.crash();
        world.publish(1, "k");

        assertThat(world.worker("a").seen)
                .extracting(Seen::offset)
                .startsWith(first)
                .hasSize(201 - first);
    }

    @Test
    void storesAnAgeAsTheTimeItMeantWhenTheGroupWasCreated() {
        GroupDefinition declared =
                new GroupDefinition(
                        0,
                        "billing",
                        StreamWorld.filter("orders/#"),
                        GroupType.SHARED,
                        Position.parse("1h").orElseThrow(),
                        GroupOptions.DEFAULTS,
                        false);
        Streams.Change applyFile =
                catalog -> catalog.merge(StreamWorld.stream(1, Retention.FOREVER, declared));
        Position start = new Position.Time(world.wall() - 3_600_000);
        world.change(applyFile);
        world.pass(1_000);
        world.crash();
        world.change(applyFile);

        assertThat(world.status().definition().start()).isEqualTo(start);
    }

    @Test
    void anAcknowledgementFromBeforeASeekDoesNotCount() {
        world.declare(GroupType.SHARED, 1);
        StreamClient a = world.worker("a", 1);
        world.publish(2, "k");
        world.seek(Position.EARLIEST);

        assertThat(a.work().payloads()).containsExactly("k:0", "k:0", "k:1");
    }

    @Test
    void staysPausedAcrossARestart() {
        GroupDefinition billing =
                StreamWorld.group("billing", GroupType.SHARED, GroupOptions.DEFAULTS);
        world.declare(StreamWorld.stream(1, Retention.FOREVER, billing.withPaused(true)));
        List<StreamDefinition> declared = world.node.streams().catalog().streams();
        world.publish(3, "k");
        world.crash();
        StreamClient a = world.worker("a");
        world.pass(2_000);
        assertThat(world.node.streams().catalog().streams()).isEqualTo(declared);
        assertThat(a.seen).isEmpty();
        assertThat(world.status().oldestAge()).isEqualTo(2_001);

        world.declare(StreamWorld.stream(1, Retention.FOREVER, billing));

        assertThat(a.seen).hasSize(3);
    }

    @Test
    void aChangeOfTypeLosesNothing() {
        world.declare(GroupType.KEY_SHARED, 1);
        StreamClient a = world.worker("a", 10);
        world.publish(3, "k");
        world.declare(GroupType.SHARED, 1);

        assertThat(a.payloads()).containsExactly("k:0", "k:0", "k:1", "k:2");
    }

    @Test
    void groupsAndOrdinarySubscribersReadIndependently() {
        world.declare(GroupType.SHARED, 2);
        StreamClient narrow = world.connect("narrow", 10, 0).work();
        narrow.subscribe("$share/billing/orders/k1", 1, "subscription-type", "exclusive");
        StreamClient live = world.connect("live", 10, 0).work();
        live.subscribe("$share/live/orders/#", 1);
        world.publish(100, StreamWorld.keys(5));

        assertThat(narrow.seen).extracting(Seen::key).hasSize(100).containsOnly("k1");
        assertThat(live.seen).hasSize(500);
        assertThat(world.streamStatus().groups())
                .extracting(GroupStatus::lag)
                .containsExactly(500L, 0L);
    }

    @Test
    void aDeletedStreamLeavesAnOrdinaryGroup() {
        world.declare(GroupType.SHARED, 2, GroupOptions.DEFAULTS);
        StreamClient a = world.worker("a", 1);
        world.publish(3, "k");
        world.change(catalog -> catalog.without(StreamWorld.STREAM));
        world.publish(1, "k");

        assertThat(a.work().payloads()).containsExactly("k:0", "k:3");
    }

    @Test
    void aDeletionThatACrashInterruptedIsFinished() throws StreamException {
        world.declare(GroupType.SHARED, 2, GroupOptions.DEFAULTS);
        world.publish(3, "k");
        world.node
                .streams()
                .change(
                        catalog -> catalog.without(StreamWorld.STREAM),
                        Callback.of(_ -> {}, _ -> {}));
        world.store.run();
        world.crash();

        assertThat(Streams.stored(world.store)).isEmpty();
        assertThat(world.logs.values()).allMatch(log -> log.size() == 0);
    }

    @ParameterizedTest
    @CsvSource({
        "billing/orders/#, 1, subscription-type, failover, 'is key_shared, not failover'",
        "billing/orders/#, 0, a, b, QoS 1",
        "new/orders/#, 1, subscription-type, fast, subscription-type must be",
        "new/orders/#, 1, start, soon, start must be",
        "new/orders/#, 1, start, 2023-11-15, is in the future",
        "new/orders/#, 1, start, 7, out of range",
        "billing/orders/#, 1, subscription-key, client-id, the key of stream orders is"
    })
    void refusesASubscribeWithItsReason(
            String group, int qos, String name, String value, String reason) {
        world.declare(GroupType.KEY_SHARED, 1);
        StreamClient a = world.connect("a", 1, 0);
        a.subscribe("$share/" + group, qos, name, value);

        assertThat(world.streamStatus().groups()).hasSize(1);
        assertThat(a.granted().isError()).isTrue();
        assertThat(a.subacks.getLast().details().reasonString()).contains(reason);
    }

    @Test
    void confirmsADeclarationOnlyAfterItsCommitAndGrantsQos1() {
        world.declare(StreamWorld.stream(1, Retention.FOREVER));
        StreamClient a = world.connect("a", 1, 0);
        a.subscribe(StreamWorld.GROUP, 2, "subscription-type", "Key-Shared");
        assertThat(a.subacks).isEmpty();

        world.settle();

        assertThat(a.granted()).isEqualTo(ReasonCode.GRANTED_QOS_1);
    }

    @Test
    void aTypeWithAStartIsRefusedWhereNoStreamCouldHaveIt() {
        world.declare(GroupType.KEY_SHARED, 1);
        StreamClient a = world.connect("a", 1, 0);
        a.subscribe("$share/new/other", 1, "subscription-type", "shared", "start", "earliest");

        assertThat(a.subacks.getLast().details().reasonString()).contains("no stream");
    }

    @Test
    void aBrokerWithoutStreamsIgnoresAStartAlone() {
        StreamClient a = world.connect("a", 1, 0);
        a.subscribe(StreamWorld.GROUP, 2, "start", "soon");

        assertThat(a.granted()).isEqualTo(ReasonCode.GRANTED_QOS_2);
    }
}
