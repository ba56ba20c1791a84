package io.rotamq.bench.table.jobs;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import io.rotamq.tools.bench.load.ProcessUsage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.MatchResult;

/** What the number of a pool's workers costs the broker while all keys are being retried. */
public final class FailingPoolTable implements Table {
    private static final int KEYS = 50_000;

    /** A fixed delay gives every pool the same rate of attempts. */
    private static final String OPTIONS =
            ", \"affinity\": \"none\", \"retry-delay\": \"20s\", \"max-retry-delay\": \"20s\"";

    private static final List<Pool> POOLS =
            List.of(new Pool(4, 50), new Pool(200, 1), new Pool(2_000, 1));

    private record Pool(int workers, int slots) {}

    /** Of bench/clients/failing-pool.js. */
    private record Counts(int joined, int tried, long attempts) {}

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header("Workers", "Slots", "Build", "Every key tried, s", "Attempts/s", "Cores");
        for (Pool pool : POOLS) {
            if (harness.wants(pool.workers() + " workers")) {
                for (Build build : harness.builds()) {
                    row(harness, build, pool);
                }
            }
        }
    }

    private static void row(Harness harness, Build build, Pool pool) throws IOException {
        int keys = harness.scaled(KEYS);
        Node node = FailingJobTables.createPool(build, "pool", "t", OPTIONS);
        Child workers =
                harness.spawn(
                        "workers",
                        Commands.of(
                                ClientPrograms.of(harness, build).node("failing-pool.js"),
                                Commands.of(node.address().port(), pool.workers(), pool.slots())));
        await(workers, "all workers", counts -> counts.joined() >= pool.workers());
        long start = System.nanoTime();
        harness.run(
                node,
                "share --publishers 1 --topics %1$d --messages %1$d".formatted(keys),
                Harness.SILENT);
        await(workers, "an attempt of every key", counts -> counts.tried() == keys);
        double tried = Wait.secondsSince(start);

        pause(harness.warmupSeconds());
        long attempts = counts(workers).attempts();
        double cpu = ProcessUsage.of(node.pids()).cpuSeconds();
        start = System.nanoTime();
        pause(harness.runSeconds());
        double seconds = Wait.secondsSince(start);
        harness.row(
                pool.workers(),
                pool.slots(),
                build.name(),
                tried,
                (counts(workers).attempts() - attempts) / seconds,
                (ProcessUsage.of(node.pids()).cpuSeconds() - cpu) / seconds);
        workers.kill();
        node.wipe();
    }

    private static void await(Child workers, String what, Predicate<Counts> condition) {
        Wait.until(what, Wait.LIMIT, Duration.ofMillis(100), () -> condition.test(counts(workers)));
    }

    private static Counts counts(Child workers) throws IOException {
        long request = System.nanoTime();
        workers.writeLine(Long.toString(request));
        MatchResult line = workers.awaitOutput(request + ": (\\d+) (\\d+) (\\d+)\n");
        return new Counts(
                Integer.parseInt(line.group(1)),
                Integer.parseInt(line.group(2)),
                Long.parseLong(line.group(3)));
    }

    private static void pause(double seconds) {
        Wait.pause(Duration.ofMillis(Math.round(1_000 * seconds)));
    }
}
