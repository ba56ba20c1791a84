package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.mqtt.ReasonCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code exclusive}, {@code shared} and {@code failover}. */
class GroupTypesTest {
    private final StreamWorld world = new StreamWorld();

    private static List<Integer> range(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    @Test
    void exclusiveRefusesASecondWorkerUntilTheFirstIsGone() {
        world.declare(GroupType.EXCLUSIVE, 2);
        StreamClient a =
                world.worker("a", 10).work(seen -> seen.sequence() < 5 ? Answer.ACK : Answer.NONE);
        StreamClient refused = world.worker("b");
        world.publish(20, "k");
        assertThat(refused.granted()).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
        assertThat(a.seen).hasSize(15);

        a.kill();

        assertThat(world.worker("b").seen).extracting(Seen::sequence).isEqualTo(range(5, 20));
    }

    @Test
    void anExclusiveWorkerReplacesItsOwnDeadConnection() {
        world.declare(GroupType.EXCLUSIVE, 1);
        world.worker("a", 10);
        world.publish(3, "k");

        assertThat(world.worker("a").seen).extracting(Seen::sequence).isEqualTo(range(0, 3));
    }

    @Test
    void sharedGoesRoundAcrossPartitions() {
        world.declare(GroupType.SHARED, 4);
        List<StreamClient> all = List.of(world.worker("a"), world.worker("b"), world.worker("c"));
        world.publish(3, StreamWorld.keys(100));

        assertThat(all).allSatisfy(each -> assertThat(each.seen).hasSize(100));
    }

    @Test
    void aStalledSharedWorkerHoldsOnlyItsWindow() {
        world.declare(GroupType.SHARED, 2);
        StreamClient a = world.worker("a");
        StreamClient b = world.worker("b");
        StreamClient stalled = world.worker("c", 10);
        world.publish(300, StreamWorld.keys(10));
        assertThat(a.seen.size() + b.seen.size()).isEqualTo(2_990);

        stalled.kill();

        List<String> union = new ArrayList<>(a.payloads());
        union.addAll(b.payloads());
        assertThat(union).hasSize(3_000).doesNotHaveDuplicates();
    }

    @Test
    void aSmallWindowIsSharedByAllPartitions() {
        world.declare(GroupType.SHARED, 4);
        world.publish(5, StreamWorld.keys(100));

        assertThat(world.worker("a", 1).work().seen.subList(0, 20))
                .extracting(Seen::partition)
                .contains(0, 1, 2, 3);
    }

    @Test
    void failoverContinuesFromTheLowestUnacknowledgedOffset() {
        world.declare(GroupType.FAILOVER, 1);
        StreamClient a =
                world.worker("a", 50)
                        .work(seen -> seen.sequence() < 450 ? Answer.ACK : Answer.NONE);
        StreamClient b = world.worker("b");
        StreamClient c = world.worker("c");
        world.publish(500, "k");

        a.kill();
        StreamClient back = world.worker("a");
        world.publish(10, "k");

        assertThat(b.seen).extracting(Seen::sequence).isEqualTo(range(450, 510));
        assertThat(c.seen).isEmpty();
        assertThat(back.seen).isEmpty();
    }

    @Test
    void standbyChurnDoesNotDisturbTheActiveWorker() {
        world.declare(GroupType.FAILOVER, 1);
        StreamClient active = world.worker("z");
        for (int i = 0; i < 100; i++) {
            List<StreamClient> standby = List.of(world.worker("b"), world.worker("c"));
            world.publish(3, "k");
            standby.forEach(StreamClient::cut);
        }

        assertThat(active.seen).extracting(Seen::sequence).isEqualTo(range(0, 300));
    }

    @Test
    void failoverSpreadsPartitionsEvenly() {
        world.declare(GroupType.FAILOVER, 8);
        StreamClient a = world.worker("a");
        StreamClient b = world.worker("b");
        StreamClient c = world.worker("c");
        assertThat(partitionsOf(a, b, c)).containsExactlyInAnyOrder(3L, 3L, 2L);
        a.kill();
        assertThat(partitionsOf(b, c)).containsExactly(4L, 4L);
        assertThat(partitionsOf(b, c, world.worker("d"))).containsExactly(3L, 3L, 2L);
    }

    @ParameterizedTest
    @EnumSource
    void aSubscriptionOutlivesItsWorkers(GroupType type) {
        world.declare(type, 2);
        world.publish(1, StreamWorld.keys(5));
        world.worker("a", 10).kill();
        world.publish(1, StreamWorld.keys(100));
        world.pass(10_000);

        assertThat(world.worker("a").payloads()).hasSize(105).doesNotHaveDuplicates();
    }

    private List<Long> partitionsOf(StreamClient... workers) {
        Arrays.stream(workers).forEach(each -> each.seen.clear());
        world.publish(1, StreamWorld.keys(200));
        return Arrays.stream(workers)
                .map(each -> each.seen.stream().map(Seen::partition).distinct().count())
                .toList();
    }

    @Test
    void aSharedRetryDoesNotWaitForAHungWorker() {
        world.declare(GroupType.SHARED, 1);
        world.worker("hung", 1);
        world.publish(1, "k");
        StreamClient healthy = world.worker("a", 32);
        healthy.work(seen ->
                seen.key().equals("poison") ? StreamClient.Answer.NONE : StreamClient.Answer.ACK);
        world.pass(6_000);
        world.publish(1, "poison");
        world.pass(6_000);
        world.publish(10, "k");
        assertThat(healthy.payloads()).contains("k:10");

        world.pass(30_000);
        assertThat(world.deadLetters()).hasSize(1);
        assertThat(world.status().lag()).isZero();
    }
}
