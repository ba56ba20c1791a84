package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.bench.report.Figure;
import io.rotamq.tools.client.BrokerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The time from a node's death until new messages of all partitions are delivered again. The stream
 * has three slots, so the node leads a third of the partitions. Its etcd member fails with it.
 */
public final class FailoverTable implements Table {
    private static final int PARTITIONS = 12;
    private static final int KEYS = 60;

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header("Leader", "Broker", "Delivery resumes, median s", "Maximum, s");
        for (Build build : harness.builds()) {
            Cluster cluster = build.clusterFromFolder();
            rows(harness, cluster);
            cluster.kill();
        }
    }

    private static void rows(Harness harness, Cluster cluster) throws IOException {
        String load = StreamSetup.declare(cluster, "t", PARTITIONS, "key_shared");
        StreamSetup.spread(cluster, "t", cluster.nodes().size());
        harness.warmUp(cluster, load + " --rate 1000");
        for (String signal : Stream.of("KILL", "STOP").filter(harness::wants).toList()) {
            List<Double> times = new ArrayList<>();
            for (int i = 0; i < harness.runs(); i++) {
                times.add(trial(cluster, i, signal));
                harness.progress("SIG" + signal + ": " + Figure.format(times.getLast()) + " s");
            }
            harness.row(
                    "SIG" + signal,
                    cluster.name(),
                    Sample.median(times, time -> time),
                    Collections.max(times));
        }
    }

    private static double trial(Cluster cluster, int number, String signal) throws IOException {
        cluster.awaitSettled();
        Node victim = cluster.nodes().get(number % 3);
        BrokerAddress survivor = cluster.nodes().get((number + 1) % 3).address();
        String trial = signal + number;
        List<Probe> publishers =
                IntStream.range(0, KEYS)
                        .mapToObj(key -> Probe.connectWithRetries(survivor, trial + "-" + key, 0))
                        .toList();
        double seconds;
        try (Probe consumer = Probe.connectWithRetries(survivor, trial, 0)) {
            consumer.subscribe(List.of("$share/bench/t/#"));
            deliverEveryKey(publishers, consumer, trial + " before ");
            long start = System.nanoTime();
            victim.process().signalWithDescendants(signal);
            deliverEveryKey(publishers, consumer, trial + " after ");
            seconds = Wait.secondsSince(start);
        }
        publishers.forEach(Probe::close);
        victim.restart();
        return seconds;
    }

    private static void deliverEveryKey(List<Probe> publishers, Probe consumer, String tag) {
        Probe.inParallel(
                KEYS,
                key ->
                        Wait.until(
                                "a PUBACK",
                                () -> {
                                    publishers.get(key).publish("t/" + key, tag + key);
                                    return true;
                                }));
        Set<String> pending =
                IntStream.range(0, KEYS)
                        .mapToObj(key -> tag + key)
                        .collect(Collectors.toCollection(HashSet::new));
        Wait.until(
                "the deliveries",
                Wait.LIMIT,
                Duration.ZERO,
                () -> {
                    pending.remove(consumer.receive(Duration.ofSeconds(1)));
                    return pending.isEmpty();
                });
    }
}
