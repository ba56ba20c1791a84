package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.measure.Usage;
import io.rotamq.bench.process.Node;
import io.rotamq.tools.bench.load.Phase;
import io.rotamq.tools.bench.load.RunListener;
import io.rotamq.tools.bench.report.Figure;
import io.rotamq.tools.bench.report.Result;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Jobs that take no time, under each affinity. Each has a node of its own, so that its memory can
 * be told apart, and the nodes run in turn.
 */
public final class PoolRateTable implements Table {
    private record Pool(String label, Node node, String load) {}

    /** A load whose deliveries begin with the given phase. */
    private record Workload(String label, String options, Phase from) {}

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header(
                "Workload", "Affinity", "Rate, /s", "Over `hash`", "CPU", "Peak live heap, MiB");
        List<Pool> pools = new ArrayList<>();
        pools.add(start("`hash`", harness.build(), ""));
        pools.add(start("`none`", harness.build(), StreamSetup.NO_AFFINITY));
        for (Build baseline : harness.builds().stream().skip(1).toList()) {
            pools.add(start(baseline.name(), baseline, ""));
        }
        for (Pool pool : pools) {
            harness.warmUp(pool.node(), pool.load());
        }
        for (Workload workload : workloads(harness)) {
            if (harness.wants(workload.label())) {
                rows(harness, pools, workload);
            }
        }
        for (Pool pool : pools) {
            pool.node().wipe();
        }
    }

    private static Pool start(String label, Build build, String options) throws IOException {
        Node node = build.withHeap("1g").node();
        StreamSetup.create(node, "t", 1);
        StreamSetup.subscribe(node, "t", "bench", "key_shared", options);
        return new Pool(label, node, "stream --type key_shared");
    }

    private static List<Workload> workloads(Harness harness) {
        List<Workload> workloads = new ArrayList<>();
        workloads.add(
                new Workload(
                        "Saturated, 100,000 keys",
                        " --warmup 0 --duration " + Math.round(1_000 * harness.runSeconds()) + "ms",
                        Phase.MEASURING));
        for (int millions : List.of(1, 10)) {
            for (int keys : List.of(64, 1_000, 100_000)) {
                String label =
                        "%s million, %s keys, "
                                .formatted(millions == 1 ? "One" : "Ten", Figure.format(keys));
                String options =
                        " --backlog --drain-limit 1h --keys %d --messages %d"
                                .formatted(keys, harness.scaled(millions * 1_000_000));
                workloads.add(new Workload(label + "interleaved", options, Phase.RESUMING));
                workloads.add(
                        new Workload(
                                label + "sequential",
                                options + " --arrivals sequential --publishers 1 --inflight 800",
                                Phase.RESUMING));
            }
        }
        return workloads;
    }

    private static void rows(Harness harness, List<Pool> pools, Workload workload)
            throws IOException {
        // Reading the live heap stops the JVM, so it has a run of its own, which also warms up.
        List<Double> heaps = new ArrayList<>();
        List<List<Sample>> samples = new ArrayList<>();
        for (Pool pool : pools) {
            harness.progress(workload.label() + ", " + pool.label() + ": reading the heap");
            heaps.add(peakHeap(harness, pool, workload));
            samples.add(new ArrayList<>());
        }
        for (int run = 0; run < harness.runs(); run++) {
            for (int i = 0; i < pools.size(); i++) {
                samples.get(i).add(sample(harness, pools.get(i), workload));
            }
        }
        double hash = Sample.median(samples.getFirst(), Sample::rate);
        for (int i = 0; i < pools.size(); i++) {
            double rate = Sample.median(samples.get(i), Sample::rate);
            harness.row(
                    workload.label(),
                    pools.get(i).label(),
                    rate,
                    rate / hash,
                    Sample.median(samples.get(i), Sample::cpu),
                    heaps.get(i));
        }
    }

    /** Unlike {@link Harness#sample}, this leaves out the filling of a backlog. */
    private static Sample sample(Harness harness, Pool pool, Workload workload) throws IOException {
        List<Usage> readings = new ArrayList<>();
        RunListener meter =
                new RunListener() {
                    @Override
                    public void entering(Phase phase) throws IOException {
                        if (phase == workload.from()) {
                            readings.add(Usage.before(pool.node()));
                        } else if (phase == Phase.MEASURED) {
                            readings.add(Usage.since(readings.getFirst(), pool.node()));
                        }
                    }
                };
        Result result = harness.run(pool.node(), pool.load() + workload.options(), meter);
        Sample sample = new Sample(result, readings.getLast());
        harness.progress("  %s: %s/s".formatted(pool.label(), Figure.format(sample.rate())));
        return sample;
    }

    private static double peakHeap(Harness harness, Pool pool, Workload workload)
            throws IOException {
        HeapSampler sampler = new HeapSampler(pool.node(), workload.from());
        try {
            harness.run(pool.node(), pool.load() + workload.options(), sampler);
        } finally {
            sampler.stopped = true;
        }
        return sampler.peakMebibytes.join();
    }

    /** Reads the live heap again and again, on a thread of its own, while jobs are delivered. */
    private static final class HeapSampler implements RunListener {
        private final Node node;
        private final Phase from;
        private CompletableFuture<Double> peakMebibytes =
                CompletableFuture.completedFuture(Double.NaN);
        private volatile boolean stopped;

        HeapSampler(Node node, Phase from) {
            this.node = node;
            this.from = from;
        }

        @Override
        public void entering(Phase phase) {
            if (phase == from) {
                peakMebibytes =
                        CompletableFuture.supplyAsync(this::peak, Thread::startVirtualThread);
            }
        }

        private double peak() {
            double peak = 0;
            try {
                do {
                    peak = Math.max(peak, node.jvm().liveMebibytes());
                } while (!stopped);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return peak;
        }
    }
}
