package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.core.cluster.Outcome;
import io.rotamq.core.cluster.Replica;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.Registry.Write;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;

/** A registry and what it told, for tests. Checks at its end that it told in order. */
final class Node implements AutoCloseable {
    static final String PREFIX = EtcdSettings.PREFIX;

    final EtcdRegistry registry;
    final Replica replica = new Replica();

    private Node(EtcdSettings settings) {
        registry = new EtcdRegistry(settings);
        registry.watch(replica);
    }

    /** Begins, and does not wait for etcd. */
    static Node begin(EtcdSettings settings) {
        return new Node(settings);
    }

    /** Begins, and waits until it was told all there is. */
    static Node of(String... endpoints) {
        return of(EtcdSettings.of(List.of(endpoints)));
    }

    static Node of(EtcdSettings settings) {
        Node node = new Node(settings);
        until(() -> node.replica.snapshots() > 0);
        return node;
    }

    Outcome write(Write write) {
        Outcome outcome = new Outcome();
        registry.write(write, outcome);
        return outcome;
    }

    /** Writes, and waits until that is done. */
    long put(String key, String value, boolean leased) {
        Outcome outcome = write(Write.put(key, value, leased));
        until(outcome::isTold);
        assertThat(outcome.told()).containsExactly("written");
        return outcome.revision();
    }

    Outcome read(String key) {
        Outcome outcome = new Outcome();
        registry.read(key, outcome);
        until(outcome::isTold);
        return outcome;
    }

    boolean isServing() {
        return registry.state() instanceof Registry.State.Serving;
    }

    static void until(Callable<Boolean> holds) {
        within(Duration.ofSeconds(30), holds);
    }

    static void within(Duration most, Callable<Boolean> holds) {
        await().pollInterval(Duration.ofMillis(10))
                .pollDelay(Duration.ZERO)
                .atMost(most)
                .until(holds);
    }

    @Override
    public void close() {
        registry.close();
        assertThat(replica.faults()).isEmpty();
    }
}
