package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import org.junit.jupiter.api.Test;

/** Expiry and retention in a stream whose clock was wrong, or is set forward. */
class StreamClockTest {
    private static final long DAY = 86_400_000;

    private final StreamWorld world = new StreamWorld();

    private void declare(Retention retention) {
        world.declare(
                StreamWorld.stream(
                        1,
                        retention,
                        StreamWorld.group("billing", GroupType.FAILOVER, GroupOptions.DEFAULTS)));
    }

    private void publishADayAhead() {
        world.wallError = DAY;
        world.publish(1, "k");
        world.wallError = 0;
    }

    @Test
    void messagesAfterOneWithAFutureTimeExpire() {
        declare(Retention.FOREVER);
        publishADayAhead();
        world.crash();
        world.connect("p", 1, 0).publish("orders/k", "k:1", 1, 5);
        world.settle();
        world.pass(6_000);

        assertThat(world.worker("a").seen).extracting(Seen::payload).containsExactly("k:0");
        assertThat(world.node.dropped(DropReason.EXPIRED)).isEqualTo(1);
    }

    @Test
    void aMessageWithAFutureTimeIsRemovedWithTheNextAndNotBefore() {
        declare(new Retention(10_000, 0, 0, false));
        world.publish(100, "k");
        publishADayAhead();
        world.pass(5_000);
        world.publish(100, "k");
        world.crash();
        world.pass(8_000);
        assertThat(world.streamStatus().messages()).isEqualTo(101);

        world.publish(3, "k");
        world.pass(6_000);
        assertThat(world.streamStatus().messages()).isEqualTo(3);
    }

    @Test
    void sizeLimitsHoldBesideAFutureTime() {
        declare(new Retention(0, 0, 50, false));
        world.publish(100, "k");
        publishADayAhead();
        world.publish(100, "k");
        world.pass(3_000);

        assertThat(world.streamStatus().messages()).isEqualTo(50);
    }

    @Test
    void timeThatTheClockSkipsAgesNoMessage() {
        declare(new Retention(10_000, 0, 0, false));
        world.connect("p", 1, 0).publish("orders/k", "k:0", 1, 8);
        world.settle();
        world.pass(2_000);
        world.skip(DAY);
        world.pass(3_000);
        world.publish(1, "other");

        assertThat(world.worker("a").seen)
                .extracting(seen -> seen.publish().messageExpiry())
                .containsExactly(3L, -1L);
        world.pass(7_000);
        assertThat(world.streamStatus().messages()).isEqualTo(1);
    }
}
