package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.RetryPolicy;
import org.junit.jupiter.api.Test;

/** Cases of sessions and workers that change their node which the simulation of several found. */
class ClusterNodeChangeTest {
    private static final String GROUP = "$share/g/t";

    private final ClusterWorld world = new ClusterWorld(2, "n1", "n2", "n3");

    private void publish(ClusterWorld where, String node, int... numbers) {
        ClusterClient publisher = new ClusterClient(where.box(node).node, 1, "publisher-" + node);
        publisher.connect(100, 0);
        where.settle();
        for (int number : numbers) {
            publisher.publish("t", 1, String.valueOf(number));
        }
        where.settle();
    }

    private ClusterClient hop(String node, int shard, String id) {
        ClusterClient client = world.box(node).client(shard, id);
        world.settle();
        return client;
    }

    private void stop(String node) {
        for (int i = 0; i < 40; i++) {
            world.box(node).shard(0).handOver();
            world.box(node).shard(1).handOver();
            world.settle();
            world.pass(50);
        }
        world.kill(node);
        world.pass(4_000);
    }

    @Test
    void aWorkerThatComesBackWhileItsSessionStillLeavesIsKnownToAll() {
        hop("n1", 0, "m").subscribe(GROUP, 1);
        world.settle();
        hop("n2", 0, "m");
        ClusterClient back = hop("n1", 1, "m");
        world.pass(2_000);
        back.news();
        publish(world, "n3", 1, 2, 3);
        assertThat(back.news()).containsExactly("1", "2", "3");
    }

    @Test
    void aNodeThatIsStoppedAgainHandsOverAgain() {
        for (int round = 1; round <= 3; round++) {
            ClusterClient client = hop("n1", 0, "a");
            client.subscribe("t", 1);
            world.settle();
            client.drop();
            publish(world, "n1", round);
            stop("n1");
            assertThat(hop("n2", 0, "a").news()).as("round %d", round).contains("" + round);
            world.start("n1");
            world.settle();
            world.pass(1_000);
        }
        assertThat(world.dropped()).isZero();
    }

    @Test
    void whatAWorkerElsewhereCannotBeKeptForIsNotSentToAndFro() {
        GroupSettings keep =
                new GroupSettings(
                        "test",
                        Choice.DEFAULT,
                        OfflineWorkers.KEEP,
                        GroupSettings.DEFAULTS.backlog(),
                        100,
                        GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
        ClusterWorld busy = new ClusterWorld(1, 2, keep, true, "n1", "n2");
        ClusterClient worker = new ClusterClient(busy.box("n2").node, 0, "m");
        worker.connect(1, 3_600).stuck().subscribe(GROUP, 1);
        busy.settle();
        publish(busy, "n2", 1);
        publish(busy, "n1", 2);
        worker.drop();
        busy.settle();
        busy.box("n2").registry.expireLease();
        busy.settle();
        busy.pass(1_000);
        publish(busy, "n1", 3);
        busy.pass(2_000);
        ClusterClient back = busy.box("n2").client(0, "m");
        busy.settle();
        busy.pass(2_000);
        assertThat(back.news()).contains("3");
    }
}
