package io.rotamq.bench.table;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.PairedRuns;
import io.rotamq.bench.measure.PairedRuns.Side;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.process.HttpEndpoint;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** The cost of rate limits, and of logins through an HTTP service. */
final class AccessTables {
    private static final String MESSAGE_RATE = "100000000/s";
    private static final String BYTE_RATE = "100GiB/s";
    private static final Duration HOOK_DELAY = Duration.ofMillis(50);
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(2);

    private AccessTables() {}

    /**
     * The limits are so high that no client is slowed. Messages go through one broker, from a user
     * with limits and from one without, because two JVMs of one build differ by more than limits
     * cost. The limit on connections applies to a whole node, so connects need two.
     */
    static void limits(Harness harness) throws IOException {
        harness.header(
                "Load",
                "Compared",
                "CPU µs, first",
                "CPU µs, second",
                "Change, %",
                "95 % interval");
        List<String> levels =
                Stream.of("0", "1").filter(qos -> harness.wants("QoS " + qos)).toList();
        if (!levels.isEmpty()) {
            Path file =
                    Files.writeString(
                            harness.directory().resolve("limits.yaml"),
                            "limits.rate.users: [{user: limited, messages: %s, bytes: %s}]\n"
                                    .formatted(MESSAGE_RATE, BYTE_RATE));
            Node node = harness.rotamq("--config=" + file);
            for (String qos : levels) {
                String load =
                        "share --qos %s --warmup 0 --duration %sms --username "
                                .formatted(qos, PairedRuns.RUN_MILLIS);
                PairedRuns.compare(
                        harness,
                        "QoS " + qos,
                        "limits off, on",
                        new Side(node, load + "exempt"),
                        new Side(node, load + "limited"));
            }
            node.kill();
        }
        if (harness.wants("Connects")) {
            Node on =
                    harness.rotamq(
                            "limits.rate.messages=" + MESSAGE_RATE,
                            "limits.rate.bytes=" + BYTE_RATE,
                            "limits.rate.connections=1000000/s");
            compareConnects(harness, "limits off, on", harness.rotamq(), on);
        }
        if (harness.builds().size() > 1 && harness.wants("Baseline")) {
            compareConnects(
                    harness,
                    "baseline, limits off",
                    harness.builds().getLast().node(),
                    harness.rotamq());
        }
    }

    private static void compareConnects(Harness harness, String compared, Node first, Node second)
            throws IOException {
        String load = "conn --hold 0 --connections " + harness.scaled(2_000);
        PairedRuns.compare(
                harness, "Connects", compared, new Side(first, load), new Side(second, load));
        first.kill();
        second.kill();
    }

    /** A fleet logs in while two connected clients time their messages. The first run is cold. */
    static void logins(Harness harness) throws IOException {
        try (HttpEndpoint service = HttpEndpoint.start(() -> Wait.pause(HOOK_DELAY))) {
            Node node = harness.rotamq("security.http.login.url=" + service.url());
            harness.header(
                    "Run",
                    "Clients",
                    "Seconds",
                    "CPU µs per login",
                    "Others' p99, ms",
                    "Others' maximum, ms");
            try (Probe publisher = Probe.connect(node.address(), "publisher", 0);
                    Probe subscriber = Probe.connect(node.address(), "subscriber", 0)) {
                subscriber.subscribe(List.of("probe"));
                subscriber.awaitRoute(publisher, "probe");
                for (int run = 1; run <= harness.runs(); run++) {
                    logInFleet(harness, node, run, publisher, subscriber);
                }
            }
        }
    }

    private static void logInFleet(
            Harness harness, Node node, int run, Probe publisher, Probe subscriber)
            throws IOException {
        int clients = harness.scaled(10_000);
        AtomicBoolean running = new AtomicBoolean(true);
        CompletableFuture<List<Double>> latencies =
                CompletableFuture.supplyAsync(
                        () -> latencies(publisher, subscriber, running),
                        Thread.ofPlatform().daemon()::start);
        Sample fleet;
        try {
            fleet = harness.sample(node, "conn --concurrency 250 --connections " + clients);
        } finally {
            running.set(false);
        }
        List<Double> sorted = latencies.join().stream().sorted().toList();
        harness.row(
                run,
                clients,
                clients / fleet.rate(),
                fleet.cpu(),
                sorted.get(sorted.size() * 99 / 100),
                sorted.getLast());
    }

    /** Milliseconds from each publish to its delivery. */
    private static List<Double> latencies(
            Probe publisher, Probe subscriber, AtomicBoolean running) {
        List<Double> millis = new ArrayList<>();
        try {
            do {
                long start = System.nanoTime();
                String text = Long.toString(start);
                publisher.publish("probe", text);
                String received;
                do {
                    received = subscriber.receive(Wait.LIMIT);
                } while (received != null && !received.equals(text));
                millis.add((System.nanoTime() - start) / 1e6);
                Wait.pause(PROBE_INTERVAL);
            } while (running.get());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return millis;
    }
}
