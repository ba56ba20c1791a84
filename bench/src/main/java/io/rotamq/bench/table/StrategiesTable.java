package io.rotamq.bench.table;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.tools.bench.report.MessageResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Each sharing strategy on one warm broker: its cost, and whether it keeps the order per key. */
final class StrategiesTable implements Table {
    private static final List<String> STRATEGIES =
            List.of(
                    "round_robin_per_group",
                    "round_robin",
                    "random",
                    "sticky",
                    "local",
                    "hash_clientid",
                    "hash_topic",
                    "least_inflight",
                    "failover",
                    "exclusive",
                    "key_shared");

    @Override
    public void measure(Harness harness) throws IOException {
        Node node = harness.rotamq();
        harness.header(
                "Strategy",
                "Rate, /s",
                "CPU",
                "CPU, 1,000 members",
                "CPU, 1,000 groups",
                "Reordered of 500");
        for (String strategy : STRATEGIES.stream().filter(harness::wants).toList()) {
            node.request(
                    "PUT",
                    "/api/v1/sharing/rules",
                    "{\"strategy\": \"" + strategy + "\", \"key\": \"topic\"}");
            boolean exclusive = strategy.equals("exclusive");
            String members = exclusive ? " --subscribers 1" : "";
            String share = "share --topics 64" + members;
            harness.warmUp(node, share);
            List<Sample> saturated = samples(harness, node, share);
            int many = harness.scaled(1_000);
            double manyMembers =
                    exclusive
                            ? Double.NaN
                            : cpu(harness, node, share + " --rate 5000 --subscribers " + many);
            double manyGroups =
                    cpu(
                            harness,
                            node,
                            "share --rate 20 --subscribers 2 --groups " + many + members);
            String load = "keyed --rate 0 --publishers 7 --keys 21 --messages 500" + members;
            MessageResult keyed = (MessageResult) harness.attempt(node, load, Harness.SILENT);
            harness.row(
                    "`" + strategy + "`",
                    Sample.median(saturated, Sample::rate),
                    Sample.median(saturated, Sample::cpu),
                    manyMembers,
                    manyGroups,
                    keyed.counts().outOfOrder());
        }
    }

    private static double cpu(Harness harness, Node node, String load) throws IOException {
        return Sample.median(samples(harness, node, load), Sample::cpu);
    }

    private static List<Sample> samples(Harness harness, Node node, String load)
            throws IOException {
        List<Sample> samples = new ArrayList<>();
        for (int i = 0; i < harness.runs(); i++) {
            samples.add(harness.sample(node, load));
        }
        return samples;
    }
}
