package io.rotamq.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.Registry.State;
import io.rotamq.core.cluster.registry.Registry.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SimRegistryTest extends RegistryContract {
    private final SimRegistries all = new SimRegistries(1);
    private final Replica told = new Replica();

    @Override
    protected Registry open() {
        return all.join("node");
    }

    @Override
    protected void close(Registry node) {
        ((SimRegistry) node).close();
    }

    @Override
    protected void turn() {
        int steps = 0;
        while (steps < 20 && all.step()) {
            steps++;
        }
        all.advance(steps == 0 ? 50 : 1);
    }

    @Override
    protected void halt() {
        all.halt();
        all.advance(SimRegistries.PATIENCE);
    }

    @Override
    protected void resume() {
        all.resume();
    }

    @Override
    protected void disconnect(Registry node) {
        ((SimRegistry) node).disconnect();
    }

    @Override
    protected void expireLease(Registry node) {
        ((SimRegistry) node).expireLease();
    }

    @Test
    void aPartitionLongerThanTheLeaseTakesWhatWasLeased() {
        SimRegistry node = watching();
        write(node, Write.put("leased", "1", true));
        settle();
        node.partition();
        pass(SimRegistries.LEASE + 1);
        assertThat(all.values()).isEmpty();
        assertThat(node.state()).isInstanceOf(State.Unreachable.class);
        assertThat(told.leasesLost()).isZero();
        node.heal();
        settle();
        assertThat(told.leasesLost()).isEqualTo(1);
        assertThat(told.snapshots()).isEqualTo(2);
    }

    @Test
    void aProcessThatStoodStillFindsItsLeaseGone() {
        SimRegistry node = watching();
        write(node, Write.put("leased", "1", true));
        settle();
        node.pause();
        pass(SimRegistries.LEASE * 2);
        assertThat(all.values()).isEmpty();
        Outcome stale = write(node, Write.put("leased", "2", true));
        settle();
        assertThat(stale.isTold()).isFalse();
        node.unpause();
        pass(SimRegistries.TIMEOUT);
        assertThat(stale.isFailed()).isTrue();
        assertThat(told.leasesLost()).isEqualTo(1);
    }

    @Test
    void whatBeginsAgainEmptyIsToldAsSnapshotOfALowerRevision() {
        SimRegistry node = watching();
        write(node, Write.put("a", "1", false));
        settle();
        long before = told.revision();
        all.wipe();
        settle();
        assertThat(told.values()).isEmpty();
        assertThat(told.revision()).isLessThan(before);
        assertThat(told.leasesLost()).isEqualTo(1);
    }

    /** The run is the same for the same seed, and not for another. */
    @Test
    void isRepeatedByItsSeed() {
        assertThat(run(7)).isEqualTo(run(7)).isNotEqualTo(run(8));
    }

    /** A write that failed is done now and then all the same: whoever waits must not rely on it. */
    @Test
    void failedWritesAreSometimesDone() {
        int done = 0;
        for (int seed = 0; seed < 50; seed++) {
            SimRegistries each = new SimRegistries(seed);
            SimRegistry node = each.join("n");
            node.watch(new Replica());
            for (int i = 0; i < 10; i++) {
                each.step();
            }
            Outcome outcome = write(node, Write.put("a", "1", false));
            node.disconnect();
            while (each.step()) {}
            assertThat(outcome.told()).containsExactly("failed: connection lost");
            done += each.values().size();
        }
        assertThat(done).isBetween(1, 49);
    }

    private static List<Object> run(int seed) {
        SimRegistries each = new SimRegistries(seed);
        List<Replica> replicas = new ArrayList<>();
        List<SimRegistry> nodes = new ArrayList<>();
        List<Object> story = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            replicas.add(new Replica());
            nodes.add(each.join("n" + i));
            nodes.get(i).watch(replicas.get(i));
        }
        for (int i = 0; i < 500; i++) {
            write(nodes.get(i % 3), Write.put("k" + i % 7, "" + i, i % 2 == 0));
            each.step();
            if (i % 100 == 50) {
                nodes.get(i % 3).partition();
            } else if (i % 100 == 90) {
                nodes.forEach(SimRegistry::heal);
            }
            each.advance(20);
            replicas.forEach(replica -> story.add(replica.values()));
        }
        while (each.step()) {}
        replicas.forEach(replica -> assertThat(replica.faults()).isEmpty());
        replicas.forEach(replica -> assertThat(replica.values()).isEqualTo(each.values()));
        story.add(Map.copyOf(each.values()));
        return story;
    }

    private SimRegistry watching() {
        SimRegistry node = all.join("node");
        node.watch(told);
        settle();
        return node;
    }

    private void settle() {
        while (all.step()) {}
    }

    private void pass(long millis) {
        for (long passed = 0; passed < millis; passed += 100) {
            all.advance(100);
            settle();
        }
    }

    private static Outcome write(Registry node, Write write) {
        Outcome outcome = new Outcome();
        node.write(write, outcome);
        return outcome;
    }
}
