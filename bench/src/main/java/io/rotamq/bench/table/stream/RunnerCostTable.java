package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.HttpEndpoint;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * The CPU time per job of {@code rotamq work --http} and of its broker, for each build in turn. The
 * runner has a group of its own beside that of the load, whose cost the broker's figure includes.
 */
public final class RunnerCostTable implements Table {
    private static final int JOBS = 50_000;

    private final LongAdder requests = new LongAdder();

    private record Turn(double runner, double broker) {}

    private record Pool(String build, Node node, Child runner, String load, List<Turn> turns) {}

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header("Group", "Build", "Runner, µs per job", "Broker, µs per job");
        try (HttpEndpoint endpoint = HttpEndpoint.start(requests::increment)) {
            for (String kind : List.of("durable", "plain")) {
                if (harness.wants(kind)) {
                    addRows(harness, kind, endpoint.url());
                }
            }
        }
    }

    private void addRows(Harness harness, String kind, String url) throws IOException {
        List<Pool> pools = new ArrayList<>();
        for (Build build : harness.builds()) {
            Pool pool = start(harness, build, kind, url);
            long start = System.nanoTime();
            do {
                turn(harness, pool);
            } while (Wait.secondsSince(start) < harness.warmupSeconds());
            pools.add(pool);
        }
        for (int run = 0; run < harness.runs(); run++) {
            for (Pool pool : pools) {
                pool.turns().add(turn(harness, pool));
            }
        }
        for (Pool pool : pools) {
            harness.row(
                    kind,
                    pool.build(),
                    Sample.median(pool.turns(), Turn::runner),
                    Sample.median(pool.turns(), Turn::broker));
            pool.runner().kill();
            pool.node().kill();
        }
    }

    private static Pool start(Harness harness, Build build, String kind, String url)
            throws IOException {
        Node node = build.named(build.name() + "-" + kind).withHeap("1g").node();
        String load = "share --topic-prefix jobs";
        if (kind.equals("durable")) {
            load = RunnerTable.declare(node);
        }
        Child runner =
                harness.spawn(
                        node.name() + "-runner",
                        build.launcher()
                                .command(
                                        Commands.words("work $share/work/jobs/# -c32 --order=none"),
                                        List.of("--broker", node.address(), "--http", url)));
        runner.awaitOutput("working on");
        return new Pool(build.name(), node, runner, load, new ArrayList<>());
    }

    private Turn turn(Harness harness, Pool pool) throws IOException {
        int jobs = harness.scaled(JOBS);
        long before = requests.sum();
        Duration runner = cpu(pool.runner());
        Duration broker = cpu(pool.node().process());
        harness.run(pool.node(), pool.load() + " --messages " + jobs, Harness.SILENT);
        pool.runner().await("the jobs", () -> requests.sum() - before >= jobs);
        double done = 1e3 * (requests.sum() - before);
        Turn turn =
                new Turn(
                        cpu(pool.runner()).minus(runner).toNanos() / done,
                        cpu(pool.node().process()).minus(broker).toNanos() / done);
        harness.progress("  " + pool.build() + ": " + turn);
        return turn;
    }

    private static Duration cpu(Child process) {
        return process.handle().info().totalCpuDuration().orElseThrow();
    }
}
