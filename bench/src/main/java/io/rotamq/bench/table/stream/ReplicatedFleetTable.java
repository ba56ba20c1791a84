package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.measure.Usage;
import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.Nats;
import io.rotamq.bench.process.Rival;
import io.rotamq.bench.process.Target;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.bench.load.Phase;
import io.rotamq.tools.bench.load.RunListener;
import io.rotamq.tools.bench.report.MessageResult;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Three replicas under many slow publishers, and idle afterwards. Each broker runs alone, since
 * compilers and heartbeats use CPU without any load. CPU is in cores of all three servers.
 */
public final class ReplicatedFleetTable implements Table {

    private static final List<Integer> RATES = List.of(300, 3_000, 30);
    private static final int PARTITIONS = 6;

    /** A slow load warms up for this many times the usual period. */
    private static final int WARMUP_FACTOR = 4;

    private static final String SESSION = "durable --mqtt 3.1.1";

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header(
                "Workload",
                "Broker",
                "Cores",
                "Of which the compiler",
                "Wake-ups per message",
                "PUBACK p50, ms",
                "PUBACK p99, ms");
        for (Build build : harness.builds()) {
            for (String workload : List.of("Stream", "Session")) {
                if (wants(harness, workload)) {
                    Cluster cluster = build.clusterFromFolder();
                    String load =
                            workload.equals("Session")
                                    ? SESSION
                                    : StreamSetup.declare(cluster, "t", PARTITIONS, "key_shared")
                                            + " --keys 500 --subscribers 12 --subscribe-at"
                                            + " N1,N2,N3";
                    rows(harness, workload, cluster, load + " --publish-to N1,N2,N3");
                    idle(harness, workload + ", idle", cluster);
                    cluster.kill();
                }
            }
        }
        if (harness.wantsRivals() && wants(harness, "Session")) {
            for (Nats nats : harness.rivals().nats().variants()) {
                natsRows(harness, nats);
            }
        }
    }

    private static void natsRows(Harness harness, Nats variant) throws IOException {
        List<Integer> ports = Stream.generate(FreePort::take).limit(3).toList();
        try (Rival nats = variant.startMqtt(ports)) {
            // The first client makes it create its streams.
            Wait.until(
                    "NATS to serve MQTT",
                    () ->
                            harness.attempt(nats, SESSION + " --messages 1", Harness.SILENT)
                                    .errors()
                                    .isEmpty());
            rows(
                    harness,
                    "Session",
                    nats,
                    SESSION
                            + " --publish-to "
                            + ports.stream()
                                    .map(port -> "127.0.0.1:" + port)
                                    .collect(Collectors.joining(",")));
        }
    }

    private static boolean wants(Harness harness, String workload) {
        return RATES.stream().anyMatch(rate -> harness.wants(label(workload, rate)));
    }

    private static String label(String workload, int rate) {
        return workload + ", " + rate + "/s";
    }

    private static void rows(Harness harness, String workload, Target broker, String scenario)
            throws IOException {
        // A JVM is warm soonest under load. Another broker may fall behind at the highest rate.
        for (int rate : broker.isJvm() ? RATES : RATES.stream().sorted().toList()) {
            String label = label(workload, rate);
            if (!harness.wants(label)) {
                continue;
            }
            String load = scenario + " --publishers " + harness.scaled(500) + " --rate " + rate;
            CoreMeter cores = new CoreMeter(broker);
            MessageResult result =
                    harness.runFleet(broker, load, broker.isJvm() ? WARMUP_FACTOR : 0.5, cores);
            harness.row(
                    label,
                    broker.name(),
                    cores.all,
                    cores.compiler,
                    cores.wakeUps / rate,
                    result.ackLatencyMs().p50(),
                    result.ackLatencyMs().p99());
        }
    }

    private static void idle(Harness harness, String label, Cluster cluster) throws IOException {
        if (harness.wants(label)) {
            harness.progress(cluster.name() + ": idle");
            double seconds = harness.runSeconds() * harness.runs();
            double settling = Math.max(0, harness.warmupSeconds() * WARMUP_FACTOR - seconds);
            Wait.pause(Duration.ofMillis(Math.round(1_000 * settling)));
            CoreMeter cores = new CoreMeter(cluster);
            cores.entering(Phase.MEASURING);
            Wait.pause(Duration.ofMillis(Math.round(1_000 * seconds)));
            cores.entering(Phase.MEASURED);
            harness.row(
                    label,
                    cluster.name(),
                    cores.all,
                    cores.compiler,
                    Double.NaN,
                    Double.NaN,
                    Double.NaN);
        }
    }

    /** Divides CPU time by the time that really passed, which includes the wait for deliveries. */
    private static final class CoreMeter implements RunListener {
        private final Target target;
        private @Nullable Usage before;
        private long startedAt;
        double all;
        double compiler;

        /** Per second. */
        double wakeUps;

        CoreMeter(Target target) {
            this.target = target;
        }

        @Override
        public void entering(Phase phase) throws IOException {
            if (phase == Phase.MEASURING) {
                before = Usage.before(target);
                startedAt = System.nanoTime();
            } else if (phase == Phase.MEASURED) {
                Usage used = Usage.since(Objects.requireNonNull(before), target);
                double seconds = Wait.secondsSince(startedAt);
                all = used.cpuSeconds() / seconds;
                compiler = used.jitSeconds() / seconds;
                wakeUps = used.wakeUps() / seconds;
            }
        }
    }
}
