package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StreamRetentionTest {
    private final StreamWorld world = new StreamWorld(2, 0);

    private void declare(GroupType type, Retention retention) {
        world.declare(
                StreamWorld.stream(
                        4, retention, StreamWorld.group("billing", type, GroupOptions.DEFAULTS)));
    }

    @ParameterizedTest
    @EnumSource
    void countsTheUnacknowledgedMessagesThatItRemoves(GroupType type) {
        declare(type, new Retention(0, 0, 100, false));
        StreamClient stalled = world.worker("a", 5);
        world.publish(300, "k");
        world.pass(1_200);
        stalled.kill();

        assertThat(world.node.dropped(DropReason.RETENTION)).isEqualTo(200);
        assertThat(world.worker("b").seen)
                .extracting(Seen::sequence)
                .hasSize(100)
                .startsWith(200)
                .isSorted();
        assertThat(world.status().lag()).isZero();
    }

    @Test
    void removesByAgeAcrossARestartAndReusesNoOffset() {
        declare(GroupType.SHARED, new Retention(10_000, 0, 0, false));
        world.publish(777, "k");
        world.pass(6_000);
        world.publish(5, "k");
        world.crash();
        world.pass(6_000);
        assertThat(world.streamStatus().messages()).isEqualTo(5);

        world.pass(6_000);
        world.crash();
        world.publish(1, "k");

        assertThat(world.worker("a").seen).extracting(Seen::offset).containsExactly(782);
    }

    @Test
    void keepsTheBytesOfAllPartitionsJustWithinTheLimit() {
        declare(GroupType.SHARED, new Retention(0, 20_000, 0, false));
        world.publish(1_000, "hot");
        world.crash();
        world.publish(3, StreamWorld.keys(50));
        world.pass(3_000);

        long stored =
                IntStream.range(0, 4)
                        .mapToLong(each ->
                                world.read(StreamWorld.STREAM, each).stream()
                                        .mapToLong(StreamRecord::size)
                                        .sum())
                        .sum();
        assertThat(world.streamStatus().bytes()).isEqualTo(stored).isBetween(19_700L, 20_000L);
    }

    @Test
    void keepsAMessageUntilEveryGroupHasAcknowledgedIt() {
        Retention retention = new Retention(0, 0, 0, true);
        world.declare(StreamWorld.stream(4, retention));
        world.publish(10, "k");
        world.pass(2_000);
        declare(GroupType.SHARED, retention);
        StreamClient audit = world.connect("audit", 10, 0);
        audit.subscribe("$share/audit/orders/#", 1, "subscription-type", "shared");
        world.worker("a");
        world.pass(2_000);
        assertThat(world.streamStatus().messages()).isEqualTo(10);

        audit.work();
        world.pass(2_000);

        assertThat(world.streamStatus().messages()).isZero();
        assertThat(world.node.dropped(DropReason.RETENTION)).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void anExpiredMessageIsCountedAndFreesItsKey(GroupType type) {
        declare(type, Retention.FOREVER);
        StreamClient stalled = world.worker("a", 1);
        StreamClient publisher = world.connect("p", 1, 0);
        publisher.publish("orders/k", "k:0", 1, 5);
        publisher.publish("orders/k", "k:1", 1, 5);
        publisher.publish("orders/k", "k:2", 1, 60);
        world.pass(6_000);
        stalled.kill();

        assertThat(world.worker("b").seen)
                .extracting(seen -> seen.payload() + " " + seen.publish().messageExpiry())
                .containsExactly("k:2 54");
        assertThat(world.node.dropped(DropReason.EXPIRED)).isEqualTo(2);
    }

    @Test
    void refusedMessagesDoNotCountTowardsTheByteLimit() {
        declare(GroupType.SHARED, new Retention(0, 20_000, 0, false));
        world.publish(10, "k");
        StreamClient publisher = world.connect("p", 1, 0);
        world.logs.values().forEach(log -> log.fail("full"));
        for (int i = 0; i < 30; i++) {
            publisher.publish("orders/k", "x".repeat(1_000), 0, -1);
            world.run(0);
            world.run(1);
        }
        world.settle();
        world.logs.values().forEach(log -> log.recover());
        world.publish(1, "k");
        world.pass(3_000);

        assertThat(world.node.dropped(DropReason.STORAGE)).isEqualTo(30);
        assertThat(world.worker("a").seen).hasSize(11);
    }
}
