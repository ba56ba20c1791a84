package io.rotamq.server.monitoring.metrics;

import io.rotamq.api.HealthCheck;
import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.core.Node;
import io.rotamq.core.admin.latency.Histogram;
import io.rotamq.core.admin.latency.Latency;
import io.rotamq.core.memory.paging.PageBudget;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.Operation;
import io.rotamq.mqtt.ReasonCode;
import java.util.Arrays;
import java.util.Locale;

/** The core's counters and sizes for {@code /metrics}. */
public final class NodeMetrics implements MetricsSource, HealthCheck {

    private final Node node;

    public NodeMetrics(Node node) {
        this.node = node;
    }

    @Override
    public void collect(MetricsSink scrape) {
        MetricsSink sink = scrape.prefixed("rotamq_");
        for (Counter counter : Counter.values()) {
            sink.counter(counter.metric() + "_total", counter.help(), node.total(counter));
        }
        for (StrategyName strategy : StrategyName.values()) {
            sink.with("strategy", strategy.name().toLowerCase(Locale.ROOT))
                    .counter(
                            "shared_dispatched_total",
                            "Messages given to a worker of a group, by strategy",
                            node.dispatched(strategy));
        }
        for (DropReason reason : DropReason.values()) {
            sink.with("reason", reason.label())
                    .counter(
                            "messages_dropped_total",
                            "Messages discarded, by reason",
                            node.dropped(reason));
        }
        refusals(sink);
        latencies(sink);
        disk(sink, node.pageBudget());

        long connections =
                node.total(Counter.CONNECTIONS_OPENED) - node.total(Counter.CONNECTIONS_CLOSED);
        sink.gauge("connections", "Open network connections", connections);
        sink.gauge("sessions", "Sessions, connected or not", node.sessions());
        sink.gauge("groups", "Groups with at least one session", node.groups());

        sink.gauge("retained_messages", "Retained messages", node.retained());
        sink.gauge("retained_bytes", "Bytes of retained messages", node.retainedBytes());
        sink.gauge("waiting_bytes", "Bytes of messages in queues and backlogs", node.memoryUsed());
        sink.gauge(
                "session_bytes",
                "Bytes of all sessions, excluding their messages",
                node.sessionMemoryUsed());
    }

    @Override
    public String problem() {
        String memory = node.memoryProblem();
        String disk = node.pageBudget().problem();
        return memory.isEmpty() || disk.isEmpty() ? memory + disk : memory + "; " + disk;
    }

    private void latencies(MetricsSink sink) {
        double[] bounds = new double[Histogram.BUCKETS];
        Arrays.setAll(bounds, bucket -> Histogram.upperBoundMillis(bucket) / 1e3);
        bounds[bounds.length - 1] = Double.POSITIVE_INFINITY;
        for (Latency kind : Latency.values()) {
            Histogram histogram = node.latency(kind);
            sink.histogram(
                    kind.metric() + "_seconds",
                    kind.help(),
                    bounds,
                    histogram.counts(),
                    histogram.sumMillis() / 1e3);
        }
    }

    /** Most pairs never occur, so only the one that alerts need is reported at zero. */
    private void refusals(MetricsSink sink) {
        for (Operation operation : Operation.values()) {
            for (ReasonCode code : ReasonCode.values()) {
                long count = node.refused(operation, code);
                if (count > 0 || code == ReasonCode.NOT_AUTHORIZED) {
                    sink.with("operation", operation.label())
                            .with("reason", code.name().toLowerCase(Locale.ROOT))
                            .counter("refusals_total", "Operations refused, by reason code", count);
                }
            }
        }
    }

    private static void disk(MetricsSink sink, PageBudget budget) {
        sink.gauge(
                "queue_disk_bytes", "Bytes of queues that have been moved to disk", budget.used());
        sink.gauge(
                "queue_disk_messages",
                "Messages of queues that have been moved to disk",
                budget.messages());
        sink.gauge(
                "queue_disk_limit_bytes",
                "The current value of storage.queues.max-bytes",
                budget.limit());
    }
}
