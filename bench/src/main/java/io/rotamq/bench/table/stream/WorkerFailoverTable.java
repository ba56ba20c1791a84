package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.HttpEndpoint;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.bench.report.Figure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What leases cost when something is killed: the time until a new job of every key has begun. Each
 * of three nodes has a runner and leads a third of the partitions. At the kill a job of every key
 * is running, and its work ends at that moment.
 */
public final class WorkerFailoverTable implements Table {
    private static final int PARTITIONS = 12;
    private static final int KEYS = 60;
    private static final String HELD = "held";

    /** How often each job has begun, by its topic. */
    private final Map<String, Integer> begun = new ConcurrentHashMap<>();

    private volatile CompletableFuture<Void> killed = new CompletableFuture<>();

    private record Loss(String label, boolean node, boolean worker) {}

    private record Trial(double seconds, int repeats) {}

    private static final List<Loss> LOSSES =
            List.of(
                    new Loss("A leader", true, false),
                    new Loss("A worker", false, true),
                    new Loss("A leader and its worker", true, true));

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header(
                "Killed", "Broker", "All keys go on, median s", "Maximum, s", "Jobs repeated");
        List<Loss> wanted = LOSSES.stream().filter(each -> harness.wants(each.label())).toList();
        try (HttpEndpoint endpoint =
                HttpEndpoint.start(headers -> work(headers.getFirst("Job-Topic")))) {
            for (Build build : harness.builds()) {
                Cluster cluster = build.clusterFromFolder();
                StreamSetup.create(cluster, "t", PARTITIONS);
                StreamSetup.subscribe(cluster, "t", "bench", "key_shared", StreamSetup.NO_AFFINITY);
                StreamSetup.spread(cluster, "t", cluster.nodes().size());
                for (Loss loss : wanted) {
                    row(harness, build, cluster, endpoint, loss);
                }
                cluster.kill();
            }
        }
    }

    private void work(String topic) {
        begun.merge(topic.replace("%2F", "/"), 1, Integer::sum);
        if (topic.endsWith(HELD)) {
            killed.join();
        }
    }

    private void row(
            Harness harness, Build build, Cluster cluster, HttpEndpoint endpoint, Loss loss)
            throws IOException {
        List<Trial> trials = new ArrayList<>();
        for (int i = 0; i < harness.runs(); i++) {
            cluster.awaitSettled();
            List<Child> runners = new ArrayList<>();
            for (int node = 0; node < cluster.nodes().size(); node++) {
                runners.add(
                        harness.spawn("runner-" + node, runner(build, cluster, node, endpoint)));
            }
            runners.forEach(each -> each.awaitOutput("working on"));
            trials.add(trial(cluster, runners, i % runners.size(), loss));
            harness.progress(
                    loss.label() + ": " + Figure.format(trials.getLast().seconds()) + " s");
        }
        harness.row(
                loss.label(),
                cluster.name(),
                Sample.median(trials, Trial::seconds),
                Collections.max(trials.stream().map(Trial::seconds).toList()),
                Sample.median(trials, Trial::repeats));
    }

    /** It connects to that node first. */
    private static List<String> runner(
            Build build, Cluster cluster, int first, HttpEndpoint endpoint) {
        List<Node> nodes = new ArrayList<>(cluster.nodes());
        Collections.rotate(nodes, -first);
        return build.launcher()
                .command(
                        Commands.words("work --group bench --concurrency " + KEYS / nodes.size()),
                        "--http=" + endpoint.url(),
                        "--broker",
                        nodes.stream()
                                .map(node -> node.address().toString())
                                .collect(Collectors.joining(",")));
    }

    private Trial trial(Cluster cluster, List<Child> runners, int victim, Loss loss)
            throws IOException {
        begun.clear();
        killed = new CompletableFuture<>();
        Node survivor = cluster.nodes().get((victim + 1) % runners.size());
        List<Probe> publishers =
                IntStream.range(0, KEYS)
                        .mapToObj(key -> Probe.connectWithRetries(survivor.address(), "p" + key, 0))
                        .toList();
        runEveryKey(publishers, HELD);
        long start = System.nanoTime();
        if (loss.worker()) {
            runners.get(victim).kill();
        }
        if (loss.node()) {
            cluster.nodes().get(victim).kill();
        }
        killed.complete(null);
        runEveryKey(publishers, "next");
        Trial trial =
                new Trial(
                        Wait.secondsSince(start),
                        begun.values().stream().mapToInt(times -> times - 1).sum());
        publishers.forEach(Probe::close);
        runners.forEach(Child::stop);
        if (loss.node()) {
            cluster.nodes().get(victim).restart();
        }
        return trial;
    }

    private void runEveryKey(List<Probe> publishers, String tag) {
        List<String> topics =
                IntStream.range(0, KEYS).mapToObj(key -> "t/" + key + "/" + tag).toList();
        Probe.inParallel(
                KEYS,
                key ->
                        Wait.until(
                                "a PUBACK",
                                () -> {
                                    publishers.get(key).publish(topics.get(key), "");
                                    return true;
                                }));
        Wait.until(
                "a job of every key",
                Wait.LIMIT,
                Duration.ofMillis(5),
                () -> begun.keySet().containsAll(topics));
    }
}
