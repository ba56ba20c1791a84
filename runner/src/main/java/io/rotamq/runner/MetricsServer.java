package io.rotamq.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.rotamq.formats.address.Hosts;
import io.rotamq.tools.client.BrokerAddress;
import io.rotamq.tools.client.OptionValues;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;

/** Serves the runner's metrics in the Prometheus text format, and its health. */
final class MetricsServer implements AutoCloseable {
    private final WorkStatus status;
    private final HttpServer server;

    /** Throws IllegalArgumentException if it cannot listen there. */
    MetricsServer(String address, WorkStatus status) {
        this.status = status;
        String text = address.strip().replaceFirst("^:?(?=\\d+$)", "127.0.0.1:");
        OptionValues.require(text.matches(".+:\\d{1,5}"), "--metrics must be PORT or HOST:PORT");
        try {
            BrokerAddress parsed = BrokerAddress.parse(text, 0);
            server = HttpServer.create(new InetSocketAddress(parsed.host(), parsed.port()), 0);
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "--metrics: cannot listen on " + text + ": " + e.getMessage(), e);
        }
        server.setExecutor(Thread::startVirtualThread);
        server.createContext("/", this::answer);
        server.start();
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        String problem = status.problem();
        String host = Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Host"), "");
        try (exchange) {
            // Any page in a local browser can reach loopback, under the name of its own site.
            if (server.getAddress().getAddress().isLoopbackAddress() && Hosts.isForeign(host)) {
                send(
                        exchange,
                        403,
                        "the Host is not this runner; use its IP address or localhost\n");
                return;
            }
            switch (exchange.getRequestURI().getPath()) {
                case "/metrics" -> send(exchange, 200, metrics());
                case "/health" ->
                        send(
                                exchange,
                                problem == null ? 200 : 503,
                                Objects.requireNonNullElse(problem, "ok") + "\n");
                default -> send(exchange, 404, "try /metrics or /health\n");
            }
        }
    }

    private String metrics() {
        return """
        # HELP rotamq_work_jobs_total Jobs by how their run ended.
        # TYPE rotamq_work_jobs_total counter
        rotamq_work_jobs_total{outcome="done"} %s
        rotamq_work_jobs_total{outcome="retry"} %s
        rotamq_work_jobs_total{outcome="dead"} %s
        rotamq_work_jobs_total{outcome="abandoned"} %s
        rotamq_work_jobs_total{outcome="returned"} %s
        # HELP rotamq_work_job_duration_seconds How long jobs ran.
        # TYPE rotamq_work_job_duration_seconds summary
        rotamq_work_job_duration_seconds_count %s
        rotamq_work_job_duration_seconds_sum %s
        """
                        .formatted(
                                status.done,
                                status.retried,
                                status.dead,
                                status.abandoned,
                                status.returned,
                                status.runs,
                                status.runNanos.get() / 1e9)
                + metric("batches_total", "Batches that were started.", status.batches)
                + metric("batch_jobs_total", "Jobs in those batches.", status.batchJobs)
                + metric(
                        "batch_splits_total", "Batches that failed and were halved.", status.splits)
                + metric("job_timeouts_total", "Jobs stopped by --timeout.", status.timeouts)
                + metric(
                        "settlements_refused_total",
                        "Settlements that the broker refused.",
                        status.refusedSettlements)
                + metric(
                        "replies_failed_total",
                        "Requests that did not get their job's output.",
                        status.failedReplies)
                + metric(
                        "connections_lost_total",
                        "Connections that ended unexpectedly.",
                        status.connectionsLost)
                + metric("jobs_running", "Jobs that are running.", status.running)
                + metric("jobs_waiting", "Received jobs that are not running.", status.waiting)
                + metric("connected", "1 while subscribed.", status.subscribed ? 1 : 0)
                + metric(
                        "explicit_settlement",
                        "1 if the group settles explicitly.",
                        status.explicit ? 1 : 0)
                + metric(
                        "paused",
                        "1 while the output, endpoint or command is unavailable.",
                        status.pauseCause == null ? 0 : 1);
    }

    private static String metric(String suffix, String help, Number value) {
        String name = "rotamq_work_" + suffix;
        String type = suffix.endsWith("_total") ? "counter" : "gauge";
        return "# HELP %s %s\n# TYPE %s %s\n%s %s\n".formatted(name, help, name, type, name, value);
    }

    private static void send(HttpExchange exchange, int code, String text) throws IOException {
        byte[] body = text.getBytes(UTF_8);
        boolean head = exchange.getRequestMethod().equals("HEAD");
        exchange.getResponseHeaders()
                .set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
        exchange.sendResponseHeaders(code, head ? -1 : body.length);
        if (!head) {
            exchange.getResponseBody().write(body);
        }
    }
}
