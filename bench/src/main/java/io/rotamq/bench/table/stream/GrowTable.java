package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.measure.Usage;
import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.bench.load.Phase;
import io.rotamq.tools.bench.load.RunListener;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * How long there is no service while a standalone broker with a backlog becomes a node of a new
 * cluster. One trial each; workers then take the backlog, which shows that it is whole.
 */
public final class GrowTable implements Table {
    private static final Duration LIMIT = Duration.ofMinutes(30);

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header("Backlog", "Build", "No service, s", "CPU, s", "Written, MiB");
        for (int jobs : List.of(200_000, 400_000, 2_000_000)) {
            if (harness.wants(label(jobs))) {
                for (Build build : harness.builds()) {
                    grow(harness, build, harness.scaled(jobs));
                }
            }
        }
    }

    private static String label(int jobs) {
        return String.format(Locale.ROOT, "%,d jobs", jobs);
    }

    private static void grow(Harness harness, Build build, int jobs) throws IOException {
        Node standalone = build.node();
        Cluster cluster = new Cluster(build.name(), null, build.prepareFromFolder());
        String load =
                StreamSetup.declare(standalone, "t", StreamSetup.PARTITIONS, "key_shared")
                        + " --backlog --size 500 --messages "
                        + jobs;
        harness.run(
                standalone,
                load,
                new RunListener() {
                    @Override
                    public void entering(Phase phase) throws IOException {
                        if (phase == Phase.RESUMING) {
                            handOver(standalone, cluster.nodes().getFirst());
                            double seconds = start(cluster);
                            Usage used = Usage.before(cluster);
                            harness.row(
                                    label(jobs),
                                    build.name(),
                                    seconds,
                                    used.cpuSeconds(),
                                    used.writtenBytes() >> 20);
                        }
                    }
                });
        for (Node node : cluster.nodes()) {
            node.wipe();
        }
    }

    /** The node takes the broker's data and its port. */
    private static void handOver(Node standalone, Node node) throws IOException {
        standalone.kill();
        Files.delete(node.data());
        Files.move(standalone.data(), node.data());
        node.set("mqtt.port", Integer.toString(standalone.address().port()));
    }

    /** Returns the seconds until every node accepts clients. */
    private static double start(Cluster cluster) throws IOException {
        long begun = System.nanoTime();
        for (Node node : cluster.nodes()) {
            node.launch();
        }
        for (Node node : cluster.nodes()) {
            Wait.until(
                    node.name() + " to accept clients",
                    LIMIT,
                    Duration.ofMillis(100),
                    () -> node.isReady() || !node.process().isAlive());
            node.awaitReady();
        }
        return Wait.secondsSince(begun);
    }
}
