package io.rotamq.server.monitoring.metrics;

import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.server.listener.admission.Admission;
import io.rotamq.server.monitoring.status.AdmissionStatus;

/** The clients in each stage of admission, for {@code /metrics}. */
public record AdmissionMetrics(Admission admission) implements MetricsSource {

    @Override
    public void collect(MetricsSink scrape) {
        for (AdmissionStatus status : AdmissionStatus.of(admission)) {
            MetricsSink sink = scrape.prefixed("rotamq_admission_").with("stage", status.stage());
            sink.gauge("waiting", "Clients that wait for this stage", status.waiting());
            sink.gauge("delayed", "Clients that have waited two seconds or more", status.delayed());
            sink.counter(
                    "turned_away_total",
                    "Clients that waited too long, or tried again meanwhile",
                    status.turnedAway());
            Integer permits = status.permits();
            if (permits != null) {
                sink.gauge("in_progress", "Clients that have a permit", status.inProgress());
                sink.gauge("permits", "The clients that may be in this stage at once", permits);
            }
        }
    }
}
