package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.launcher.Wait;
import io.rotamq.tools.bench.load.ProcessUsage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** An idle cluster from a folder, with each node's etcd: with a new stream, and with it spread. */
public final class IdleClusterTable implements Table {
    private static final int PARTITIONS = 6;

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header("Stream", "Per node, % of a core", "Of which etcd");
        List<Node> nodes = harness.build().prepareFromFolder();
        for (Node node : nodes) {
            node.launch();
        }
        nodes.forEach(Node::awaitReady);
        Node first = nodes.getFirst();
        harness.run(
                first,
                StreamSetup.declare(first, "t", PARTITIONS, "key_shared")
                        + " --messages "
                        + harness.scaled(10_000),
                Harness.SILENT);
        row(harness, "One slot", nodes);
        if (harness.wants("Six slots")) {
            StreamSetup.spread(first, "t", PARTITIONS);
            row(harness, "Six slots", nodes);
        }
        nodes.forEach(Node::kill);
    }

    private static void row(Harness harness, String label, List<Node> nodes) throws IOException {
        harness.progress(label + ": idle");
        Wait.pause(Duration.ofMillis(Math.round(1_000 * harness.warmupSeconds())));
        List<Long> brokers = nodes.stream().map(node -> node.process().pid()).toList();
        List<Long> etcd =
                nodes.stream()
                        .flatMap(node -> node.process().handle().descendants())
                        .map(ProcessHandle::pid)
                        .toList();
        long start = System.nanoTime();
        double brokersBefore = cpuSeconds(brokers);
        double etcdBefore = cpuSeconds(etcd);
        Wait.pause(Duration.ofMillis(Math.round(1_000 * harness.runSeconds() * harness.runs())));
        double percent = 100 / Wait.secondsSince(start) / nodes.size();
        double ofEtcd = (cpuSeconds(etcd) - etcdBefore) * percent;
        harness.row(label, (cpuSeconds(brokers) - brokersBefore) * percent + ofEtcd, ofEtcd);
    }

    private static double cpuSeconds(List<Long> pids) {
        return ProcessUsage.of(pids).cpuSeconds();
    }
}
