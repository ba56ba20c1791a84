package io.rotamq.core.cluster.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.port.GroupSettings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A persistent subscriber is on a node whose commits take long. */
class SlowPeerTest {
    private final ClusterWorld world =
            new ClusterWorld(1, 1, GroupSettings.DEFAULTS, true, "n1", "n2");
    private final ClusterWorld.Box n1 = world.box("n1");
    private final ClusterWorld.Box n2 = world.box("n2");
    private ClusterClient publisher;

    @BeforeEach
    void subscribe() {
        publisher = n1.client(0, "publisher");
        ClusterClient device = n2.client(0, "device");
        world.pass(1_100);
        device.subscribe("t", 1);
        world.pass(200);
        device.drop();
        world.pass(200);
        publisher.answers();
        n2.storing = false;
    }

    @Test
    void aPublisherWaitsForAnOrdinaryNode() {
        publisher.publish("t", 1, "1");
        world.pass(100);
        assertThat(publisher.answers()).isEmpty();
    }

    @Test
    void aPublisherDoesNotWaitForASlowDiskAndItsMessagesOutlastBothNodesInOrder() {
        publisher.publish("t", 1, "1");
        n1.cluster().membership().peer("n2").setSlowDisk(true);
        world.pass(1_100);
        assertThat(publisher.answers()).hasSize(1);
        publisher.publish("t", 1, "2");
        publisher.publish("t", 1, "3");
        world.settle();
        assertThat(publisher.answers()).hasSize(2);

        world.kill("n1");
        world.kill("n2");
        world.restart("n1", n1);
        world.restart("n2", n2);
        world.pass(5_000);
        ClusterClient device = world.box("n2").client(0, "device");
        world.pass(500);
        assertThat(device.received).containsExactly("1", "2", "3");
    }
}
