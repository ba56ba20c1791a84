package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterWorld.Box;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.ClusterSnapshot.PeerSnapshot;
import io.rotamq.core.cluster.SimRegistry;
import io.rotamq.core.cluster.registry.NodeRecord;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.Registry.Change;
import io.rotamq.core.cluster.registry.Registry.Entry;
import io.rotamq.core.cluster.registry.Registry.Write;
import io.rotamq.core.cluster.registry.RegistryKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** More nodes than a route has bits. */
class ClusterSizeTest {
    private final ClusterWorld world = new ClusterWorld(2, "n1");
    private final Box box = world.box("n1");
    private final SimRegistry others = world.registries.join("others");

    /** Of whom operators were told. */
    private final List<String> warned = new ArrayList<>();

    @BeforeEach
    void letOthersCome() {
        box.cluster().onSlotsExhausted(warned::add);
        others.watch(new Deaf());
        for (int i = 0; i < Cluster.MAXIMUM_PEERS; i++) {
            NodeRecord record = new NodeRecord(1, "nowhere:" + i, 1, "test", "", 0);
            write(Write.put(key(i), record.toString(), false));
        }
        world.settle();
    }

    private static String key(int number) {
        return new RegistryKey.OfNode("other-" + number).text();
    }

    private void write(Write write) {
        others.write(write, new Done());
    }

    private PeerSnapshot peer(String name) {
        return box.cluster().snapshot().peers().stream()
                .filter(peer -> peer.node().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void asManyAsThereAreBitsAreAllServed() {
        assertThat(box.cluster().snapshot().peers())
                .hasSize(Cluster.MAXIMUM_PEERS)
                .noneMatch(PeerSnapshot::beyond);
        assertThat(warned).isEmpty();
    }

    @Test
    void oneMoreIsToldOfAndServedAsSoonAsThereIsRoom() {
        Box late = world.start("n2");
        ClusterClient plain = late.client(0, "plain").subscribe("t", 1);
        ClusterClient worker = late.client(0, "member").subscribe("$share/g/t", 1);
        world.settle();
        assertThat(peer("n2").beyond()).isTrue();
        assertThat(warned).containsExactly("n2");
        ClusterClient publisher = box.client(0, "publisher");
        publisher.publish("t", 1, "before");
        world.settle();
        assertThat(publisher.answers()).hasSize(1);
        assertThat(worker.received).as("members of groups need no bit").containsExactly("before");
        assertThat(plain.received).isEmpty();

        write(Write.remove(key(7)));
        world.settle();

        assertThat(peer("n2").beyond()).isFalse();
        publisher.publish("t", 1, "after");
        world.settle();
        assertThat(plain.received).containsExactly("after");
        assertThat(worker.received).containsExactly("before", "after");
        assertThat(warned).containsExactly("n2");
    }

    @Test
    void whoGoesAgainLeavesNothingBehind() {
        world.start("n2").client(0, "plain").subscribe("t", 1);
        world.settle();
        world.kill("n2");
        world.pass(5_000);
        assertThat(box.cluster().snapshot().peers()).noneMatch(PeerSnapshot::beyond);
        write(Write.remove(key(7)));
        world.settle();
        Box again = world.start("n2");
        ClusterClient plain = again.client(0, "plain").subscribe("t", 1);
        world.pass(100);
        box.client(0, "publisher").publish("t", 1, "now");
        world.settle();
        assertThat(plain.received).containsExactly("now");
    }

    private static final class Done implements Registry.Answer {
        @Override
        public void written(long revision) {}

        @Override
        public void conflicted(@Nullable Entry present) {
            throw new AssertionError("no revision was asked for");
        }

        @Override
        public void failed(String reason) {
            throw new AssertionError(reason);
        }
    }

    private static final class Deaf implements Registry.Watcher {
        @Override
        public void snapshot(List<Entry> entries, long revision) {}

        @Override
        public void changed(List<Change> changes, long revision) {}

        @Override
        public void outdated(String reason) {}

        @Override
        public void leaseLost() {}
    }
}
