package io.rotamq.server.stream.delayed;

import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.core.stream.DelayedStore;
import io.rotamq.core.stream.delay.DelayedReply;

/** The delayed messages of the whole cluster, as their leader last reported them. */
public record DelayedMetrics(DelayedStore store) implements MetricsSource {
    @Override
    public void collect(MetricsSink sink) {
        DelayedReply.Totals totals = store.totals();
        sink.gauge(
                "rotamq_delayed_messages", "Delayed messages that are stored", totals.messages());
        sink.gauge("rotamq_delayed_bytes", "Bytes of the delayed messages", totals.bytes());
        sink.gauge(
                "rotamq_delayed_overdue_seconds",
                "How long the oldest due message has waited for its release",
                totals.overdueMillis() / 1_000.0);
    }
}
