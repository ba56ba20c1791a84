package io.rotamq.core.stream;

import static io.rotamq.core.stream.GateRig.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.stream.gate.GapRequest;
import io.rotamq.core.stream.gate.WaitingKey;
import io.rotamq.core.stream.model.GateOptions.OnGap;
import io.rotamq.core.stream.model.GateOptions.Sequence;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The option {@code sequence} with devices that lose messages, restart, and count in few bits. */
class LossyDevicesTest {
    private GateRig rig = new GateRig(new StreamWorld());
    private StreamWorld world = rig.world();
    private StreamClient device = world.connect("device", 1, 0);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recordsThatCameTogetherWaitOneTimeoutTogether(boolean cluster) {
        useCluster(cluster);
        declare(3_000, OnGap.SKIP, 0);
        world.pass(5_000);

        publish(1, 3, 5, 7, 9, 11);
        world.pass(2_000);
        assertThat(numbers()).containsExactly(1L);
        world.pass(2_000);

        assertThat(numbers()).containsExactly(1L, 3L, 5L, 7L, 9L, 11L);
        assertThat(gaps()).containsExactly("", "1", "1", "1", "1", "1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachRecordWaitsFromItsOwnArrivalAlsoAfterARestart(boolean restart) {
        declare(MINUTE, OnGap.SKIP, 0);
        publish(1, 3);
        world.pass(30_000);
        publish(5, 7);
        if (restart) {
            crash();
        }

        world.pass(32_000);
        assertThat(numbers()).containsExactly(1L, 3L);
        publish(4);
        world.pass(26_000);
        assertThat(numbers()).containsExactly(1L, 3L, 4L, 5L);
        world.pass(4_000);
        assertThat(numbers()).containsExactly(1L, 3L, 4L, 5L, 7L);
    }

    @Test
    void anOverdueRecordTakesYoungerLowerNumbersWithIt() {
        declare(MINUTE, OnGap.SKIP, 0);
        publish(1, 6);
        world.pass(50_000);
        publish(2, 4, 8);

        world.pass(12_000);

        assertThat(numbers()).containsExactly(1L, 2L, 4L, 6L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"one append", "several appends", "restart", "cluster"})
    void aNewGenerationFirstReleasesWhatTheEarlierOneParked(String how) {
        useCluster(how.equals("cluster"));
        declare(MINUTE, OnGap.SKIP, 0);
        device.publish("orders/other", reading(7, 2, ""), 1, -1);

        for (int[] each : new int[][] {{7, 1}, {7, 3}, {7, 5}, {8, 1}, {8, 2}}) {
            device.publish("orders/a", reading(each[0], each[1], ""), 1, -1);
            if (!how.equals("one append")) {
                world.await(device.unconfirmed::isEmpty);
            }
            if (how.equals("restart")) {
                crash();
            }
        }
        world.await(device.unconfirmed::isEmpty);

        assertThat(numbers()).containsExactly(1L, 3L, 5L, 1L, 2L);
        assertThat(rig.waiting(0)).map(WaitingKey::key).containsExactly("other");
    }

    @Test
    void aNewGenerationFollowsMoreParkedBytesThanOneAppendTakes() {
        declare(MINUTE, OnGap.SKIP, 0);
        for (int number = 2; number <= 60; number += 2) {
            send(reading(7, number, "x".repeat(200_000)));
        }

        send(reading(8, 1, ""));
        crash();

        assertThat(numbers()).hasSize(31).endsWith(58L, 60L, 1L);
        assertThat(rig.waiting(0)).isEmpty();
    }

    @Test
    void aCounterThatWrapsIsFollowedThroughShufflesRepeatsAndRestarts() {
        declare(MINUTE, OnGap.SKIP, 256);
        Random random = new Random(1);

        for (int from = 1; from < 600; from += 12) {
            List<Integer> counts =
                    new ArrayList<>(IntStream.range(from, from + 12).boxed().toList());
            counts.add(from);
            Collections.shuffle(counts, random);
            counts.forEach(count -> send(reading(0, count % 256, "count " + count)));
            if (random.nextInt(8) == 0) {
                crash();
            }
        }

        assertThat(numbers())
                .isEqualTo(IntStream.rangeClosed(1, 600).mapToObj(n -> n % 256L).toList());
        assertThat(rejected()).isEmpty();
    }

    @Test
    void halfOfTheRangeAheadIsEarlyAndTheRestIsBehindOrUnreadable() {
        declare(MINUTE, OnGap.SKIP, 256);

        publish(130, 256, 129);
        world.pass(1_000);

        assertThat(rejected()).containsExactly("late", "unreadable");
        assertThat(rig.waiting(0)).map(WaitingKey::missing).containsExactly(128L);
    }

    @Test
    void aFastCounterThatOutrunsALostNumberLosesNoOther() {
        declare(MINUTE, OnGap.SKIP, 256);
        List<Integer> sent =
                IntStream.rangeClosed(1, 600)
                        .filter(n -> n != 2 && n != 130 && n != 131)
                        .boxed()
                        .toList();

        sent.forEach(count -> send(reading(0, count % 256, "count " + count)));

        assertThat(numbers()).isEqualTo(sent.stream().map(n -> n % 256L).toList());
        assertThat(rejected()).isEmpty();
    }

    @Test
    void anOperatorSeesAndSetsTheNumbersAsTheDeviceWritesThem() {
        declare(MINUTE, OnGap.STOP, 8);
        publish(1, 2, 3, 4, 5, 6, 7, 0, 3);
        assertThat(rig.waiting(0)).map(WaitingKey::next).containsExactly(1L);

        rig.ask(0, new GapRequest(GapRequest.Action.SET, "a", "0", 3));

        assertThat(numbers()).endsWith(0L, 3L);
        assertThat(gaps()).endsWith("2");
    }

    private void useCluster(boolean cluster) {
        if (cluster) {
            world = new StreamCluster();
            rig = new GateRig(world);
            device = world.connect("device", 1, 0);
        }
    }

    private void declare(long timeout, OnGap onGap, long modulus) {
        rig.declare(
                1,
                null,
                new Sequence(
                        GateRig.json("seq"),
                        GateRig.json("boot"),
                        1,
                        timeout,
                        onGap,
                        1_000,
                        "rejected/orders",
                        modulus));
    }

    private static String reading(int boot, int number, String text) {
        return "{\"boot\":%d,\"seq\":%d,\"text\":\"%s\"}".formatted(boot, number, text);
    }

    private void publish(int... numbers) {
        IntStream.of(numbers).forEach(number -> send(reading(0, number, "")));
    }

    private void send(String payload) {
        device.publish("orders/a", payload, 1, -1);
        world.await(device.unconfirmed::isEmpty);
    }

    private void crash() {
        world.crash();
        device = world.connect("device", 1, 0);
    }

    private List<Long> numbers() {
        return rig.all(StreamWorld.STREAM).stream().map(GateRig::number).toList();
    }

    private List<String> gaps() {
        return rig.all(StreamWorld.STREAM).stream()
                .map(each -> GateRig.property(each, "gap"))
                .toList();
    }

    private List<String> rejected() {
        return rig.all(GateRig.REJECTED).stream()
                .map(each -> GateRig.property(each, "rejected-reason"))
                .toList();
    }
}
