package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.cluster.registry.RendezvousHash;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A process ends while QoS 2 messages are forwarded to the owner of their key queue. */
class RecoveredKeyOrderTest {
    private static final String GROUP = "$share/g/t";
    private static final GroupSettings KEY_SHARED =
            new GroupSettings(
                    "test",
                    Choice.of(StrategyName.KEY_SHARED),
                    GroupSettings.OfflineWorkers.SKIP,
                    GroupSettings.DEFAULTS.backlog(),
                    GroupSettings.DEFAULTS.maximumWorkers(),
                    GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));

    @Test
    void aRefusedMessageKeepsItsPlaceAmongThoseInDoubt() {
        ClusterWorld world = new ClusterWorld(1, 1, KEY_SHARED, true, "n1", "n2");
        String owner = RendezvousHash.owner(GROUP, List.of("n1", "n2"));
        ClusterWorld.Box sender = world.box(owner.equals("n1") ? "n2" : "n1");
        ClusterClient worker = sender.client(0, "worker");
        ClusterClient publisher = sender.client(0, "publisher");
        world.settle();
        worker.subscribe(GROUP, 2);
        world.pass(1_000);

        // Only the second arrives, and is refused for lack of the first.
        AtomicInteger sent = new AtomicInteger();
        world.links.lose(
                frame -> frame instanceof Frame.KeyQueueMessage && sent.incrementAndGet() != 2);
        List.of("0", "1", "2").forEach(text -> publisher.publish("t", 2, text));
        world.pass(300);
        assertThat(sent).hasValue(3);
        world.kill(sender.name);
        world.links.lose(null);
        ClusterWorld.Box restarted = world.restart(sender.name, sender);
        world.pass(5_000);
        ClusterClient returned = restarted.client(0, "worker");
        world.pass(5_000);

        assertThat(returned.news()).containsExactly("0", "1", "2");
    }

    @Test
    void aMessageForAnOwnerThatHasJustRetiredGoesToTheNextOne() {
        ClusterWorld world = new ClusterWorld(1, 1, KEY_SHARED, true, "n1", "n2");
        String owner = RendezvousHash.owner(GROUP, List.of("n1", "n2"));
        ClusterWorld.Box sender = world.box(owner.equals("n1") ? "n2" : "n1");
        ClusterClient worker = sender.client(0, "worker");
        ClusterClient publisher = sender.client(0, "publisher");
        world.settle();
        worker.subscribe(GROUP, 2);
        world.pass(1_000);

        // The sender hears neither of the stop nor of the refusal.
        world.links.lose(frame -> frame instanceof Frame.Leaving || frame instanceof Frame.Answer);
        String store = new RegistryKey.OfStore(owner).text();
        for (int ticks = 0; world.registries.value(store) != null; ticks++) {
            assertThat(ticks).as("ticks of the hand-over").isLessThan(100);
            assertThat(world.goesOnStopping(owner)).isFalse();
            world.pass(50);
        }
        publisher.publish("t", 2, "0");
        world.settle();
        assertThat(sender.open()).as("unanswered messages").isOne();
        world.stop(owner);
        world.pass(5_000);

        assertThat(worker.news()).containsExactly("0");
        assertThat(world.dropped()).isZero();
    }
}
