package io.rotamq.server.monitoring.metrics;

import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.server.listener.EventLoops;
import io.rotamq.server.listener.TransportCounters;

/** The transport's counters for {@code /metrics}. */
public final class TransportMetrics implements MetricsSource {

    private final TransportCounters counters;

    public TransportMetrics(EventLoops loops) {
        this.counters = loops.counters();
    }

    @Override
    public void collect(MetricsSink scrape) {
        MetricsSink sink = scrape.prefixed("rotamq_transport_");
        sink.counter("accepted_total", "Network connections accepted", counters.accepted());
        sink.counter(
                "refused_total", "Connections refused at the connection limit", counters.refused());
        sink.counter("bytes_received_total", "Bytes read", counters.bytesReceived());
        sink.counter("bytes_sent_total", "Bytes written", counters.bytesSent());
        sink.counter(
                "forced_closes_total",
                "Connections closed with unsent data",
                counters.forcedCloses());
        sink.counter(
                "failures_total",
                "Errors that closed one connection",
                counters.containedFailures());
        sink.counter(
                "failed_handshakes_total", "Failed TLS handshakes", counters.failedHandshakes());
        sink.counter(
                "refused_upgrades_total",
                "HTTP requests without a WebSocket upgrade",
                counters.refusedUpgrades());
        sink.counter(
                "broken_frames_total",
                "WebSockets closed for an invalid frame",
                counters.brokenFrames());
        sink.counter("moves_total", "Connections handed to another loop", counters.moves());
        sink.counter("congestion_pauses_total", "Pauses of reading", counters.congestionPauses());
        sink.counter("tls_reloads_total", "Certificate reloads", counters.tlsReloads());
        sink.counter(
                "failed_tls_reloads_total",
                "Failed certificate reloads",
                counters.failedTlsReloads());
    }
}
