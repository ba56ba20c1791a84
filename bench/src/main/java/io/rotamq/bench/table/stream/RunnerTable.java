package io.rotamq.bench.table.stream;

import com.sun.net.httpserver.HttpServer;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.launcher.Child;
import io.rotamq.launcher.Commands;
import io.rotamq.launcher.Wait;
import io.rotamq.tools.bench.load.RunListener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * The rate of {@code rotamq work --http} on a backlog, against that of wrk with as many
 * connections. Both are counted at the same endpoint, which runs in this JVM.
 */
public final class RunnerTable implements Table {
    private static final int CONCURRENCY = 32;

    private final LongAdder requests = new LongAdder();

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header("Endpoint takes", "wrk, /s", "Runner, /s", "Share, %");
        Node node = harness.build().withHeap("1g").node();
        Path script =
                Files.writeString(
                        harness.directory().resolve("post.lua"),
                        "wrk.method = 'POST'\nwrk.body = string.rep('x', 128)\n");
        for (int millis : List.of(20, 5, 1)) {
            if (!harness.wants(millis + " ms")) {
                continue;
            }
            HttpServer endpoint = endpoint(Duration.ofMillis(millis));
            try {
                String url = "http://127.0.0.1:" + endpoint.getAddress().getPort() + "/";
                double direct =
                        rate(
                                harness,
                                harness.spawn(
                                        "wrk",
                                        Commands.of(
                                                "wrk",
                                                "-t1",
                                                "-c" + CONCURRENCY,
                                                "-d1h",
                                                "-s",
                                                script,
                                                url)));
                String stream = "jobs" + millis;
                fill(harness, node, stream, direct);
                double runner =
                        rate(
                                harness,
                                harness.spawn(
                                        "runner",
                                        harness.build()
                                                .launcher()
                                                .command(
                                                        "work",
                                                        "$share/work/" + stream + "/#",
                                                        "--broker",
                                                        node.address(),
                                                        "--concurrency",
                                                        CONCURRENCY,
                                                        "--http",
                                                        url)));
                if (node.request("GET", "/api/v1/streams/" + stream + "/subscriptions/work", null)
                                .path("lag")
                                .asLong()
                        == 0) {
                    throw new IOException("the backlog ended before the measurement");
                }
                harness.row(millis + " ms", direct, runner, 100 * runner / direct);
            } finally {
                endpoint.stop(0);
            }
        }
    }

    /** Gives the group "work" more jobs than it can do at that rate. */
    private static void fill(Harness harness, Node node, String stream, double rate)
            throws IOException {
        String load = StreamSetup.declare(node, stream, StreamSetup.PARTITIONS, "shared");
        node.request(
                "POST",
                "/api/v1/streams/" + stream + "/subscriptions",
                "{\"share\": \"work\", \"filter\": \"%s/#\", \"type\": \"key_shared\"}"
                        .formatted(stream));
        long jobs =
                Math.round(
                        2
                                * rate
                                * (2
                                        + harness.warmupSeconds()
                                        + harness.runs() * harness.runSeconds()));
        harness.verify(
                node, load, harness.run(node, load + " --messages " + jobs, new RunListener() {}));
    }

    /** The median rate of a client's requests after a warm-up. Stops the client. */
    private double rate(Harness harness, Child client) {
        long initial = requests.sum();
        client.await("requests", () -> requests.sum() > initial + CONCURRENCY);
        Wait.pause(Duration.ofMillis(Math.round(1000 * harness.warmupSeconds())));
        List<Double> rates = new ArrayList<>();
        for (int run = 0; run < harness.runs(); run++) {
            long before = requests.sum();
            long start = System.nanoTime();
            Wait.pause(Duration.ofMillis(Math.round(1000 * harness.runSeconds())));
            rates.add((requests.sum() - before) / Wait.secondsSince(start));
            harness.progress("  " + Math.round(rates.getLast()) + "/s");
        }
        client.stop();
        return Sample.median(rates, Double::doubleValue);
    }

    private HttpServer endpoint(Duration delay) throws IOException {
        HttpServer server =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        2 * CONCURRENCY);
        server.setExecutor(Thread::startVirtualThread);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        exchange.getRequestBody().readAllBytes();
                        Wait.pause(delay);
                        exchange.sendResponseHeaders(204, -1);
                        requests.increment();
                    }
                });
        server.start();
        return server;
    }
}
