package io.rotamq.api;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Collects the samples of one scrape. A metric can be reported several times with different labels,
 * also by several sources; the first help text is used.
 *
 * <p>Owned by the thread that answers the scrape.
 */
public final class MetricsSink {
    private static final String TOTAL = "_total";

    private final Map<String, CounterSnapshot.Builder> counters;
    private final Map<String, GaugeSnapshot.Builder> gauges;
    private final Map<String, HistogramSnapshot.Builder> histograms;
    private final String prefix;
    private final Labels labels;

    public MetricsSink() {
        counters = new LinkedHashMap<>();
        gauges = new LinkedHashMap<>();
        histograms = new LinkedHashMap<>();
        prefix = "";
        labels = Labels.EMPTY;
    }

    private MetricsSink(MetricsSink scrape, String prefix, Labels labels) {
        counters = scrape.counters;
        gauges = scrape.gauges;
        histograms = scrape.histograms;
        this.prefix = prefix;
        this.labels = labels;
    }

    /** A view of this sink that puts the text before each name. */
    public MetricsSink prefixed(String text) {
        return new MetricsSink(this, prefix + text, labels);
    }

    /** A view of this sink that gives each sample one more label. */
    public MetricsSink with(String label, String value) {
        return new MetricsSink(this, prefix, labels.add(label, value));
    }

    /**
     * Reports a counter.
     *
     * @param name in Prometheus' form, ending in {@code _total}
     */
    public void counter(String name, String help, Number value) {
        if (!name.endsWith(TOTAL)) {
            throw new IllegalArgumentException("a counter's name ends in _total: " + name);
        }
        String base = prefix + name.substring(0, name.length() - TOTAL.length());
        counters.computeIfAbsent(base, n -> CounterSnapshot.builder().name(n).help(help))
                .dataPoint(
                        CounterDataPointSnapshot.builder()
                                .labels(labels)
                                .value(value.doubleValue())
                                .build());
    }

    /** Reports a gauge. */
    public void gauge(String name, String help, Number value) {
        gauges.computeIfAbsent(prefix + name, n -> GaugeSnapshot.builder().name(n).help(help))
                .dataPoint(
                        GaugeDataPointSnapshot.builder()
                                .labels(labels)
                                .value(value.doubleValue())
                                .build());
    }

    /**
     * Reports a histogram.
     *
     * @param upperBounds ascending and inclusive; the last is infinity
     * @param counts observations per bucket, not cumulative
     */
    public void histogram(
            String name, String help, double[] upperBounds, long[] counts, double sum) {
        histograms
                .computeIfAbsent(prefix + name, n -> HistogramSnapshot.builder().name(n).help(help))
                .dataPoint(
                        HistogramDataPointSnapshot.builder()
                                .labels(labels)
                                .classicHistogramBuckets(
                                        ClassicHistogramBuckets.of(upperBounds, counts))
                                .sum(sum)
                                .build());
    }

    public MetricSnapshots snapshots() {
        MetricSnapshots.Builder all = MetricSnapshots.builder();
        counters.values().forEach(counter -> all.metricSnapshot(counter.build()));
        gauges.values().forEach(gauge -> all.metricSnapshot(gauge.build()));
        histograms.values().forEach(histogram -> all.metricSnapshot(histogram.build()));
        return all.build();
    }
}
