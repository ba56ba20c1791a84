package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.stream.model.Retention;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StreamBackPressureTest {
    @Test
    void aFewLargeMessagesFromOtherShardsCongestTheStreamsShard() {
        StreamWorld world = new StreamWorld();
        world.declare(StreamWorld.stream(1, Retention.FOREVER));
        StreamClient publisher = world.connect("a", 1, 0);
        world.settle();
        for (int i = 0; i < 5; i++) {
            publisher.publish("orders/k", "x".repeat(1_000_000), 0, -1);
        }
        assertThat(world.node.shard(0).isCongested()).isTrue();

        world.settle();
        assertThat(world.node.shard(0).isCongested()).isFalse();
        assertThat(world.streamStatus().messages()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"t", "$share/g/t"})
    void soDoLargeMessagesForOrdinarySubscribers(String filter) {
        StreamWorld world = new StreamWorld();
        StreamClient publisher = world.connect("a", 1, 0);
        StreamClient subscriber = world.connect("b", 1, 0);
        subscriber.subscribe(filter, 0);
        world.settle();
        for (int i = 0; i < 20; i++) {
            publisher.publish("t", "x".repeat(1_000_000), 0, -1);
        }
        assertThat(world.node.shard(0).isCongested()).isTrue();

        world.settle();

        assertThat(world.node.shard(0).isCongested()).isFalse();
        assertThat(subscriber.seen).hasSize(20);
    }
}
