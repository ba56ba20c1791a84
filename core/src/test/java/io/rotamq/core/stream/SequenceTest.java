package io.rotamq.core.stream;

import static io.rotamq.core.stream.GateRig.MINUTE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.port.MemoryLog;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.gate.GapRequest;
import io.rotamq.core.stream.gate.GateBudget;
import io.rotamq.core.stream.gate.StreamGates;
import io.rotamq.core.stream.gate.WaitingKey;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.GateFigure;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GateOptions.OnGap;
import io.rotamq.core.stream.model.GateOptions.Sequence;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The stream option {@code sequence}. */
class SequenceTest {
    private GateRig rig = GateRig.withLittleMemory();
    private StreamWorld world = rig.world();
    private StreamClient device = world.connect("device", 1, 0);

    private void declare(long timeout, OnGap onGap, int maxParked) {
        rig.declare(1, null, GateRig.numbers(timeout, onGap, maxParked));
    }

    private void publish(String key, int... numbers) {
        for (int number : numbers) {
            send(key, "{\"seq\":" + number + "}");
        }
    }

    private void send(String key, String payload) {
        device.publish("orders/" + key, payload, 1, -1);
        world.await(device.unconfirmed::isEmpty);
    }

    private void crash() {
        world.crash();
        device = world.connect("device", 1, 0);
    }

    private void useCluster() {
        rig = GateRig.clusterWithLittleMemory(new Random(1));
        world = rig.world();
        device = world.connect("device", 1, 0);
    }

    /** Key and number, and the gap before it. */
    private List<String> stored() {
        return rig.all(StreamWorld.STREAM).stream()
                .map(each ->
                        (each.key() + GateRig.number(each) + " " + GateRig.property(each, "gap"))
                                .strip())
                .toList();
    }

    private List<String> rejected() {
        return rig.all(GateRig.REJECTED).stream()
                .map(each ->
                        GateRig.property(each, "rejected-reason") + " " + StreamWorld.payload(each))
                .toList();
    }

    private List<WaitingKey> set(String key, @Nullable String generation, long number) {
        return rig.ask(0, new GapRequest(GapRequest.Action.SET, key, generation, number));
    }

    private MemoryLog log(String stream) {
        return world.logs.get(world.node.streams().catalog().find(stream).orElseThrow().logName(0));
    }

    @Test
    void parksEarlyRecordsOnDiskWhileOtherKeysAndUnderStopOtherGenerationsGoOn() {
        declare(MINUTE, OnGap.STOP, 10);
        publish("a", 1, 4, 3, 3);
        publish("b", 1);
        send("a", "{\"boot\":\"x\",\"seq\":1}");
        world.pass(2_000);
        assertThat(device.confirmed).hasSize(6);
        assertThat(rig.waiting(0)).containsExactly(new WaitingKey("a", "0", 2, 1, 2, 2_000, false));

        crash();
        publish("a", 2, 4);
        assertThat(stored()).containsExactly("a1", "b1", "a1", "a2", "a3", "a4");
        assertThat(rejected()).isEmpty();
        assertThat(rig.waiting(0)).isEmpty();
    }

    @Test
    void anyTakesTheFirstNumberThatComes() {
        rig.declare(
                1,
                null,
                new Sequence(
                        GateRig.json("seq"),
                        null,
                        Sequence.ANY,
                        MINUTE,
                        OnGap.SKIP,
                        10,
                        "rejected/orders",
                        0));
        publish("a", 41, 43, 42, 40);

        assertThat(stored()).containsExactly("a41", "a42", "a43");
        assertThat(rejected()).containsExactly("late {\"seq\":40}");
    }

    @Test
    void setsConflictingLateAndUnreadableRecordsAside() {
        declare(MINUTE, OnGap.SKIP, 10);
        publish("a", IntStream.rangeClosed(1, 33).toArray());
        publish("a", 35, 2, 1);
        send("a", "{\"seq\":33,\"v\":1}");
        send("a", "{\"seq\":35,\"v\":1}");
        send("a", "{\"seq\":-1}");
        send("a", "{\"seq\":1,\"boot\":\"" + "x".repeat(257) + "\"}");

        assertThat(rejected().subList(0, 4))
                .containsExactly(
                        "late {\"seq\":1}",
                        "conflict {\"seq\":33,\"v\":1}",
                        "conflict {\"seq\":35,\"v\":1}",
                        "unreadable {\"seq\":-1}");
        StreamRecord last = rig.all(GateRig.REJECTED).getLast();
        assertThat(
                        List.of(
                                "rejected-reason",
                                "original-stream",
                                "original-key",
                                "original-topic",
                                "original-publisher"))
                .map(name -> GateRig.property(last, name))
                .containsExactly("unreadable", "orders", "a", "orders/a", "device");
        assertThat(stored()).hasSize(33);
    }

