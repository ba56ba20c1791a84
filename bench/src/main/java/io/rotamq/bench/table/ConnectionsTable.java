package io.rotamq.bench.table;

import com.sun.management.UnixOperatingSystemMXBean;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Target;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.bench.load.Phase;
import io.rotamq.tools.bench.load.ProcessUsage;
import io.rotamq.tools.bench.load.RunListener;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The cost of idle connections at 100,000, or the descriptor limit, and at a tenth of that. */
final class ConnectionsTable implements Table {
    /** A closed connection stays on the heap this long, which would inflate the baseline. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

    @Override
    public void measure(Harness harness) throws IOException {
        long descriptors =
                ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
                        .getMaxFileDescriptorCount();
        int most = harness.scaled(Math.clamp(descriptors - 1_000, 1_000, 100_000));
        harness.header(
                "Connections", "Broker", "Connects/s", "CPU", "Heap each, B", "Resident each, B");
        for (Target node : harness.nodePerBuild("limits.max-connections=1000000")) {
            harness.warmUp(node, load(most / 10));
            row(harness, node, most / 10);
            row(harness, node, most);
        }
        if (harness.wantsRivals()) {
            row(harness, harness.rivals().mosquitto(), most / 10);
            row(harness, harness.rivals().mosquitto(), most);
        }
    }

    private static void row(Harness harness, Target broker, int count) throws IOException {
        List<Long> resident = new ArrayList<>();
        List<Double> memory = new ArrayList<>();
        awaitNoConnections(broker);
        Wait.pause(CLOSE_TIMEOUT);
        harness.run(
                broker,
                load(count) + " --hold 0",
                new RunListener() {
                    @Override
                    public void entering(Phase phase) throws IOException {
                        memory.add(
                                broker instanceof Node node
                                        ? (double) node.jvm().liveBytes()
                                        : Double.NaN);
                        resident.add(ProcessUsage.of(broker.pids()).residentBytes());
                    }
                });
        List<Sample> runs = new ArrayList<>();
        // CPU time advances in steps of 10 ms, so short runs are repeated more often and averaged.
        int repeats = harness.runs() * (count < harness.scaled(5_000) ? 3 : 1);
        for (int i = 0; i < repeats; i++) {
            awaitNoConnections(broker);
            runs.add(harness.sample(broker, load(count)));
        }
        harness.row(
                count,
                broker.name(),
                Sample.median(runs, Sample::rate),
                runs.stream().mapToDouble(Sample::cpu).average().orElseThrow(),
                (memory.getLast() - memory.getFirst()) / count,
                broker.isJvm()
                        ? Double.NaN
                        : (double) (resident.getLast() - resident.getFirst()) / count);
    }

    /** Closing the previous run's connections must not count towards the next. */
    private static void awaitNoConnections(Target broker) {
        Wait.until(
                "the broker to close its connections",
                () -> {
                    try (Stream<Path> descriptors =
                            Files.list(Path.of("/proc/" + broker.pids().getFirst(), "fd"))) {
                        return descriptors.count() < 500;
                    }
                });
        Wait.pause(Duration.ofSeconds(1));
    }

    private static String load(int count) {
        // Linux searches slowly for a free port once half of an address's ports are taken.
        String sources =
                IntStream.rangeClosed(1, Math.max(32, count / 1_000))
                        .mapToObj(i -> "127.0.1." + i)
                        .collect(Collectors.joining(","));
        return "conn --connections " + count + " --source-address " + sources;
    }
}
