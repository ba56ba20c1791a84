package io.rotamq.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.GroupSettings;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.TopicName;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What clients see while etcd's quota is used up, and it refuses every put. */
class FullRegistryTest {
    private static final Will WILL =
            new Will(TopicName.of("t"), "gone".getBytes(UTF_8), 1, false, 0, -1, new byte[0]);

    private final ClusterWorld world =
            new ClusterWorld(1, 2, GroupSettings.DEFAULTS, true, "n1", "n2");

    private ClusterClient publisher;
    private ClusterClient device;

    @BeforeEach
    void connect() {
        publisher = connect("n1", "publisher");
        device = connect("n2", "device").subscribe("t", 1);
        world.pass(200);
    }

    @Test
    void aClientReturnsToItsSessionAtTheSameNode() {
        setFull(true);
        device.drop();
        publisher.publish("t", 1, "queued");

        ClusterClient back = connect("n2", "device");

        assertThat(back.connack.sessionPresent()).isTrue();
        assertThat(back.received).containsExactly("queued");
    }

    @Test
    void anotherClientIsRefusedUntilThereIsSpaceAndLosesNothing() {
        setFull(true);
        device.drop();
        publisher.publish("t", 1, "queued");

        for (String id : new String[] {"new", "device"}) {
            assertThat(connect("n1", id).connack.reasonCode())
                    .isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
        }

        setFull(false);
        assertThat(connect("n1", "new").connack.reasonCode()).isEqualTo(ReasonCode.SUCCESS);
        assertThat(connect("n1", "device").received).containsExactly("queued");
    }

    @Test
    void aWillWaitsUntilThereIsSpace() {
        ClusterClient mortal =
                new ClusterClient(world.box("n1").node, 0, "mortal").connect(10, 0, true, WILL);
        world.pass(200);
        setFull(true);

        mortal.drop();
        world.pass(5_000);
        assertThat(device.received).isEmpty();

        setFull(false);
        world.pass(1_000);
        assertThat(device.received).containsExactly("gone");
    }

    private ClusterClient connect(String node, String id) {
        ClusterClient client = world.box(node).client(0, id);
        world.pass(200);
        return client;
    }

    private void setFull(boolean full) {
        world.boxes().forEach(box -> box.registry.setFull(full));
    }
}
