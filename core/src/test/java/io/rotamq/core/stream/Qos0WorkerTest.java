package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.stream.model.GroupType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group at QoS 0 from before its group was durable takes no job. */
class Qos0WorkerTest {
    @ParameterizedTest(name = "cluster: {0}")
    @ValueSource(booleans = {false, true})
    void aResumedSessionIsDisconnectedAndTheJobsStay(boolean cluster) {
        StreamWorld world = cluster ? new StreamCluster() : new StreamWorld();
        StreamClient before = world.connect("old", 10, 3_600);
        before.subscribe(StreamWorld.GROUP, 0);
        world.pass(500);
        before.kill();
        world.declare(GroupType.SHARED, 3, GroupOptions.DURABLE);
        world.publish(2, StreamWorld.keys(5));

        StreamClient resumed =
                world instanceof StreamCluster nodes
                        ? nodes.open("old", 10, 3_600)
                        : world.connect("old", 10, 3_600);
        world.pass(3_000);

        assertThat(resumed.isClosed()).isTrue();
        assertThat(resumed.seen).isEmpty();
        assertThat(world.status().lag()).isEqualTo(10);
    }
}
