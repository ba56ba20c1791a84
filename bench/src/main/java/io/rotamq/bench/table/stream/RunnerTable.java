package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.HttpEndpoint;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * The rate of {@code rotamq work --http} on a backlog, against that of wrk with as many
 * connections. Both are counted at the same endpoint, which runs in this JVM. One process of each
 * serves all rows, and is suspended while the other has its turn.
 */
public final class RunnerTable implements Table {
    private static final int CONCURRENCY = 32;
    private static final String STREAM = "jobs";

    /** After a client is resumed, before it is counted. */
    private static final Duration START_TIME = Duration.ofMillis(200);

    private final LongAdder requests = new LongAdder();
    private volatile Duration delay = Duration.ZERO;

    private record Pair(double direct, double runner) {}

    @Override
    public void measure(Harness harness) throws IOException {
        requireWrk();
        harness.header("Endpoint takes", "wrk, /s", "Runner, /s", "Share, %");
        List<Integer> delays =
                Stream.of(20, 5, 1).filter(millis -> harness.wants(millis + " ms")).toList();
        if (delays.isEmpty()) {
            return;
        }
        Node node = harness.build().withHeap("1g").node();
        fill(harness, node, delays);
        Runnable job =
                () -> {
                    Wait.pause(delay);
                    requests.increment();
                };
        try (HttpEndpoint endpoint = HttpEndpoint.start(job)) {
            String url = endpoint.url() + "/";
            Path script =
                    Files.writeString(
                            harness.directory().resolve("post.lua"),
                            "wrk.method = 'POST'\nwrk.body = string.rep('x', 128)\n");
            delay = Duration.ofMillis(delays.getLast());
            Child wrk =
                    harness.spawn(
                            "wrk",
                            Commands.of(
                                    "wrk", "-t1", "-c" + CONCURRENCY, "-d1h", "-s", script, url));
            warmUp(harness, wrk, harness.warmupSeconds() / 3);
            Child runner =
                    harness.spawn(
                            "runner",
                            harness.build()
                                    .launcher()
                                    .command(
                                            "work",
                                            "$share/work/" + STREAM + "/#",
                                            "--broker",
                                            node.address(),
                                            "--concurrency",
                                            CONCURRENCY,
                                            "--http",
                                            url));
            warmUp(harness, runner, harness.warmupSeconds());
            for (int millis : delays) {
                addRow(harness, node, millis, wrk, runner);
            }
        }
    }

    private void addRow(Harness harness, Node node, int millis, Child wrk, Child runner)
            throws IOException {
        delay = Duration.ofMillis(millis);
        List<Pair> pairs = new ArrayList<>();
        for (int run = 0; run < harness.runs(); run++) {
            pairs.add(new Pair(rate(harness, wrk), rate(harness, runner)));
        }
        if (node.request("GET", "/api/v1/streams/" + STREAM + "/subscriptions/work", null)
                        .path("lag")
                        .asLong()
                == 0) {
            throw new IOException("the backlog ended before the measurement");
        }
        harness.row(
                millis + " ms",
                Sample.median(pairs, Pair::direct),
                Sample.median(pairs, Pair::runner),
                Sample.median(pairs, pair -> 100 * pair.runner() / pair.direct()));
    }

    private static void requireWrk() throws IOException {
        try {
            new ProcessBuilder("wrk", "--version").start().destroy();
        } catch (IOException e) {
            throw new IOException(
                    "this table needs wrk on the PATH; on Debian and Ubuntu: apt-get install wrk",
                    e);
        }
    }

    /** Declares the stream and the group "work", and returns the load for them. */
    static String declare(Node node) throws IOException {
        String load = StreamSetup.declare(node, STREAM, StreamSetup.PARTITIONS, "shared");
        node.request(
                "POST",
                "/api/v1/streams/" + STREAM + "/subscriptions",
                "{\"share\": \"work\", \"filter\": \"%s/#\", \"type\": \"key_shared\"}"
                        .formatted(STREAM));
        return load;
    }

    /** Gives the group "work" more jobs than the endpoint can answer in the runner's turns. */
    private static void fill(Harness harness, Node node, List<Integer> delays) throws IOException {
        String load = declare(node);
        double warmUp = (1 + harness.warmupSeconds()) / delays.getLast();
        double turns =
                delays.stream()
                        .mapToDouble(
                                millis -> harness.runs() * (harness.runSeconds() + 0.5) / millis)
                        .sum();
        long jobs = Math.round(1_000.0 * CONCURRENCY * (warmUp + turns));
        harness.run(node, load + " --messages " + jobs, Harness.SILENT);
    }

    /** Leaves the client suspended. */
    private void warmUp(Harness harness, Child client, double seconds) {
        long initial = requests.sum();
        client.await("requests", () -> requests.sum() > initial + CONCURRENCY);
        harness.progress("warm-up");
        Wait.pause(Duration.ofMillis(Math.round(1000 * seconds)));
        client.signal("STOP");
    }

    /** Gives a suspended client one turn, and returns its requests per second. */
    private double rate(Harness harness, Child client) {
        client.signal("CONT");
        Wait.pause(START_TIME);
        long before = requests.sum();
        long start = System.nanoTime();
        Wait.pause(Duration.ofMillis(Math.round(1000 * harness.runSeconds())));
        double rate = (requests.sum() - before) / Wait.secondsSince(start);
        client.signal("STOP");
        harness.progress("  " + Math.round(rate) + "/s");
        return rate;
    }
}
