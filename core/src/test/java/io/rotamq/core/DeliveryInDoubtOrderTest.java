package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.registry.RendezvousHash;
import io.rotamq.core.port.GroupSettings.StrategyName;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** With one replica, a QoS 2 job is on its way to the owner of the key queues, which is lost. */
class DeliveryInDoubtOrderTest {
    private static final String GROUP = "$share/g/k/#";
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private final ClusterWorld world =
            new ClusterWorld(
                    1, 2, SharedWorld.settings(StrategyName.KEY_SHARED), false, "n1", "n2", "n3");
    private final String owner = RendezvousHash.owner(GROUP, NODES);
    private final String sender = owner.equals("n1") ? "n2" : "n1";
    private ClusterClient worker;
    private ClusterClient publisher;

    @BeforeEach
    void theFirstJobIsUnanswered() {
        worker = world.box(sender).client(0, "member").subscribe(GROUP, 2);
        publisher = world.box(sender).client(1, "publisher");
        world.pass(3_000);
        world.links.jam(sender, owner);
        publisher.publish("k/a", 2, "1");
        world.pass(100);
    }

    @Test
    void itKeepsItsPlaceIfTheOwnerHasOnlyLostItsLease() {
        world.links.cut(sender, owner);
        world.links.release(sender, owner);
        world.box(owner).registry.setFull(true);
        world.box(owner).registry.expireLease();
        world.pass(100);
        publisher.publish("k/a", 2, "2");
        world.pass(300);
        world.box(owner).registry.setFull(false);
        world.links.heal(sender, owner);
        world.pass(10_000);

        assertThat(worker.received).containsExactly("1", "2");
    }

    @Test
    void laterJobsWaitForItWhileTheOwnerIsDead() {
        ClusterWorld.Box dead = world.box(owner);
        world.kill(owner);
        world.links.release(sender, owner);
        publisher.publish("k/a", 2, "2");
        world.pass(20_000);
        assertThat(worker.received).isEmpty();

        world.restart(owner, dead);
        world.pass(10_000);

        assertThat(worker.received).containsExactly("1", "2");
    }
}
