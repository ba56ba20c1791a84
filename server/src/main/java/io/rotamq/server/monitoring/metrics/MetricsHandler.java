package io.rotamq.server.monitoring.metrics;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.api.Responder;
import io.rotamq.api.http.Exchange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;

/** Serves all metrics in Prometheus' text format. */
public final class MetricsHandler implements Responder {
    private final JvmMetrics jvm = new JvmMetrics();
    private final List<MetricsSource> sources;

    public MetricsHandler(List<MetricsSource> sources) {
        this.sources = List.copyOf(sources);
    }

    @Override
    public void respond(Exchange exchange) throws IOException {
        MetricsSink sink = new MetricsSink();
        sources.forEach(source -> source.collect(sink));
        jvm.collect(sink);
        PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        writer.write(text, sink.snapshots());
        exchange.send(writer.getContentType(), text.toByteArray());
    }
}
