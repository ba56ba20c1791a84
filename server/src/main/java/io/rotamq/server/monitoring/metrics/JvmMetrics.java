package io.rotamq.server.monitoring.metrics;

import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadMXBean;

/**
 * The JVM's metrics, under the names that common dashboards expect. The MXBeans are looked up at
 * the first scrape, because loading them would slow the start.
 */
final class JvmMetrics implements MetricsSource {

    @Override
    public void collect(MetricsSink sink) {
        process(sink);
        memory(sink.with("area", "heap"), ManagementFactory.getMemoryMXBean().getHeapMemoryUsage());
        memory(
                sink.with("area", "nonheap"),
                ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage());
        pools(sink);
        buffers(sink);
        collections(sink);
        threads(sink);
        sink.with("version", Runtime.version().toString())
                .with("vendor", System.getProperty("java.vendor", ""))
                .gauge("jvm_info", "The Java runtime.", 1);
    }

    private static void process(MetricsSink sink) {
        sink.gauge(
                "process_start_time_seconds",
                "When the process started, in seconds since 1970.",
                ManagementFactory.getRuntimeMXBean().getStartTime() / 1000.0);
        if (ManagementFactory.getOperatingSystemMXBean()
                instanceof com.sun.management.UnixOperatingSystemMXBean system) {
            sink.counter(
                    "process_cpu_seconds_total",
                    "Processor time used, in seconds.",
                    system.getProcessCpuTime() / 1e9);
            sink.gauge("process_open_fds", "Open files.", system.getOpenFileDescriptorCount());
            sink.gauge(
                    "process_max_fds",
                    "The most files that may be open.",
                    system.getMaxFileDescriptorCount());
        }
    }

    private static void memory(MetricsSink sink, MemoryUsage usage) {
        sink.gauge("jvm_memory_used_bytes", "Memory in use.", usage.getUsed());
        sink.gauge(
                "jvm_memory_committed_bytes",
                "Memory taken from the system.",
                usage.getCommitted());
        if (usage.getMax() >= 0) {
            sink.gauge("jvm_memory_max_bytes", "The most that can be in use.", usage.getMax());
        }
    }

    private static void pools(MetricsSink sink) {
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            MetricsSink ofPool = sink.with("pool", pool.getName());
            ofPool.gauge(
                    "jvm_memory_pool_used_bytes",
                    "Memory in use in a memory pool of the JVM.",
                    pool.getUsage().getUsed());
            MemoryUsage live = pool.getCollectionUsage();
            if (live != null) {
                ofPool.gauge(
                        "jvm_memory_pool_collection_used_bytes",
                        "Memory in use in a memory pool of the JVM after its last garbage"
                                + " collection.",
                        live.getUsed());
            }
        }
    }

    private static void buffers(MetricsSink sink) {
        for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            sink.with("pool", pool.getName())
                    .gauge(
                            "jvm_buffer_pool_used_bytes",
                            "Memory outside the heap in use by buffers.",
                            pool.getMemoryUsed());
        }
    }

    private static void collections(MetricsSink sink) {
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            MetricsSink ofCollector = sink.with("gc", collector.getName());
            ofCollector.counter(
                    "jvm_gc_collections_total",
                    "Garbage collections.",
                    Math.max(0, collector.getCollectionCount()));
            ofCollector.counter(
                    "jvm_gc_collection_seconds_total",
                    "Time spent in garbage collections, in seconds.",
                    Math.max(0, collector.getCollectionTime()) / 1000.0);
        }
    }

    private static void threads(MetricsSink sink) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        sink.gauge("jvm_threads_current", "Platform threads.", threads.getThreadCount());
        sink.gauge("jvm_threads_daemon", "Daemon threads.", threads.getDaemonThreadCount());
        sink.gauge("jvm_threads_peak", "The most threads so far.", threads.getPeakThreadCount());
    }
}
