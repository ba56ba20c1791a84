package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.bench.report.MessageResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The cost of the stream options {@code deduplicate} and {@code sequence}. */
public final class GateTables {
    private static final String SEQUENCE =
            """
            "sequence": {"number": "user-property:sequence", "generation": "user-property:generation", "first": 0}\
            """;

    /** A short window, so that ids expire as fast as they come while it is measured. */
    private static final String DEDUPLICATE =
            """
            "deduplicate": {"id": "user-property:message-id", "window": "5s"}\
            """;

    private GateTables() {}

    /** CPU per message with both options and with none, for the same numbered messages. */
    public static void cpu(Harness harness) throws IOException {
        harness.header("Keys", "CPU, without", "CPU, both", "Ratio", "Rate, without", "Rate, both");
        Node node = harness.build().withHeap("1g").node();
        String plain = declare(node, "p", "");
        String gated = declare(node, "g", DEDUPLICATE + ", " + SEQUENCE);
        for (int keys : List.of(1_000, 100_000)) {
            if (!harness.wants(Integer.toString(keys))) {
                continue;
            }
            String rest = " --keys " + keys;
            harness.warmUp(node, gated + rest);
            harness.warmUp(node, plain + rest);
            List<Sample> without = new ArrayList<>();
            List<Sample> both = new ArrayList<>();
            for (int run = 0; run < harness.runs(); run++) {
                without.add(harness.sample(node, plain + rest));
                both.add(harness.sample(node, gated + rest));
            }
            harness.row(
                    keys,
                    Sample.median(without, Sample::cpu),
                    Sample.median(both, Sample::cpu),
                    1 + Sample.cpuChange(without, both) / 100,
                    Sample.median(without, Sample::rate),
                    Sample.median(both, Sample::rate));
        }
    }

    /** Two messages for each of a million keys under a small heap, and then a restart. */
    public static void keys(Harness harness) throws IOException {
        harness.header("Checkpoints", "Stored/s", "Live heap, MiB", "Restart, s");
        int keys = harness.scaled(1_000_000);
        Node node = harness.build().withHeap("256m").node();
        String load = declare(node, "g", SEQUENCE) + " --keys " + keys + " --messages " + 2 * keys;
        MessageResult result = (MessageResult) harness.run(node, load, Harness.SILENT);
        long heap = node.jvm().liveBytes();
        double seconds = node.restart();
        Wait.until("the checkpoints", () -> checkpoints(node) >= keys);
        harness.row(
                checkpoints(node), result.throughput().publishedPerSecond(), heap >> 20, seconds);
    }

    private static long checkpoints(Node node) throws IOException {
        return node.request("GET", "/api/v1/streams/g", null).at("/gate/checkpoints").asLong(0);
    }

    private static String declare(Node node, String name, String options) throws IOException {
        String load = StreamSetup.declare(node, name, StreamSetup.PARTITIONS, "shared");
        node.request("PATCH", "/api/v1/streams/" + name, "{" + options + "}");
        return load + " --numbered";
    }
}
