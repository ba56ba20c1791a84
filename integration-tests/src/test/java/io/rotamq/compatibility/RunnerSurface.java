package io.rotamq.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Lists what {@code rotamq work} gives a command and an endpoint, its metrics and exit statuses.
 */
final class RunnerSurface {
    private final Set<String> lines = new TreeSet<>();
    private final CliProcess broker;
    private final Path directory;

    private RunnerSurface(CliProcess broker, Path directory) {
        this.broker = broker;
        this.directory = directory;
    }

    static Set<String> probe(Path directory) throws Exception {
        try (CliProcess broker = CliProcess.broker(directory, List.of())) {
            RunnerSurface surface = new RunnerSurface(broker, directory);
            surface.publishJob();
            surface.variables();
            surface.headers();
            surface.lines.add(
                    "exit "
                            + Cli.run("work", "$share/command/jobs/#").status()
                            + " without a handler");
            return surface.lines;
        }
    }

    private void publishJob() throws IOException {
        String admin = "--admin=" + broker.adminUrl();
        Cli.output("streams", "create", "jobs", "--topic=jobs/#", "--partitions=1", admin);
        Cli.output("streams", "subscribe", "jobs", "command", admin);
        Cli.output("streams", "subscribe", "jobs", "http", admin);
        broker.client(ConnectPacket.v5("publisher"))
                .publish(
                        PublishPacket.of("jobs/a b", "payload")
                                .qos(1, 1)
                                .with(Property.CONTENT_TYPE, "text/plain")
                                .with(Property.RESPONSE_TOPIC, "replies")
                                .with(Property.CORRELATION_DATA, new byte[] {1, 2, 3})
                                .user("k", "v"));
    }

    private void variables() throws Exception {
        Path seen = directory.resolve("variables");
        int port = FreePort.take();
        String script = "{ env | grep ^JOB_; echo stdin=$(cat); } >part && mv part variables";
        try (CliProcess runner = work("command", "--metrics=" + port, "--", "sh", "-c", script);
                SurfaceProbe probe = new SurfaceProbe("http://127.0.0.1:" + port, directory)) {
            await().atMost(Duration.ofSeconds(60)).until(() -> Files.exists(seen));
            Files.readAllLines(seen).forEach(line -> add("variable " + line));
            probe.requests("GET /health");
            probe.metrics("rotamq_.*");
            lines.addAll(probe.lines());
            lines.add("exit " + runner.stop() + " at SIGTERM");
        }
    }

    private void headers() throws Exception {
        CompletableFuture<List<String>> seen = new CompletableFuture<>();
        HttpServer endpoint =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        endpoint.createContext(
                "/",
                exchange -> {
                    List<String> parts = new ArrayList<>();
                    parts.add(
                            "request "
                                    + exchange.getRequestMethod()
                                    + " "
                                    + exchange.getRequestURI()
                                    + " "
                                    + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                    exchange.getRequestHeaders()
                            .forEach((name, values) ->
                                    parts.add(
                                            "header "
                                                    + name.toLowerCase(Locale.ROOT)
                                                    + "="
                                                    + values.getFirst()));
                    exchange.sendResponseHeaders(204, -1);
                    seen.complete(parts);
                });
        endpoint.start();
        String url = "http://127.0.0.1:" + endpoint.getAddress().getPort() + "/jobs";
        try (CliProcess _ = work("http", "--http=" + url)) {
            seen.get(60, TimeUnit.SECONDS).forEach(this::add);
        } finally {
            endpoint.stop(0);
        }
    }

    /** Without the values that differ between runs. */
    private void add(String line) {
        lines.add(
                line.replaceFirst(
                        "(?i)^(\\w+ (job[-_\\w]*[-_]id|job[-_]time|host|user-agent)=).*", "$1"));
    }

    private CliProcess work(String share, String... options) throws IOException {
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "work",
                                "$share/" + share + "/jobs/#",
                                "--broker=127.0.0.1:" + broker.port("mqtt")));
        arguments.addAll(List.of(options));
        return new CliProcess(directory, List.of(), arguments);
    }
}
