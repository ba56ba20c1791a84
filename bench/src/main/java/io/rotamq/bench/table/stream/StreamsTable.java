package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Comparison;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A standalone broker's streams beside a persistent share group, NATS JetStream and Kafka. */
public final class StreamsTable implements Table {
    @Override
    public void measure(Harness harness) throws IOException {
        Comparison table = StreamSetup.table(harness);
        List<Node> nodes = new ArrayList<>();
        for (Build build : harness.builds()) {
            nodes.add(build.withHeap("1g").node());
        }
        for (String type : List.of("shared", "key_shared")) {
            String load = "";
            for (Node node : nodes) {
                load = StreamSetup.declare(node, type, StreamSetup.PARTITIONS, type);
            }
            table.add("Stream, `" + type + "`", nodes, load);
        }
        table.add("Persistent share group", nodes, "share --persistent --topics 100000");
        for (Node node : nodes) {
            node.wipe();
        }
        if (harness.wantsRivals() && harness.wants("Periodic fsync")) {
            StreamSetup.addRival(
                    harness,
                    "Periodic fsync",
                    harness.rivals().nats(1),
                    "Nats",
                    StreamSetup.CLIENTS,
                    "replicas=1");
        }
        List<String> kafka = List.of("No fsync", "`flush.messages=1`");
        for (String label : kafka) {
            if (harness.wantsRivals() && harness.wants(label)) {
                StreamSetup.addRival(
                        harness,
                        label,
                        harness.rivals().kafka(),
                        "Kafka",
                        StreamSetup.CLIENTS,
                        "fsync=" + kafka.indexOf(label));
            }
        }
    }
}
