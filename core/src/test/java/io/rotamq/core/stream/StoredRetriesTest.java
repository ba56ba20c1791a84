package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The delay of a durable group's job is stored. */
@ParameterizedClass(name = "cluster: {0}")
@ValueSource(booleans = {false, true})
class StoredRetriesTest {
    private final StreamWorld world;

    StoredRetriesTest(boolean cluster) {
        world = cluster ? new StreamCluster() : new StreamWorld();
    }

    @ParameterizedTest
    @EnumSource
    void holdsThroughCrashesWithItsAttemptsAndItsOrder(GroupType type) {
        world.declare(type, 1);
        long asked = delayFirstJob("retry 20s");
        world.publish(1, "k", "other");

        world.crash();
        world.crash();
        StreamClient next = world.worker("next");
        world.pass(asked + 19_900 - world.now);
        List<String> passing =
                switch (type) {
                    case SHARED -> List.of("k:1", "other:0");
                    case KEY_SHARED -> List.of("other:0");
                    case FAILOVER, EXCLUSIVE -> List.of();
                };
        assertThat(next.payloads()).isEqualTo(passing);

        world.pass(500);
        assertThat(next.payloads()).hasSize(3);
        assertThat(next.seen.get(passing.size()))
                .returns("k:0", Seen::payload)
                .returns(2, Seen::attempt);
        assertThat(world.status().lag()).isZero();
        assertThat(rows()).isZero();
    }

    @Test
    void aBackOffHoldsThroughAnElectionOrACrashRightAfterIt() {
        world.declare(
                GroupType.SHARED, 1, GroupOptions.DURABLE.with(GroupOption.RETRY_DELAY, 15_000L));
        long asked = delayFirstJob("retry");
        if (world instanceof StreamCluster cluster) {
            List.of("n2", "n3", "n1")
                    .forEach(node -> {
                        cluster.electEverywhere(node);
                        world.pass(1_000);
                    });
        } else {
            world.crash();
        }

        StreamClient next = world.worker("next");
        world.pass(16_000);

        assertThat(next.seen)
                .singleElement()
                .satisfies(job -> assertThat(job.time() - asked).isBetween(15_000L, 15_300L));
    }

    @Test
    void holdsThroughAChangeOfTypeButNotThroughASeek() {
        world.declare(GroupType.SHARED, 1);
        delayFirstJob("retry 4h");
        world.declare(GroupType.KEY_SHARED, 1);
        StreamClient next = world.worker("next");
        world.pass(2_000);
        assertThat(next.seen).isEmpty();

        world.seek(Position.EARLIEST);
        world.pass(500);

        assertThat(next.payloads()).containsExactly("k:0");
        assertThat(rows()).isZero();
    }

    @Test
    void goesWithItsGroup() {
        world.declare(GroupType.SHARED, 1);
        delayFirstJob("return 4h");
        assertThat(rows()).isEqualTo(world instanceof StreamCluster ? 0 : 1);

        world.change(catalog ->
                catalog.with(catalog.get(StreamWorld.STREAM).without(StreamWorld.group())));

        assertThat(rows()).isZero();
    }

    @Test
    void isNotShortenedBySettingTheClockForward() {
        world.declare(GroupType.SHARED, 1);
        delayFirstJob("retry 10s");
        StreamClient next = world.worker("next");

        world.skip(3_600_000);
        world.pass(9_000);
        assertThat(next.seen).isEmpty();

        world.pass(1_500);
        assertThat(next.payloads()).containsExactly("k:0");
    }

    /** The read-ahead has room for 50,000 records in a short back-off. */
    @Tag("full")
    @ParameterizedTest
    @EnumSource(names = {"SHARED", "KEY_SHARED"})
    void manyDelayedJobsHoldUpNoOther(GroupType type) {
        assumeFalse(world instanceof StreamCluster, "the dispatcher is the same");
        int many = 60_000;
        world.declare(type, 1);
        world.publish(1, StreamWorld.keys(many));
        StreamClient failing = world.worker("failing", 100);
        for (int i = 0; i < many; i++) {
            if (i == failing.seen.size()) {
                world.settle();
            }
            failing.reject(failing.seen.get(i), "retry 30s");
        }
        world.settle();
        world.crash();

        StreamClient next = world.worker("next");
        world.publish(1, "fresh");
        world.pass(1_000);
        assertThat(next.payloads()).containsExactly("fresh:0");

        world.pass(35_000);
        assertThat(next.seen.stream().filter(job -> job.attempt() == 2).count()).isEqualTo(many);
        assertThat(world.status().lag()).isZero();
        assertThat(rows()).isZero();
    }

    /** Returns when the delay began. The worker is gone afterwards. */
    private long delayFirstJob(String result) {
        StreamClient first = world.worker("first", 1);
        world.publish(1, "k");
        world.await(() -> !first.seen.isEmpty());
        long asked = world.now;
        first.reject(first.seen.getFirst(), result);
        world.settle();
        first.cut();
        world.settle();
        return asked;
    }

    /** Of a standalone node. */
    private long rows() {
        return world.logs.values().stream()
                .mapToLong(log -> log.rows(RowTable.JOB_DELAY.all()).size())
                .sum();
    }
}
