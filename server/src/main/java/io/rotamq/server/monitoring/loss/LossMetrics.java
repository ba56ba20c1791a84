package io.rotamq.server.monitoring.loss;

import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.core.Node;
import io.rotamq.core.admin.loss.LossCause;
import io.rotamq.core.port.DropReason;
import io.rotamq.server.monitoring.metrics.LabelValues;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Recent losses for the shipped alert. A gauge, since {@code increase()} misses what was dropped
 * before the first scrape. Clients are not named: a fleet would make too many series.
 */
public final class LossMetrics implements MetricsSource {
    private final Node node;

    public LossMetrics(Node node) {
        this.node = node;
    }

    @Override
    public void collect(MetricsSink sink) {
        List<LossView> losses = LossView.of(node);
        for (DropReason reason : DropReason.values()) {
            LossCause cause = LossCause.of(reason);
            if (cause == null) {
                continue;
            }
            MetricsSink ofReason =
                    sink.with("reason", reason.label())
                            .with("cause", cause.cause())
                            .with("fix", cause.fix());
            for (Map.Entry<String, Long> group : byGroup(losses, reason).entrySet()) {
                ofReason.with("group", group.getKey())
                        .gauge(
                                "rotamq_recently_lost_messages",
                                "Acknowledged messages dropped, until dismissed or an hour after"
                                        + " the last",
                                group.getValue());
            }
        }
    }

    private static Map<String, Long> byGroup(List<LossView> losses, DropReason reason) {
        Map<String, Long> groups = new TreeMap<>(Map.of("", 0L));
        for (LossView loss : losses) {
            if (loss.reason().equals(reason.label())) {
                String group = loss.kind().equals(LossView.GROUP) ? loss.name() : null;
                groups.merge(
                        group == null ? "" : LabelValues.bounded(group),
                        loss.messages(),
                        Long::sum);
            }
        }
        return groups;
    }
}
