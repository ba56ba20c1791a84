package io.rotamq.bench.table.cluster;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.tools.bench.report.Latency;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * How long a SUBACK takes in a calm cluster, and whether the subscription then gets a message that
 * is published at another node right after it.
 */
public final class SubackTable implements Table {
    private static final Duration LAST_DELIVERY = Duration.ofSeconds(1);

    private record Run(Latency suback, int missed) {}

    private record Row(String kind, String broker) {}

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header("Subscription", "Broker", "SUBACK p50, ms", "p99, ms", "Missed, %");
        int count = harness.scaled(1_000);
        Map<Row, List<Run>> rows = new LinkedHashMap<>();
        for (int run = 0; run < harness.runs(); run++) {
            for (Build build : harness.builds()) {
                Cluster cluster = build.cluster();
                var _ = subscribe(cluster, "", "warm-up/", count);
                rows.computeIfAbsent(new Row("Plain", build.name()), _ -> new ArrayList<>())
                        .add(subscribe(cluster, "", "plain/", count));
                rows.computeIfAbsent(new Row("Shared", build.name()), _ -> new ArrayList<>())
                        .add(subscribe(cluster, "$share/workers/", "shared/", count));
                for (Node node : cluster.nodes()) {
                    node.wipe();
                }
                cluster.etcd().close();
            }
        }
        rows.forEach((row, runs) ->
                harness.row(
                        row.kind(),
                        row.broker(),
                        Sample.median(runs, each -> each.suback().p50()),
                        Sample.median(runs, each -> each.suback().p99()),
                        Sample.median(runs, each -> 100.0 * each.missed() / count)));
    }

    private static Run subscribe(Cluster cluster, String share, String prefix, int count)
            throws IOException {
        Histogram suback = Latency.histogram();
        int received = 0;
        try (Probe publisher =
                        Probe.connectWithRetries(
                                cluster.nodes().getFirst().address(), prefix + "publisher", 0);
                Probe subscriber =
                        Probe.connectWithRetries(
                                cluster.nodes().getLast().address(), prefix + "subscriber", 0)) {
            for (int i = 0; i < count; i++) {
                long start = System.nanoTime();
                subscriber.subscribe(List.of(share + prefix + i));
                Latency.record(suback, System.nanoTime() - start);
                publisher.publish(prefix + i, "reply");
                while (subscriber.receive(Duration.ZERO) != null) {
                    received++;
                }
            }
            while (received < count && subscriber.receive(LAST_DELIVERY) != null) {
                received++;
            }
        }
        return new Run(Latency.of(suback), count - received);
    }
}
