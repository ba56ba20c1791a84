package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.KeySample;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The status of a stream says whether its recent messages have its key. */
class KeySampleTest {
    @ParameterizedTest(name = "cluster: {0}")
    @ValueSource(booleans = {false, true})
    void everyNodeSeesThatMostMessagesLackTheKeyUntilTheyHaveIt(boolean cluster) {
        StreamWorld world = cluster ? new StreamCluster() : new StreamWorld();
        world.declare(
                new StreamDefinition(
                        0,
                        StreamWorld.STREAM,
                        List.of(StreamWorld.filter("orders/#")),
                        1,
                        new RoutingKey.Json("values[0].id"),
                        Retention.FOREVER,
                        true,
                        List.of(),
                        GateOptions.NONE,
                        SlotMap.NONE));
        StreamClient gateway = world.connect("gateway", 1, 0);
        publish(world, gateway, 6, "{\"values\":[{\"ID\":1}]}");
        if (world instanceof StreamCluster nodes) {
            for (String node : StreamCluster.NAMES) {
                assertThat(nodes.at(node).streamStatus().keys()).isEqualTo(new KeySample(6, 6));
            }
        }
        assertThat(world.streamStatus().keys().mostLackTheKey()).isTrue();

        publish(world, gateway, 6, "{\"values\":[{\"id\":\"gateway\"}]}");

        assertThat(world.streamStatus().keys()).isEqualTo(new KeySample(12, 6));
        assertThat(world.streamStatus().keys().mostLackTheKey()).isFalse();
    }

    private static void publish(StreamWorld world, StreamClient client, int count, String payload) {
        for (int i = 0; i < count; i++) {
            client.publish("orders/up", payload, 1, -1);
        }
        world.await(client.unconfirmed::isEmpty);
    }
}
