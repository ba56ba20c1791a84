package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.stream.model.Retention;
import org.junit.jupiter.api.Test;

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
}
