package io.rotamq.bench.table;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.tools.bench.load.Phase;
import io.rotamq.tools.bench.load.ProcessUsage;
import io.rotamq.tools.bench.load.RunListener;
import io.rotamq.tools.bench.report.MessageResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A saturated share group on a new node, soon after its first publish and once it is warm. */
final class WarmUpTable implements Table {
    private static final String LOAD = "share";

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header("Broker", "CPU, seconds 3 to 7", "CPU, warm", "Ratio");
        // The load generator shares this JVM, and must not be cold itself.
        Node first = harness.rotamq();
        harness.warmUp(first, LOAD);
        first.kill();
        for (Build build : harness.builds()) {
            List<Double> early = new ArrayList<>();
            double warm = 0;
            for (int run = 1; run <= harness.runs(); run++) {
                Node node = build.node();
                early.add(earlyCpu(harness, node));
                if (run == harness.runs()) {
                    harness.warmUp(node, LOAD);
                    warm = harness.sample(node, LOAD).cpu();
                }
                node.wipe();
            }
            double median = Sample.median(early, cpu -> cpu);
            harness.row(build.name(), median, warm, median / warm);
        }
    }

    private static double earlyCpu(Harness harness, Node node) throws IOException {
        List<Double> seconds = new ArrayList<>();
        RunListener meter =
                new RunListener() {
                    @Override
                    public void entering(Phase phase) {
                        if (phase == Phase.MEASURING || phase == Phase.MEASURED) {
                            seconds.add(ProcessUsage.of(node.pids()).cpuSeconds());
                        }
                    }
                };
        String load =
                "%s --warmup %dms --duration %dms"
                        .formatted(LOAD, harness.scaled(3_000), harness.scaled(4_000));
        harness.progress(node.name() + ": " + load);
        MessageResult result = (MessageResult) harness.run(node, load, meter);
        return (seconds.getLast() - seconds.getFirst()) * 1e6 / result.throughput().delivered();
    }
}
