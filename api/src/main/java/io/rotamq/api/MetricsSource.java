package io.rotamq.api;

/** A part of the broker that reports metrics. */
@FunctionalInterface
public interface MetricsSource {

    /**
     * Reports the current values. Called on a thread of the admin server for each scrape, possibly
     * concurrently; must not block.
     */
    void collect(MetricsSink sink);
}
