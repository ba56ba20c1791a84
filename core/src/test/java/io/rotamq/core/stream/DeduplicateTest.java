package io.rotamq.core.stream;

import static io.rotamq.core.stream.GateRig.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.MemoryLog;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.GateFigure;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GateOptions.OnGap;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.mqtt.Publish;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The stream option {@code deduplicate}. */
class DeduplicateTest {
    private final GateRig rig = GateRig.withLittleMemory();
    private final StreamWorld world = rig.world();
    private StreamClient device = world.connect("device", 1, 0);

    private void publish(String key, Object... ids) {
        for (Object id : ids) {
            device.publish("orders/" + key, "{\"id\":\"" + id + "\"}", 1, -1);
        }
        world.settle();
    }

    private void crash() {
        world.crash();
        device = world.connect("device", 1, 0);
    }

    private List<String> stored() {
        return rig.all(StreamWorld.STREAM).stream()
                .map(each -> each.key() + ":" + StreamWorld.payload(each).replaceAll("\\W|id", ""))
                .toList();
    }

    private MemoryLog log() {
        return world.logs.values().iterator().next();
    }

    private List<Log.Row> rows() {
        return log().rows(RowTable.GATE.all());
    }

    @Test
    void storesAMessageOncePerKeyAndIdAndAcknowledgesEachCopy() {
        rig.declare(1, GateRig.ids(MINUTE), null);
        publish("a", 1, 2, 1);
        publish("a", 2);
        publish("b", 1);

        assertThat(stored()).containsExactly("a:1", "a:2", "b:1");
        assertThat(device.confirmed).hasSize(5);
        assertThat(rig.figure(GateFigure.REPEATS)).isEqualTo(2);
    }

    @Test
    void neverTakesAMessageWithoutAnIdForARepeat() {
        rig.declare(1, GateRig.ids(MINUTE), null);
        publish("a", "", "");
        device.publish("orders/a", "same", 1, -1);
        device.publish("orders/a", "same", 1, -1);
        world.settle();

        assertThat(stored()).hasSize(4);
        assertThat(rig.figure(GateFigure.WITHOUT_ID)).isEqualTo(4);
    }

    @Test
    void aRepeatWaitsForItsUncommittedOriginalAndFailsWithIt() {
        rig.declare(1, GateRig.ids(MINUTE), null);
        publish("a", 0);
        for (int copy = 0; copy < 2; copy++) {
            device.publish("orders/a", "{\"id\":\"1\"}", 1, -1);
            for (int turn = 0; turn < 10; turn++) {
                world.run(turn % 2);
            }
        }
        assertThat(device.unconfirmed).hasSize(2);

        log().fail("the disk has failed");
        world.settle();
        assertThat(device.refused).hasSize(2);

        log().recover();
        publish("a", 1);
        assertThat(stored()).as("the retry does not vanish").containsExactly("a:0", "a:1");
    }

    @Test
    void remembersIdsThroughARestartAfterTheirMessagesWereRemoved() {
        world.declare(
                StreamWorld.stream(1, new Retention(1_000, 0, 0, false))
                        .with(new GateOptions(GateRig.ids(MINUTE), null)));
        publish("a", 1);
        world.pass(5_000);
        assertThat(stored()).isEmpty();

        crash();
        publish("a", 1, 2);
        assertThat(stored()).containsExactly("a:2");
    }

    @Test
    void forgetsAnIdAfterTheWindowAndFreesItsMemoryAndRows() {
        rig.declare(1, GateRig.ids(10_000), null);
        publish("a", 1);
        world.pass(9_950);
        publish("a", 1);
        assertThat(stored()).hasSize(1);

        world.pass(1_100);
        publish("a", 1);
        assertThat(stored()).hasSize(2);

        world.pass(3 * MINUTE);
        assertThat(rig.figure(GateFigure.IDS)).isZero();
        assertThat(rows()).isEmpty();
    }