    @Test
    void keepsARejectedRecordUntilItsStreamTakesItAndGoesOnMeanwhile() {
        declare(MINUTE, OnGap.SKIP, 10);
        log(GateRig.REJECTED).fail("the disk has failed");
        send("a", "garbage");
        publish("a", 1);
        world.pass(3_000);
        assertThat(rig.figure(GateFigure.PENDING_REJECTIONS)).isOne();

        crash();
        world.pass(500);
        assertThat(stored()).containsExactly("a1");
        assertThat(rejected()).containsExactly("unreadable garbage");
    }

    @Test
    void skipsAGapAtItsTimeoutThroughRestartsAndElections() {
        useCluster();
        declare(30_000, OnGap.SKIP, 10);
        publish("a", 1, 4, 5);
        world.pass(8_000);
        crash();
        world.pass(8_000);
        ((StreamCluster) world).electEverywhere("n2");
        ((StreamCluster) world).slots.tellDeposed();
        world.pass(12_000);
        assertThat(stored()).containsExactly("a1");

        world.pass(2_000);
        assertThat(stored()).containsExactly("a1", "a4 2", "a5");
        publish("a", 2, 1);
        assertThat(rejected()).containsExactly("late {\"seq\":2}");
    }

    @Test
    void letsDevicesFillTheGapsThatTimedOutWhileTheBrokerWasDown() {
        declare(30_000, OnGap.SKIP, 10);
        publish("a", 2);
        publish("b", 2);
        world.now += 10 * MINUTE;
        crash();
        world.pass(3_000);
        publish("a", 1);
        world.pass(3_000);

        assertThat(stored()).containsExactly("a1", "a2", "b2 1");
    }

    @Test
    void skipsAGapWhenAKeyWouldParkTooMany() {
        declare(MINUTE, OnGap.SKIP, 3);
        publish("a", 3, 4, 6);
        assertThat(stored()).isEmpty();
        publish("a", 7);
        assertThat(stored()).containsExactly("a3 2", "a4");
    }

    @Test
    void aStoppedKeyStaysParkedUntilAnOperatorSkips() {
        declare(1_000, OnGap.STOP, 10);
        publish("a", 2, 4);
        world.pass(2_000);
        publish("a", 1);
        crash();
        world.pass(MINUTE);
        assertThat(stored()).isEmpty();
        assertThat(rig.figure(GateFigure.STOPPED_KEYS)).isOne();

        rig.skip(0, "a");
        assertThat(stored()).containsExactly("a1", "a2");
        assertThat(rig.skip(0, "a")).containsExactly(new WaitingKey("a", "0", 3, 1, 1, 0, false));
        assertThat(stored()).containsExactly("a1", "a2", "a4 1");
        assertThatThrownBy(() -> rig.skip(0, "a")).hasMessageContaining("waits for nothing");
    }

    @Test
    void refusesOnlyTheFullKeysRecordOfABatchThatAnotherNodeForwards() {
        useCluster();
        declare(MINUTE, OnGap.STOP, 2);
        publish("a", 2, 3);
        for (String node : StreamCluster.NAMES) {
            StreamClient client = ((StreamCluster) world).at(node).connect("at-" + node, 1, 0);
            client.publish("orders/" + node, "{\"seq\":1}", 1, -1);
            client.publish("orders/a", "{\"seq\":4}", 1, -1);
            client.publish("orders/" + node, "{\"seq\":2}", 1, -1);
            world.await(client.unconfirmed::isEmpty);
            assertThat(client.refused).containsExactly("{\"seq\":4}");
            assertThat(client.refusals.getFirst()).contains("QUOTA_EXCEEDED");
        }
        assertThat(stored()).hasSize(6);
        assertThat(rig.waiting(0).getFirst().stopped()).isTrue();
    }

    @Test
    void refusesWhatWouldBeParkedOrRejectedAtAPartitionsLimitAndTakesWhatIsNext() {
        EventLoop loop = world.node.streams().host().loop(0);
        StreamDefinition stream =
                StreamWorld.stream(1, Retention.FOREVER)
                        .with(new GateOptions(null, GateRig.numbers(MINUTE, OnGap.SKIP, 10)));
        Partition partition =
                new OwnedPartitions(stream, world.node.streams().nextShard())
                        .partition(0, world.logs.computeIfAbsent("own", _ -> new MemoryLog()));
        new StreamGates(
                        stream,
                        loop,
                        new GateBudget(1 << 20, 100),
                        new IdRouter(world.node.streams(), loop),
                        () -> world.node.streams().host().deadLetters(0))
                .add(partition);
        world.call(partition::open);

        List<Boolean> accepted = new ArrayList<>();
        for (int number : new int[] {2, 3, 4, -1, 1, 5}) {
            Publish publish =
                    new Publish(
                            TopicName.of("orders/a"),
                            ("{\"seq\":" + number + "}").getBytes(UTF_8),
                            1,
                            false,
                            false,
                            0,
                            -1,
                            Publish.NO_PROPERTIES);
            partition.append(StreamRecord.encode(publish, "d", "a", 0), accepted::add);
        }
        world.settle();

        assertThat(accepted).containsExactly(true, true, false, false, true, true);
        assertThat(partition.end()).isEqualTo(3);
    }

