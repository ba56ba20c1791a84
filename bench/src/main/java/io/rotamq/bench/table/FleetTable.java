package io.rotamq.bench.table;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Rival;
import io.rotamq.bench.process.Target;
import io.rotamq.launcher.Commands;
import io.rotamq.tools.bench.load.Phase;
import io.rotamq.tools.bench.load.ProcessUsage;
import io.rotamq.tools.bench.load.RunListener;
import io.rotamq.tools.bench.report.Latency;
import io.rotamq.tools.bench.report.MessageResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * One node with default JVM options under many publishers that each send one message a second to a
 * share group. Each broker runs alone, and CPU includes the compiler and the collector.
 */
final class FleetTable implements Table {
    private static final int PUBLISHERS = 15_000;
    private static final int MEMBERS = 150;
    private static final double MEBIBYTE = 1 << 20;

    private record Run(double cpuMicros, double residentMebibytes, Latency acks) {}

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header("Broker", "CPU", "Resident, MiB", "PUBACK p50, ms", "PUBACK p99, ms");
        for (Build build : harness.builds()) {
            Node node =
                    new Node(
                            build.workspace(),
                            build.name(),
                            build.launcher().withJavaOptions(Commands.words(build.javaOptions())),
                            build.overrides());
            row(harness, node.start());
            node.kill();
        }
        if (harness.wantsRivals()) {
            try (Rival mosquitto = harness.rivals().mosquitto()) {
                row(harness, mosquitto);
            }
        }
    }

    private static void row(Harness harness, Target broker) throws IOException {
        List<Run> runs = new ArrayList<>();
        for (int i = 0; i < harness.runs(); i++) {
            boolean cold = i == 0 && broker.isJvm();
            runs.add(run(harness, broker, harness.warmupSeconds() * (cold ? 2 : 0.2)));
        }
        harness.row(
                broker.name(),
                Sample.median(runs, Run::cpuMicros),
                Sample.median(runs, Run::residentMebibytes),
                Sample.median(runs, run -> run.acks().p50()),
                Sample.median(runs, run -> run.acks().p99()));
    }

    /** The warm-up is part of the run, so that the cost of connecting stays outside the figures. */
    private static Run run(Harness harness, Target broker, double warmupSeconds)
            throws IOException {
        int publishers = harness.scaled(PUBLISHERS);
        String load =
                ("share --publishers %d --rate %d --subscribers %d --warmup %dms --duration %dms"
                                + " --source-address 127.0.1.1,127.0.1.2,127.0.1.3,127.0.1.4")
                        .formatted(
                                publishers,
                                publishers,
                                harness.scaled(MEMBERS),
                                Math.round(1_000 * warmupSeconds),
                                Math.round(1_000 * harness.runSeconds()));
        harness.progress(broker.name() + ": " + load);
        List<ProcessUsage> readings = new ArrayList<>();
        RunListener listener =
                new RunListener() {
                    @Override
                    public void entering(Phase phase) {
                        if (phase == Phase.MEASURING || phase == Phase.MEASURED) {
                            readings.add(ProcessUsage.of(broker.pids()));
                        }
                    }
                };
        MessageResult result = (MessageResult) harness.run(broker, load, listener);
        harness.verify(broker, load, result);
        double cpuSeconds = readings.getLast().cpuSeconds() - readings.getFirst().cpuSeconds();
        return new Run(
                cpuSeconds * 1e6 / result.throughput().delivered(),
                readings.getLast().residentBytes() / MEBIBYTE,
                result.ackLatencyMs());
    }
}
