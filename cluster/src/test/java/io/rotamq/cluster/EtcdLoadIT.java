package io.rotamq.cluster;

import static io.rotamq.cluster.Node.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.Outcome;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.Registry.Write;
import io.rotamq.testkit.process.EtcdProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Much at once: what it costs is counted where etcd is asked. */
class EtcdLoadIT {
    @TempDir private static Path directory;
    private static EtcdProcess etcd;

    @BeforeAll
    static void start() {
        etcd = EtcdProcess.start(directory);
    }

    @AfterAll
    static void stop() {
        etcd.close();
    }

    /** Ten thousand clients subscribe at once, some of their writes under conditions. */
    @Test
    void tenThousandWritesAtOnceCostSomeHundredRequests() throws InterruptedException {
        try (EtcdGate gate = EtcdGate.before(etcd);
                Node node = Node.of(settings(gate, "/many/"))) {
            int before = gate.transactions.get();
            List<List<Outcome>> outcomes = new ArrayList<>();
            List<Thread> threads = new ArrayList<>();
            for (int t = 0; t < 4; t++) {
                List<Outcome> own = new ArrayList<>();
                outcomes.add(own);
                String name = "thread" + t + "/";
                threads.add(Thread.ofPlatform().start(() -> writeMany(node, name, own)));
            }
            for (Thread thread : threads) {
                thread.join();
            }
            List<Outcome> all = outcomes.stream().flatMap(List::stream).toList();
            until(() -> all.stream().allMatch(Outcome::isTold));
            until(() -> node.replica.values().size() == 10_000);
            assertThat(all).hasSize(10_000);
            assertThat(all).extracting(Outcome::told).containsOnly(List.of("written"));
            assertThat(gate.transactions.get() - before).isBetween(84, 400);
            assertThat(node.registry.statistics().batches()).isLessThanOrEqualTo(400);
            assertThat(node.registry.statistics().writes()).isEqualTo(10_000);
            assertThat(node.registry.statistics().waiting()).isZero();
        }
    }

    private static void writeMany(Node node, String prefix, List<Outcome> outcomes) {
        for (int i = 0; i < 2500; i++) {
            long expected = i % 2 == 0 ? Registry.ABSENT : Registry.ANY;
            outcomes.add(node.write(new Write(prefix + i, "qos=1 online=1", expected, true)));
        }
    }

    /**
     * Nothing is asked of etcd for each write but its transaction; and nothing while all is quiet.
     */
    @Test
    void readsNothingWhileItIsQuietButItsFence() {
        try (EtcdGate gate = EtcdGate.before(etcd);
                Node node = Node.of(settings(gate, "/quiet/"))) {
            node.put("a", "1", false);
            int transactions = gate.transactions.get();
            int ranges = gate.ranges.get();
            AtomicLong begun = new AtomicLong(System.nanoTime());
            until(() -> System.nanoTime() - begun.get() > 2_000_000_000L);
            assertThat(gate.transactions.get()).isEqualTo(transactions);
            assertThat(gate.ranges.get() - ranges).isBetween(2, 10);
        }
    }

    @Test
    @Tag("full") // a large variant of the registry contract
    void tellsHundredThousandFactsToANodeThatComes() {
        try (Node node = Node.of(settings(etcd.endpoint(), "/large/"))) {
            List<Outcome> all =
                    IntStream.range(0, 100_000)
                            .mapToObj(i -> node.write(Write.put(key(i), "qos=1 online=1", true)))
                            .toList();
            until(() -> all.stream().allMatch(Outcome::isTold));
            assertThat(all).allMatch(Outcome::isWritten);
            try (Node other = Node.of(settings(etcd.endpoint(), "/large/"))) {
                assertThat(other.replica.entries()).hasSize(100_000);
                assertThat(other.replica.changes()).isEmpty();
                until(() -> node.replica.entries().equals(other.replica.entries()));
                node.registry.close();
                until(() -> other.replica.entries().isEmpty());
            }
        }
    }

    private static String key(int i) {
        return "m\0node-1\0$share/workers/plants/+/sensors/#\0client-" + i;
    }

    private static EtcdSettings settings(EtcdGate gate, String prefix) {
        return settings(gate.endpoint(), prefix);
    }

    private static EtcdSettings settings(String endpoint, String prefix) {
        return new EtcdSettings(
                List.of(endpoint),
                null,
                null,
                prefix,
                EtcdSettings.LEASE_SECONDS,
                EtcdSettings.CALL_TIMEOUT);
    }
}
