package io.rotamq.bench.table.cluster;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.measure.Usage;
import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.Jvm;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.bench.process.Target;
import io.rotamq.testkit.process.EtcdProcess;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.bench.load.ProcessUsage;
import io.rotamq.tools.bench.report.Figure;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** How fast subscriptions spread through etcd in a burst, and what they cost. */
public final class SubscriptionsTable implements Table {
    private static final int CLIENTS = 200;
    private static final int FILTERS_PER_PACKET = 50;
    private static final String ETCD_BYTES = "etcd_mvcc_db_total_size_in_use_in_bytes";

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header("Subscriptions", "Figure", "Value");
        measure(harness, "Shared", i -> "$share/workers/site/" + i % 1_000 + "/sensors/+");
        measure(harness, "Plain", i -> "site/" + i + "/sensors/+");
    }

    private static void measure(Harness harness, String kind, IntFunction<String> filter)
            throws IOException {
        Cluster cluster = harness.cluster();
        BiConsumer<String, Number> row = (figure, value) -> harness.row(kind, figure, value);
        List<Probe> clients =
                IntStream.range(0, CLIENTS)
                        .mapToObj(i ->
                                Probe.connectWithRetries(
                                        cluster.nodes().get(i % 3).address(), "client" + i, 0))
                        .toList();
        int count = harness.scaled(100_000);
        burst(cluster, clients, IntStream.range(0, count).mapToObj(filter).toList(), row);
        long start = System.nanoTime();
        Node fourth = harness.rotamq(cluster.etcd().settingsFor("N4").toArray(String[]::new));
        Wait.until("a new node to know all subscriptions", () -> knownRecords(fourth) >= count);
        row.accept("Start of another node, s", Wait.secondsSince(start));
        fourth.kill();
        cluster.nodes().forEach(Node::kill);
        cluster.etcd().wipe();
        clients.forEach(Probe::close);
    }

    private static void burst(
            Cluster cluster,
            List<Probe> clients,
            List<String> filters,
            BiConsumer<String, Number> row)
            throws IOException {
        EtcdProcess etcd = cluster.etcd();
        List<Long> etcdPid = List.of(etcd.process().pid());
        Jvm first = cluster.nodes().getFirst().jvm();
        int count = filters.size();
        int each = count / CLIENTS;
        long memory = first.liveBytes();
        Usage usage = Usage.before(cluster);
        long expected = knownRecords(cluster) + 2L * count;
        double etcdBytes = etcd.metric(ETCD_BYTES);
        double etcdCpu = ProcessUsage.of(etcdPid).cpuSeconds();
        long start = System.nanoTime();
        Probe.inParallel(
                CLIENTS,
                i -> {
                    List<String> own = filters.subList(i * each, (i + 1) * each);
                    for (int from = 0; from < each; from += FILTERS_PER_PACKET) {
                        clients.get(i)
                                .subscribe(
                                        own.subList(
                                                from, Math.min(each, from + FILTERS_PER_PACKET)));
                    }
                });
        Wait.until("all nodes to know the subscriptions", () -> knownRecords(cluster) >= expected);
        row.accept(Figure.format(count) + " known on all nodes, s", Wait.secondsSince(start));
        row.accept(
                "CPU each, etcd", (ProcessUsage.of(etcdPid).cpuSeconds() - etcdCpu) * 1e6 / count);
        row.accept(
                "CPU each, per node", Usage.since(usage, cluster).cpuSeconds() * 1e6 / count / 3);
        row.accept("Bytes each, per node", (first.liveBytes() - memory) / count);
        row.accept("Bytes each, etcd", (etcd.metric(ETCD_BYTES) - etcdBytes) / count);
    }

    /** The etcd records of other nodes that each node has seen, summed. */
    private static long knownRecords(Target target) throws IOException {
        long sum = 0;
        for (Node node : target.nodes()) {
            sum += node.clusterStatus().required("facts-of-others").asLong();
        }
        return sum;
    }
}