    @Test
    void refusesNewIdsAtTheLimitInsteadOfForgettingOldOnes() {
        rig.declare(1, GateRig.ids(10_000), null);
        for (int id = 0; id < 1_000; id++) {
            publish("a", id);
        }
        assertThat(rows()).as("small appends share rows").hasSizeLessThan(40);
        publish("a", 1_000, 0, "");

        assertThat(device.refused).containsExactly("{\"id\":\"1000\"}");
        assertThat(device.refusals.getFirst()).contains("QUOTA_EXCEEDED");
        assertThat(stored()).hasSize(1_001);
        assertThat(rig.figure(GateFigure.FULL_PARTITIONS)).isOne();
        assertThat(
                        world.node.shard(0).meter().dropped(DropReason.STREAM_LIMIT)
                                + world.node.shard(1).meter().dropped(DropReason.STREAM_LIMIT))
                .isOne();

        world.pass(14_000);
        publish("a", 1_000);
        assertThat(stored()).endsWith("a:1000");
    }

    @Test
    void canBeAddedToAndRemovedFromAStreamWithMessages() {
        rig.declare(1, null, null);
        publish("a", 1, 1);
        rig.update(GateRig.ids(MINUTE), null);
        publish("a", 2, 2);
        rig.update(null, null);
        publish("a", 2);
        world.pass(500);

        assertThat(stored()).containsExactly("a:1", "a:1", "a:2", "a:2");
        assertThat(rows()).isEmpty();
        assertThat(world.streamStatus().gate()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"$rejected", "$dead-letter"})
    void aClientWithOneOfTheBrokersNamesIsCheckedLikeAnyOther(String clientId) {
        rig.declare(1, GateRig.ids(MINUTE), null);
        device = world.connect(clientId, 1, 0);
        publish("a", 1, 1);

        assertThat(stored()).containsExactly("a:1");
    }

    /** MQTT-3.3.1-5 holds on a captured topic too. */
    @Test
    void aRepeatIsRetainedAsOrdinarySubscribersSawIt() {
        rig.declare(1, GateRig.ids(MINUTE), null);
        for (int id : List.of(1, 2, 1)) {
            device.publish("orders/a", "{\"id\":" + id + "}", 1, -1, true, Publish.NO_PROPERTIES);
        }
        world.settle();
        StreamClient late = world.connect("late", 10, 0);
        late.subscribe("orders/a", 1);
        world.settle();

        assertThat(stored()).containsExactly("a:1", "a:2");
        assertThat(late.payloads()).containsExactly("{\"id\":1}");
    }

    @Test
    void aDelayedMessageIsCheckedAtItsRelease() {
        rig.declare(1, GateRig.ids(MINUTE), null);
        world.node.streams().delayed().releasing(true);
        for (int id : List.of(1, 2, 2)) {
            device.publish("$delayed/2/orders/a", "{\"id\":\"" + id + "\"}", 1, -1);
        }
        publish("a", 1);
        world.pass(3_000);

        assertThat(stored()).containsExactly("a:1", "a:2");
        assertThat(rig.figure(GateFigure.REPEATS)).isEqualTo(2);
    }

    @Test
    void deadLettersAndRedrivenMessagesBypassBothOptions() {
        GateOptions both =
                new GateOptions(GateRig.ids(MINUTE), GateRig.numbers(MINUTE, OnGap.STOP, 10));
        world.declare(
                StreamWorld.stream(
                                1,
                                Retention.FOREVER,
                                StreamWorld.group(
                                        "billing", GroupType.SHARED, StreamWorld.policy(0, 1)))
                        .with(both));
        world.change(catalog -> catalog.with(catalog.get("orders-dead").with(both)));
        StreamClient worker = world.worker("worker", 1).work(_ -> StreamClient.Answer.REJECT);
        device.publish("orders/a", "{\"id\":1,\"seq\":1}", 1, -1);
        world.pass(500);

        Redrives.run(world, 1);
        world.pass(500);

        assertThat(worker.seen).hasSize(2);
        assertThat(world.deadLetters()).hasSize(2);
    }
}
