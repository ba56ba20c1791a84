package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.measure.Usage;
import io.rotamq.bench.process.Cluster;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.bench.load.ProcessUsage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** An idle cluster from a folder, with each node's etcd: with a new stream, and with it spread. */
public final class IdleClusterTable implements Table {
    private static final int PARTITIONS = 6;

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header(
                "Stream",
                "Broker",
                "Per node, % of a core",
                "Of which etcd",
                "Wake-ups per node, /s",
                "Resident per broker, MiB");
        for (Build build : harness.builds()) {
            Cluster cluster = build.clusterFromFolder();
            String load = StreamSetup.declare(cluster, "t", PARTITIONS, "key_shared");
            harness.run(cluster, load + " --messages " + harness.scaled(10_000), Harness.SILENT);
            row(harness, "One slot", cluster);
            if (harness.wants("Six slots")) {
                StreamSetup.spread(cluster, "t", PARTITIONS);
                row(harness, "Six slots", cluster);
            }
            cluster.kill();
        }
    }

    private static void row(Harness harness, String label, Cluster cluster) throws IOException {
        harness.progress(cluster.name() + ", " + label + ": idle");
        Wait.pause(Duration.ofMillis(Math.round(1_000 * harness.warmupSeconds())));
        List<Long> brokers = cluster.nodes().stream().map(node -> node.process().pid()).toList();
        long start = System.nanoTime();
        Usage before = Usage.before(cluster);
        ProcessUsage brokersBefore = ProcessUsage.of(brokers);
        Wait.pause(Duration.ofMillis(Math.round(1_000 * harness.runSeconds() * harness.runs())));
        Usage all = Usage.since(before, cluster);
        ProcessUsage brokersAfter = ProcessUsage.of(brokers);
        double nodeSeconds = Wait.secondsSince(start) * brokers.size();
        double ofBrokers = brokersAfter.cpuSeconds() - brokersBefore.cpuSeconds();
        harness.row(
                label,
                cluster.name(),
                100 * all.cpuSeconds() / nodeSeconds,
                100 * (all.cpuSeconds() - ofBrokers) / nodeSeconds,
                all.wakeUps() / nodeSeconds,
                brokersAfter.residentBytes() / (double) (1 << 20) / brokers.size());
    }
}
