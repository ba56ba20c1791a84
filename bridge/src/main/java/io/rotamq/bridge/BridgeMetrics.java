package io.rotamq.bridge;

import io.rotamq.api.ApiException;
import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.bridge.BridgeStatus.State;
import java.util.List;

/** A node's share of each bridge, so that a sum over the nodes describes the bridge. */
public record BridgeMetrics(Bridges bridges) implements MetricsSource {

    @Override
    public void collect(MetricsSink sink) {
        for (BridgeStatus bridge : statuses()) {
            MetricsSink of = sink.with("bridge", bridge.name());
            of.gauge(
                    "rotamq_bridge_up",
                    "1 while this node runs the bridge, connected and without a problem",
                    bridge.connection() != null && bridge.problem() == null ? 1 : 0);
            of.gauge(
                    "rotamq_bridge_paused",
                    "1 while an operator has paused the bridge",
                    bridge.state() == State.PAUSED ? 1 : 0);
            of.gauge(
                    "rotamq_bridge_blocked",
                    "1 while one message holds up those behind it",
                    bridge.blocking() == null ? 0 : 1);
            of.gauge(
                    "rotamq_bridge_notices",
                    "What an operator should know, although messages cross",
                    bridge.notices().size());
            of.gauge(
                    "rotamq_bridge_queued_messages",
                    "Messages that the remote broker has not acknowledged",
                    bridge.queue().messages());
            of.gauge("rotamq_bridge_queued_bytes", "Their size", bridge.queue().bytes());
            of.gauge(
                    "rotamq_bridge_oldest_queued_seconds",
                    "The age of the oldest of them",
                    bridge.queue().oldestSeconds());
            String help = "Messages that have crossed the bridge";
            of.with("direction", "out")
                    .counter("rotamq_bridge_messages_total", help, bridge.counts().sent());
            of.with("direction", "in")
                    .counter("rotamq_bridge_messages_total", help, bridge.counts().received());
            of.counter(
                    "rotamq_bridge_dead_letters_total",
                    "Messages that a side refused for good, or that the bridge deleted",
                    bridge.counts().deadLettered());
            of.counter(
                    "rotamq_bridge_connections_total",
                    "Connections made to the remote broker",
                    bridge.counts().connections());
            of.counter(
                    "rotamq_bridge_sessions_lost_total",
                    "Sessions with subscriptions that the remote broker has lost",
                    bridge.counts().sessionsLost());
        }
    }

    /** A scrape of a stopping broker still gives the other metrics. */
    private List<BridgeStatus> statuses() {
        try {
            return bridges.statuses("");
        } catch (ApiException e) {
            return List.of();
        }
    }
}
