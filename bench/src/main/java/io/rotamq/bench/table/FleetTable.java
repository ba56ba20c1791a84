package io.rotamq.bench.table;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Rival;
import io.rotamq.bench.process.Target;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.bench.load.Phase;
import io.rotamq.tools.bench.load.ProcessUsage;
import io.rotamq.tools.bench.load.RunListener;
import io.rotamq.tools.bench.report.MessageResult;
import java.io.IOException;
import java.time.Duration;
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

    /** A slow load warms up for this many times the usual period. */
    private static final int WARMUP_FACTOR = 4;

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header(
                "Broker",
                "CPU",
                "Resident, MiB",
                "Before the load, MiB",
                "PUBACK p50, ms",
                "PUBACK p99, ms");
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
        int publishers = harness.scaled(PUBLISHERS);
        String load =
                "share --publishers %d --rate %d --subscribers %d"
                                .formatted(publishers, publishers, harness.scaled(MEMBERS))
                        + " --source-address 127.0.1.1,127.0.1.2,127.0.1.3,127.0.1.4";
        if (broker.isJvm()) {
            Wait.pause(Duration.ofMillis(Math.round(1_000 * harness.warmupSeconds())));
        }
        ProcessUsage idle = ProcessUsage.of(broker.pids());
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
        MessageResult result =
                harness.runFleet(broker, load, broker.isJvm() ? WARMUP_FACTOR : 0.2, listener);
        double cpuSeconds = readings.getLast().cpuSeconds() - readings.getFirst().cpuSeconds();
        harness.row(
                broker.name(),
                cpuSeconds * 1e6 / result.throughput().delivered(),
                readings.getLast().residentBytes() / MEBIBYTE,
                idle.residentBytes() / MEBIBYTE,
                result.ackLatencyMs().p50(),
                result.ackLatencyMs().p99());
    }
}
