package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The broker's cost of a job that is settled explicitly, against one settled by its PUBACK. */
public final class SettlementTable implements Table {
    @Override
    public void measure(Harness harness) throws IOException {
        harness.header(
                "Type", "CPU, PUBACK", "CPU, explicit", "Ratio", "Rate, PUBACK", "Rate, explicit");
        Node node = harness.build().withHeap("1g").node();
        for (String type : List.of("shared", "key_shared")) {
            if (!harness.wants(type)) {
                continue;
            }
            String load = StreamSetup.declare(node, type, StreamSetup.PARTITIONS, type);
            String explicitLoad = load + " --settle explicit";
            harness.warmUp(node, load);
            harness.warmUp(node, explicitLoad);
            List<Sample> pubAck = new ArrayList<>();
            List<Sample> explicit = new ArrayList<>();
            for (int run = 0; run < harness.runs(); run++) {
                pubAck.add(harness.sample(node, load));
                explicit.add(harness.sample(node, explicitLoad));
            }
            harness.row(
                    "`" + type + "`",
                    Sample.median(pubAck, Sample::cpu),
                    Sample.median(explicit, Sample::cpu),
                    1 + Sample.cpuChange(pubAck, explicit) / 100,
                    Sample.median(pubAck, Sample::rate),
                    Sample.median(explicit, Sample::rate));
        }
    }
}
