package io.rotamq.server.monitoring.resources;

import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * A node's version, health and free disk.
 *
 * @param health the text of {@code /health/ready}
 */
public record StatusMetrics(NodeMonitor monitor, Supplier<String> health) implements MetricsSource {
    private static final List<String> STATES =
            List.of("starting", "ready", "degraded", "draining", "failed");

    @Override
    public void collect(MetricsSink sink) {
        String version = StatusMetrics.class.getPackage().getImplementationVersion();
        sink.with("version", Objects.requireNonNullElse(version, "development"))
                .gauge("rotamq_build_info", "The version of this node", 1);
        String now = health.get();
        for (String state : STATES) {
            sink.with("state", state)
                    .gauge(
                            "rotamq_health",
                            "1 for the state that /health/ready reports",
                            now.startsWith(state) ? 1 : 0);
        }
        Resources resources = monitor.resources();
        Long used = resources.diskUsed();
        Long total = resources.diskTotal();
        if (used != null && total != null) {
            sink.gauge(
                    "rotamq_disk_free_bytes",
                    "Usable space on the disk of the data directory",
                    total - used);
            sink.gauge(
                    "rotamq_disk_size_bytes", "The used and the usable space of that disk", total);
        }
    }
}