    @Test
    void anOperatorSetsACheckpointForwardOrBack() {
        declare(MINUTE, OnGap.STOP, 10);
        publish("a", 1, 3, 6);
        assertThat(set("a", null, 6).getFirst().next()).isEqualTo(7);
        assertThat(rejected()).containsExactly("late {\"seq\":3}");

        assertThatThrownBy(() -> set("a", null, 1)).hasMessageContaining("generation: is required");
        set("a", "0", 1);
        publish("a", 1);
        assertThat(stored()).containsExactly("a1", "a6 4", "a1");
    }

    @Test
    void changingOnGapToSkipReleasesStoppedKeys() {
        declare(1_000, OnGap.STOP, 10);
        publish("a", 2);
        world.pass(2_000);
        rig.update(null, GateRig.numbers(1_000, OnGap.SKIP, 10));
        world.pass(200);
        assertThat(stored()).containsExactly("a2 1");
    }

    @Test
    void removingTheOptionReleasesParkedRecordsFirstEvenAfterACrash() {
        declare(MINUTE, OnGap.STOP, 10);
        publish("a", 5, 2, 3);
        log(StreamWorld.STREAM).fail("the disk has failed");
        rig.update(null, null);
        crash();
        publish("a", 1);
        world.pass(500);

        assertThat(stored()).containsExactly("a2 1", "a3", "a5 1", "a1");
        assertThat(log(StreamWorld.STREAM).rows(RowTable.GATE.all())).isEmpty();
    }

    @Test
    void releasesLargeRecordsOverSeveralAppendsInOrder() {
        rig = new GateRig(new StreamWorld());
        world = rig.world();
        device = world.connect("device", 1, 0);
        declare(MINUTE, OnGap.STOP, 100);
        for (int number = 2; number <= 12; number++) {
            send("a", "{\"seq\":" + number + ",\"v\":\"" + "x".repeat(500_000) + "\"}");
        }
        device.publish("orders/a", "{\"seq\":1}", 1, -1);
        publish("a", 13);

        assertThat(stored())
                .isEqualTo(IntStream.rangeClosed(1, 13).mapToObj(n -> "a" + n).toList());
    }

    @Test
    void timeSpentParkedCountsAgainstAMessagesExpiry() {
        declare(MINUTE, OnGap.SKIP, 10);
        device.publish("orders/a", "{\"seq\":2}", 1, 100);
        world.pass(30_000);
        publish("a", 1);

        assertThat(rig.all(StreamWorld.STREAM).getLast().remainingExpiry(world.wall()))
                .isEqualTo(70);
    }

    @Test
    void aReasonLevelTellsReasonsAndGapsWithoutUserProperties() {
        rig.declare(
                1,
                null,
                new Sequence(
                        GateRig.json("seq"),
                        GateRig.json("boot"),
                        1,
                        1_000,
                        OnGap.SKIP,
                        10,
                        "rejected/orders/{reason}",
                        0));
        publish("a\"", 4);
        world.pass(2_000);
        publish("a\"", 2);

        assertThat(rig.all(GateRig.REJECTED))
                .map(each -> each.topic() + " " + StreamWorld.payload(each))
                .containsExactly(
                        "rejected/orders/gap"
                            + " {\"key\":\"a\\u0022\",\"generation\":\"0\",\"from\":1,\"to\":3}",
                        "rejected/orders/late {\"seq\":2}");
    }

    @Test
    void busyKeysKeepOnlyTheirLatestCheckpointsAndStillKnowTheirRepeats() {
        declare(MINUTE, OnGap.SKIP, 10);
        for (int number = 1; number <= 40; number++) {
            publish("a", number);
            publish("b", number);
        }
        assertThat(log(StreamWorld.STREAM).rows(RowTable.GATE.all()))
                .as("the totals, and one row per key")
                .hasSize(3);

        crash();
        publish("a", 9, 40, 41);
        publish("b", 8);
        world.pass(500);
        assertThat(stored()).hasSize(81).endsWith("a41");
        assertThat(rejected()).containsExactly("late {\"seq\":8}");
    }

    @Test
    void checkpointsThatLeftTheMemoryAreReadBack() {
        declare(MINUTE, OnGap.STOP, 10);
        for (int number : new int[] {1, 3, 1, 2}) {
            IntStream.range(0, 200).forEach(key -> publish("k" + key + "-", number));
        }

        assertThat(stored()).hasSize(600).endsWith("k199-2", "k199-3");
        assertThat(rig.figure(GateFigure.CHECKPOINTS)).isEqualTo(200);
        assertThat(log(StreamWorld.STREAM).rows(RowTable.GATE.all())).hasSizeBetween(200, 270);
    }
}
